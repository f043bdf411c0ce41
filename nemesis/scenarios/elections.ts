/**
 * Scenarios that interrupt an election, or its winner before the first commit. Both may take only milliseconds, which no
 * poll of a status can aim at. So with sites they are recognized by the nodes' system calls.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { majorityOf } from '../topology.ts';
import { electionCalls, writeUncommitted } from './failovers.ts';
import { interrupt, type Activity } from './interruptions.ts';
import { durationsMs, electionParameters, updateCounts, type Removal } from './parameters.ts';
import { hasSites, type ScenarioContext } from './context.ts';
import {
  chance,
  holdDuring,
  leaderOf,
  logUniform,
  noRelease,
  othersThan,
  remove,
  slowDisks,
  type Target,
} from './steps.ts';

/**
 * Matches the syncs and messages of a node that has won. A candidate stores its term and asks for votes, and then each voter
 * stores its vote and responds. A split vote looks the same, and a system that stores no votes never matches.
 */
export function callsOfWinner(nodes: number): Target['matches'] {
  const synced = new Set<NodeId>();
  const voted = new Set<NodeId>();
  return (node, { kind }) => {
    const [candidate] = synced;
    if (voted.size >= majorityOf(nodes)) return node === candidate && (kind === 'sync' || kind === 'message');
    if (kind === 'sync') synced.add(node);
    else if (kind === 'message' && synced.has(node)) voted.add(node);
    return false;
  };
}

/** The followers may not know that the last updates are committed, and the leader may have more. */
async function removeLeader(context: ScenarioContext, how: Removal, leader: NodeId): Promise<Release> {
  const { load, random } = context;
  await load.burst(
    'update',
    leader,
    1 + random.int(updateCounts.racing),
    random.pick(electionParameters.lastUpdatesMs),
  );
  const bringBack = await remove(context, how, [leader]);
  if (chance(context, electionParameters.uncommitted)) await writeUncommitted(context, leader);
  return bringBack;
}

/** Each function is called anew for each election. */
interface Recognizer {
  readonly bySites: () => Target['matches'];
  readonly byStatus: () => () => NodeId | undefined;
}

function failovers(
  context: ScenarioContext,
  name: 'election' | 'newLeader',
  how: Removal,
  recognizer: Recognizer,
): Activity {
  const { view, wait, random } = context;
  let absent = { node: leaderOf(context), bringBack: noRelease };
  let latest = absent.node;
  /** The node that was interrupted last stays out, and the one before it returns. */
  const causeElection = async (endFault: Release | null): Promise<void> => {
    const { node, bringBack } = absent;
    absent = { node: latest, bringBack: endFault ?? (await removeLeader(context, how, latest)) };
    await bringBack();
    if (endFault !== null && node !== latest) await context.untilListens(node);
  };
  return {
    name,
    async bringBackLeader() {
      await absent.bringBack();
      absent.bringBack = noRelease;
    },
    async enter(stops, endFault) {
      await causeElection(endFault);
      if (!hasSites(context)) {
        const find = recognizer.byStatus();
        // If no status shows elections, a random moment of the failover has to do.
        const limitMs = view.hasLeaders ? wait.electionMs() : wait.failoverMs() * (0.5 + random.next());
        await wait.until(() => find() !== undefined, limitMs);
        latest = find() ?? latest;
        return { node: find() ?? null, release: noRelease };
      }
      // The syncs of the last updates, or of a start, would pass for votes.
      await wait.sleep(durationsMs.slack);
      const matches = recognizer.bySites();
      const target: Target = {
        site: null,
        matches: (node, ...place) => node !== absent.node && view.nodes.includes(node) && matches(node, ...place),
      };
      const held = await holdDuring(context, target, stops, (isHeld) => wait.until(isHeld, wait.electionMs()));
      latest = held.node ?? latest;
      return held;
    },
  };
}

async function elections(context: ScenarioContext, how: Removal): Promise<Activity> {
  const { view } = context;
  const isOfElection = hasSites(context) ? await electionCalls(context, othersThan(context, leaderOf(context))) : null;
  return failovers(context, 'election', how, {
    bySites() {
      let hasBegun = false;
      let left = Math.floor(
        logUniform(context, { least: 1, most: electionParameters.callsPerVoter * (view.nodes.length - 1) }),
      );
      return (node, site) => (hasBegun ||= isOfElection?.(node, site) === true) && --left === 0;
    },
    byStatus() {
      const before = view.nodes.map((node) => view.statusOf(node));
      return () => view.nodes.find((node, i) => view.isAvailable(node) && view.statusOf(node) !== before[i]);
    },
  });
}

export async function interruptedElection(context: ScenarioContext): Promise<void> {
  await interrupt(context, await elections(context, 'any'));
}

/** The one interruption that a short test has time for: a node restarts when it may have voted and not stored that. */
export async function crashInElection(context: ScenarioContext): Promise<void> {
  const voters = othersThan(context, leaderOf(context));
  const { enter } = await elections(context, 'crash');
  const { node, release } = await enter('node', null);
  const restart = await remove(context, 'crash', [node ?? context.random.pick(voters)]);
  await release();
  await restart();
  await context.load.untilServed(voters);
}

export async function interruptedNewLeader(context: ScenarioContext): Promise<void> {
  const { view, faults, wait, random } = context;
  // Otherwise the first commit is over before a status shows the leader.
  if (!hasSites(context) && faults.allows('slowSync'))
    await slowDisks(context, view.nodes, () => Math.ceil(wait.failoverMs() / 10));
  const newLeaders = failovers(context, 'newLeader', 'any', {
    bySites() {
      const isOfWinner = callsOfWinner(view.nodes.length);
      let left: number = random.pick(electionParameters.callsOfWinner);
      return (...place) => isOfWinner(...place) && left-- === 0;
    },
    byStatus: () => view.watchSuccessor([]),
  });
  await interrupt(context, newLeaders);
}
