/**
 * Interrupts a node in the middle of an activity, such as an election or a catch-up. A scenario says how to get there, and
 * the faults here are the columns of the table of pairs.
 */

import type { OpenSiteHold } from '../../src/cluster/sites.ts';
import { pairName, type ActivityName, type Interruption } from '../../src/core/pairs.ts';
import { pickWeighted } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { deaf, edgesOf, mute } from '../topology.ts';
import { command } from './extra-steps.ts';
import { promote } from './failovers.ts';
import { interruptionOdds } from './odds.ts';
import { hasSites, type Stage } from './stage.ts';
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
  readonly isPossible: (stage: Stage, activity: ActivityName) => boolean;
  readonly start: (stage: Stage, node: NodeId) => Promise<Release>;
}

const hasLeader = (activity: ActivityName): boolean => activity !== 'election' && activity !== 'newLeader';
const canCrash = (stage: Stage): boolean => waysToRemove(stage, 'crash').length > 0;
const canLose = (stage: Stage): boolean => canCrash(stage) || stage.faults.allows('pause');

function lose(stage: Stage, node: NodeId): Promise<Release> {
  const pauses = stage.faults.allows('pause') && (!canCrash(stage) || chance(stage, interruptionOdds.pause));
  stage.struck.add(node);
  return pauses ? stage.faults.takeOut('pause', [node]) : remove(stage, 'crash', [node]);
}

/** Without the resets, TCP delivers whatever was sent meanwhile. */
const droppingBacklog =
  (stage: Stage, node: NodeId, heal: Release): Release =>
  async () => {
    if (chance(stage, interruptionOdds.dropsBacklog)) await resetConnections(stage, node);
    await heal();
  };

const interruptingFaults: readonly InterruptingFault[] = [
  { column: 'nodeLoss', weight: 3, isPossible: canLose, start: lose },
  {
    column: 'leaderLoss',
    weight: 2,
    isPossible: (stage, activity) => canLose(stage) && hasLeader(activity),
    start: (stage) => lose(stage, leaderOf(stage)),
  },
  {
    column: 'partition',
    weight: 2,
    isPossible: ({ faults }) => faults.allows('partition'),
    start: async (stage, node) =>
      droppingBacklog(stage, node, await cutLinks(stage, edgesOf(node, stage.faults.machines))),
  },
  // Requests take effect and their responses don't arrive, so their sender retries or gives up.
  {
    column: 'partition',
    weight: 1.5,
    isPossible: ({ faults }) => faults.allows('clog'),
    start: async (stage, node) =>
      droppingBacklog(stage, node, await clog(stage, stage.random.pick([mute, deaf])(node, stage.view.nodes))),
  },
  {
    column: 'stall',
    weight: 2,
    isPossible: (stage) => stage.faults.allows(hasSites(stage) ? 'pause' : 'slowSync'),
    // With sites, the thread that waits is the stall.
    start: async (stage, node) =>
      hasSites(stage) ? noRelease : stage.faults.inject({ kind: 'disk', node, trouble: { kind: 'stall' } }),
  },
  { weight: 0.5, isPossible: ({ faults }) => faults.allows('connection'), start: blackhole },
  {
    weight: 1,
    isPossible: ({ faults }) => faults.commands('one').length + faults.commands('leader').length > 0,
    start: (stage, node) => command(stage, node).then(() => noRelease),
  },
];

const possibleFaults = (stage: Stage, activity: ActivityName): readonly InterruptingFault[] =>
  interruptingFaults.filter(({ isPossible }) => isPossible(stage, activity));

const factorOf = ({ emptyPairs }: Stage, activity: ActivityName, { column }: InterruptingFault): number =>
  column !== undefined && emptyPairs.includes(pairName(activity, column)) ? interruptionOdds.emptyPairFactor : 1;

