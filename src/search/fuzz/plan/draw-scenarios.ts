/** Draws the plans of runs that play fault scenarios (nemesis/scenarios). */

import type { FaultKind } from '../../../../nemesis/fault.ts';
import { isRemoval } from '../../../../nemesis/scenarios/context.ts';
import { runsGo } from '../../../definitions/server.ts';
import { isClaimed } from '../../../runner/resolve/claims.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { drawPlan, type Choices } from './draw-plan.ts';
import { groupsOf, isEnabled, type Setup } from './draw-setup.ts';
import { drawTests } from './draw-tests.ts';
import { drawTrials } from './draw-trials.ts';
import { swarm } from './swarm.ts';
import { faultKinds } from '../../../../nemesis/index.ts';
import type { ScenarioPlan } from '../../../../nemesis/scenarios/plan.ts';
import { hasLayer } from '../../../runner/plan/policy.ts';
import { resolveScenarios } from '../../../runner/plan/resolve-scenarios.ts';
import { withClockSkew, type ScenarioMix } from '../../../../nemesis/scenarios/mixes.ts';
import { drawKnobs } from '../../../sim/engine/draw-knobs.ts';
import { simulatedWorld } from '../../../sim/capabilities.ts';
import type { DrawnFields } from '../../../store/plan.ts';

const { rates, lengthsMs } = swarm.scenarios;

const mayOverlap = ({ isSolitary, takesMs }: FaultKind): boolean => isSolitary !== true && takesMs === undefined;

function drawSteady(setup: Setup, choices: Choices, pace: keyof typeof rates.calls) {
  if (!setup.supports.observeService) return drawTests(setup, { ...choices, rate: rates.commands[pace] });
  const plan = drawPlan(setup, { ...choices, rate: rates.calls[pace], clients: 2 * setup.nodes.length });
  // Without a share of readers, each node gets one.
  const { reads: _reads, readers: _readers, ...mix } = plan.course.mix;
  return { ...plan, course: { ...plan.course, mix } };
}

const skewsClocks = (setup: Setup, { maySkewClocks = false }: ScenarioMix): boolean =>
  maySkewClocks &&
  setup.supports.runPrograms &&
  setup.supports.inject('clock') &&
  isEnabled(setup, swarm.scenarios.clockSkewProbability, 'clock skew');

const drawScenarios = (setup: Setup, mix: ScenarioMix): ScenarioPlan =>
  resolveScenarios(setup.policy, skewsClocks(setup, mix) ? withClockSkew(mix) : mix, {
    seed: setup.seed,
    canDirectLoad: setup.supports.directLoad,
    hasMovingSessions: setup.workload.workload.hasMovingSessions,
    hasRoles: groupsOf(setup).length > 1,
    mayOverrun: setup.supports.runPrograms,
  });

const underSteadyLoad = (
  plan: Omit<RunPlan, 'course'> & { readonly course: DrawnFields },
  scenarios: ScenarioPlan,
  untilMs: number,
): RunPlan => ({ ...plan, course: { ...plan.course, nemesis: 'scenarios', reactive: { untilMs }, scenarios } });

/** Many failovers for one start of the cluster, with few operations. Each other kind of fault has this probability. */
export function drawFailovers(setup: Setup, mix: ScenarioMix, probability: number): RunPlan {
  // Timed faults choose their nodes at random, so only the essentials are sure to give each role each kind.
  const ofRoles = mix.hasEssentials && groupsOf(setup).length > 1 ? faultKinds.map(({ name }) => name) : [];
  const isWanted = (name: string): boolean =>
    isRemoval(name) ||
    ofRoles.includes(name) ||
    setup.hintedKinds.includes(name) ||
    isEnabled(setup, probability, 'kind', name);
  const kinds = setup.kinds.filter((kind) => mayOverlap(kind) && isWanted(kind.name));
  // A run has to be longer than one failover.
  const ofProgramsMs = Math.max(lengthsMs.programs, 1500 * (setup.system.recoversWithinS ?? 0));
  const lengthMs = setup.supports.runPrograms ? ofProgramsMs : lengthsMs.protocols;
  // So that the first run of a campaign checks this claim.
  const hasBareQuorum = mix.hasEssentials && isClaimed(setup.system, 'majority-progress');
  const plan = drawSteady(setup, { kinds, hasBareQuorum, lengthMs, intervalMs: 1500 }, 'usual');
  return underSteadyLoad(plan, drawScenarios(setup, mix), plan.progress?.fromMs ?? lengthMs);
}

