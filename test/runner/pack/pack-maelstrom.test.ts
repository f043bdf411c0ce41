// @module-tag long
// @module-tag posix
/** The pack of a bundled system that runs a program of the user's. */

import { globSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { clew } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('pack-maelstrom');
const [home, pack] = [join(folder, 'home'), join(folder, 'echo.clewpack')];
const at = (cwd: string, ...words: readonly string[]) => clew(words, { XDG_CACHE_HOME: folder }, undefined, cwd);
const node = `
import { createInterface } from 'node:readline';
import { echo } from './wrong.mjs';
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src: dest, dest: src, body: { type, msg_id } } = JSON.parse(line);
  console.log(JSON.stringify({ src, dest, body: { echo, type: type + '_ok', in_reply_to: msg_id } }));
});`;
let run = '';

beforeAll(async () => {
  mkdirSync(home);
  const files = {
    'package.json': '{}',
    'node.mjs': node,
    'wrong.mjs': 'export const echo = 0;',
    'back\\slash': 'KEY=made-up',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
  await at(
    home,
    ...'test maelstrom --workload echo --set bin=node.mjs --nodes 1 --cluster sim --faults none --seed 1 --time-limit 1 --rate 5'.split(
      ' ',
    ),
  );
  run = globSync('store/maelstrom/2*', { cwd: home }).join();
});

it('a secret behind a chain of links is refused', async () => {
  symlinkSync('back\\slash', join(home, 'current'));
  symlinkSync('current', join(home, '.env'));
  expect((await at(home, 'pack', run, '--include', '.env', '--refuse-secrets')).stderr).toContain(
    '(environment variables)',
  );
});

it('a pack that fails its own check leaves the earlier file', async () => {
  const raft = new URL('../../../systems/order/raft/system.ts', import.meta.url).href;
  const definition = `process.getBuiltinModule('fs').readFileSync(import.meta.dirname + '/unlisted');
    export const { system } = await import(String('${raft}'));`;
  const project = join(folder, 'other');
  mkdirSync(project);
  // It begins as a pack does, since no other file is replaced.
  const earlier = 'pack.json\0earlier';
  const files = { 'package.json': '{}', 'own.mjs': definition, unlisted: '', 'a.clewpack': earlier };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text);
  await at(project, ...'test ./own.mjs --cluster sim --faults none --nodes 1 --time-limit 1 --rate 5'.split(' '));
  const { stderr } = await at(project, ...'pack store/latest --system ./own.mjs --output a.clewpack'.split(' '));
  expect(stderr).toContain('its pack does not give that run');
  expect(readFileSync(join(project, 'a.clewpack'), 'utf8')).toBe(earlier);
  expect(readdirSync(project).filter((name) => name.endsWith('.clewpack'))).toEqual(['a.clewpack']);
});

it('a pack replays without its project, and the printed commands work', async () => {
  expect(await at(home, 'pack', run, '--include', 'back\\slash', '--output', pack)).toMatchObject({ code: 0 });
  rmSync(home, { recursive: true });
  const { stdout } = await at(folder, 'replay', 'echo.clewpack', '--trust');
  expect(stdout).toContain('the same run, event by event');
  const printed = (name: string) => new RegExp(`${name} echo.clewpack .*`).exec(stdout)?.[0].split(' ') ?? [name];
  const explained = await at(folder, ...printed('explain'), '--futures', '1', '--budget', '1s');
  expect(explained).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('replay echo.clewpack --trust') as string,
  });
  expect(await at(folder, ...printed('debug'), '--disk', 'disk')).toMatchObject({ code: 0 });
});
