/**
 * Interrupts a node in the middle of an activity, such as an election or a catch-up. A scenario says how to get there, and
 * each fault here is tried with each activity (src/core/pairs.ts).
 */

import type { OpenSiteHold } from '../../src/cluster/sites.ts';
import { pairName, type ActivityName, type Interruption } from '../../src/core/pairs.ts';
import { pickWeighted } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { deaf, edgesOf, mute } from '../topology.ts';
import { command } from './extra-steps.ts';
import { promote } from './failovers.ts';
import { interruptionParameters } from './parameters.ts';
import { hasSites, type ScenarioContext } from './context.ts';
import {
  blackhole,
  chance,
  clog,
  cutLinks,
  keepCalling,
  leaderOf,
  noRelease,
  othersThan,
  remove,
  resetConnections,
  waysToRemove,
  type Held,
} from './steps.ts';

export interface Activity {
  readonly name: ActivityName;
  /**
   * Resolves when a node is in the middle of it. With sites, that node or one of its threads then waits there.
   * `endFault` ends the previous interruption, if there was one.
   */
  readonly enter: (stops: OpenSiteHold['stops'], endFault: Release | null) => Promise<Held>;
  /** For an activity that is costly to repeat. */
  readonly turnsMax?: number;
  /** Present if the activity needs the leader to be away. Each interruption then causes the next election. */
  readonly bringBackLeader?: Release;
}

interface InterruptingFault {
  /** Absent if the table has no column for it. */
  readonly column?: Interruption;
  readonly weight: number;
  readonly isPossible: (context: ScenarioContext, activity: ActivityName) => boolean;
  readonly start: (context: ScenarioContext, node: NodeId) => Promise<Release>;
}

const hasLeader = (activity: ActivityName): boolean => activity !== 'election' && activity !== 'newLeader';
const canCrash = (context: ScenarioContext): boolean => waysToRemove(context, 'crash').length > 0;
const canLose = (context: ScenarioContext): boolean => canCrash(context) || context.faults.allows('pause');

function lose(context: ScenarioContext, node: NodeId): Promise<Release> {
  const pauses =
    context.faults.allows('pause') && (!canCrash(context) || chance(context, interruptionParameters.pause));
  context.affected.add(node);
  return pauses ? context.faults.takeOut('pause', [node]) : remove(context, 'crash', [node]);
}

/** Without the resets, TCP delivers whatever was sent meanwhile. */
const droppingBacklog =
  (context: ScenarioContext, node: NodeId, heal: Release): Release =>
  async () => {
    if (chance(context, interruptionParameters.dropsBacklog)) await resetConnections(context, node);
    await heal();
  };

const interruptingFaults: readonly InterruptingFault[] = [
  { column: 'nodeLoss', weight: 3, isPossible: canLose, start: lose },
  {
    column: 'leaderLoss',
    weight: 2,
    isPossible: (context, activity) => canLose(context) && hasLeader(activity),
    start: (context) => lose(context, leaderOf(context)),
  },
  {
    column: 'partition',
    weight: 2,
    isPossible: ({ faults }) => faults.allows('partition'),
    start: async (context, node) =>
      droppingBacklog(context, node, await cutLinks(context, edgesOf(node, context.faults.machines))),
  },
  // Requests take effect and their responses don't arrive, so their sender retries or gives up.
  {
    column: 'partition',
    weight: 1.5,
    isPossible: ({ faults }) => faults.allows('clog'),
    start: async (context, node) =>
      droppingBacklog(context, node, await clog(context, context.random.pick([mute, deaf])(node, context.view.nodes))),
  },
  {
    column: 'stall',
    weight: 2,
    isPossible: (context) => context.faults.allows(hasSites(context) ? 'pause' : 'slowSync'),
    // With sites, the thread that waits is the stall.
    start: async (context, node) =>
      hasSites(context) ? noRelease : context.faults.inject({ kind: 'disk', node, trouble: { kind: 'stall' } }),
  },
  { weight: 0.5, isPossible: ({ faults }) => faults.allows('connection'), start: blackhole },
  {
    weight: 1,
    isPossible: ({ faults }) => faults.commands('one').length + faults.commands('leader').length > 0,
    start: (context, node) => command(context, node).then(() => noRelease),
  },
];

const possibleFaults = (context: ScenarioContext, activity: ActivityName): readonly InterruptingFault[] =>
  interruptingFaults.filter(({ isPossible }) => isPossible(context, activity));

