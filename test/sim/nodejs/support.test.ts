/** Each global and each export of Node.js is simulated, harmless or refused. What the lists lack is refused. */

import { execFile } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import stream from 'node:stream';
import util, { promisify } from 'node:util';
import threads from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { globalLists } from '../../../src/sim/nodejs/support/globals.ts';
import { namesIn, type Lists } from '../../../src/sim/nodejs/support/lists.ts';
import { moduleLists } from '../../../src/sim/nodejs/support/modules.ts';
import { real, simulated } from './programs.ts';

const program = (name: string): string => join(import.meta.dirname, 'support', name);

const listed = (...kinds: readonly (keyof Lists)[]): readonly (readonly [owner: string, name: string])[] =>
  Object.entries({ ...globalLists, ...moduleLists }).flatMap(([owner, lists]) =>
    kinds.flatMap((kind) => namesIn(lists[kind])).map((name) => [owner, name] as const),
  );

// If this fails on a later Node.js, decide for each name whether it uses time, randomness, files, the network or threads.
test('the lists in src/sim/nodejs/support have each global, module and export of this Node.js', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['--no-warnings', program('unlisted.ts')]);
  expect(JSON.parse(stdout)).toEqual([]);
});

test('no name is in two lists', () => {
  const all = listed('simulated', 'harmless', 'refused').map((pair) => pair.join('.'));
  expect(all.filter((name, i) => all.indexOf(name) !== i)).toEqual([]);
});

test.runIf(process.platform === 'linux')('a program has all that is simulated or harmless, as in Node.js', async () => {
  const env = { NAMES: JSON.stringify(listed('simulated', 'harmless')) };
  const there = await real(program('types.cjs'), { env });
  const here = await simulated(program('types.cjs'), { env });
  expect(there.how).toBe('code 0');
  expect(here.lines).toEqual(there.lines);
});

test('all that is listed as refused throws an error with its name', async () => {
  const refused = listed('refused');
  const { lines } = await simulated(program('types.cjs'), { env: { NAMES: JSON.stringify(refused), CALL: '1' } });
  expect(lines.filter((line) => !line.startsWith('the program gets an error'))).toEqual(
    refused.map(([owner, name]) => `${owner}.${name} can't be simulated`),
  );
});

test('what a later Node.js adds can be imported and copied, and ends the run by name when it is used', async () => {
  const { now } = Date;
  const additions: readonly (readonly [object, string, unknown])[] = [
    [globalThis, 'laterNow', now],
    [globalThis, 'Later', { now, began: now() }],
    [globalThis, 'packageState', { count: 1 }],
    [Temporal.Now, 'later', now],
    [SubtleCrypto.prototype, 'later', now],
    [util, 'laterClock', Date],
    [os, 'laterTime', now()],
    [stream, 'later', now],
    [fs.promises, 'later', now],
    [threads, 'later', { now }],
    [process, 'later', now],
  ];
  for (const [object, name, value] of additions) {
    Reflect.set(object, name, value);
    onTestFinished(() => void Reflect.deleteProperty(object, name));
  }
  const { lines, how } = await simulated(program('later.mjs'));
  expect([how, lines[0]]).toEqual(['code 0', 'function function 1']);
  for (const use of JSON.parse(lines[1] ?? '') as readonly string[]) {
    await expect(simulated(program('later.mjs'), { env: { USE: use } })).rejects.toThrow(
      `program uses ${use}, which can't be simulated`,
    );
  }
  expect(additions.map(([object, name]) => Reflect.get(object, name) as unknown)).toEqual(
    additions.map((one) => one[2]),
  );
});
