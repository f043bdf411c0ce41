/** How services are started. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { servicePlatform } from '../../../src/sim/programs/platform.ts';
import { whyNotSimulated } from '../../../src/sim/programs/kinds.ts';
import { scriptOf } from '../../../src/cluster/nodejs/scripts.ts';
import { system as near } from './starts/near.clew.ts';
import { findings, first, heardNearby, inPackage, next } from './starts/starting.ts';
import { older, startedBy, system } from './starts/starts.clew.ts';

let before: unknown;
beforeEach(() => (before = inPackage()));
afterEach(() => expect(inPackage()).toEqual(before));

it("a service starts in its package, and its writes there go to its node's disk", async () => {
  expect(await findings(system, servicePlatform)).toEqual([first, next]);
});

it.each([true, false])('a power cut (%s) loses unsynced writes in the working directory', async (isCut) => {
  const [, after] = await findings(system, servicePlatform, async ({ clock, faults }) => {
    await clock.sleep(1000);
    await faults.kill('n1');
    if (isCut) await faults.losePower?.('n1');
  });
  const { late } = after as { late: string | null };
  expect(late === 'late').toBe(!isCut);
  expect(after).toMatchObject({ ...next, late });
});

it('"cwd" sets the working directory, relative to the definition', async () => {
  expect(await findings(older('app'), servicePlatform)).toEqual([first, next]);
  await expect(findings(older('apt'), servicePlatform)).rejects.toThrow(/working directory does not exist: .*apt/);
});

it('services that are defined by workloads start in their own folder', async () => {
  const empty = {
    in: 'n1',
    env: null,
    config: null,
    views: null,
    data: null,
    old: null,
    own: "the node's",
    late: null,
  };
  expect(await findings(older(), servicePlatform)).toEqual([empty, { ...empty, config: 'changed', data: '1' }]);
});

const told = {
  loaded: ['first', 'second'],
  GREETING: 'hello from .env',
  NAME: 'own',
  LEVEL: '1',
  given: ['--port', '1'],
};
const env = { NAME: 'own' };

it.each([
  [
    'from the definition',
    [
      '-r',
      './app/first.cjs',
      '--import=./app/second.mjs',
      '--env-file',
      'app/.env',
      '--env-file=app/more.env',
      'app/src/options.js',
    ],
    { env },
  ],
  [
    'from "cwd"',
    [
      '--no-warnings',
      '--import',
      './second.mjs',
      '--env-file=more.env',
      '--env-file-if-exists=none.env',
      '--env-file=.env',
      'src/options.js',
    ],
    { env: { ...env, NODE_OPTIONS: '--require ./first.cjs --max-old-space-size=900' }, cwd: 'app' },
  ],
])('node options take effect, %s', async (_, words, more) => {
  const [found] = await findings(startedBy(['node', ...words, '--port', '1'], more), servicePlatform);
  expect(found).toEqual(told);
});

it('an option that the simulator ignores is refused by name, and a missing file ends the program', async () => {
  const started = (words: readonly string[]) => startedBy(['node', ...words, 'a.js']);
  const why = (...words: readonly string[]) => whyNotSimulated(started(words), '/a/a.clew.ts');
  expect(why('--no-warnings', '--max-old-space-size=100', '--inspect', '--enable-source-maps')).toBeNull();
  expect(why('--loader', 'ts-node/esm', '--dns-result-order=ipv4first', '--unhandled-rejections=strict')).toBeNull();
  expect(why('--loader=./own.mjs')).toBe('it starts node with --loader, which the simulator ignores');
  expect(why('--expose_gc')).toBe('it starts node with --expose-gc, which the simulator ignores');
  expect(why('-C', 'development')).toBe('it starts node with --conditions, which the simulator ignores');
  const missing = startedBy(['node', '--env-file=none.env', 'app/src/options.js']);
  await expect(findings(missing, servicePlatform)).rejects.toThrow(/node: none\.env: not found/);
});

it("a server that is needed as localhost is reachable there, as are the node's own ports", async () => {
  const found = await findings(near, servicePlatform);
  expect(found).toEqual([heardNearby, heardNearby]);
});

it.each([
  ['npm start', ['npm', 'start', '--', '--port', '1'], 'of npm'],
  ['npm run', ['npm', 'run', 'start', '--port', '1'], 'of npm'],
  [
    'npx tsx',
    [
      'npx',
      'tsx',
      '-r',
      './first.cjs',
      '--import',
      './second.mjs',
      '--env-file=.env',
      '--env-file=more.env',
      'src/options.js',
      '--port',
      '1',
    ],
    'own',
  ],
])('%s starts the script that it names', async (_, command, NAME) => {
  expect(await findings(startedBy(command, { env, cwd: 'app' }), servicePlatform)).toEqual(
    Array.from({ length: 2 }, () => ({ ...told, NAME })),
  );
});

it('a script that needs a shell is refused', () => {
  const why = whyNotSimulated(
    startedBy(['npm', 'run', 'build'], { cwd: 'app' }),
    `${import.meta.dirname}/starts/starts.clew.ts`,
  );
  expect(why).toMatch(/^it runs "npm run build"/);
});

it('a script is found without its extension, also behind a file watcher', () => {
  const module = `${import.meta.dirname}/starts/starts.clew.ts`;
  const path = expect.stringMatching(/app\/src\/server\.js$/) as string;
  expect(scriptOf({ command: ['nodemon', 'app/src/server'] }, module)).toMatchObject({ path });
  expect(scriptOf({ command: ['tsx', 'watch', 'app/src/server.js'] }, module)).toMatchObject({ path });
});

it('npx finds the programs of installed packages', () => {
  const script = scriptOf({ command: ['npx', '--yes', 'prettier', 'a.ts'] }, import.meta.filename);
  expect(script).toMatchObject({
    path: expect.stringMatching(/node_modules\/prettier\/bin\//) as string,
    given: ['a.ts'],
  });
  expect(scriptOf({ command: ['npx', 'no-such-program'] }, import.meta.filename)).toBeNull();
});

it.each([
  ['npm start -w app', 'app'],
  ['npm --prefix app run start', 'app'],
  ['pnpm --filter ./app start', 'app'],
  ['yarn workspace app start', 'app'],
  ['tsx watch --clear-screen=false app/src/options.js', null],
  ['ts-node --transpile-only app/src/options.js', null],
])('%s', (text, home) => {
  const folder = `${import.meta.dirname}/starts`;
  const script = scriptOf({ command: text.split(' ') }, `${folder}/starts.clew.ts`);
  expect(script).toMatchObject({
    path: `${folder}/app/src/options.js`,
    home: home === null ? null : `${folder}/${home}`,
  });
});

it('the error for a script that needs a shell says what to write instead', () => {
  const folder = mkdtempSync(join(tmpdir(), 'clew-starts-'));
  const scripts = { start: 'prisma migrate deploy && node server.js' };
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ scripts }));
  try {
    const why = whyNotSimulated(startedBy(['npm', 'start']), join(folder, 'a.clew.ts'));
    expect(why).toBe(
      `it runs "npm start", which is "${scripts.start}": name the last program in "run", and what comes before it in "prepare"`,
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
});
