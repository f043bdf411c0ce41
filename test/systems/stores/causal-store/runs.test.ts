import { describe, expect, it } from 'vitest';
import { sessionPatterns } from './patterns.ts';
import { keepsItsPromises } from './promises.ts';
import { faultsOf, runs } from './runs.ts';
import { searchSeeds } from '../../../seeds.ts';

const timeLimitS = 20;
/** With timed faults, the runs of these seeds don't change with the scenarios. */
const faultIntervalS = 4;

it('is causally convergent under all faults, and its nodes agree after healing', { tags: ['long', 'exhaustive'] }, () =>
  keepsItsPromises([0], timeLimitS),
);

type Seen = Awaited<ReturnType<typeof runs>>[number];

/** The runs of the first seeds, up to the one with which `isEnough` holds. Throws if there is none. */
async function runsUntil(mutant: string, isEnough: (seen: Seen) => boolean): Promise<readonly Seen[]> {
  const all: Seen[] = [];
  const run = async (seed: number) => all.push(...(await runs({ seed, timeLimitS, faultIntervalS, mutant })));
  await searchSeeds({ count: 15 }, run, () => all.slice(-1).some(isEnough));
  return all;
}

describe('a run of the mutant', () => {
  /** A few runs must together show `patterns`, and none of them any of `never`. */
  it.each([
    { mutant: 'fifo-only', patterns: ['WriteCORead', 'CyclicCF', 'Diverged'], never: ['ThinAirRead', 'CyclicCO'] },
    { mutant: 'no-session', patterns: ['WriteCORead', 'WriteCOInitRead'], never: ['ThinAirRead', 'Diverged'] },
    { mutant: 'lww-wall-clock', patterns: ['WriteCORead'], never: ['WriteCOInitRead', 'Diverged'] },
    { mutant: 'no-convergence', patterns: ['CyclicCF', 'Diverged'], never: ['WriteCORead', 'WriteCOInitRead'] },
  ])('$mutant shows $patterns', { tags: ['long'] }, async ({ mutant, patterns, never }) => {
    const shown = new Set<string>();
    const all = await runsUntil(mutant, (seen) => {
      for (const pattern of faultsOf(seen)) shown.add(pattern);
      return patterns.every((pattern) => shown.has(pattern));
    });
    expect(never.filter((pattern) => shown.has(pattern))).toEqual([]);
    expect(all.some(({ broken }) => broken)).toBe(false);
  });

  it(
    'no-convergence is still a causal memory, since each node shows one order of all writes',
    { tags: ['long'] },
    async () => {
      const [seen] = await runs({ seed: 3, timeLimitS: 15, mutant: 'no-convergence' });
      expect(seen === undefined ? null : [...sessionPatterns(seen.history, false)]).toEqual([]);
    },
  );

  it('fifo-only is still a pipelined RAM, though not a causal memory', { tags: ['long'] }, async () => {
    const all = await runsUntil('fifo-only', ({ history }) => sessionPatterns(history, false).has('CyclicHB'));
    expect(all.flatMap(({ history }) => [...sessionPatterns(history, true)])).toEqual([]);
  });
});
