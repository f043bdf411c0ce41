/** The lost-response fault in the simulator: the request takes effect, and its response is lost. */

// @module-tag long

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { drawPlan } from '../../../src/search/fuzz/plan/draw-plan.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { chooseFaults, loadSimulated, systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { searchSeeds } from '../../seeds.ts';

const path = resolve(import.meta.dirname, '../../../examples/services/letters.clew.ts');

async function failuresOf(seed: number, settings: Readonly<Record<string, boolean>> = {}) {
  const { system } = await loadSimulated(path, settings);
  const faults = await chooseFaults(['answer'], system);
  const plan = drawPlan(drawSetup({ systemArgument: path, system, mutant: null, settings, faults }, seed));
  const run = await simulate(plan, await systemUnderTestOf(plan));
  // Replaying the recorded faults gives the same run.
  const again = await simulate(run.listed(), await systemUnderTestOf(plan));
  return [run, again].map(({ failures }) => failures.map(({ check, kind }) => `${check}: ${kind}`));
}

it(
  "a job vanishes when Redis's reply to its worker is lost, unless the worker recovers such jobs",
  { tags: ['exhaustive'] },
  async () => {
    const lost = ['total-queue: lost'];
    const { seed, classes } = await searchSeeds(
      { first: 5, count: 20 },
      async (one) => ({ seed: one, classes: await failuresOf(one) }),
      (run) => run.classes.flat().length > 0,
    );
    expect(classes).toEqual([lost, lost]);
    expect(await failuresOf(seed, { fixed: true })).toEqual([[], []]);
  },
);
