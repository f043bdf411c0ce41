/** Several files as one history. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { register } from '../../checkers/models/register.ts';
import { checkSpectrum, promising } from '../../checkers/spectrum/spectrum.ts';
import { readColumnsSync, type ColumnsRead, type ReadColumnsOptions } from '../../src/history/read-columns.ts';
import { readMerged } from '../../src/history/read-merged.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { inTurn, layoutNames, layouts, read, write, type TimedCall } from './layouts.ts';
import { randomCalls } from './random-calls.ts';

const folder = temporaryFolder('merge');

function merged(texts: readonly string[], options: ReadColumnsOptions = {}): Promise<ColumnsRead> {
  const paths = texts.map((text, i) => {
    writeFileSync(join(folder, `${i}.log`), text);
    return join(folder, `${i}.log`);
  });
  return readMerged({ name: 'all', paths }, { written: false, ...options });
}

const verdictsOn = ({ columns }: ColumnsRead) => ({
  operations: columns.count,
  linearizable: checkLinearizable(columns, register, { evidence: false }).valid,
  sequential: promising(checkSpectrum(columns, { only: ['sequential'], explains: false }), 'sequential').valid,
});

const timedNames = layoutNames.filter((name) => layouts[name].hasTimes);
const perClient = (calls: readonly TimedCall[]) => [...Map.groupBy(calls, ({ process }) => process).values()];

/** One recorder would order the events of a tick by their lines, which separate logs can't do. */
const wholeOf = (text: string): ColumnsRead => readColumnsSync(Buffer.from(text), { concurrentTies: true });

describe('a history that is split into one file for each client keeps its verdicts', { tags: ['long'] }, () => {
  test.each([...timedNames, 'a layout for each client' as const])('in %s', async (name) => {
    const seen = new Set<unknown>();
    const property = fc.property(randomCalls, fc.nat(), fc.boolean(), async ({ calls }, shift, isReversed) => {
      const layoutOf = (i: number) =>
        layouts[name === 'a layout for each client' ? (timedNames[(i + shift) % timedNames.length] as never) : name];
      const texts = perClient(calls).map((own, i) => layoutOf(i).write(own));
      const expected = verdictsOn(wholeOf(layoutOf(0).write(calls)));
      seen.add(expected.linearizable);
      expect(verdictsOn(await merged(isReversed ? texts.toReversed() : texts))).toEqual(expected);
    });
    await fc.assert(property, { seed: 1, numRuns: 60 });
    expect([...seen].sort()).toEqual([false, true]);
  });
});

const records = layouts['JSON records'].write;
const at = (step: ReturnType<typeof read>, start: number, end: number): TimedCall => ({ ...step, start, end });

describe('the clients of merged files', () => {
  test('a number in two files is one client, whose own write a later read must see', async () => {
    const history = await merged([records([at(write(4, 1), 1, 2)]), records([at(read(4, null), 3, 4)])]);
    expect([...history.columns.process]).toEqual([4, 4]);
    expect(verdictsOn(history).sequential).toBe(false);
    expect(history.notes.join()).toMatch(/client 4 occurs in .*0.log and in .*1.log, and counts as one client/);
  });

  test('they are two if their calls overlap', async () => {
    const reads = records([at(read(0, null), 2, 4), at(read(0, null), 5, 6)]);
    const history = await merged([records([at(write(0, 1), 1, 3)]), reads]);
    expect(history.clients).toEqual([0, 1].map((i) => `client 0 of ${join(folder, `${i}.log`)}`));
    expect(verdictsOn(history)).toMatchObject({ linearizable: false, sequential: true });
  });

  test('a file that names no client is one, beside clients with names and numbers', async () => {
    const anonymous = 'op,value,start,end\nread,1,5,6\nread,,7,8\n';
    const history = await merged([
      records([{ ...at(write(0, 1), 1, 2), process: 'anna' }, at(read(7, 1), 3, 4)]),
      anonymous,
    ]);
    expect(history.clients).toEqual(['anna', 'client 7', join(folder, '1.log')]);
    expect(verdictsOn(history).sequential).toBe(false);
  });

  test('a call that is open at the end of one file does not hold up the next', async () => {
    const invocation = (f: string, value: number | null, time: number) =>
      `${JSON.stringify({ index: 0, process: 0, type: 'invoke', f, value, time })}\n`;
    const answer = '{"index":1,"process":0,"type":"ok","f":"read","value":1,"time":4}\n';
    const history = await merged([invocation('write', 1, 1), invocation('read', null, 3) + answer]);
    expect(verdictsOn(history)).toMatchObject({ operations: 2, linearizable: true });
  });
});

