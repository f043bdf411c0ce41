import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { runChecker, readsCompact, type Checker } from '../../checkers/verdict.ts';
import { columnsOf } from '../../src/history/columns-builder.ts';
import { CompactHistory, compactOf } from '../../src/history/compact-history.ts';
import type { History, Json } from '../../src/history/operation.ts';
import { pairs } from '../../src/history/pairs.ts';
import { readCompactHistory } from '../../src/history/read-compact.ts';
import { ValueStore } from '../../src/history/value-store.ts';
import { formatOperation } from '../../src/history/writer.ts';

const history: History = (
  [
    { process: 0, type: 'invoke', f: 'cas', key: 'ä', value: [1, 2], node: 'n1' },
    { process: 'nemesis', type: 'invoke', f: 'start-kill', value: { id: 1 } },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 1, type: 'ok', f: 'read', value: { b: 2n ** 63n + 1n, a: -0.5 } },
    { process: 0, type: 'fail', f: 'cas', key: 'ä', value: [1, 2], error: 'mismatch', node: 'n2' },
    { process: 0, type: 'invoke', f: 'write', key: 'b', value: 0, node: 'n1' },
    { process: 'nemesis', type: 'info', f: 'start-kill', value: null, error: 'refused' },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'info', f: 'write', key: 'b', value: 0, error: 'timeout', node: 'n1' },
  ] as const
).map((operation, index) => ({ ...operation, index, time: 10 * index }));

test('a stored value comes back exactly, with its fields in their order', async () => {
  const special = [-0, 2 ** 31 - 2, 2 ** 31 - 1, 2 ** 49 - 1, 2 ** 53, '\ud800', JSON.parse('{"__proto__":1}') as Json];
  const words = Array.from({ length: 5000 }, (_, i) => `é${i}`);
  const random = (await fc.sample(fc.jsonValue(), { seed: 1, numRuns: 300 })) as Json[];
  const values = [...special, special, ...random, words, ['x'.repeat(3 << 20), 1], ...random];
  const store = new ValueStore();
  const copies = values.map((value) => store.add(value)).map((handle) => store.get(handle));
  expect(copies).toEqual(values);
  expect(JSON.stringify(copies)).toBe(JSON.stringify(values));
});

describe.each([0, 4, 100])('a history that keeps up to %i objects', (shortMax) => {
  test('has the operations, calls and columns of the array while it grows', () => {
    const compact = new CompactHistory(shortMax);
    for (const operation of history) {
      compact.add(operation);
      const array = history.slice(0, operation.index + 1);
      expect(compact.toArray()).toStrictEqual(array);
      expect([compact.at(-1), compact.at(array.length)]).toEqual([operation, undefined]);
      expect(compact.slice(-3, -1)).toEqual(array.slice(-3, -1));
      expect([...compact.calls()]).toEqual(pairs(array));
      expect([...compact.calls(2)]).toEqual(pairs(array).slice(1));
      expect(compact.columns()).toMatchObject(columnsOf(array));
    }
    expect(compact.nemesis.map(({ index }) => index)).toEqual([1, 6]);
    expect(compactOf(compact.toArray())).toBe(compact);
  });
});

test('a checker gets an array unless its own check reads the compact history', () => {
  const compact = compactOf(history);
  const bundled: Checker = { name: 'bundled', check: readsCompact((given) => ({ valid: given === compact })) };
  const copy: Checker = { ...bundled, check: (given) => ({ valid: Array.isArray(given) }) };
  expect([runChecker(bundled, compact).valid, runChecker(copy, compact).valid]).toEqual([true, true]);
});

describe('the file of a run', () => {
  const directory = mkdtempSync(join(tmpdir(), 'clew-compact-'));
  afterAll(() => rmSync(directory, { recursive: true }));
  const text = history.map(formatOperation).join('');
  const read = (content: string, options = {}): History => {
    writeFileSync(join(directory, 'history.jsonl'), content);
    return readCompactHistory(join(directory, 'history.jsonl'), options).toArray();
  };

  test('is read back exactly, also where a line spans several chunks', () => {
    const long = history.map((one) => (one.index === 5 ? { ...one, value: '€'.repeat(100_000) } : one));
    expect(read(long.map(formatOperation).join(''))).toStrictEqual(long);
  });

  test('may end in a cut line only if that is tolerated', () => {
    const notes: string[] = [];
    const onCut = (note: string) => notes.push(note);
    expect(read(text.slice(0, -9), { tolerateCut: true, onCut })).toEqual(history.slice(0, -1));
    expect(notes).toEqual([expect.stringContaining(':9: the last line is cut off')]);
    expect(() => read(text.slice(0, -9))).toThrow(/history.jsonl:9:/);
  });

  test('is refused with the line of a completion that fits no invocation', () => {
    expect(() => read(text.replace('"ok","f":"read"', '"ok","f":"write"'))).toThrow(/:4:.*as in the invocation/);
  });
});
