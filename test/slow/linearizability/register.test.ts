import { expect, test } from 'vitest';
import { judge } from '../../checkers/linearizability/methods/judge-method.ts';
import { judgeLonger } from '../../checkers/linearizability/methods/register-longer.ts';
import { distinct, longerTrials, repeated } from '../../checkers/linearizability/methods/register-trial.ts';
import { sample } from '../../sample.ts';

test.each(sample(Object.entries(distinct), 2))('many random histories with distinct values: %s', (name, trial) => {
  const { valid, invalid, inapplicable } = judge(trial, 25_000, `many, ${name}`);
  expect(Math.min(valid, invalid)).toBeGreaterThan(6000);
  expect(inapplicable).toBe(0);
});

test('many random histories with repeated values are decided correctly', () => {
  const { valid, invalid, inapplicable } = judge(repeated, 20_000, 'many, repeated');
  expect(Math.min(valid, invalid)).toBeGreaterThan(4000);
  expect(inapplicable).toBe(0);
});

test.each(sample(Object.entries(longerTrials), 1))(
  'many longer random histories and their prefixes: %s',
  (name, trial) => {
    const { valid, invalid, inapplicable } = judgeLonger(trial, 5000, `many, ${name}`);
    expect(Math.min(valid, invalid)).toBeGreaterThan(1000);
    expect(inapplicable).toBeLessThan(50);
  },
);
