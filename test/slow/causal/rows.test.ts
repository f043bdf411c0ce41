import { expect, test } from 'vitest';
import { rounds } from '../../checkers/rounds.ts';
import { judgeRows } from '../../checkers/transactions/row-trial.ts';
import { tell } from '../print.ts';
import { sample } from '../../sample.ts';

test.each(sample([...Array(10).keys()], 1))(
  'on 100,000 random histories with repeated values and predicates, every level matches its definition: part %i of 10',
  (part) => {
    const statistics = judgeRows(rounds(10_000), `many, rows ${part}`, 1);
    tell('isolation of rows', statistics);
    for (const { valid, invalid } of Object.values(statistics))
      expect(Math.min(valid, invalid)).toBeGreaterThan(rounds(5));
  },
);
