import { expect, test } from 'vitest';
import { tell } from '../print.ts';
import { judgeTransactions, patternsOf } from '../../checkers/transactions/trial.ts';

test('on many random histories the verdicts for transactions match the definitions', () => {
  const statistics = judgeTransactions(20_000, 'many transactions');
  const { split, patterns, unknownOutcomes } = statistics;
  tell('transactions', statistics);
  expect(unknownOutcomes).toBeGreaterThan(2000);
  for (const { valid, invalid } of Object.values(split)) expect(Math.min(valid, invalid)).toBeGreaterThan(4000);
  for (const name of patternsOf) expect([name, (patterns[name] ?? 0) > 10]).toEqual([name, true]);
});
