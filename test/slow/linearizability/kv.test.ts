import { expect, test } from 'vitest';
import { judge } from '../../checkers/linearizability/methods/judge-method.ts';
import {
  appendTrials,
  confusingStrings,
  repeatedStrings,
} from '../../checkers/linearizability/methods/kv-appends-trial.ts';
import { kvTrials } from '../../checkers/linearizability/methods/register-trial.ts';
import { sample } from '../../sample.ts';

test.each(sample(Object.entries({ ...kvTrials, ...appendTrials }), 2))('many random histories: %s', (name, trial) => {
  const { valid, invalid, inapplicable } = judge(trial, 25_000, `many, ${name}`);
  expect(Math.min(valid, invalid)).toBeGreaterThan(4000);
  expect(inapplicable).toBe(0);
});

test('verdicts are correct if strings are appended repeatedly', () => {
  const { valid, invalid, inapplicable } = judge(repeatedStrings, 30_000, 'many, repeated strings');
  expect(Math.min(valid, invalid)).toBeGreaterThan(6000);
  expect(inapplicable).toBeLessThan(300);
});

test('with ambiguous strings, every verdict is correct', () => {
  judge(confusingStrings, 20_000, 'many, confusing strings');
});
