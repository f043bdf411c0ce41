/** PBFT with Byzantine replicas, in simulated runs with all other faults. */

import { describe, expect, it } from 'vitest';
import { drawFor, runSeed } from '../../../../src/search/fuzz/execute/work.ts';
import { traitorsOf } from '../../../../src/runner/plan/planned-faults.ts';

/** What fails first in so many runs in which such a traitor takes part; null when nothing does. */
async function firstFailure(traitor: string, mutant: string | null, runs: number): Promise<string | null> {
  const [firstSeed, lastSeed] = [1, 1000];
  const named = { system: 'pbft', workload: null, mutant, nodes: 4, faults: null, beyondBudget: false, settings: {} };
  const draw = await drawFor({ ...named, firstSeed, lastSeed });
  let left = runs;
  for (let seed = firstSeed; left > 0; seed++) {
    expect(seed).toBeLessThanOrEqual(lastSeed);
    if (!Object.values(traitorsOf(draw(seed))).includes(traitor)) continue;
    const [first] = (await runSeed(draw, seed)).failures;
    if (first !== undefined) return first.failure;
    left--;
  }
  return null;
}

describe('PBFT', () => {
  const survives = async (traitor: string): Promise<void> => expect(await firstFailure(traitor, null, 3)).toBeNull();
  it.each(['twins', 'silent', 'equivocator', 'forger'])(
    'survives a replica of the kind %s',
    { tags: ['long'] },
    survives,
  );
});

describe('PBFT would not survive if replicas', () => {
  it.each([
    ['counted votes whatever they are for', 'digest-unchecked', 'equivocator', 'invariants: one-certificate'],
    ['accepted requests that no client has signed', 'request-believed', 'forger', 'linearizable'],
  ])('%s', async (_what, mutant, traitor, failure) => {
    expect(await firstFailure(traitor, mutant, 10)).toBe(failure);
  });
});
