/** Turns the resolved options of a test into the plan of each run. */

import type { Check } from '../../../checkers/checks.ts';
import { damageableOf } from '../../../nemesis/faults/damage.ts';
import type { ScheduledFault } from '../../../nemesis/fault.ts';
import { damageMaxOf } from '../../../nemesis/faults/membership.ts';
import { drawRow } from '../../../nemesis/selection/fault-rows.ts';
import { capabilitiesWithin } from '../../../nemesis/selection/memory.ts';
import { withScriptedKinds } from '../../../nemesis/scripts/bind.ts';
import { schedule, shortestLimitMs } from '../../../nemesis/schedule.ts';
import type { Capabilities } from '../../cluster/faults.ts';
import { lateCopiesUs } from '../../cluster/network-model/network.ts';
import { simulatedWorld } from '../../sim/capabilities.ts';
import type { SimulatorKnobs } from '../../sim/engine/knobs.ts';
import { measurable, knobsOf, traitsOf } from '../../sim/engine/draw-knobs.ts';
import { mixedKind } from '../../core/roles.ts';
import { random } from '../../core/random.ts';
import { baseName } from '../../history/nemesis-record.ts';
import { type DrawnFields, type FaultChoice, machinesOf, type DrawnSchedule, type RunPlan } from '../../store/plan.ts';
import type { TestRecord } from '../../store/run.ts';
import { withPlannedInvariants, systemUnder, type SystemUnderTest } from '../resolve/extensions.ts';
import { faultsFor, omittedFaults, type FaultTarget } from '../resolve/fault-selection.ts';
import type { ResolvedOptions } from '../resolve/resolve-test.ts';
import type { Selection } from '../resolve/select-cluster.ts';
import { planFaults, injectedKinds, type FaultContext, type FaultPlan } from './fault-mode.ts';
import { commandOf } from '../resolve/test-options.ts';
import { featuresOfPlan } from '../resolve/features.ts';
import { faultsOfClasses } from '../../definitions/bad-disk.ts';
import { placeInOpening } from '../../store/opening.ts';
import { hasLayer, testPolicy, type SearchPolicy } from './policy.ts';
import { healingTimeMs } from './run-kind.ts';
import { rowsFor } from './table-rows.ts';
import { drawVariations } from './variations.ts';
import { testRules } from './rules.ts';
import { omittedPacketEffects } from '../resolve/omitted-packets.ts';
import { unusedDeclarations } from '../resolve/declarations.ts';
import { omittedWorkloads } from '../resolve/workload-checks.ts';
import { declaredDiskFaults, planDisks } from './test-disks.ts';
import { valueOffsetFor } from './value-offset.ts';
import { loadsFor, spareThreadsOf } from './loads.ts';

/** Permanent disk damage is limited to this last part of a run, and to at most half of it. */
const damagedMs = 60_000;

