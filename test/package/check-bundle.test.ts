/** The package's bundles of `clew check` behave like the modules, which `CLEW_DEBUG=1` selects. */

import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { tarball } from './packed.ts';

const folder = temporaryFolder('check-bundle');

/** `package` is the whole package, and `bare` has none of its modules. */
async function check(where: 'package' | 'bare', line: string, env = {}) {
  const args = [join(where, 'src/cli/clew.mjs'), 'check', ...line.split(' ')];
  const options = { cwd: folder, env, reject: false, inputFile: join(folder, 'h.jsonl') };
  const { exitCode, stdout, stderr } = await execa(process.execPath, args, options);
  // With CLEW_DEBUG, an error's stack follows its message.
  const [message = ''] = stderr.split('\n');
  return { exitCode, output: `${stdout}${message}`.replaceAll(/[\d.]+ [µm]?s\b/g, 'TIME') };
}

beforeAll(async () => {
  await execa('tar', ['-xzf', tarball()], { cwd: folder });
  for (const file of [
    'package.json',
    'src/cli/clew.mjs',
    'src/core/require-node.mjs',
    'dist/src/cli/check-bundle.js',
    'dist/src/cli/consistency-bundle.js',
  ])
    cpSync(join(folder, 'package', file), join(folder, 'bare', file));
  cpSync(join(packageRoot, 'examples/histories/register.jsonl'), join(folder, 'h.jsonl'));
  writeFileSync(
    join(folder, 'h.csv'),
    'process,type,f,value\n0,invoke,write,1\n0,ok,write,1\n0,invoke,read,\n0,ok,read,1\n',
  );
  // No sum of even amounts is odd, which takes a search far longer than the head start of the main thread.
  const adds = Array.from({ length: 60 }, (_, i) => ({
    process: i,
    type: 'invoke',
    f: 'add',
    value: 2 * (i + 1) ** 5,
  }));
  const read = ['invoke', 'ok'].map((type) => ({ process: 60, type, f: 'read', value: 8_000_000_001 }));
  writeFileSync(join(folder, 'hard.jsonl'), [...adds, ...read].map((line) => `${JSON.stringify(line)}\n`).join(''));
  writeFileSync(join(folder, 'same.mjs'), 'export default (record) => record;');
  writeFileSync(
    join(folder, 'model.ts'),
    `import { models, type Json, type Model } from 'clew/check';
    export const { counter, register } = models;
    export default { ...register, step: (state, operation) => register.step(state, operation) } satisfies Model<Json>;`,
  );
});

it.each([
  ['h.jsonl --model cas-register --failing failing.jsonl', 1],
  ['- --model cas-register', 1],
  ['h.jsonl --model fifo-queue', 2],
  ['missing.jsonl --model register', 254],
  ['h.jsonl --consistency linearizable', 1],
  ['h.jsonl --consistency=spectrum', 0],
  ['h.jsonl --consistency casual', 254],
  ['--help', 0],
])('check %s needs no module beside the bundle', async (line, exitCode) => {
  const bundled = await check('bare', line);
  expect(bundled).toEqual(await check('package', line, { CLEW_DEBUG: '1' }));
  expect(bundled.exitCode).toBe(exitCode);
});

it.each([
  ['a library', 'h.csv --model register', '✓ VALID'],
  ['the other checkers', 'h.jsonl --checker set', 'use --model'],
  ["the user's model", 'h.jsonl --model ./model.ts --report own.html', '✗ INVALID'],
  ["the user's model in a worker", 'hard.jsonl --model=./model.ts#counter --time-budget 2', 'A higher --time-budget'],
  ["the user's module", 'h.jsonl --model cas-register --read=./same.mjs', '✗ INVALID'],
  ['a report', 'h.jsonl --model cas-register --report h.html', 'h.html'],
])('check finds %s', async (_what, line, expected) => {
  expect((await check('package', line)).output).toContain(expected);
});

it("the bundle's workers load the modules", async () => {
  const line = 'hard.jsonl --model counter --time-budget 2';
  expect((await check('bare', line)).output).toContain('a worker that checked the history died');
  expect((await check('package', line)).output).toContain('A higher --time-budget');
});
