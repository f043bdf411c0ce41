/** Turns the resolved options of a test into the plan of each run. */

import { damageableOf } from '../../../nemesis/faults/damage.ts';
import type { ScheduledFault } from '../../../nemesis/fault.ts';
import { damageMaxOf } from '../../../nemesis/faults/membership.ts';
import { capabilitiesWithin } from '../../../nemesis/selection/memory.ts';
import { schedule, shortestLimitMs } from '../../../nemesis/schedule.ts';
import type { Settings } from '../../../systems/protocol.ts';
import type { Definition } from '../../../systems/definition.ts';
import type { Capabilities } from '../../cluster/faults.ts';
import { lateCopiesUs } from '../../cluster/network-model/network.ts';
import { simulatedWorld } from '../../sim/programs/capabilities.ts';
import { simulatorDefaults, type SimulatorKnobs } from '../../sim/engine/knobs.ts';
import { knobsOf, traitsOf } from '../../sim/engine/draw-knobs.ts';
import { random } from '../../core/random.ts';
import { mixedKind } from '../../core/roles.ts';
import {
  versionWith,
  machinesOf,
  plannedFaults,
  withReactiveFaults,
  type ReactiveFaults,
  type RunPlan,
} from '../../store/plan.ts';
import { recoveryMs } from '../execute/course.ts';
import { judgedBy, systemUnder, type Subject } from '../resolve/extensions.ts';
import { faultsFor, omittedFaults, type FaultTarget } from '../resolve/fault-selection.ts';
import type { ResolvedOptions } from '../resolve/resolve-test.ts';
import { portableFor, type Selection } from '../resolve/select-cluster.ts';
import { commandOf, defaults } from '../resolve/test-options.ts';
import type { AboutPlan } from '../store/test-record.ts';
import { abilitiesOfPlan, abilitiesOfSystem } from '../resolve/abilities.ts';
import { diskClassesFor, faultsOfClasses } from '../../../systems/bad-disk.ts';
import { toleratesMinority } from '../check/replication/majority-progress.ts';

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

/**
 * Returns the `given` settings, plus a random value for each other setting that the system varies or the mutant needs.
 * Each is drawn independently, so that removing one keeps the others. A setting may select another underlying protocol,
 * which has variations of its own.
 */
export function drawVariations(
  system: Subject['system'],
  seed: number,
  given: Settings = {},
  mutant: string | null = null,
): Settings {
  const needed = system.mutants.find(({ name }) => name === mutant)?.variations;
  const drawn = ({ variations }: Definition): Settings => ({
    ...Object.fromEntries(
      Object.entries({ ...variations, ...needed }).map(([name, values]) => [
        name,
        abilitiesOfSystem(system).runPrograms
          ? serverVariation(seed, name, values)
          : random(seed, 'setting', name).pick(values),
      ]),
    ),
    ...given,
  });
  return drawn(systemUnder(system, drawn(system)));
}

/** A campaign on servers may have time for no more seeds, so these have each value. */
const firstSeeds = 10;
/** Runs share the start of their programs only if they have the same settings. */
const seedsPerDraw = 5;

function serverVariation<Value>(seed: number, name: string, values: readonly Value[]): Value {
  const index = Math.floor(((seed - 1) * values.length) / Math.max(firstSeeds, values.length));
  if (index in values) return values[index] as Value;
  return random(Math.ceil(seed / seedsPerDraw), 'setting', name).pick(values);
}

/** Lets the duplicates of a protocol's messages arrive late. For servers, TCP discards them. */
function withLateCopies(plan: RunPlan, system: Subject['system']): RunPlan {
  if (abilitiesOfSystem(system).runPrograms || !plannedFaults(plan).includes('packet')) return plan;
  const network = { ...plan.simulator.network, copyDelayUs: lateCopiesUs };
  return { ...plan, version: 5, simulator: { ...plan.simulator, network } };
}

/** The share of unusual clients in a test. */
const unusual = 0.3;

/** A test is a single run, so it gets what a campaign spreads over its runs: unusual clients, and each kind of Byzantine node. */
function withVariety(
  plan: RunPlan,
  { workload, faults }: Pick<Subject, 'workload' | 'faults'>,
  capabilities: Capabilities,
): RunPlan {
  if (plan.course.kind !== 'drawn') return plan;
  const mix = workload.mixes?.includes('unusual') === true ? { unusual, ...plan.course.mix } : plan.course.mix;
  const byzantine = faults.find(({ name }) => name === 'byzantine');
  const isMixed = (byzantine?.shapes(plan.nodes, capabilities).length ?? 0) > 1;
  const schedule = plan.course.schedule.map((fault) =>
    isMixed && fault.kind === byzantine?.name ? { ...fault, plan: { ...fault.plan, shape: mixedKind } } : fault,
  );
  return { ...plan, version: isMixed ? 5 : plan.version, course: { ...plan.course, mix, schedule } };
}