export const drawFaultTable = (setup: Setup, mix: ScenarioMix): RunPlan =>
  drawOnlyScenarios(setup, drawScenarios(setup, mix), lengthsMs.programs, 'usual');

/** Scenarios in each phase of an upgrade. */
export function drawVersionPhases(setup: Setup, mix: ScenarioMix): RunPlan {
  const scenarios = { ...drawScenarios(setup, mix), hasVersionPhases: true };
  return drawOnlyScenarios(setup, scenarios, lengthsMs.programs, 'usual');
}

/** A run with no faults but those of its scenarios. Random delays would blur them, as they would trials. */
function drawOnlyScenarios(
  setup: Setup,
  scenarios: ScenarioPlan,
  untilMs: number,
  pace: keyof typeof rates.calls,
): RunPlan {
  const plan = drawSteady(setup, { kinds: [] }, pace);
  const { os } = plan.simulator;
  const course = { ...plan.course, asked: setup.kinds.map(({ name }) => name) };
  const progress = plan.progress && { ...plan.progress, fromMs: 0 };
  return underSteadyLoad({ ...plan, simulator: os === undefined ? {} : { os }, progress, course }, scenarios, untilMs);
}

export function drawLongOutages(setup: Setup, mix: ScenarioMix): RunPlan {
  const scenarios = drawScenarios(setup, mix);
  // Only an upper bound: two faults, a backoff and a recovery for each node must fit into its first half.
  const untilMs = 8 * scenarios.outageMs * groupsOf(setup).flatMap(({ nodes }) => nodes).length;
  return drawOnlyScenarios(setup, scenarios, untilMs, 'sparse');
}

interface SiteChoices {
  /** The most scenarios under a directed load. */
  readonly count?: number;
  /** On a plain network, elections and transfers are over before a fault can meet them. */
  readonly drawsNetwork?: boolean;
}

export function drawSiteSearch(setup: Setup, mix: ScenarioMix, choices: SiteChoices = {}): RunPlan {
  const { supports, system, settings, seed, policy } = setup;
  const { count = swarm.trials.siteCount, drawsNetwork = false } = choices;
  const scenarios = drawScenarios(setup, mix);
  const plan =
    scenarios.load === 'directed'
      ? drawTrials(setup, true, { moves: [], count, scenarios })
      : drawOnlyScenarios(setup, scenarios, lengthsMs.programs, 'usual');
  const os = {
    ...plan.simulator.os,
    ...(supports.stopAtSites && runsGo(system, settings) && { nativeGo: true }),
    ...(scenarios.checksReplicas && { rareGoCollections: true }),
    ...(drawsNetwork && supports.observeService && hasLayer(policy, 'cheapEngine') && { slowBusyLinks: true }),
  };
  // A slow network would fail an ordinary test command even after healing.
  const hasNetwork = drawsNetwork && supports.observeService && hasLayer(policy, 'network');
  const network = hasNetwork ? simulatedWorld(system, drawKnobs(seed)).network : undefined;
  return { ...plan, simulator: { ...plan.simulator, ...(network && { network }), os } };
}

/** Each kind of fault once, one after the other. */
export function drawEveryFault(setup: Setup): RunPlan {
  const kinds = setup.kinds.filter(mayOverlap);
  const intervalMs = Math.max(...swarm.intervalsMs);
  return drawPlan(setup, { kinds, intervalMs, lengthMs: (1 + kinds.length) * intervalMs, rate: rates.calls.usual });
}

/** Only for replicated servers with a status. Others may well exit if a peer is away as they start. */
export function withStartFault(plan: RunPlan, { supports, system, draw }: Setup, isOpening: boolean): RunPlan {
  const { probability, afterMs, forMs } = swarm.starts.fault;
  const prng = draw('start fault');
  const kinds = (['partition', 'pause'] as const).filter(supports.inject);
  const applies =
    supports.runPrograms &&
    supports.failOver &&
    supports.readStatus &&
    supports.chooseSize &&
    system.needs === undefined;
  if (!applies || kinds.length === 0 || (!isOpening && prng.next() >= probability)) return plan;
  const times = { atMs: prng.pick(afterMs), forMs: prng.pick(forMs) };
  return {
    ...plan,
    startFault: { kind: prng.pick(kinds), node: prng.pick(plan.nodes), ...times },
  };
}
