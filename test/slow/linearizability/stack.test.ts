import { expect, test } from 'vitest';
import { stacked, stackedFromInit, stackedKnown } from '../../checkers/linearizability/methods/container-trial.ts';
import { judge } from '../../checkers/linearizability/methods/judge-method.ts';
import { sample } from '../../sample.ts';

const trials = [
  ['removals known', stackedKnown, 40_000],
  ['removals of unknown outcome', stacked, 60_000],
  ['not empty at first', stackedFromInit, 20_000],
] as const;

test.each(sample(trials, 1))('many random histories of a stack: %s', (name, trial, count) => {
  const { valid, invalid, inapplicable } = judge(trial, count, name);
  expect(Math.min(valid, invalid)).toBeGreaterThan(count / 4);
  expect(inapplicable).toBeLessThan(count / 1000);
});