/** Omits a real protocol's disk faults if they don't fit. Commands written for 0.5.0 may have time only for the other kinds. */
function withinTimeLimit(asked: ResolvedOptions, system: Subject['system'], target: FaultTarget): FaultTarget {
  if (target.kind === 'sim' || asked.faultSource === 'user' || abilitiesOfSystem(system).runPrograms) return target;
  const { length } = faultsFor(asked, system, target).filter(({ isInborn }) => isInborn !== true);
  if (untilHealedMs(asked.plan.course.timeLimitS) >= shortestLimitMs(length)) return target;
  return { ...target, capabilities: { ...target.capabilities, disk: 'the run is too short; raise --time-limit' } };
}

/** No default suits both a failover of a second and one of a minute. A limit that the user has set holds. */
const scenarioTime = ({ plan, system, hasTimeLimit }: ResolvedOptions): ReactiveFaults => ({
  untilMs: untilHealedMs(plan.course.timeLimitS),
  ...(!hasTimeLimit && abilitiesOfSystem(system).runPrograms && { mayOverrun: true }),
});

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
  asked: ResolvedOptions,
  { kind, reason }: Selection,
  machines: Capabilities,
  seed: number,
): PlannedRun {
  const { plan: common, world, hints } = asked;
  const mayReact = asked.faultIntervalS === null && abilitiesOfPlan({ ...common, cluster: kind }, asked).failOver;
  const intervalS = asked.faultIntervalS ?? (mayReact ? reactiveIntervalS : defaults.faultIntervalS);
  const isDrawn = kind === 'sim' && world === 'drawn';
  const settings = isDrawn
    ? drawVariations(asked.system, seed, common.settings, hints ? common.mutant : null)
    : common.settings;
  const system = systemUnder(asked.system, settings);
  const capabilities = capabilitiesWithin(machines, system.budget, common.nodes.length);
  const target = withinTimeLimit(asked, system, { kind, machines: machinesOf(common), capabilities });
  const faults = faultsFor(asked, system, target);
  const options = { ...asked, system, faults };
  // A test ends with a check of progress, so the system has to do without the harmed node.
  const classes =
    mayReact && toleratesMinority(system, common.nodes.length) ? diskClassesFor(system, faults, false) : [];
  const others = faults.filter(({ name }) => !faultsOfClasses(classes).includes(name));
  // These could hit the data of a second node.
  const badDisk = others.some(({ changesQuorum }) => changesQuorum === true) ? [] : classes;
  const scheduled = badDisk.length === 0 ? faults : others;
  const isReactive = mayReact && faults.some(({ isInborn }) => isInborn !== true);
  const timed = {
    ...common,
    ...(kind === 'sim' ? portableFor(system) : { cluster: kind }),
    seed,
    settings: isReactive && 'testSettings' in system ? { ...system.testSettings, ...settings } : settings,
    simulator: kind === 'sim' ? measurable(simulatedWorld(system, knobsOf(world, seed))) : {},
    course: {
      ...common.course,
      asked: faults.map(({ name }) => name),
      schedule: drawSchedule({ ...options, faults: scheduled }, capabilities, seed, intervalS),
    },
  };
  const reacting = isReactive ? withReactiveFaults(timed, scenarioTime(asked)) : timed;
  const varied = mayReact ? withVariety(reacting, options, capabilities) : reacting;
  const drawn = kind === 'sim' && isReactive ? withLateCopies(varied, system) : varied;
  const plan: RunPlan =
    badDisk.length === 0
      ? drawn
      : {
          ...drawn,
          version: versionWith(drawn, 5),
          badDisk,
          settings: { ...system.badDisk?.settings, ...drawn.settings },
        };
  const about: AboutPlan = {
    clusterReason: reason,
    omittedFaults: asked.faultSource === 'all' ? omittedFaults(system, target) : [],
    command: commandOf({ ...options, cluster: kind, seed }),
    faultIntervalS: isReactive ? 0 : intervalS,
    ...(kind === 'sim' ? { world: { kind: world, traits: traitsOf(plan.simulator) } } : {}),
  };
  return { plan, subject: judgedBy(plan, options), about };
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
