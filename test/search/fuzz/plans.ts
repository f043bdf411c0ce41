/** Plans for tests, and the system and workload that they name. */

import { faultKinds, faultKindsOf } from '../../../nemesis/index.ts';
import { drawSetup, type SwarmOptions } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { resolveFuzz, type FuzzOptions } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { planOfSeed } from '../../../src/search/fuzz/plan/plan-of-seed.ts';
import type { ProfileName } from '../../../src/search/fuzz/plan/campaign-policy.ts';
import { profiles } from '../../../src/search/fuzz/plan/profiles.ts';
import { swarmOptionsOf } from '../../../src/search/fuzz/plan/strategy.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import type { SystemUnderTest } from '../../../src/runner/resolve/extensions.ts';
import { systemUnder } from '../../../src/runner/resolve/extensions.ts';
import { workloads } from '../../../src/workloads/index.ts';
import { systems } from '../../../systems/index.ts';
import type { System } from '../../../src/definitions/protocol.ts';
import { normalize } from '../../../src/definitions/definition.ts';

export function systemNamed(name: string): System {
  const system = systems.find((known) => known.name === name);
  if (system === undefined) throw new Error(`no system ${name}`);
  return system;
}

export function systemUnderTestOf(plan: RunPlan, system: System = systemNamed(plan.system)): SystemUnderTest {
  const workload = workloads.find(({ name }) => name === plan.workload);
  if (workload === undefined) throw new Error(`no workload ${plan.workload}`);
  const under = systemUnder(normalize(system), plan.settings);
  return { system: under, workload, faults: faultKindsOf(under) };
}

/** `faults` are names of bundled ones. */
export function swarmOptions(
  system: string,
  mutant: string | null,
  { faults, ...more }: Partial<Omit<SwarmOptions, 'faults'>> & { readonly faults?: readonly string[] } = {},
): SwarmOptions {
  const kinds = faultKinds.filter(({ name }) => faults?.includes(name));
  const chosen = faults === undefined ? {} : { faults: { kinds, modules: {} } };
  return { systemArgument: system, system: normalize(systemNamed(system)), mutant, ...more, ...chosen };
}

type Fixed = Parameters<typeof swarmOptions>[2];

export const planOf = (system: string, mutant: string | null, seed: number, fixed?: Fixed): RunPlan =>
  planOfSeed(swarmOptions(system, mutant, fixed), seed);

/** It stays the same when profiles are added or reordered. */
export const mixedPlanOf: typeof planOf = (system, mutant, seed, fixed) =>
  profiles.mixed.draw(drawSetup(swarmOptions(system, mutant, fixed), seed));

/** The plan of this profile as in an opening, whichever profile a campaign would give to the seed. */
export async function planOfProfile(name: ProfileName, options: FuzzOptions, seed = 1): Promise<RunPlan> {
  const { requested } = await resolveFuzz(options);
  return profiles[name].draw(drawSetup(await swarmOptionsOf(requested), seed), true);
}
