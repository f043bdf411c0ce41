/** Histories that begin in the middle of a run, or have only completions. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Json } from '../../src/core/json.ts';
import { readColumnsSync } from '../../src/history/read-columns.ts';
import { answerOn } from './answer-on.ts';
import { layouts, type TimedCall } from './layouts.ts';
import { linearizableCalls } from './random-calls.ts';

/** The same calls as transactions that append to one list. */
function onList(calls: readonly TimedCall[], order: readonly Json[]): readonly TimedCall[] {
  return calls.map((call) => {
    const seen = call.type === 'ok' ? order.slice(0, order.indexOf(call.output) + 1) : null;
    const micro = (result: Json): Json => [call.f === 'write' ? ['append', 1, call.input] : ['r', 1, result]];
    return { ...call, f: 'txn', input: micro(null), output: micro(seen) };
  });
}

const tailOf = (text: string, cut: number): string => {
  const lines = text.trimEnd().split('\n');
  return `${lines.slice(cut % lines.length).join('\n')}\n`;
};

describe.each(['JSON lines', 'EDN lines', "Jepsen's log"] as const)('in %s', { tags: ['long'] }, (name) => {
  const { write } = layouts[name];
  const runs = { seed: 1, numRuns: 80 };

  test('no excerpt of a correct register is invalid', async () => {
    let excerpts = 0;
    const property = fc.property(linearizableCalls, fc.nat(), async ({ calls }, cut) => {
      const text = tailOf(write(calls), cut);
      if (readColumnsSync(Buffer.from(text), { excerpts: true }).excerpt === undefined) return;
      excerpts++;
      expect((await answerOn(text, '--model register')).valid).not.toBe(false);
    });
    await fc.assert(property, runs);
    expect(excerpts).toBeGreaterThan(20);
  });

  test('an excerpt of a correct list is valid, unless nothing was read', async () => {
    let valid = 0;
    const property = fc.property(linearizableCalls, fc.nat(), async ({ calls, written }, cut) => {
      const text = tailOf(write(onList(calls, written)), cut);
      if (readColumnsSync(Buffer.from(text), { excerpts: true }).excerpt === undefined) return;
      const verdict = await answerOn(text, '--consistency strict-serializable');
      if (verdict.valid === true) valid++;
      else expect(verdict.valid, verdict.reason).toBe('unknown');
    });
    await fc.assert(property, runs);
    expect(valid).toBeGreaterThan(10);
  });

  test('a correct register stays valid without its invocations', async () => {
    const property = fc.property(linearizableCalls, async ({ calls }) => {
      const text = write(calls.map((call) => ({ ...call, lacksInvocation: true })));
      expect((await answerOn(text, '--model register')).valid).not.toBe(false);
    });
    await fc.assert(property, runs);
  });
});

const log = (...lines: readonly string[]): string => `${lines.join('\n')}\n`;

test('a call that was open at the first line may have taken effect before all others', async () => {
  const text = log('1 :invoke :read nil', '1 :ok :read 5', '1 :invoke :write 6', '1 :ok :write 6', '0 :ok :write 5');
  expect((await answerOn(text, '--model register', { init: null })).valid).toBe(true);
  const { columns, lineOf } = readColumnsSync(Buffer.from(text), { excerpts: true });
  expect(Array.from(columns.invoked, lineOf)).toEqual([5, 1, 3]);
});

test('the calls of an excerpt keep their nodes and their places among the faults', () => {
  const text = log(
    '{:process :nemesis :type :info :f :kill}',
    '{:process 1 :type :invoke :f :read :node "n1"}',
    '{:process 0 :type :ok :f :read :node "n0"}',
  );
  const { run } = readColumnsSync(Buffer.from(text), { excerpts: true, run: true }).columns;
  expect(Array.from(run?.node ?? [], (node) => run?.nodes[node])).toEqual(['n0', undefined, 'n1', 'n0']);
  expect(run?.nemesis.map(({ index }) => index)).toEqual([1]);
});