/** Draws the faults of a run from its seed. */
function drawSchedule(
  { plan, system, faults }: ResolvedOptions,
  capabilities: Capabilities,
  seed: number,
  intervalS: number,
): readonly ScheduledFault[] {
  const timeLimitMs = healingTimeMs(plan.course.timeLimitS);
  const nodes = machinesOf(plan);
  return schedule({
    seed,
    faults,
    intervalMs: intervalS * 1000,
    timeLimitMs,
    runOf(ms) {
      let timeLimitS = Math.ceil(ms / 1000);
      while (healingTimeMs(timeLimitS) < ms) timeLimitS++;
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

/** Keeps the kinds and the times of a schedule. The first faults of each kind fill its rows of the table, in random order. */
function withRowsFirst(drawn: readonly ScheduledFault[], run: ResolvedRun): readonly ScheduledFault[] {
  const { options, seed, policy, supports, capabilities } = run;
  if (!hasLayer(policy, 'table')) return drawn;
  const rows = rowsFor({ ...options, capabilities, hasLeader: () => supports.readStatus });
  const unused = random(seed, 'rows')
    .shuffle(rows)
    .flatMap((row) => {
      const plan = drawRow(row, { capabilities }, random(seed, 'row', row.name));
      return plan === undefined ? [] : { kind: row.kind, plan };
    });
  return drawn.map((fault) => {
    const index = unused.findIndex(
      ({ kind }) => kind.name === fault.kind && kind.damaging?.includes(fault.plan.shape) !== true,
    );
    const [row] = index < 0 ? [] : unused.splice(index, 1);
    return row === undefined ? fault : { ...fault, plan: row.plan };
  });
}

/** The share of unusual clients in a test. */
const unusual = 0.3;

/** A test is a single run, so it gets what a campaign spreads over its runs: unusual clients, and each kind of Byzantine node. */
function withVariety(
  planned: DrawnSchedule,
  { plan, workload, faults }: ResolvedOptions,
  capabilities: Capabilities,
): DrawnSchedule {
  const mix = workload.mixes?.includes('unusual') === true ? { unusual, ...planned.mix } : planned.mix;
  const byzantine = faults.find(({ name }) => name === 'byzantine');
  const isMixed = (byzantine?.shapes(plan.nodes, capabilities).length ?? 0) > 1;
  const schedule = planned.schedule.map((fault) =>
    isMixed && fault.kind === byzantine?.name ? { ...fault, plan: { ...fault.plan, shape: mixedKind } } : fault,
  );
  return { ...planned, mix, schedule };
}

/** Omits a real protocol's disk faults if they don't fit. A short test may have time only for the other kinds. */
function withinTimeLimit(
  options: ResolvedOptions,
  system: SystemUnderTest['system'],
  target: FaultTarget,
): FaultTarget {
  if (target.kind === 'sim' || options.faultSource === 'user') return target;
  const { length } = faultsFor(options, system, target).filter(({ isInborn }) => isInborn !== true);
  if (healingTimeMs(options.plan.course.timeLimitS) >= shortestLimitMs(length)) return target;
  return { ...target, capabilities: { ...target.capabilities, disk: 'the run is too short; raise --time-limit' } };
}

/** Few of a test's power cuts come between a write and its sync. */
const tearingDisk = { disk: { tornPerMille: 800 } } as const;

function drawSimulator({ options, seed, supports }: ResolvedRun, hasScenarios: boolean): SimulatorKnobs {
  const { system, world, faults } = options;
  const tears = world === 'plain' && faults.some(({ name }) => baseName(name) === 'power');
  const knobs = measurable(simulatedWorld(system, tears ? tearingDisk : knobsOf(world, seed)));
  // For servers, TCP discards duplicates.
  const hasLateCopies = hasScenarios && !supports.runPrograms && injectedKinds(options).includes('packet');
  return hasLateCopies ? { ...knobs, network: { ...knobs.network, copyDelayUs: lateCopiesUs } } : knobs;
}

interface ResolvedRun extends FaultContext {
  /** The user's settings, and in a drawn world those that the seed has varied. */
  readonly settings: RunPlan['settings'];
  /** The faults that the cluster can inject within the system's budget. */
  readonly capabilities: Capabilities;
  /** The faults and declarations that the test has to leave out, each with the reason. */
  readonly omitted: readonly Check[];
}

/** The settings of a run, the system under them, and the faults that its cluster can inject. */
function resolveRun(
  options: ResolvedOptions,
  cluster: Omit<FaultTarget, 'machines'>,
  seed: number,
  policy: SearchPolicy,
): ResolvedRun {
  const { plan, world, hints } = options;
  const { kind } = cluster;
  const supports = featuresOfPlan({ ...plan, cluster: kind }, options);
  const varied = {
    policy,
    seed,
    place: placeInOpening({}, seed),
    fixed: plan.settings,
    mutant: hints ? plan.mutant : null,
  };
  const settings = kind === 'sim' && world === 'drawn' ? drawVariations(options.system, varied) : plan.settings;
  const system = systemUnder(options.system, settings);
  const capabilities = capabilitiesWithin(cluster.capabilities, system.budget, plan.nodes.length);
  const whole = { kind, machines: machinesOf(plan), capabilities };
  const target = supports.runPrograms ? whole : withinTimeLimit(options, system, whole);
  const faults = faultsFor(options, system, target);
  const mayReact =
    options.faultIntervalS === null && supports.waitForRecovery && faults.every(({ script }) => script === undefined);
  const disks = planDisks({ ...options, system, faults }, target, mayReact);
  const hasDefaultFaults = options.faultSource === 'all';
  const omitted = [
    ...(hasDefaultFaults ? omittedFaults(system, target) : []),
    ...omittedPacketEffects(withScriptedKinds(disks.faults), kind, cluster.capabilities),
    ...unusedDeclarations({ system, command: 'test', cluster: kind, hasDefaultFaults, whyNoDiskFault: disks.whyNot }),
    ...(options.listsOtherWorkloads ? omittedWorkloads(system, options.workload) : []),
  ];
  const ofRun = { ...options, system, faults: disks.faults };
  return { options: ofRun, seed, policy, cluster: kind, supports, mayReact, settings, capabilities, disks, omitted };
}

/** Facts about a run that its plan does not hold. Whatever the caller leaves out is derived from the plan. */
export type AboutPlan = Partial<Pick<TestRecord, 'clusterReason' | 'command' | 'pack' | 'faultIntervalS' | 'world'>> & {
  /** The faults that the definition has and the run does not. They are stored with the results. */
  readonly omittedFaults?: readonly Check[];
};

/** One run: its plan, its loaded system and workload, and metadata for its record. */
export interface PlannedRun {
  readonly plan: RunPlan;
  readonly underTest: SystemUnderTest;
  readonly about: AboutPlan;
}

/**
 * Draws the plan for this seed, given the capabilities of the machines. Throws a UsageError for a fault that the
 * cluster can't inject.
 */
export function planTest(
  options: ResolvedOptions,
  { kind, reason }: Selection,
  machines: Capabilities,
  seed: number,
  policy = testPolicy,
): PlannedRun {
  const run = resolveRun(options, { kind, capabilities: machines }, seed, policy);
  const { options: ofRun, disks } = run;
  const { system } = ofRun;
  const faults = planFaults(run);
  const hasScenarios = faults.scenarios !== undefined;
  const drawn = planSchedule(run, faults);
  const spareThreads = spareThreadsOf(ofRun, drawn);
  const plan: RunPlan = {
    ...ofRun.plan,
    concurrency: ofRun.plan.concurrency + spareThreads,
    ...(kind !== 'sim' && { cluster: kind }),
    seed,
    settings: {
      ...(disks.classes.length > 0 && system.badDisk?.settings),
      ...(hasScenarios && 'testSettings' in system && system.testSettings),
      ...run.settings,
    },
    simulator: kind === 'sim' ? drawSimulator(run, hasScenarios) : {},
    ...(disks.classes.length > 0 && { badDisk: disks.classes }),
    rules: testRules(ofRun.plan),
    course: { ...drawn, ...(spareThreads > 0 && { spareThreads }) },
  };
  const about: AboutPlan = {
    clusterReason: reason,
    omittedFaults: run.omitted,
    command: commandOf({ ...ofRun, cluster: kind, seed, needsDefaultFaults: disks.areLast }),
    faultIntervalS: faults.isTimed ? faults.intervalS : 0,
    ...(kind === 'sim' && { world: { kind: ofRun.world, traits: traitsOf(plan.simulator) } }),
  };
  const faultKinds = [...withScriptedKinds(ofRun.faults), ...(disks.areLast ? declaredDiskFaults(options) : [])];
  return { plan, underTest: withPlannedInvariants(plan, { ...ofRun, faults: faultKinds }), about };
}

function planSchedule(run: ResolvedRun, { intervalS, scenarios, isTimed }: FaultPlan): DrawnSchedule {
  const { options, seed, supports, capabilities, disks } = run;
  const scheduled = options.faults.filter(({ name }) => !faultsOfClasses(disks.classes).includes(name));
  const drawn = drawSchedule({ ...options, faults: scheduled }, capabilities, seed, intervalS);
  const choice: FaultChoice =
    scenarios === undefined
      ? { nemesis: drawn.some(({ step }) => step !== undefined) ? 'script' : 'timed' }
      : { nemesis: 'scenarios', reactive: { untilMs: healingTimeMs(options.plan.course.timeLimitS) }, scenarios };
  const fields: DrawnFields = options.plan.course;
  const planned = {
    ...fields,
    asked: injectedKinds(options),
    schedule: isTimed ? withRowsFirst(drawn, run) : drawn,
    // The clients of a protocol all go to its leader, where they meet anyway.
    ...(supports.runPrograms && { hasConflictingUpdates: true as const }),
    ...loadsFor(run.policy, { ...options, supports, cluster: run.cluster }),
    ...valueOffsetFor(options.system),
    ...choice,
  };
  return run.mayReact ? withVariety(planned, options, capabilities) : planned;
}
