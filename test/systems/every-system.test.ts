/** Checks that apply to every bundled system. They share a fixed number of seeds, so another system adds no time. */

import { describe, expect, it } from 'vitest';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { systems } from '../../systems/index.ts';
import { planOf, systemUnderTestOf } from '../search/fuzz/plans.ts';

/** Those that are there to test Clew itself have no mutants. */
const real = systems.filter(({ mutants }) => mutants.length > 0);
const seedsOfAll = 120;
/** The run of every twelfth seed is long: those are for the nightly campaigns. */
const seedsMost = 11;
const seeds = Array.from({ length: Math.min(seedsMost, Math.floor(seedsOfAll / real.length)) }, (_, i) => i + 1);

describe.each(real)('$name', (system) => {
  it('states its guarantee and its source', () => {
    expect(system.promise).toBeDefined();
    for (const { name, otherwise } of system.invariants ?? []) expect(otherwise, name).toBeDefined();
    expect(system.paper).toMatch(/\(\d{4}\)/);
    for (const { source, killedBy } of system.mutants) expect([source, killedBy]).not.toContain('');
  });

  const keepsItsPromises = async (some: readonly number[]): Promise<void> => {
    for (const seed of some) {
      const plan = planOf(system.name, null, seed);
      const { failures, unknown } = await simulate(plan, systemUnderTestOf(plan));
      expect({ seed, failures, unknown }).toEqual({ seed, failures: [], unknown: null });
    }
  };
  const few = 2;
  const promise = 'keeps its promises in drawn worlds with drawn faults, and makes progress after them';
  it(promise, () => keepsItsPromises(seeds.slice(0, few)));
  it(`${promise}: more seeds`, { timeout: 300_000, tags: ['long', 'exhaustive'] }, () =>
    keepsItsPromises(seeds.slice(few)),
  );
});