test('an anomaly among the transactions of an excerpt counts, but elements without a writer do not', async () => {
  const text = (type: string) =>
    log(
      '3 :ok :txn [[:r 1 [7]]]',
      '4 :invoke :txn [[:append 1 8]]',
      `4 :${type} :txn [[:append 1 8]]`,
      '3 :invoke :txn [[:r 1 nil]]',
      '3 :ok :txn [[:r 1 [7 8]]]',
    );
  expect((await answerOn(text('ok'), '--consistency serializable')).valid).toBe(true);
  expect(await answerOn(text('fail'), '--consistency serializable')).toMatchObject({
    valid: false,
    reason: expect.stringContaining('G1a') as string,
  });
  expect((await answerOn(text('ok'), '--consistency serializable', { init: null })).valid).toBe(false);
});

test('an excerpt of transactions on registers is valid if earlier writes can explain it, and otherwise unknown', async () => {
  const text = (last: number) =>
    log('3 :ok :txn [[:r 1 7] [:w 1 8]]', '3 :invoke :txn [[:r 1 nil]]', `3 :ok :txn [[:r 1 ${last}]]`);
  expect((await answerOn(text(8), '--consistency strict-serializable')).valid).toBe(true);
  expect((await answerOn(text(7), '--consistency strict-serializable')).valid).toBe('unknown');
});

test('a violation gets a warning if only the first index shows that lines may be missing', async () => {
  const from = (index: number) =>
    log(
      `{:index ${index} :process 0 :type :invoke :f :read}`,
      `{:index ${index + 1} :process 0 :type :ok :f :read :value 3}`,
    );
  expect(await answerOn(from(0), '--model register')).toMatchObject({ valid: false, doubts: [] });
  expect(await answerOn(from(900), '--model register')).toMatchObject({
    valid: false,
    doubts: [expect.stringContaining('the first line has the index 900')],
  });
});

test('balances that do not add up and repeated ids count in an excerpt, but unexpected elements do not', async () => {
  const excerpt = (f: string, first: string, second: string) =>
    log(`5 :ok :${f} ${first}`, `3 :invoke :${f} nil`, `3 :ok :${f} ${second}`);
  expect((await answerOn(excerpt('read', '{0 20, 1 40}', '{0 20, 1 35}'), '--checker bank')).valid).toBe(false);
  expect((await answerOn(excerpt('generate', '7', '7'), '--checker unique-ids')).valid).toBe(false);
  expect(await answerOn(excerpt('read', '#{1}', '#{1}'), '--checker set')).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining('begins in the middle of a run, since the completion on line 1') as string,
  });
});

test('completions whose indices begin late are an excerpt too', async () => {
  const from = (index: number) =>
    log(
      `{:index ${index} :time 5 :process 0 :type :ok :f :read :value 3}`,
      `{:index ${index + 2} :time 6 :process 1 :type :ok :f :read :value 3}`,
    );
  expect((await answerOn(from(2), '--model register')).valid).toBe(false);
  expect((await answerOn(from(7140), '--model register')).valid).toBe('unknown');
});

test.each([
  [
    log('0 :info :write :timed-out', '1 :ok :read 4'),
    ':1:3: expected an invocation, or a completion that repeats the argument of "write"',
  ],
  [log('0 :ok :write "ok"', '1 :ok :read 4'), ':1:3: expected an invocation, or a completion that repeats'],
  [log('0 :ok :write nil', '1 :ok :read 4'), ':1:1: expected a field or column "value"'],
  [
    log('0 :ok :read 1', '0 :ok :read 1', '1 :invoke :read nil'),
    ':3:3: expected only completions, as the one on line 2',
  ],
  [log('0 :ok :read 1', '1 :invoke :read nil', '0 :ok :read 1'), ':3:3: expected an invocation, as process 0'],
])('a completion that fits no excerpt is refused: %#', async (text, message) => {
  await expect(answerOn(text, '--model register')).rejects.toThrow(message);
});
