/** One run of a campaign, with this machine's PostgreSQL. */

import { resolve } from 'node:path';
import { drawPlan } from '../../../src/search/fuzz/plan/draw-plan.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { chooseFaults, loadSystemAndWorkload, systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { settingsHere } from '../../../src/definitions/server.ts';

interface Asked {
  /** By default those that the system survives. */
  readonly faults?: readonly string[];
  readonly seed: number;
  readonly settings?: Readonly<Record<string, string | boolean>>;
}

/** `path` is relative to this folder. */
export async function run(path: string, { faults: named, seed, settings: given = {} }: Asked) {
  const system = resolve(import.meta.dirname, path);
  const underTest = await loadSystemAndWorkload({ system, mutant: null, workload: null, settings: given });
  const settings = settingsHere(underTest.system, given);
  const faults = named === undefined ? null : await chooseFaults([...named], underTest.system);
  const plan = drawPlan(
    drawSetup({ systemArgument: system, system: underTest.system, mutant: null, faults, settings }, seed),
  );
  const { failures, hash } = await simulate(plan, await systemUnderTestOf(plan));
  return { seed, hash, failed: failures.map(({ check }) => check), settings: plan.settings };
}
export const tours = '../../../examples/services/tours.clew.ts';
