/** How classes with causes are matched and listed. */

import { expect, it } from 'vitest';
import { isSameFailure } from '../../../../src/core/subclass.ts';
import { failureClasses } from '../../../../src/search/fuzz/check/failure-classes.ts';
import { acceptanceOf } from '../../../../src/store/acceptance.ts';
import { brokenRun } from '../../../../src/store/seed-results.ts';

const stale = (needs: string): string => `linearizable › stale read, needs ${needs}`;

it.each([
  ['linearizable', stale('power'), true],
  ['append: *t', 'append: lost › needs kill', true],
  ['replicas-agree', 'replicas-agree › different data › needs kill', true],
  ['replicas-agree › different data', 'replicas-agree › different data › needs kill', true],
  [stale('power'), stale('cache=on + power'), true],
  ['linearizable › needs power', stale('power'), true],
  [stale('power'), 'linearizable', false],
  [stale('power'), stale('only timing'), false],
  [stale('only timing'), stale('power'), false],
  [stale('power'), 'linearizable › garbage read, needs power', false],
  ['*power*', stale('power'), false],
])('whether "%s" accepts "%s" is %s', (failure, found, expected) => {
  expect(acceptanceOf([{ failure, reason: 'known' }], found) !== undefined).toBe(expected);
});

it('two classes may be one bug unless their causes exclude each other', () => {
  const others = ['linearizable', stale('clock + power'), stale('kill'), 'consistency'];
  expect(others.map((other) => isSameFailure(other, stale('power')))).toEqual([true, true, false, false]);
});

it("a class's example is a run in which it came first", () => {
  const classes = failureClasses([]);
  for (const [seed, names] of [
    [1, ['linearizable', 'progress']],
    [82, ['progress']],
  ] as const)
    classes.add({
      ...brokenRun(seed, ''),
      failures: names.map((failure, atMs) => ({ failure, atMs, reason: `in ${seed}` })),
    });
  expect(classes.classOf({ failure: 'progress', count: 2 })).toMatchObject({ seeds: [82, 1], reason: 'in 82' });
});
