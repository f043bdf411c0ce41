/** The weakest levels are decided from the violations of a stricter model. The search on the whole history must agree. */

import { expect, test } from 'vitest';
import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import { decideBySources } from '../../../checkers/transactions/sources/decide.ts';
import { rowHistory } from '../../../checkers/transactions/sources/row-history.ts';
import { random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { History } from '../../../src/history/operation.ts';
import { history, type Line } from '../build.ts';
import { rounds } from '../rounds.ts';
import { randomTransactions } from './trial.ts';

const levels = ['strong-session-read-committed', 'monotonic-atomic-view', 'read-committed'] as const;
const unlimited = { now: () => 0, deadline: 1, bytesMax: Infinity };

const verdictAt = (level: (typeof levels)[number], lines: History, memoryBudgetBytes = 1e9) =>
  checkSpectrum(columnsOf(lines), { only: [level], now: () => 0, memoryBudgetBytes }).models[0];

test.each(levels)(
  '%s has the verdict of the whole search, and a counterexample that fails',
  { tags: ['long'] },
  (level) => {
    const verdicts = new Set<unknown>();
    for (let seed = 0; seed < rounds(4000); seed++) {
      const lines = randomTransactions(random(seed, 'excerpt'));
      const rows = rowHistory(columnsOf(lines), null);
      if ('kind' in rows) continue;
      const { valid, explanations = [] } = verdictAt(level, lines) ?? {};
      expect(valid, `seed ${seed}`).toBe(decideBySources(rows, [level], unlimited).get(level)?.valid);
      for (const { smallest } of explanations) {
        if (smallest !== null) expect(verdictAt(level, smallest.operations)?.valid, `seed ${seed}`).toBe(false);
      }
      verdicts.add(valid);
    }
    expect(verdicts).toEqual(new Set([true, false]));
  },
);

test('a cycle is found in a history that is too large for the whole search', () => {
  const transaction = (process: number, written: string, read: string, value: number | null): Line[] => [
    [
      process,
      'invoke',
      'txn',
      [
        ['w', written, 1],
        ['r', read, null],
      ],
    ],
    [
      process,
      'ok',
      'txn',
      [
        ['w', written, 1],
        ['r', read, value],
      ],
    ],
  ];
  const harmless = Array.from({ length: 1000 }, (_, i) => transaction(0, `k${i}`, 'unwritten', null));
  const lines = history(...harmless.flat(), ...transaction(1, 'x', 'y', 1), ...transaction(2, 'y', 'x', 1));
  expect(verdictAt('read-committed', lines, 50_000)).toMatchObject({ valid: false });
});
