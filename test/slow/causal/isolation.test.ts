import { expect, test } from 'vitest';
import { judgeIsolation } from '../../checkers/transactions/isolation-trial.ts';
import { tell } from '../print.ts';

test('on 20,000 random histories the isolation levels match the definitions', () => {
  const statistics = judgeIsolation(20_000, 'many, isolation');
  tell('isolation of registers', statistics);
  for (const { valid, invalid } of Object.values(statistics.levels))
    expect(Math.min(valid, invalid)).toBeGreaterThan(1500);
  for (const count of Object.values(statistics.only)) expect(count).toBeGreaterThan(300);
});