/** Above 1 if this run can try a pair of the activity that the campaign lacks. */
export const weightOfActivity = (stage: Stage, activity: ActivityName): number =>
  Math.max(1, ...possibleFaults(stage, activity).map((fault) => factorOf(stage, activity, fault)));

const drawFault = (stage: Stage, activity: ActivityName): InterruptingFault | undefined =>
  pickWeighted(
    possibleFaults(stage, activity).map((one) => ({ ...one, weight: one.weight * factorOf(stage, activity, one) })),
    stage.random,
  );

const linger = (stage: Stage, failovers: readonly number[]) =>
  keepCalling(stage, stage.random.pick(failovers) * stage.wait.failoverMs());

/** Enters the activity and starts the fault. Null if no node got there. */
async function strike(stage: Stage, activity: Activity, fault: InterruptingFault, endPrevious: Release | null) {
  const { faults, load, wait } = stage;
  const mayStall = hasSites(stage) && faults.allows('pause');
  const isLoss = fault.column === 'nodeLoss';
  // The other threads run ahead of the one that waits.
  const stallsFirst = mayStall && chance(stage, interruptionOdds.stallsFirst);
  const { node, release } = await activity.enter(isLoss && !stallsFirst ? 'node' : 'thread', endPrevious);
  if (node === null) return release().then(() => null);
  stage.struck.add(node);
  // At the same instant, a replay could have the fault before the hold.
  await (stallsFirst ? linger(stage, interruptionOdds.stallLengths) : wait.sleep(1));
  const endFault = await fault.start(stage, node);
  if (chance(stage, interruptionOdds.calls)) for (const mix of ['read', 'update'] as const) load.start(mix, node);
  const isOnlyStall = endFault === noRelease;
  const outlastsFault = mayStall && !isLoss && !isOnlyStall && chance(stage, interruptionOdds.stallOutlastsFault);
  if (!(mayStall && isOnlyStall) && !outlastsFault) await release();
  const end = async (): Promise<void> => {
    await endFault();
    if (outlastsFault) await linger(stage, interruptionOdds.stallLengths);
    await release();
  };
  return { node, end };
}

/** The others go on without the node, if they still have a majority. */
async function commitWithout(stage: Stage, node: NodeId): Promise<void> {
  const { view, load, wait, random } = stage;
  const before = view.updates;
  await load.run('update', wait.electionMs(), { sparse: 8, isDone: () => view.updates > before });
  if (view.updates === before) return;
  await load.write(othersThan(stage, node), random.pick(interruptionOdds.missedUpdates));
  await linger(stage, interruptionOdds.afterMissedUpdates);
  load.nextKey();
}

/** Interrupts the activity once or several times in a row. Resolves to whether a node got there. */
export async function interrupt(stage: Stage, activity: Activity): Promise<boolean> {
  const { name, bringBackLeader, turnsMax = Infinity } = activity;
  const turns = Math.min(turnsMax, stage.random.pick(interruptionOdds.turns));
  let fault = drawFault(stage, name);
  let endFault: Release | null = null;
  let victim: NodeId | null = null;
  for (let left = turns; left > 0 && fault !== undefined; left--) {
    const struck = await strike(stage, activity, fault, endFault);
    endFault = struck?.end ?? null;
    if (struck === null) break;
    victim = struck.node;
    if (!chance(stage, interruptionOdds.sameFault)) fault = drawFault(stage, name);
    if (bringBackLeader !== undefined && left > 1) continue;
    if (chance(stage, interruptionOdds.staysAway)) {
      await bringBackLeader?.();
      await commitWithout(stage, victim);
    } else await linger(stage, interruptionOdds.faultLengths);
  }
  await endFault?.();
  await bringBackLeader?.();
  // What a follower has got wrong may show only when it leads.
  if (victim !== null && chance(stage, interruptionOdds.leadsAfterwards) && stage.faults.areAllMembers()) {
    await stage.untilListens(victim);
    if (await stage.load.untilServed(stage.view.nodes)) await promote(stage, victim);
  }
  return victim !== null;
}
