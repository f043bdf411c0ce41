/** Turns the resolved options of a test into the plan of each run. */

import { damageableOf } from '../../../nemesis/faults/damage.ts';
import type { ScheduledFault } from '../../../nemesis/fault.ts';
import { damageMaxOf } from '../../../nemesis/faults/membership.ts';
import { capabilitiesWithin } from '../../../nemesis/selection/memory.ts';
import { withScriptedKinds } from '../../../nemesis/scripts/bind.ts';
import { schedule, shortestLimitMs } from '../../../nemesis/schedule.ts';
import type { Capabilities } from '../../cluster/faults.ts';
import { lateCopiesUs } from '../../cluster/network-model/network.ts';
import { simulatedWorld } from '../../sim/capabilities.ts';
import { simulatorDefaults, type SimulatorKnobs } from '../../sim/engine/knobs.ts';
import { knobsOf, traitsOf } from '../../sim/engine/draw-knobs.ts';
import { mixedKind } from '../../core/roles.ts';
import { baseName } from '../../history/nemesis-record.ts';
import { machinesOf, overlappingUpdates, type DrawnCourse, type RunPlan } from '../../store/plan.ts';
import { judgedBy, systemUnder, type Subject } from '../resolve/extensions.ts';
import { faultsFor, omittedFaults, type FaultTarget } from '../resolve/fault-selection.ts';
import type { ResolvedOptions } from '../resolve/resolve-test.ts';
import type { Selection } from '../resolve/select-cluster.ts';
import { portableFor } from './portable.ts';
import { commandOf, defaults } from '../resolve/test-options.ts';
import type { AboutPlan } from '../store/test-record.ts';
import { abilitiesOfPlan } from '../resolve/abilities.ts';
import { faultsOfClasses } from '../../../systems/bad-disk.ts';
import { eachKindWithinMs } from '../../../nemesis/scenarios/driver.ts';
import { familyOf } from '../../../systems/families.ts';
import { scenarioGroups } from '../../../systems/groups.ts';
import { placeInOpening } from '../../store/opening.ts';
import { withDuplicates } from './family-mixes.ts';
import { mixOf, testPolicy, type SearchPolicy } from './policy.ts';
import { resolveScenarios } from './resolve-scenarios.ts';
import { drawVariations } from './variations.ts';
import { testRules } from './rules.ts';
import { recoveryMs } from '../resolve/recovery-time.ts';
import { omittedPacketEffects } from '../resolve/omitted-packets.ts';
import { unusedDeclarations } from '../resolve/declarations.ts';
import { declaredDiskFaults, planDisks } from './test-disks.ts';
import { valueOffsetFor } from './value-offset.ts';

/** Permanent disk damage is limited to this last part of a run, and to at most half of it. */
const damagedMs = 60_000;

/** How far apart the faults are drawn from which a reactive nemesis chooses. They last about as long. */
const reactiveIntervalS = 1.5;

const untilHealedMs = (timeLimitS: number): number => timeLimitS * 1000 - recoveryMs(timeLimitS);

/** Draws the faults of a run from its seed. */
function drawSchedule(
  { plan, system, faults }: ResolvedOptions,
  capabilities: Capabilities,
  seed: number,
  intervalS: number,
): readonly ScheduledFault[] {
  const timeLimitMs = untilHealedMs(plan.course.timeLimitS);
  const nodes = machinesOf(plan);
  return schedule({
    seed,
    faults,
    intervalMs: intervalS * 1000,
    timeLimitMs,
    runOf(ms) {
      let timeLimitS = Math.ceil(ms / 1000);
      while (untilHealedMs(timeLimitS) < ms) timeLimitS++;
      return timeLimitS;
    },
    nodes,
    capabilities,
    damageMax: damageMaxOf(system.budget, nodes.length, faults),
    ...(system.systemKind === 'servers' && (system.damage ?? system.badDisk) !== undefined
      ? { damageable: damageableOf(system, nodes, faults) }
      : {}),
    surelyMeasured: true,
    damageFromMs: Math.max(timeLimitMs / 2, timeLimitMs - damagedMs),
  });
}

/** The share of unusual clients in a test. */
const unusual = 0.3;