describe('the times of merged files', () => {
  test('nanoseconds since 1970 stay exact across formats', async () => {
    const time = (ns: number): bigint => 1_800_000_000_000_000_000n + BigInt(ns);
    const writer = `{:process 0 :type :invoke :f :write :value 1 :time ${time(1)}}\n{:process 0 :type :ok :f :write :value 1 :time ${time(3)}}\n`;
    const reader = (start: number) => `client,op,value,start,end\n1,read,,${time(start)},${time(9)}\n`;
    expect(verdictsOn(await merged([writer, reader(3)])).linearizable).toBe(true);
    expect(verdictsOn(await merged([writer, reader(4)])).linearizable).toBe(false);
  });

  test('milliseconds beside dates are refused, and distant times leave the order open', async () => {
    const ms = Date.UTC(2027, 0, 1);
    const dates = 'client,op,value,start,end\n1,read,,2027-01-01T00:00:00Z,2027-01-01T00:00:01Z\n';
    await expect(merged([records([at(write(0, 1), ms, ms + 5)]), dates])).rejects.toThrow('times in different units');
    const { ambiguities } = await merged([records([at(write(0, 1), 1, 5)]), dates]);
    expect(ambiguities).toMatchObject([
      { kind: 'order', cause: expect.stringContaining('different clocks') as unknown },
    ]);
  });

  test('an operation without a time is refused with its file and line', async () => {
    const untimed = '\n{"process":1,"type":"invoke","f":"read","value":null}\n';
    await expect(merged([records(inTurn([write(0, 1)])), untimed])).rejects.toThrow(
      /1\.log:2:\d+: expected an operation with a time, by which --merge orders the files/,
    );
  });
});

test('messages name the file and its own line', async () => {
  const first = records(inTurn([write(0, 1), write(0, 2)]));
  const { columns, doubts } = await merged([first, '', records([{ ...at(read(1, 2), 30, 31), more: { shard: 3 } }])]);
  expect(columns.unread).toMatchObject([{ name: 'shard', place: `on line ${join(folder, '2.log')}:1` }]);
  expect(doubts).toEqual([`The verdict may be wrong if a log was lost: ${join(folder, '1.log')} has no operations.`]);
});

test('files that state different initial values are refused', async () => {
  const stating = (initial: number) =>
    `{"initial": ${initial}, "operations": [${records(inTurn([read(initial, 1)]))}]}`;
  expect((await merged([records(inTurn([read(0, 1)])), stating(1)])).init).toBe(1);
  await expect(merged([stating(1), stating(2)])).rejects.toThrow('state different initial values');
});

test('the statements of each session are joined into transactions across files', async () => {
  const session = (name: string, from: number) =>
    ['begin,,', 'read,x,', `write,x,${from}`, 'commit,,'].map((row, i) => `${name},${row},${from + 2 * i}\n`).join('');
  const texts = [session('anna', 1), session('ben', 2)].map((rows) => `session,op,key,value,time\n${rows}`);
  const { columns } = await merged(texts, { transactions: true });
  const level = 'snapshot-isolation';
  expect(promising(checkSpectrum(columns, { only: [level] }), level)).toMatchObject({
    valid: false,
    reason: expect.stringContaining('(lost-update)') as string,
  });
});
