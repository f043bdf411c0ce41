/** Draws the plans of runs that play fault scenarios (nemesis/scenarios). */

import type { FaultKind } from '../../../../nemesis/fault.ts';
import { isRemoval } from '../../../../nemesis/scenarios/stage.ts';
import { runsGo } from '../../../../systems/server.ts';
import { isClaimed } from '../../../runner/resolve/claims.ts';
import {
  versionWith,
  withReactiveFaults,
  type ReactiveFaults,
  type RunPlan,
  type SiteSearch,
} from '../../../store/plan.ts';
import { drawPlan, type Choices } from './draw-plan.ts';
import { groupsOf, type Setup } from './draw-setup.ts';
import { drawTests } from './draw-tests.ts';
import { drawTrials } from './draw-trials.ts';
import { swarm } from './swarm.ts';
import { faultKinds } from '../../../../nemesis/index.ts';

const { rates, lengthsMs, outagesMs } = swarm.scenarios;

const mayOverlap = ({ isSolitary, takesMs }: FaultKind): boolean => isSolitary !== true && takesMs === undefined;

function drawSteady(setup: Setup, choices: Choices, pace: keyof typeof rates.calls) {
  if (!setup.can.observeService) return drawTests(setup, { ...choices, rate: rates.commands[pace] });
  const plan = drawPlan(setup, { ...choices, rate: rates.calls[pace], clients: 2 * setup.nodes.length });
  // Without a share of readers, each node gets one.
  const { reads: _reads, readers: _readers, ...mix } = plan.course.mix;
  return { ...plan, course: { ...plan.course, mix } };
}

/** Many failovers for one start of the cluster, with few operations. Each other kind of fault has these odds. */
export function drawFailovers(setup: Setup, odds: number, isShuffled: boolean): RunPlan {
  const prng = setup.draw('failovers');
  const mayOverrun = !isShuffled && setup.can.runPrograms;
  // Timed faults choose their nodes at random, so only this run is sure to give each role each kind.
  const ofRoles = mayOverrun && groupsOf(setup).length > 1 ? faultKinds.map(({ name }) => name) : [];
  const isWanted = (name: string): boolean =>
    isRemoval(name) || ofRoles.includes(name) || setup.hintedKinds.includes(name);
  const kinds = setup.kinds.filter((kind) => mayOverlap(kind) && (isWanted(kind.name) || prng.next() < odds));
  // A run has to be longer than one failover.
  const ofProgramsMs = Math.max(lengthsMs.programs, 1500 * (setup.system.recoversWithinS ?? 0));
  const lengthMs = setup.can.runPrograms ? ofProgramsMs : lengthsMs.protocols;
  // So that the first run of a campaign checks this claim.
  const hasBareQuorum = !isShuffled && isClaimed(setup.system, 'majority-progress');
  const plan = drawSteady(setup, { kinds, hasBareQuorum, lengthMs, intervalMs: 1500 }, 'usual');
  return withReactiveFaults(plan, {
    untilMs: plan.progress?.fromMs ?? lengthMs,
    isShuffled,
    ...(mayOverrun && { mayOverrun }),
  });
}

/** A run with no faults but those of its scenarios. Random delays would blur them, as they would trials. */
function drawOnlyScenarios(setup: Setup, reactive: ReactiveFaults, pace: keyof typeof rates.calls): RunPlan {
  const plan = drawSteady(setup, { kinds: [] }, pace);
  const { os } = plan.simulator;
  const course = { ...plan.course, asked: setup.kinds.map(({ name }) => name) };
  const progress = plan.progress && { ...plan.progress, fromMs: 0 };
  return withReactiveFaults({ ...plan, simulator: os === undefined ? {} : { os }, progress, course }, reactive);
}

/** The opening has the longest outage, since a timeout fires in every outage that is longer. */
export function drawLongOutages(setup: Setup, isOpening: boolean): RunPlan {
  const outageMs = isOpening ? Math.max(...outagesMs) : setup.draw('outage').pick(outagesMs);
  // Only an upper bound: two faults, a backoff and a recovery for each node must fit into its first half.
  const untilMs = 8 * outageMs * groupsOf(setup).flatMap(({ nodes }) => nodes).length;
  return drawOnlyScenarios(setup, { untilMs, outageMs, isShuffled: !isOpening }, 'sparse');
}

/** Under a directed load if the workload allows that. */
export function drawSiteSearch(setup: Setup, isOpening: boolean, kind: Omit<SiteSearch, 'tried'> = {}): RunPlan {
  const { can, system, settings } = setup;
  const sites = { ...kind, tried: [] };
  const plan = can.directLoad
    ? drawTrials(setup, isOpening, { moves: [], count: swarm.trials.siteCount, sites })
    : drawOnlyScenarios(setup, { untilMs: lengthsMs.programs, sites }, 'usual');
  const os = {
    ...plan.simulator.os,
    ...(can.stopAtSites && runsGo(system, settings) && { nativeGo: true }),
    ...(kind.failovers === true && { rareGoCollections: true }),
  };
  const version = can.directLoad && system.promises === undefined && kind.isPlain !== true ? 4 : 5;
  return { ...plan, version, simulator: { ...plan.simulator, os } };
}

/** Each kind of fault once, one after the other. */
export function drawEveryFault(setup: Setup): RunPlan {
  const kinds = setup.kinds.filter(mayOverlap);
  const intervalMs = Math.max(...swarm.intervalsMs);
  return drawPlan(setup, { kinds, intervalMs, lengthMs: (1 + kinds.length) * intervalMs, rate: rates.calls.usual });
}

/** Only for replicated servers with a status. Others may well exit if a peer is away as they start. */
export function withStartFault(plan: RunPlan, { can, system, draw }: Setup, isOpening: boolean): RunPlan {
  const { odds, afterMs, forMs } = swarm.starts.fault;
  const prng = draw('start fault');
  const kinds = (['partition', 'pause'] as const).filter(can.inject);
  const applies = can.runPrograms && can.failOver && can.readStatus && can.chooseSize && system.needs === undefined;
  if (!applies || kinds.length === 0 || (!isOpening && prng.next() >= odds)) return plan;
  const times = { atMs: prng.pick(afterMs), forMs: prng.pick(forMs) };
  return {
    ...plan,
    version: versionWith(plan, 5),
    startFault: { kind: prng.pick(kinds), node: prng.pick(plan.nodes), ...times },
  };
}
