/** How probes decide on a cause, and how classes with causes are matched and listed. */

import { describe, expect, it } from 'vitest';
import { isSameFailure } from '../../../../src/core/subclass.ts';
import type { Factor } from '../../../../src/runner/causes/factors.ts';
import { causesAmong } from '../../../../src/runner/causes/probe.ts';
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

describe('probes', () => {
  const factors = [{ name: 'clock' }, { name: 'kill' }, { name: 'power', refines: 'kill' }].map((one): Factor => ({
    ...one,
    fromMs: 0,
    remove: (plan) => plan,
  }));
  const causesIf = (
    fails: (names: readonly string[], salt?: number) => boolean,
    otherwise: 'passes' | 'unknown' = 'passes',
  ) =>
    causesAmong(factors, (kept, redraw) =>
      Promise.resolve(
        fails(
          kept.map(({ name }) => name),
          redraw?.salt,
        )
          ? 'fails'
          : otherwise,
      ),
    );

  it.each(['clock', 'kill', 'power'])('find a need for %s', async (need) => {
    expect(await causesIf((names) => names.includes(need))).toEqual([[need]]);
  });

  it('find both causes of a run that has two', async () => {
    expect(await causesIf((names) => names.includes('power') || names.includes('clock'))).toEqual([
      ['power'],
      ['clock'],
    ]);
  });

  it('blame no fault for a failure that any change removes, or if runs without it have no verdict', async () => {
    expect(await causesIf((names, salt) => names.includes('power') && salt === undefined)).toEqual([null]);
    expect(await causesIf((names) => names.includes('power'), 'unknown')).toEqual([null]);
  });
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
