/**
 * Episodes: short sequences of faults that each build a situation in which replication tends to fail. They know only
 * leaders, majorities and updates, and no protocol. A new one is a function and a row in `episodes`.
 */

import type { Random } from '../../src/core/random.ts';
import type { NodeId } from '../../systems/protocol.ts';
import type { Release } from '../fault.ts';
import { minorityOf } from '../topology.ts';
import type { ClusterView } from './view.ts';
import type { Waits } from './waits.ts';

/** The ways to take nodes out of a cluster, each with the kinds of fault that do it. */
export const removals = {
  cut: ['partition'],
  crash: ['power', 'kill'],
  /** The nodes keep their memory, and so their belief about who leads. */
  suspend: ['partition', 'pause'],
  any: ['partition', 'kill', 'power', 'pause'],
} as const;

export type Removal = keyof typeof removals;

export interface Stage {
  readonly view: ClusterView;
  readonly wait: Waits;
  readonly random: Random;
  /** Whether the system should serve without a minority of its nodes. */
  readonly toleratesMinority: boolean;
  /** Takes the nodes out until they are released, or the episode ends. */
  readonly remove: (how: Removal, nodes: readonly NodeId[]) => Promise<Release>;
}

export interface Episode {
  readonly needs: Removal;
  readonly minNodes: number;
  readonly run: (stage: Stage) => Promise<void>;
}

/** A leader that can serve, or any node if there is none. */
function leaderOf({ view, random }: Stage): NodeId {
  const leaders = view.leaders().filter((node) => view.isAvailable(node));
  return random.pick(leaders.length > 0 ? leaders : view.nodes);
}

/** The other nodes, in random order. */
const except = ({ view, random }: Stage, nodes: readonly NodeId[]): readonly NodeId[] =>
  random.shuffle(view.nodes.filter((node) => !nodes.includes(node)));

/** The node, and as many others as leave a bare majority. */
const minorityWith = (stage: Stage, node: NodeId): readonly NodeId[] => [
  node,
  ...except(stage, [node]).slice(0, Math.max(0, minorityOf(stage.view.nodes.length) - 1)),
];

/** The old leader keeps its clients while its successor accepts writes: stale reads, and writes that get lost. */
async function deposedLeader(stage: Stage): Promise<void> {
  const { wait, remove } = stage;
  const leader = leaderOf(stage);
  await remove('suspend', [leader]);
  await wait.failover([leader]);
  await wait.updates(5);
  await wait.sleep(wait.failoverMs() / 4);
}

/**
 * Each leader in turn is cut off with entries that no majority has, and returns under a later leader than its
 * successor. That one can't know where their logs part.
 */
async function divergingLogs(stage: Stage): Promise<void> {
  const { wait, remove, random } = stage;
  let leader = leaderOf(stage);
  let reconnect: Release | null = null;
  for (let turn = 0; turn < 3; turn++) {
    const next = await remove('cut', [leader]);
    await reconnect?.();
    reconnect = next;
    leader = (await wait.failover([leader])) ?? random.pick(except(stage, [leader]));
    // A leader that is cut off at once has not even committed what it inherited.
    if (turn === 0 || random.next() < 0.5) await wait.updates(5);
  }
}

/** How many updates a lagging node misses, if clients are fast enough. Snapshot thresholds should be below it. */
const lagUpdates = 60;

/** A node falls behind and catches up. Then it is the only one of its majority with the latest writes, so it has to lead. */
async function laggardLeads(stage: Stage): Promise<void> {
  const { view, wait, remove } = stage;
  const leader = leaderOf(stage);
  const [laggard = leader, ...followers] = except(stage, [leader]);
  const bringBack = await remove('any', [laggard]);
  await wait.updates(lagUpdates, Math.max(2500, wait.failoverMs()));
  // A leader may serve until its queue for the laggard is full.
  if (stage.toleratesMinority) await wait.recovery();
  await bringBack();
  const behind = followers.slice(0, minorityOf(view.nodes.length));
  const reconnect = await remove('any', behind);
  // Without those nodes, a majority needs the laggard: a success shows that it has caught up.
  await wait.updates(3);
  const ahead = [leader, ...followers.slice(behind.length)].slice(0, behind.length);
  await remove('any', ahead);
  await reconnect();
  await wait.failover(ahead);
  await wait.updates(3);
}

/** A node crashes as soon as it takes part in the election, when it may have voted and not stored that. */
async function crashInElection(stage: Stage): Promise<void> {
  const { view, wait, remove, random } = stage;
  const leader = leaderOf(stage);
  const voters = except(stage, [leader]);
  const before = voters.map((node) => view.statusOf(node));
  const involved = () => voters.find((node, i) => view.statusOf(node) !== before[i]);
  await remove('crash', [leader]);
  // An election may be over before any status shows it.
  await wait.until(() => involved() !== undefined, wait.failoverMs() * (0.5 + random.next()));
  const restart = await remove('crash', [involved() ?? random.pick(voters)]);
  await restart();
  await wait.updates();
}

/** A node that has missed some writes crashes again while it reads its disk or catches up. */
async function crashInRecovery(stage: Stage): Promise<void> {
  const { view, wait, remove, random } = stage;
  const node = random.pick(view.nodes);
  const restart = await remove('crash', [node]);
  await wait.updates(10);
  await restart();
  await wait.sleep((random.next() ** 2 * wait.failoverMs()) / 2);
  await remove('crash', [node]);
}

/** All nodes crash right after a write was acknowledged, so only their disks have it. */
async function restartAll({ view, wait, remove }: Stage): Promise<void> {
  await wait.updates(3);
  await remove('crash', view.nodes);
}

/** Every remaining node is needed, first for the election and then for each write. */
async function bareMajority(stage: Stage): Promise<void> {
  const { wait, remove, toleratesMinority } = stage;
  const minority = minorityWith(stage, leaderOf(stage));
  await remove('any', minority);
  await wait.failover(minority);
  await (toleratesMinority ? wait.recovery() : wait.updates());
}

/** A run begins with these in this order, since a slow system has time for only the first few. */
export const episodes: readonly Episode[] = [
  { run: deposedLeader, needs: 'suspend', minNodes: 2 },
  { run: restartAll, needs: 'crash', minNodes: 2 },
  { run: divergingLogs, needs: 'cut', minNodes: 3 },
  { run: bareMajority, needs: 'any', minNodes: 2 },
  { run: laggardLeads, needs: 'any', minNodes: 3 },
  { run: crashInElection, needs: 'crash', minNodes: 3 },
  { run: crashInRecovery, needs: 'crash', minNodes: 2 },
];