/** A test is a single run, so it gets what a campaign spreads over its runs: unusual clients, and each kind of Byzantine node. */
function withVariety(
  course: DrawnCourse,
  { plan, workload, faults }: ResolvedOptions,
  capabilities: Capabilities,
): DrawnCourse {
  const mix = workload.mixes?.includes('unusual') === true ? { unusual, ...course.mix } : course.mix;
  const byzantine = faults.find(({ name }) => name === 'byzantine');
  const isMixed = (byzantine?.shapes(plan.nodes, capabilities).length ?? 0) > 1;
  const schedule = course.schedule.map((fault) =>
    isMixed && fault.kind === byzantine?.name ? { ...fault, plan: { ...fault.plan, shape: mixedKind } } : fault,
  );
  return { ...course, mix, schedule };
}

/** Omits a real protocol's disk faults if they don't fit. Commands written for 0.5.0 may have time only for the other kinds. */
function withinTimeLimit(options: ResolvedOptions, system: Subject['system'], target: FaultTarget): FaultTarget {
  if (target.kind === 'sim' || options.faultSource === 'user') return target;
  const { length } = faultsFor(options, system, target).filter(({ isInborn }) => isInborn !== true);
  if (untilHealedMs(options.plan.course.timeLimitS) >= shortestLimitMs(length)) return target;
  return { ...target, capabilities: { ...target.capabilities, disk: 'the run is too short; raise --time-limit' } };
}

/** Few of a test's power cuts come between a write and its sync. */
const tearingDisk = { disk: { tornPerMille: 800 } } as const;

function drawSimulator(
  { system, world, faults }: ResolvedOptions,
  seed: number,
  hasLateCopies: boolean,
): SimulatorKnobs {
  const tears = world === 'plain' && faults.some(({ name }) => baseName(name) === 'power');
  const knobs = measurable(simulatedWorld(system, tears ? tearingDisk : knobsOf(world, seed)));
  return hasLateCopies ? { ...knobs, network: { ...knobs.network, copyDelayUs: lateCopiesUs } } : knobs;
}

/** The settings of a run, the system under them, and the faults that its cluster can inject. */
function resolveRun(test: ResolvedOptions, cluster: Omit<FaultTarget, 'machines'>, seed: number, policy: SearchPolicy) {
  const { plan, world, hints } = test;
  const { kind } = cluster;
  const can = abilitiesOfPlan({ ...plan, cluster: kind }, test);
  const varied = {
    policy,
    seed,
    place: placeInOpening({}, seed),
    fixed: plan.settings,
    mutant: hints ? plan.mutant : null,
  };
  const settings = kind === 'sim' && world === 'drawn' ? drawVariations(test.system, varied) : plan.settings;
  const system = systemUnder(test.system, settings);
  const capabilities = capabilitiesWithin(cluster.capabilities, system.budget, plan.nodes.length);
  const whole = { kind, machines: machinesOf(plan), capabilities };
  const target = can.runPrograms ? whole : withinTimeLimit(test, system, whole);
  const faults = faultsFor(test, system, target);
  const mayReact = test.faultIntervalS === null && can.failOver && faults.every(({ script }) => script === undefined);
  const disks = planDisks({ ...test, system, faults }, target, mayReact);
  const hasDefaultFaults = test.faultSource === 'all';
  const omitted = [
    ...(hasDefaultFaults ? omittedFaults(system, target) : []),
    ...omittedPacketEffects(withScriptedKinds(disks.faults), kind, cluster.capabilities),
    ...unusedDeclarations({ system, command: 'test', cluster: kind, hasDefaultFaults, whyNoDiskFault: disks.whyNot }),
  ];
  return { options: { ...test, system, faults: disks.faults }, can, mayReact, settings, capabilities, disks, omitted };
}

/** The checks of `failsOn` judge only the calls before the first fault. */
const timeWithoutFaultsMs = (system: ResolvedOptions['system']): number =>
  system.systemKind === 'servers' && (system.failsOn ?? []).length > 0 ? 15_000 : 0;

/** One run: its plan, its loaded system and workload, and metadata for its record. */
export interface PlannedRun {
  readonly plan: RunPlan;
  readonly subject: Subject;
  readonly about: AboutPlan;
}

/**
 * Draws the plan for this seed, given the capabilities of the machines. Throws a UsageError for a fault that the
 * cluster can't inject.
 */
