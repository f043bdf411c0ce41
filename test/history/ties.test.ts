import { expect, it } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { models } from '../../checkers/models/index.ts';
import { checkSpectrum } from '../../checkers/spectrum/spectrum.ts';
import { historyOf } from '../../src/history/history-of.ts';
import type { Json } from '../../src/history/operation.ts';
import { readColumnsSync, type ReadColumnsOptions } from '../../src/history/read-columns.ts';
import { readHistory } from '../../src/history/reader.ts';
import { formatOperation } from '../../src/history/writer.ts';
import { dataChecker } from '../../src/workloads/index.ts';
import { strongEventual } from '../../checkers/eventual/strong-eventual.ts';

type Call = readonly [client: number | undefined, op: string, value: Json, start: number, end: number, key?: string];

const read = (records: readonly object[], options?: ReadColumnsOptions) =>
  readColumnsSync(Buffer.from(records.map((one) => `${JSON.stringify(one)}\n`).join('')), options);
const readCalls = (...calls: readonly Call[]) =>
  read(calls.map(([client, op, value, start, end, key]) => ({ client, op, key, value, start, end })));
const verdictOn = (...calls: readonly Call[]) => checkLinearizable(readCalls(...calls).columns, models.register);
const eventsOf = (...calls: readonly Call[]) =>
  calls.flatMap(([process, f, value, start, end]) => [
    { process, type: 'invoke', f, value: f === 'read' ? null : value, time: start },
    { process, type: 'ok', f, value, time: end },
  ]);

/** The second read begins in the tick in which the write ends. */
const touching: readonly Call[] = [
  [0, 'write', 1, 0, 5],
  [1, 'read', null, 1, 5],
  [1, 'read', null, 5, 6],
];

it.each<readonly [string, boolean, readonly Call[]]>([
  ['different clients are concurrent', true, touching],
  ['one client keep their order', false, [...touching, [0, 'read', null, 5, 6]]],
  [
    'one client keep their order, whatever their lines',
    false,
    [
      [0, 'read', null, 5, 6],
      [0, 'write', 1, 5, 5],
    ],
  ],
  [
    'unnamed clients are concurrent',
    true,
    [
      [undefined, 'write', 1, 0, 5],
      [undefined, 'read', null, 5, 6],
    ],
  ],
  [
    'a client with overlapping calls are concurrent',
    true,
    [
      [0, 'write', 1, 0, 5],
      [0, 'read', null, 1, 2],
      [0, 'read', null, 5, 6],
    ],
  ],
  [
    'a client whose lines are in reverse are concurrent',
    true,
    [
      [0, 'read', 2, 5, 5],
      [0, 'write', 2, 5, 5],
      [0, 'write', 1, 0, 1],
    ],
  ],
])('touching calls of %s', (_title, valid, calls) => {
  expect(verdictOn(...calls).valid).toBe(valid);
});

it('an explanation blames the read whose order is known', () => {
  const { reason, failures } = verdictOn(...touching, [0, 'read', null, 5, 6]);
  expect(reason).toMatch(/process 0 read absent, but process \d had written 1/);
  expect(failures[0]?.shrunk?.operations.map(({ process }) => process)).toEqual([0, 0, 0, 0]);
});

it('ties survive a list of operations, and a file that is written from it', () => {
  const history = historyOf(readCalls(...touching).columns);
  const text = history.map(formatOperation).join('');
  for (const form of [history, readHistory(text, 'file'), readColumnsSync(Buffer.from(text)).columns])
    expect(checkLinearizable(form, models.register).valid).toBe(true);
});

it('the reader orders ties by line and adds a note, unless it sorts the file or concurrentTies is set', () => {
  const logs = eventsOf(...touching);
  const merged = logs.toSorted((a, b) => a.time - b.time);
  const reads = [read(logs), read(merged, { concurrentTies: true }), read(merged)];
  expect(reads.map(({ columns }) => checkLinearizable(columns, models.register).valid)).toEqual([true, true, false]);
  expect(read(merged).notes).toEqual([expect.stringContaining('pass --concurrent-ties')]);
  expect(read(merged.map((one, index) => ({ index, ...one }))).notes).toEqual([]);
});

it('keys that are linearizable one by one do not imply sequential consistency', () => {
  const { columns } = readCalls(
    [0, 'write', 1, 5, 5, 'x'],
    [0, 'read', null, 5, 5, 'y'],
    [1, 'write', 1, 5, 5, 'y'],
    [1, 'read', null, 5, 5, 'x'],
  );
  expect(checkLinearizable(columns, models.kv).valid).toBe(true);
  const results = checkSpectrum(columns, { only: ['linearizable', 'sequential'] }).models;
  expect(results.map(({ valid }) => valid)).toEqual([false, false]);
});

it('a data checker and read-after-write report only the client that misses its own update', () => {
  const columnsWith = (f: string) =>
    read(eventsOf([0, 'read', 0, 5, 5], [0, 'read', 0, 5, 5], [1, f, 1, 0, 5], [1, 'read', 0, 5, 5])).columns;
  const history = historyOf(columnsWith('add'));
  const wrong = history.findLast(({ process, type }) => process === 1 && type === 'invoke');
  for (const { findings } of [
    dataChecker('counter').check(history),
    checkSpectrum(columnsWith('write'), { init: 0, only: ['read-after-write'] }),
  ])
    expect(findings.map(({ operation }) => operation)).toEqual([wrong?.index]);
});

it('a clock is called too coarse if most calls lie within shared ticks', () => {
  const calls = (length: number) =>
    Array.from({ length: 12 }, (_, i): Call => [i % 2, 'write', i, i * length, (i + 1) * length]);
  expect(readCalls(...calls(0)).notes).toEqual([expect.stringContaining('too coarse to show much: 100 %')]);
  expect(verdictOn(...calls(0)).warning).toContain('too coarse');
  expect(readCalls(...calls(1)).notes).toEqual([]);
});

it('a node may have seen an update that another client begins in the same tick, but not the reader’s own next one', () => {
  const findingsWith = (writer: number) => {
    const events = eventsOf([0, 'read', { seen: [7], state: [1] }, 0, 5], [writer, 'add', { id: 7 }, 5, 6]);
    const history = historyOf(read(events, { concurrentTies: true }).columns).map((one) => ({ ...one, node: 'n1' }));
    return strongEventual()
      .check(history)
      .findings.map(({ kind }) => kind);
  };
  expect([findingsWith(1), findingsWith(0)]).toEqual([[], ['unexpected']]);
});