const factorOf = ({ emptyPairs }: ScenarioContext, activity: ActivityName, { column }: InterruptingFault): number =>
  column !== undefined && emptyPairs.includes(pairName(activity, column)) ? interruptionParameters.emptyPairFactor : 1;

/** Above 1 if this run can try a pair of the activity that the campaign lacks. */
export const weightOfActivity = (context: ScenarioContext, activity: ActivityName): number =>
  Math.max(1, ...possibleFaults(context, activity).map((fault) => factorOf(context, activity, fault)));

const drawFault = (context: ScenarioContext, activity: ActivityName): InterruptingFault | undefined =>
  pickWeighted(
    possibleFaults(context, activity).map((one) => ({ ...one, weight: one.weight * factorOf(context, activity, one) })),
    context.random,
  );

/** Keeps calling for one of these multiples of the time that a failover takes. */
const linger = (context: ScenarioContext, multiples: readonly number[]) =>
  keepCalling(context, context.random.pick(multiples) * context.wait.failoverMs());

/** Enters the activity and starts the fault. Null if no node got there. */
async function interruptOnce(
  context: ScenarioContext,
  activity: Activity,
  fault: InterruptingFault,
  endPrevious: Release | null,
) {
  const { faults, load, wait } = context;
  const mayStall = hasSites(context) && faults.allows('pause');
  const isLoss = fault.column === 'nodeLoss';
  // The other threads run ahead of the one that waits.
  const stallsFirst = mayStall && chance(context, interruptionParameters.stallsFirst);
  const { node, release } = await activity.enter(isLoss && !stallsFirst ? 'node' : 'thread', endPrevious);
  if (node === null) return release().then(() => null);
  context.affected.add(node);
  // At the same instant, a replay could have the fault before the hold.
  await (stallsFirst ? linger(context, interruptionParameters.stallLengths) : wait.sleep(1));
  const endFault = await fault.start(context, node);
  if (chance(context, interruptionParameters.calls))
    for (const mix of ['read', 'update'] as const) load.start(mix, node);
  const isOnlyStall = endFault === noRelease;
  const outlastsFault =
    mayStall && !isLoss && !isOnlyStall && chance(context, interruptionParameters.stallOutlastsFault);
  if (!(mayStall && isOnlyStall) && !outlastsFault) await release();
  const end = async (): Promise<void> => {
    await endFault();
    if (outlastsFault) await linger(context, interruptionParameters.stallLengths);
    await release();
  };
  return { node, end };
}

/** The others go on without the node, if they still have a majority. */
async function commitWithout(context: ScenarioContext, node: NodeId): Promise<void> {
  const { view, load, wait, random } = context;
  const before = view.updates;
  await load.run('update', wait.electionMs(), { sparse: 8, isDone: () => view.updates > before });
  if (view.updates === before) return;
  await load.write(othersThan(context, node), random.pick(interruptionParameters.missedUpdates));
  await linger(context, interruptionParameters.afterMissedUpdates);
  load.nextKey();
}

/** Interrupts the activity once or several times in a row. Resolves to whether a node got there. */
export async function interrupt(context: ScenarioContext, activity: Activity): Promise<boolean> {
  const { name, bringBackLeader, turnsMax = Infinity } = activity;
  const turns = Math.min(turnsMax, context.random.pick(interruptionParameters.turns));
  let fault = drawFault(context, name);
  let endFault: Release | null = null;
  let victim: NodeId | null = null;
  for (let left = turns; left > 0 && fault !== undefined; left--) {
    const interrupted = await interruptOnce(context, activity, fault, endFault);
    endFault = interrupted?.end ?? null;
    if (interrupted === null) break;
    victim = interrupted.node;
    if (!chance(context, interruptionParameters.sameFault)) fault = drawFault(context, name);
    if (bringBackLeader !== undefined && left > 1) continue;
    if (chance(context, interruptionParameters.staysAway)) {
      await bringBackLeader?.();
      await commitWithout(context, victim);
    } else await linger(context, interruptionParameters.faultLengths);
  }
  await endFault?.();
  await bringBackLeader?.();
  // What a follower has got wrong may show only when it leads.
  if (victim !== null && chance(context, interruptionParameters.leadsAfterwards) && context.faults.areAllMembers()) {
    await context.untilListens(victim);
    if (await context.load.untilServed(context.view.nodes)) await promote(context, victim);
  }
  return victim !== null;
}
