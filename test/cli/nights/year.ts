/** Makes nights without running anything. */

import { createHash } from 'node:crypto';
import { addOccurrence, nextNumber, statesBefore, withNight } from '../../../src/search/fuzz/nights/tracking.ts';
import { emptyNights, type Nights } from '../../../src/store/nights.ts';

export const subject = { system: 'store', mutant: null, command: 'fuzz' } as const;
export const markup = '<img src=x onerror=alert(1)> [a](http://example.com) | "quoted"';

const commitOf = (number: number) => ({
  hash: createHash('sha1').update(String(number)).digest('hex'),
  subject: markup.padEnd(100, '.'),
});

/** Each night has a commit of its own. A failure gets a schedule of 50 kB, except early in the year, which would only be slow. */
export function withFailures(before: Nights, failures: readonly string[], triedSites: readonly number[] = []): Nights {
  const number = nextNumber(before);
  const commit = commitOf(number);
  const revision = { commit, isDirty: false, programs: commit.hash.slice(0, 16) };
  const states = statesBefore(before, revision);
  for (const failure of failures) {
    const state = addOccurrence(states, { failure, reason: 'why '.repeat(99), runs: 1234 }, number);
    if (number > 290) state.tracked = { ...state.tracked, schedule: { course: 'x'.repeat(50_000) } };
  }
  const night = {
    ...revision,
    startedAt: new Date(Date.UTC(2026, 0, number)).toISOString(),
    firstSeed: before.nextSeed,
    lastSeed: before.nextSeed + 999_999,
    runs: 100_000,
    undecided: 0,
    unattributed: 0,
    gaps: [],
  };
  const range = {
    good: commitOf(number - 1).hash,
    bad: commit.hash,
    count: 30,
    commits: Array.from({ length: 20 }, () => commit),
  };
  return withNight(before, { night, states, range, accept: [], triedSites });
}

/** Each night brings a failure that is never fixed, and 100 sites. */
export function badYear(): Nights {
  let nights = emptyNights(subject);
  for (let day = 1; day <= 365; day++) {
    const sites = Array.from({ length: 100 }, (_, i) => 2 ** 31 + 100 * day + i);
    nights = withFailures(nights, ['linearizable', `crashes: assertion ${day}`], sites);
  }
  return nights;
}
