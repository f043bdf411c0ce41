/** Decides who chooses the faults of a test and their times, and plans each case. */

import { failsOnNeedsMs } from '../../../checkers/without-faults.ts';
import { eachKindWithinMs } from '../../../nemesis/scenarios/driver.ts';
import type { ScenarioPlan } from '../../../nemesis/scenarios/plan.ts';
import { withScriptedKinds } from '../../../nemesis/scripts/bind.ts';
import { scenarioGroups } from '../../definitions/groups.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import type { Features } from '../resolve/features.ts';
import type { ResolvedOptions } from '../resolve/resolve-test.ts';
import { defaults } from '../resolve/test-options.ts';
import { withDuplicates } from './family-mixes.ts';
import { mixOf, type SearchPolicy } from './policy.ts';
import { familyOf } from '../../definitions/families.ts';
import { resolveScenarios } from './resolve-scenarios.ts';
import type { ScenarioMix } from '../../../nemesis/scenarios/mixes.ts';
import type { TestDisks } from './test-disks.ts';

export interface FaultContext {
  /** With the system under the run's settings, and only the faults that its cluster can inject. */
  readonly options: ResolvedOptions;
  readonly seed: number;
  readonly policy: SearchPolicy;
  readonly cluster: ClusterKind;
  readonly supports: Omit<Features, 'stopAtSites'>;
  readonly disks: TestDisks;
  /** Scenarios can wait for the system, and the user has given neither a script nor `--fault-interval`. */
  readonly mayReact: boolean;
}

export type FaultMode =
  /** The user's script gives the faults and their times. */
  | 'scripted'
  /** The faults come at times that are drawn before the run. */
  | 'timed'
  /** Scenarios choose the faults as the cluster responds. */
  | 'reactive'
  /** Scenarios are played in each phase of a rolling upgrade. */
  | 'upgrade'
  /** Scenarios harm the disk of one node, and nothing else. */
  | 'bad-disk';

export interface FaultPlan {
  /** How far apart the faults of the schedule are drawn. */
  readonly intervalS: number;
  /** The faults come at those times. */
  readonly isTimed: boolean;
  readonly scenarios?: ScenarioPlan;
}

/** How far apart the faults are drawn from which a reactive nemesis chooses. They last about as long. */
const reactiveIntervalS = 1.5;

/** The names of the faults, with those that a script uses. */
export const injectedKinds = ({ faults }: ResolvedOptions): readonly string[] =>
  withScriptedKinds(faults).map(({ name }) => name);

export function chooseFaultMode({ options, supports, disks, mayReact }: FaultContext): FaultMode {
  const { faults, faultIntervalS } = options;
  if (faults.some(({ script }) => script !== undefined)) return 'scripted';
  if (faultIntervalS !== null) return 'timed';
  const hasOnlyBadDisk = disks.classes.length > 0 && !disks.areLast;
  if (supports.playVersionPhases && injectedKinds(options).includes('upgrade') && !hasOnlyBadDisk) return 'upgrade';
  // A Byzantine node is faulty from the start, which needs no scenario.
  const hasLaterFaults = disks.areLast || faults.some(({ isInborn }) => isInborn !== true);
  if (!mayReact || !hasLaterFaults) return 'timed';
  return hasOnlyBadDisk ? 'bad-disk' : 'reactive';
}

export function planFaults(context: FaultContext): FaultPlan {
  const { options, policy, supports, mayReact } = context;
  const intervalS = options.faultIntervalS ?? (mayReact ? reactiveIntervalS : defaults.faultIntervalS);
  const ofFamily = mixOf(policy, familyOf(options.system));
  switch (chooseFaultMode(context)) {
    case 'scripted':
      return { intervalS, isTimed: false };
    case 'timed':
      return { intervalS, isTimed: true };
    case 'reactive':
      return planScenarios(context, supports.failOver ? ofFamily : mixOf(policy, 'singleNode'), {
        hasVersionPhases: false,
      });
    case 'upgrade':
      return planScenarios(context, ofFamily, { hasVersionPhases: true });
    case 'bad-disk':
      return planScenarios(context, mixOf(policy, 'badDisk'), { hasVersionPhases: false });
  }
}

function planScenarios(
  { options, seed, policy, cluster, supports, disks }: FaultContext,
  mix: ScenarioMix,
  { hasVersionPhases }: { readonly hasVersionPhases: boolean },
): FaultPlan {
  const { plan, system, workload, hasTimeLimit } = options;
  const scenarios = resolveScenarios(policy, cluster === 'sim' && !supports.runPrograms ? withDuplicates(mix) : mix, {
    seed,
    canDirectLoad: false,
    last: disks.areLast ? mixOf(policy, 'badDisk').first : [],
    hasVersionPhases,
    hasMovingSessions: workload.hasMovingSessions,
    firstFaultMs: hasTimeLimit ? 0 : timeWithoutFaultsMs(system),
    hasRoles: scenarioGroups(system, plan).length > 1,
    showsFailovers: !supports.outlastTimeouts,
    // No default suits both a failover of a second and one of a minute.
    mayOverrun: supports.runPrograms && !hasTimeLimit && (supports.failOver || hasVersionPhases),
    // A limit that is too short to try each kind would leave the test without a verdict.
    ...(hasTimeLimit && {
      lastStartMs: Math.max(1000 * plan.course.timeLimitS, eachKindWithinMs(injectedKinds(options).length)),
    }),
  });
  return { intervalS: reactiveIntervalS, isTimed: false, scenarios };
}

/** The checks of `failsOn` judge only the calls before the first fault. */
const timeWithoutFaultsMs = (system: ResolvedOptions['system']): number =>
  system.systemKind === 'servers' && (system.failsOn ?? []).length > 0 ? failsOnNeedsMs : 0;
