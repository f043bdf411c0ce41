import { expect, test } from 'vitest';
import { judgeLists } from '../../checkers/transactions/list-trial.ts';
import { tell } from '../print.ts';

test('on many random histories every isolation level of lists matches its definition', () => {
  const statistics = judgeLists(20_000, 'many lists');
  tell('lists', Object.fromEntries(statistics));
  for (const [level, { valid, invalid }] of statistics)
    expect([level, Math.min(valid, invalid) > 300]).toEqual([level, true]);
});
