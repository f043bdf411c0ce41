/** Packing is invisible: the same operations come out, and the same verdicts. */

import { expect, test } from 'vitest';
import { history } from '../../bench/lib/transaction-histories.ts';
import { findingLines } from '../../checkers/explanation/lines.ts';
import { checkSpectrum } from '../../checkers/spectrum/spectrum.ts';
import { random } from '../../src/core/random.ts';
import { historyOf } from '../../src/history/history-of.ts';
import { unpacked } from '../../src/history/packed-transactions.ts';
import { readColumnsSync } from '../../src/history/read-columns.ts';

const text = history({ transactions: 300, isSnapshot: true, onRegisters: true }).toString();

/** `text` with one more transaction at its end. */
const plus = (input: string, output = input, f = 'txn'): string =>
  `${text}{"process":99,"type":"invoke","f":"${f}","value":${input}}\n{"process":99,"type":"ok","f":"${f}","value":${output}}\n`;

const line = (process: number, type: string, value: string): string =>
  `{"process":${process},"type":"${type}","f":"txn","value":${value}}\n`;

const fractured =
  line(98, 'invoke', '[["r","y",null],["r","z",null]]') + line(98, 'ok', '[["r","y",1],["r","z",null]]');
const timedOut = ['invoke', 'info'].map((type) => line(97, type, '[["r",0,null],["w","y",1],["w","z",1]]')).join('');
const overlapping = timedOut + line(97, 'invoke', '[["r","y",null]]') + line(97, 'ok', '[["r","y",null]]');

const levels = ['read-committed', 'read-atomic', 'TCC', 'snapshot-isolation', 'serializable'] as const;

/** Returns whether the history was packed. */
function expectSame(given: string): boolean {
  const [plain, packed] = [false, true].map((one) => readColumnsSync(Buffer.from(given), { packed: one }).columns);
  if (plain === undefined || packed === undefined) throw new Error('not read');
  expect(historyOf(unpacked(packed))).toEqual(historyOf(plain));
  for (const level of levels) {
    const [found, expected] = [packed, plain].map((columns) => {
      // The clock stands still, since a busy machine would cut the shrinking of one of the two short.
      const { models, findings } = checkSpectrum(columns, { only: [level], now: () => 0 });
      return {
        models: models.map(({ model, valid, reason }) => ({ model, valid, reason })),
        findings: findings.map((finding) => findingLines(finding, String)),
      };
    });
    expect(found, level).toEqual(expected);
  }
  return packed.packed !== undefined;
}

test.each([
  ['valid transactions', text, true],
  ['spaces and text keys', text.replaceAll(/\["([rw])",(\d+),/g, '["$1", "k$2", '), true],
  ['a key in two spellings', plus('[["r","0",null]]', '[["r","0",1]]'), true],
  ['a key with an escape', plus('[["w","a\\"é",1]]'), false],
  ['another name for txn', plus('[["w","z",1]]', undefined, 'update'), true],
  ['a read from nowhere', plus('[["r",0,null]]', '[["r",0,777]]'), true],
  ['a missed write of its own', plus('[["w","z",1],["r","z",null]]'), true],
  ['a repeated value', plus('[["w",0,1]]'), true],
  ['a completion that does not fit', plus('[["w","z",1]]', '[["w","z",2]]'), true],
  ['a fractured read', plus('[["w","y",1],["w","z",1]]') + fractured, true],
  ['a read of an overwritten write', plus('[["w","y",1],["w","y",2]]') + fractured, true],
  ['a read of a write that timed out', text + timedOut + fractured, true],
  ['a client with overlapping calls', text + overlapping, true],
  ['a negative value', plus('[["w","z",-1]]'), false],
  ['a large value', plus('[["w","z",4294967297]]'), false],
  ['a delete', plus('[["delete",0,null]]'), false],
])('%s', (_, given, isPacked) => {
  expect(expectSame(given)).toBe(isPacked);
});

test('random files of sessions, which are mostly invalid', () => {
  const draw = random(1, 'sessions');
  // Only long files are packed.
  const padding = ' '.repeat(40_000);
  for (let trial = 0; trial < 100; trial++) {
    const lines = Array.from({ length: 12 }, (_, i) => {
      const transaction = draw.int(6);
      const place = `${transaction % 3},${draw.next() < 0.05 ? -1 : transaction}`;
      // The key of a value is its remainder, so that many reads have a write.
      const value = i % 2 === 0 ? i / 2 + 1 : draw.int(7);
      return `${i % 2 === 0 ? 'w' : 'r'}(${value % 2},${value},${place})\n`;
    });
    expect(expectSame(lines.join('') + padding)).toBe(true);
  }
});
