import { expect, test } from 'vitest';
import { queue, queueFromInit, queueKnown } from '../../checkers/linearizability/methods/container-trial.ts';
import { judge } from '../../checkers/linearizability/methods/judge-method.ts';
import { sample } from '../../sample.ts';

const trials = [
  ['removals known', queueKnown, 40_000],
  ['removals of unknown outcome', queue, 60_000],
  ['not empty at first', queueFromInit, 20_000],
] as const;

test.each(sample(trials, 1))('many random histories of a queue: %s', (name, trial, count) => {
  const { valid, invalid, inapplicable } = judge(trial, count, name);
  expect(Math.min(valid, invalid)).toBeGreaterThan(count / 4);
  expect(inapplicable).toBeLessThan(count / 1000);
});
