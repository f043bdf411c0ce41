/** A search as one value. `clew test` has `testPolicy`, and campaigns have theirs in src/search/fuzz/plan. */

import type { Family } from '../../definitions/protocol.ts';
import { singleNodeMix, familyMixes } from './family-mixes.ts';
import { scenarioMixes, type ScenarioMix } from '../../../nemesis/scenarios/mixes.ts';

/** The heuristics of the search, each with what happens without it. */
export const layers = {
  opening: 'the first runs of a campaign are drawn like all others',
  shares: 'all profiles that have a share get the same one',
  swarm: 'each run has all kinds of fault, moves, extra steps and conditions that its profile may draw',
  smallThresholds: 'all values of a variation are equally likely',
  network: 'runs with primitive faults have a plain network',
  startFaults: 'no node is cut off or paused while the cluster forms',
  firstScenarios: 'all scenarios of a run are drawn',
  table: 'no fault is drawn from the empty rows of the table of faults',
  optionalSteps: 'scenarios take none of their optional steps',
  extraSteps: 'nothing is added to a scenario',
  conditions: 'links, disks and clocks are normal during a scenario',
  sites: 'no program is stopped at a site',
  cheapEngine: 'Linux programs always get frequent preemption, exact timers, all processors and fast links',
  knownStalls: 'replicas get their full time to agree, also in a failure that the campaign knows',
  triedSites: 'runs do not learn which sites others have tried',
  steering: 'runs do not avoid known failures',
} as const;

export type Layer = keyof typeof layers;

/** What a run costs and finds differs so much between these that each has its own opening. */
export type SystemClass = 'protocol' | 'service' | 'nativeCluster' | 'testCommands';

/** A kind of run. */
export interface ProfilePolicy {
  /** Its share of the runs after the opening, relative to the other profiles that apply. */
  readonly share: number;
  /** Replaces that for a cluster of native programs, most of whose runs are at sites. */
  readonly nativeClusterShare?: number;
  /** Absent if its runs have timed faults or trials. */
  readonly scenarios?: ScenarioMix;
  /** Replaces them in the opening. */
  readonly openingScenarios?: ScenarioMix;
}

export interface SearchPolicy<Profile extends string = string> {
  readonly profiles: Readonly<Record<Profile, ProfilePolicy>>;
  /** The profiles of a campaign's first runs. One that does not apply is skipped. */
  readonly opening: Readonly<Partial<Record<SystemClass, readonly Profile[]>>>;
  /** Layers, profiles, scenarios, extra steps, conditions, loads, moves and kinds of fault. */
  readonly off: readonly string[];
}

export const hasLayer = ({ off }: Pick<SearchPolicy, 'off'>, layer: Layer): boolean => !off.includes(layer);

export function mixOf<Profile extends string>(policy: SearchPolicy<Profile>, name: Profile, isOpening = false) {
  const { scenarios, openingScenarios } = policy.profiles[name];
  const mix = (isOpening ? openingScenarios : undefined) ?? scenarios;
  if (mix === undefined) throw new RangeError(`the profile ${name} has no scenarios`);
  return mix;
}

/** A test has the profile of its system's family, unless it has a single node, or its faults harm one disk. */
export const testPolicy: SearchPolicy<Family | 'singleNode' | 'badDisk'> = {
  profiles: {
    leader: { share: 1, scenarios: familyMixes.leader },
    leaderless: { share: 1, scenarios: familyMixes.leaderless },
    coordinator: { share: 1, scenarios: familyMixes.coordinator },
    byzantine: { share: 1, scenarios: familyMixes.byzantine },
    chain: { share: 1, scenarios: familyMixes.chain },
    singleNode: { share: 1, scenarios: singleNodeMix },
    badDisk: { share: 1, scenarios: scenarioMixes.badDiskTest },
  },
  opening: {},
  off: [],
};
