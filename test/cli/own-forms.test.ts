/** `clew check` with `--read`, `--show` and `--ignore`. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { models } from '../../checkers/models/index.ts';
import type { Operation } from '../../src/history/operation.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { clew } from './clew.ts';

const folder = temporaryFolder('own-forms');

function file(name: string, text: string): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const ofLines = 'lines.mjs';
const ofFields = 'fields.mjs';
beforeAll(() => {
  file(
    ofLines,
    `export default (line) => {
  const [, client, f, value, start, end] = /^(\\w+) (read|write) (\\d+) (\\d+)-(\\d+)$/.exec(line) ?? [];
  return client === undefined ? null : { client, f, value: Number(value), start: Number(start), end: Number(end) };
};`,
  );
  file(
    ofFields,
    'export default ({ who, did, what, at }) => [{ client: who, f: did, value: what, start: at, end: at + 5 }];',
  );
});

test.each([
  ['lines', 'my.log', 'started\nann write 4 1-2\nbob read 4 3-4\nann write 5 5-6\nbob read 4 7-8\n', ofLines],
  ['rows', 'my.csv', 'who,did,what,at\nann,write,4,1\nbob,read,4,10\nann,write,5,20\nbob,read,4,30\n', ofFields],
  [
    'elements',
    'my.json',
    JSON.stringify(
      ['write 4', 'read 4', 'write 5', 'read 4'].map((text, i) => {
        const [did, what] = text.split(' ');
        return { who: did, did, what: Number(what), at: 10 * i };
      }),
    ),
    ofFields,
  ],
])('%s are read by a custom converter', async (_, name, text, module) => {
  const history = file(name, text);
  const shown = await clew(['check', history, '--read', join(folder, module), '--show', '2']);
  expect(shown.code).toBe(0);
  expect(shown.stdout).toMatch(/write 4 .*\n.*read +(?:= )?4/);
  const { code, stdout } = await clew(['check', history, '--read', join(folder, module), '--model', 'register']);
  expect(stdout).toContain('had written the newer value 5');
  expect(code).toBe(1);
});

test('an error of the converter is reported with its line', async () => {
  const history = file('wrong.log', 'one\ntwo\n');
  const throws = file(
    'throws.mjs',
    'export default (line) => { if (line === "two") throw new Error("no idea"); return null; };',
  );
  const { stderr } = await clew(['check', history, '--read', throws, '--model', 'register']);
  expect(stderr).toContain('wrong.log:2: the function of --read failed: no idea');
  const nothing = file('nothing.mjs', 'export const read = 5;');
  expect((await clew(['check', history, '--read', nothing, '--model', 'register'])).stderr).toContain(
    'must export a function',
  );
});

test('an unknown field makes the verdict unknown until the user ignores it', async () => {
  const history = file(
    'ttl.jsonl',
    '{"client":1,"op":"write","value":2,"start":1,"end":2,"ttl":5}\n{"client":1,"op":"read","value":null,"start":3,"end":4}\n',
  );
  const open = await clew(['check', history, '--model', 'register']);
  expect(open.code).toBe(2);
  expect(open.stdout).toContain('ttl = 5 on line 1');
  expect(open.stdout).toContain('--ignore ttl');
  expect((await clew(['check', history, '--model', 'register', '--ignore', 'ttl'])).code).toBe(1);
});

test('results that the model does not use make the verdict unknown, except those of a system under test', async () => {
  const operations: Omit<Operation, 'index' | 'time'>[] = [
    { process: 0, type: 'invoke', f: 'write', value: 2 },
    { process: 0, type: 'ok', f: 'write', value: 54 },
    { process: 0, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'ok', f: 'read', value: 3 },
  ] as const;
  const text = operations.map((operation) => `${JSON.stringify(operation)}\n`).join('');
  const { code, stdout } = await clew(['check', file('answers.jsonl', text), '--model', 'register']);
  expect(code).toBe(2);
  expect(stdout).toContain("the model can't interpret the result 54 of write");

  file('run/test.json', '{}');
  expect((await clew(['check', file('run/history.jsonl', text), '--model', 'register'])).code).toBe(1);
  const ofProgram = operations.map((one, index) => ({ index, time: index, ...one }));
  expect(checkLinearizable(ofProgram, models.register).valid).toBe(false);
});

test('a verdict on almost no successful operations has a warning', async () => {
  const lines = Array.from(
    { length: 30 },
    (_, i) => `{"client":${i},"op":"read","key":"k${i}","value":null,"start":1,"end":${i === 0 ? 2 : null}}\n`,
  );
  const { stdout } = await clew(['check', file('few.jsonl', lines.join('')), '--model', 'register']);
  expect(stdout).toContain('Operations succeeded on only 1 of 30 keys');
  const none = await clew(['check', file('none.jsonl', lines.slice(1).join('')), '--model', 'register']);
  expect(none.stdout).toContain('none of 29 operations succeeded');
  expect(none.code).toBe(2);
});

describe.each([[[]], [['--consistency', 'linearizable']]])('with %j, a model in a module', (more) => {
  const check = (name: string, reading?: string) => {
    const model = file(
      `${name}-${reading ?? name === 'tryLock'}.mjs`,
      `export default { init: false, reading: ${JSON.stringify(reading)}, step: (isHeld, { f, output }) => f !== '${name}' ? isHeld : output !== isHeld || Symbol.for('clew.impossible') };`,
    );
    const history = file('locks.csv', 'op,result,start,end\ntryLock,true,0,1\ntryLock,true,2,3\n');
    return clew(['check', history, '--model', model, ...more]);
  };

  test.each([
    ['tryLock', undefined],
    ['trylock', 'translated'],
  ])('gets %s with the reading %s', async (name, reading) => {
    const { code, stdout } = await check(name, reading);
    expect(code).toBe(1);
    expect(stdout).toContain(`${name}() -> true`);
  });

  test('is refused if it knows only the translated name', async () => {
    const { code, stdout } = await check('trylock');
    expect(code).toBe(2);
    expect(stdout).toContain("give it reading: 'translated'");
  });
});
