/** No program sees the real machine, whatever it tries. */

// @module-tag long

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setImmediate } from 'node:timers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { epochMs } from '../../../src/sim/os/world.ts';
import { simulated } from './programs.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const program = (name: string): string => fileURLToPath(new URL(`./guards/${name}`, import.meta.url));
const folder = temporaryFolder('guards');
const file = join(folder, 'secret.json');
let reached = 0;
const server = createServer((socket) => {
  reached++;
  socket.destroy();
});

beforeAll(async () => {
  writeFileSync(file, '"of the real machine"');
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterAll(() => void server.close());
/** Where a program that got out would arrive. */
const realServer = () => ({ PORT: String((server.address() as AddressInfo).port) });

test('every source of time and randomness is simulated', async () => {
  const { lines, how, hash } = await simulated(program('clock.mjs'));
  expect(how).toBe('code 0');
  const times =
    lines
      .join('\n')
      .match(/\b\d{13}\b/g)
      ?.map(Number) ?? [];
  expect(times.length).toBeGreaterThan(25);
  for (const time of times) expect(Math.abs(time - epochMs)).toBeLessThan(10_000);
  expect(await simulated(program('clock.mjs'))).toEqual({ lines, how, hash });
});

const refusal = /^program uses (.*), which can't be simulated: run it with --cluster netns$/;

test('any use of real sockets, threads or processes throws, and a program that dies of it ends the run with that reason', async () => {
  const env = { FILE: file, ...realServer() };
  const { lines } = await simulated(program('ways-out.mjs'), { env });
  const ways = JSON.parse(lines[0] ?? '[]') as readonly string[];
  expect(ways.length).toBeGreaterThan(5);
  const refused: string[] = [];
  const caught: string[] = [];
  for (const way of ways) {
    const run = simulated(program('ways-out.mjs'), { env: { ...env, WAY: way } });
    const { message } = await run.then(
      () => new Error('went on'),
      (thrown: unknown) => thrown as Error,
    );
    expect(message, way).toMatch(refusal);
    refused.push(message.replace(refusal, '$1'));
    // Some are thrown where Node goes on later, and nobody can catch them.
    const careful = await simulated(program('ways-out.mjs'), { env: { ...env, WAY: way, CAREFUL: '1' } }).catch(
      () => null,
    );
    if (careful === null) continue;
    caught.push(way);
    expect(careful.lines, way).toEqual([
      `the program gets an error for ${refused.at(-1)}, which can't be simulated: run it with --cluster netns`,
      `${refused.at(-1)} can't be simulated`,
      'went on',
    ]);
  }
  expect(caught).toEqual(expect.arrayContaining(['a binding', 'a process that is waited for', 'an addon']));
  expect(reached).toBe(0);
});

test("the base classes of a program's sockets also use the simulated network", async () => {
  const { lines } = await simulated(program('classes.mjs'), { env: realServer() });
  expect(lines).toEqual(['listens', 'ECONNREFUSED', 'ECONNREFUSED']);
  expect(reached).toBe(0);
});

test('a program that logs a missing feature and exits is refused for that feature, not for an optional one', async () => {
  const run = simulated(program('gives-up.cjs'));
  await expect(run).rejects.toThrow(/^program uses repl.start, which can't be simulated/);
});

test('files of the real machine are invisible', async () => {
  const { lines } = await simulated(program('files.mjs'), { env: { FILE: file } });
  const later = Array.from({ length: 6 }, () => 'ENOENT');
  expect(lines).toEqual(['false', 'ENOENT', 'ENOENT', 'MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND', ...later]);
});

test('a program that catches its own exit leaves nothing behind', async () => {
  const { lines } = await simulated(program('ended.cjs'), { env: realServer(), next: program('after.cjs') });
  expect(lines).toEqual(['false', 'ECONNREFUSED']);
  expect(reached).toBe(0);
});

test("a program's globals disappear with it", async () => {
  for (let run = 0; run < 2; run++) {
    expect((await simulated(program('careless.cjs'))).lines).toEqual(['undefined undefined', '3']);
  }
  expect(globalThis).not.toHaveProperty('left');
});

test("a program's changes to shared objects are visible only to itself", async () => {
  const run = async () => (await simulated(program('patches.cjs'), { seconds: 2, next: program('patches.cjs') })).lines;
  const lines = await run();
  expect(lines[0]).toBe('before: ');
  expect(lines[1]?.split(', ')).toEqual(
    expect.arrayContaining([
      'later: a polyfill',
      'a setting that each emitter has',
      'how long a connection may take',
      'a global name',
    ]),
  );
  expect(lines.slice(2)).toEqual(['at last: true', ...lines.slice(0, 3)]);
  expect(await run()).toEqual(lines);
  expect([].constructor.prototype).not.toHaveProperty('last');
  expect(globalThis).not.toHaveProperty('late');
});

test("Node's per-thread counters are the same in every run", async () => {
  const { lines } = await simulated(program('numbers.cjs'));
  expect(lines).toEqual([
    expect.stringMatching(/^async_hooks.createHook differs/),
    expect.stringMatching(/^\d+ \d+$/),
    'true 0',
    expect.stringMatching(/^PROMISE \d/),
    'true',
  ]);
  expect((await simulated(program('numbers.cjs'))).lines).toEqual(lines);
});

test('hooks that the entry file installs see none of the promises with which the simulator started it', async () => {
  expect((await simulated(program('promise-hooks.cjs'))).how).toBe('code 0');
});

test('a loop that busy-waits on the clock sees it advance', async () => {
  expect((await simulated(program('waits.cjs'))).lines).toEqual(['true 20']);
});

test('a program that waits for an event of the real machine is refused by name', async () => {
  Object.assign(globalThis, { [Symbol.for('elsewhere')]: (action: () => void) => void setImmediate(action) });
  try {
    const run = simulated(program('strays.cjs'), { seconds: 1000 });
    await expect(run).rejects.toThrow(/^program uses an asynchronous callback from the real machine \(Immediate\)/);
  } finally {
    Reflect.deleteProperty(globalThis, Symbol.for('elsewhere'));
  }
});

test('the time zone and locale of the real machine have no effect', async () => {
  const run = async (env: Readonly<Record<string, string>>): Promise<string> => {
    const given = ['--conditions=clew-source', program('print.ts'), program('../programs/rest.mjs')];
    return (await promisify(execFile)(process.execPath, given, { env: { PATH: process.env['PATH'], ...env } })).stdout;
  };
  const [here, there] = await Promise.all([
    run({ TZ: 'UTC', LANG: 'C' }),
    run({ TZ: 'Asia/Tokyo', LANG: 'de_DE.UTF-8', LC_ALL: 'de_DE.UTF-8' }),
  ]);
  expect(there).toBe(here);
});

test('each difference from Node.js is logged once by name, and a failing node:test test exits with 1', async () => {
  const { lines, how } = await simulated(program('differs.cjs'));
  expect(lines.filter((line) => line.includes(' differs in the simulator'))).toEqual([
    'a PerformanceObserver of gc differs in the simulator: it gets no entries',
    'process.cpuUsage differs in the simulator: it is always 0',
  ]);
  expect(lines).toEqual(expect.arrayContaining(['ℹ pass 1', 'ℹ fail 1']));
  expect(how).toBe('code 1');
});