export function planTest(
  test: ResolvedOptions,
  { kind, reason }: Selection,
  machines: Capabilities,
  seed: number,
  policy = testPolicy,
): PlannedRun {
  const { options, can, mayReact, settings, capabilities, disks, omitted } = resolveRun(
    test,
    { kind, capabilities: machines },
    seed,
    policy,
  );
  const { plan: common, system, faults, world } = options;
  const injected = withScriptedKinds(faults);
  const kinds = injected.map(({ name }) => name);
  const isScripted = faults.some(({ script }) => script !== undefined);

  const badDisk = disks.classes;
  const isOnBadDisk = badDisk.length > 0 && !disks.areLast;
  const hasVersionPhases =
    can.playVersionPhases && kinds.includes('upgrade') && test.faultIntervalS === null && !isOnBadDisk && !isScripted;
  const hasScenarios =
    hasVersionPhases || (mayReact && (disks.areLast || faults.some(({ isInborn }) => isInborn !== true)));
  const mix = mixOf(policy, isOnBadDisk ? 'badDisk' : familyOf(system));
  const scenarios = hasScenarios && {
    reactive: { untilMs: untilHealedMs(common.course.timeLimitS) },
    scenarios: resolveScenarios(policy, kind === 'sim' && !can.runPrograms ? withDuplicates(mix) : mix, {
      seed,
      canDirectLoad: false,
      last: disks.areLast ? mixOf(policy, 'badDisk').first : [],
      hasVersionPhases,
      hasMovingSessions: options.workload.hasMovingSessions,
      firstFaultMs: options.hasTimeLimit ? 0 : timeWithoutFaultsMs(system),
      hasRoles: scenarioGroups(system, common).length > 1,
      showsFailovers: !can.outlastTimeouts,
      // No default suits both a failover of a second and one of a minute.
      mayOverrun: can.runPrograms && !options.hasTimeLimit,
      // A limit that is too short to try each kind would leave the test without a verdict.
      ...(options.hasTimeLimit && {
        lastStartMs: Math.max(1000 * common.course.timeLimitS, eachKindWithinMs(kinds.length)),
      }),
    }),
  };

  const intervalS =
    options.faultIntervalS ?? (mayReact || hasVersionPhases ? reactiveIntervalS : defaults.faultIntervalS);
  const scheduled = faults.filter(({ name }) => !faultsOfClasses(badDisk).includes(name));
  const schedule = drawSchedule({ ...options, faults: scheduled }, capabilities, seed, intervalS);
  // The clients of a protocol all go to its leader, where they meet anyway.
  const conflicts = can.runPrograms && overlappingUpdates;
  const course = {
    ...common.course,
    asked: kinds,
    schedule,
    ...conflicts,
    ...valueOffsetFor(options.system),
    ...scenarios,
  };

  // For servers, TCP discards duplicates.
  const hasLateCopies = hasScenarios && !can.runPrograms && kinds.includes('packet');
  const plan: RunPlan = {
    ...common,
    ...(kind === 'sim' ? portableFor(system) : { cluster: kind }),
    seed,
    settings: {
      ...(badDisk.length > 0 && system.badDisk?.settings),
      ...(hasScenarios && 'testSettings' in system && system.testSettings),
      ...settings,
    },
    simulator: kind === 'sim' ? drawSimulator(options, seed, hasLateCopies) : {},
    ...(badDisk.length > 0 && { badDisk }),
    rules: testRules(common),
    course: mayReact ? withVariety(course, options, capabilities) : course,
  };
  const about: AboutPlan = {
    clusterReason: reason,
    omittedFaults: omitted,
    command: commandOf({ ...options, cluster: kind, seed, needsDefaultFaults: disks.areLast }),
    faultIntervalS: hasScenarios || isScripted ? 0 : intervalS,
    ...(kind === 'sim' ? { world: { kind: world, traits: traitsOf(plan.simulator) } } : {}),
  };
  const ofDisks = disks.areLast ? declaredDiskFaults(test) : [];
  return { plan, subject: judgedBy(plan, { ...options, faults: [...injected, ...ofDisks] }), about };
}

/**
 * The simulator settings of a test. Pings measure its faults. Clients are anonymous, as in the stored runs
 * of 0.1.0, which have no plan and are replayed with these settings.
 */
export const measurable = (knobs: SimulatorKnobs): SimulatorKnobs => ({
  ...knobs,
  pingEveryUs: simulatorDefaults.pingEveryUs,
  client: { ...knobs.client, anonymous: true },
});
