import { expect, test } from 'vitest';
import {
  priorities,
  prioritiesFromInit,
  prioritiesKnown,
} from '../../checkers/linearizability/methods/container-trial.ts';
import { judge } from '../../checkers/linearizability/methods/judge-method.ts';
import { sample } from '../../sample.ts';

const trials = [
  ['removals known', prioritiesKnown, 40_000],
  ['removals of unknown outcome', priorities, 60_000],
  ['not empty at first', prioritiesFromInit, 20_000],
] as const;

test.each(sample(trials, 1))('many random histories of a priority queue: %s', (name, trial, count) => {
  const { valid, invalid, inapplicable } = judge(trial, count, name);
  expect(Math.min(valid, invalid)).toBeGreaterThan(count / 4);
  expect(inapplicable).toBeLessThan(count / 1000);
});
