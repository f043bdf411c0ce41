/** Scenarios that build situations in which replication tends to fail. They know leaders, majorities and updates, and no protocol. */

import type { Edge } from '../../src/cluster/faults.ts';
import type { Site } from '../../src/cluster/sites.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { deaf, minorityOf, split } from '../topology.ts';
import type { SeenSite } from './catalog.ts';
import { byLoad, commandRetries, durationsMs, failoverParameters, probabilities, updateCounts } from './parameters.ts';
import { hasSites, type SiteContext, type ScenarioContext } from './context.ts';
import {
  anyCall,
  atFunction,
  chance,
  clog,
  holdDuring,
  keepCalling,
  leaderOf,
  minorityAmong,
  noRelease,
  othersThan,
  rejoin,
  remove,
  runCommand,
  slowDisks,
  stopAt,
} from './steps.ts';

/** Concurrent calls, which also make these clients connect. */
const race = ({ load }: ScenarioContext, node: NodeId) =>
  load.burst('any', node, updateCounts.racing, durationsMs.call);

/** Leaves updates in flight at a leader that has lost its majority. */
export const writeUncommitted = ({ load, random }: ScenarioContext, leader: NodeId) =>
  load.burst('update', leader, random.pick(updateCounts.uncommitted), durationsMs.gap);

const untilSteppedDown = ({ view, wait }: ScenarioContext, node: NodeId) =>
  wait.until(() => view.follows(node), wait.electionMs());

/** Stops a thread on the way of a request through the leader. Its own functions are those that no other node has entered. */
function holdRequest(context: SiteContext, leader: NodeId) {
  const { sites, load, wait, random } = context;
  const isOwn = ({ activity, nodes }: SeenSite): boolean =>
    ['read', 'update'].includes(activity) && nodes.size === 1 && context.view.nodes.some((node) => nodes.has(node));
  const entry = chance(context, failoverParameters.leaderFunction)
    ? sites.catalog.drawFunction(random, isOwn)
    : undefined;
  const target = entry
    ? atFunction(entry, leader)
    : anyCall(context, probabilities.take, (_site, node) => node === leader);
  return holdDuring(context, target, 'thread', async (isHeld) => {
    for (const mix of random.shuffle(['update', 'read'] as const)) {
      if (!isHeld()) load.start(mix, leader);
      await wait.until(isHeld, byLoad[load.kind].reachesSiteMs);
    }
  });
}

/**
 * The old leader keeps its clients while its successor accepts writes. With sites, one of its threads stops in the
 * middle of a request. The scenario resumes it after the failover, when its leadership check is stale.
 */
export async function deposedLeader(context: ScenarioContext): Promise<boolean> {
  const { load, wait, faults } = context;
  const leader = leaderOf(context);
  const held = hasSites(context) && faults.allows('pause') ? await holdRequest(context, leader) : null;
  if (held?.node === null) return held.release().then(() => false);
  const bringBack = await remove(context, 'suspend', [leader]);
  await load.untilReplaced([leader]);
  load.start('read', leader);
  await wait.sleep(wait.failoverMs() / 4);
  await bringBack();
  if (held !== null && chance(context, failoverParameters.learnsFirst)) await untilSteppedDown(context, leader);
  await held?.release();
  return true;
}

/**
 * The leader is cut off with updates that no majority has. After several turns, each leader returns under a later one
 * than its successor, which can't know where their logs part.
 */
export async function divergingLogs(context: ScenarioContext): Promise<void> {
  const { load, wait, random } = context;
  const { leaderTurns, missed, upkeepMs } = byLoad[load.kind];
  let leader = leaderOf(context);
  let bringBack = noRelease;
  await race(context, leader);
  for (let turn = 0; turn < leaderTurns; turn++) {
    if (turn > 0) leader = leaderOf(context);
    const bringBackPrevious = bringBack;
    bringBack = await remove(context, 'isolate', [leader]);
    await bringBackPrevious();
    await writeUncommitted(context, leader);
    load.nextKey();
    // A leader that is cut off at once has not even committed what it inherited.
    const commits = turn === 0 || random.next() < 0.5;
    if ((await load.untilReplaced([leader], true)) && commits)
      await load.write(othersThan(context, leader), random.pick(missed.diverged));
  }
  await wait.sleep(random.pick(upkeepMs));
  load.nextKey();
  await rejoin(context, leader, bringBack, chance(context, failoverParameters.crashInCatchUp.diverged));
}

/** Two majorities in a row share only a node that has lagged. It has to pass on what it has only just received. */
export async function laggardLeads(context: ScenarioContext): Promise<void> {
  const { load, wait, random } = context;
  const { missed, stepsDown, isCurrent } = byLoad[load.kind];
  const leader = leaderOf(context);
  const [laggard = leader, ...followers] = othersThan(context, leader);
  const behind = minorityAmong(context, followers);
  const ahead = minorityAmong(context, [leader, ...followers.slice(behind.length)]);
  await race(context, leader);
  const bringBackLaggard = await remove(context, 'any', [laggard]);
  const lags = !chance(context, isCurrent);
  if (lags) await load.write([leader], random.pick(missed.lagging));
  // A leader may serve only until its queue for the laggard is full.
  if (lags && context.toleratesMinority) await load.untilRecovered([leader, ...followers]);
  const bringBackBehind = await remove(context, 'any', behind);
  load.nextKey();
  await writeUncommitted(context, leader);
  load.nextKey();
  if (chance(context, stepsDown)) await wait.sleep(wait.electionMs());
  const crashes = hasSites(context) && chance(context, failoverParameters.crashInCatchUp[lags ? 'lagging' : 'current']);
  const restart = await rejoin(context, laggard, bringBackLaggard, crashes);
  // Without those nodes, a majority needs the laggard: a success shows that it has caught up.
  if (restart === null) await load.untilServed([laggard, leader]);
  await remove(context, 'any', ahead);
  load.nextKey();
  await restart?.();
  await bringBackBehind();
  await load.untilReplaced(ahead);
}

/**
 * All nodes or a majority crash right after a write was acknowledged, so only their disks have it. If they return one
 * after the other, the first recovers with no leader.
 */
export async function majorityCrash(context: ScenarioContext): Promise<void> {
  const { view, load, wait, random } = context;
  await load.call('update', leaderOf(context));
  if (!chance(context, byLoad[load.kind].restartsInTurn)) {
    const restart = await remove(context, 'crash', view.nodes);
    return load.readAfter?.(restart);
  }
  const restarts: Release[] = [];
  for (const node of othersThan(context).slice(random.pick([0, minorityOf(view.nodes.length)])))
    restarts.push(await remove(context, 'crash', [node]));
  for (const restart of restarts) {
    await restart();
    await wait.sleep(random.pick(failoverParameters.restartGaps) * wait.failoverMs());
  }
}

/** Every remaining node is needed, first for the election and then for each write. */
export async function bareMajority(context: ScenarioContext): Promise<void> {
  const leader = leaderOf(context);
  const minority = minorityAmong(context, [leader, ...othersThan(context, leader)]);
  await remove(context, 'any', minority);
  await context.load.untilReplaced(minority);
  if (context.toleratesMinority) await context.load.untilRecovered(othersThan(context, ...minority));
}

/** A bare majority has both versions, so it serves only if they work together. */
export async function mixedMajority(context: ScenarioContext): Promise<void> {
  const spare = [...Map.groupBy(othersThan(context), context.faults.isUpgraded).values()].flatMap((same) =>
    same.slice(1),
  );
  const minority = minorityAmong(context, spare);
  await remove(context, 'any', minority);
  await context.load.untilRecovered(othersThan(context, ...minority));
}

/** The leader still sends its heartbeats, but hears no response. A one-way cut would stall TCP in both directions. */
export async function deafLeader(context: ScenarioContext): Promise<void> {
  const { faults, load, wait } = context;
  const leader = leaderOf(context);
  await clog(context, deaf(leader, faults.machines));
  context.affected.add(leader);
  if (context.toleratesMinority && context.toleratesOneWayCuts) await load.untilRecovered(othersThan(context, leader));
  else await keepCalling(context, wait.electionMs());
}

/**
 * A node of a bare majority still receives, but can no longer send. So it alone knows what that majority has accepted.
 * The minority then returns, and the cluster goes on without that node.
 */
export async function muteNode(context: ScenarioContext): Promise<void> {
  const { view, faults, load, wait } = context;
  const leader = leaderOf(context);
  const [follower = leader, ...others] = othersThan(context, leader);
  const mute = chance(context, failoverParameters.muteLeader) ? leader : follower;
  const bringBack = await remove(context, 'suspend', minorityAmong(context, others));
  await faults.start('partition', { shape: 'one-way-out', node: mute });
  context.affected.add(mute);
  const before = view.statusOf(leader);
  await writeUncommitted(context, leader);
  await wait.sleep(wait.failoverMs());
  // Otherwise the same leader would complete those updates. Its timeouts may have grown since the last failover.
  if (view.hasLeaders) await wait.until(() => view.statusOf(leader) !== before, wait.electionMs());
  await bringBack();
  await load.untilServed(othersThan(context, mute));
}

/**
 * An election may take milliseconds, which no poll of a status can aim at. But it begins with a message or a sync that
 * followers don't make under a leader. This watches them for a while, and returns a test for such a call.
 */
export async function electionCalls({ sites, wait }: SiteContext, followers: readonly NodeId[]) {
  const usual = new Set<string>();
  const unlisten = sites.listen({
    onSite(node, { name }) {
      if (followers.includes(node)) usual.add(name);
    },
  });
  await wait.sleep(wait.failoverMs() / 2);
  unlisten();
  return (node: NodeId, { kind, name }: Site): boolean =>
    followers.includes(node) && (kind === 'message' || kind === 'sync') && !usual.has(name);
}

/**
 * Two majorities in a row elect a leader. The nodes that they share crash in between, when they have voted and have no
 * entry of the winner yet. Only their record of that vote keeps the second leader out of the same term.
 */
export async function sharedVoter(context: ScenarioContext): Promise<void> {
  const { view, faults, load, wait } = context;
  const leader = leaderOf(context);
  const nodes = [leader, ...othersThan(context, leader)];
  const size = minorityOf(view.nodes.length);
  const [second, voters, first] = [nodes.slice(0, size), nodes.slice(size, -size), nodes.slice(-size)];
  const cut = async (edges: readonly Edge[]) =>
    edges.length === 0 ? noRelease : faults.start('partition', { shape: 'random', edges });
  const speedUp = await slowDisks(context, faults.allows('slowSync') ? voters : [], () =>
    Math.ceil(wait.failoverMs() / 5),
  );
  const statuses = () => voters.map((node) => view.statusOf(node)).join();
  const isOfElection = hasSites(context) ? await electionCalls(context, voters) : null;
  const before = statuses();
  let isStoringVote = false;
  const unlisten = context.sites?.listen({
    onSite: (node, site) => void (isStoringVote ||= site.kind === 'sync' && isOfElection?.(node, site) === true),
  });
  // Only one node of each side reaches the voters, or several would stand at once and split the vote.
  await cut([...split([first, second]), ...split([voters, [...first.slice(1), ...second.slice(1)]])]);
  const heal = await cut(split([voters, [leader]]));
  await wait.until(
    () => isStoringVote || statuses() !== before,
    view.hasLeaders ? wait.electionMs() : wait.failoverMs(),
  );
  unlisten?.();
  // A one-way cut keeps the winner's entries from the voters, and lets their votes out once those are synced.
  await cut(voters.flatMap((voter) => first.slice(0, 1).map((node) => [node, voter] as const)));
  await wait.until(() => view.leaders().some((node) => !second.includes(node)), wait.failoverMs());
  const restarts: Release[] = [];
  for (const voter of voters) restarts.push(await remove(context, 'crash', [voter]));
  await cut(voters.flatMap((voter) => first.slice(0, 1).map((node) => [voter, node] as const)));
  for (const end of [heal, speedUp, ...restarts]) await end();
  await load.untilServed([leader]);
}

/** A node that has missed some writes crashes again while it reads its disk or catches up. */
export async function crashInRecovery(context: ScenarioContext): Promise<void> {
  const [node = '', ...others] = othersThan(context);
  const restart = await remove(context, 'crash', [node]);
  if (await context.load.untilServed(others)) await context.load.write(others, updateCounts.whileDown);
  // Without a leader, nothing shows when the others have given the node up.
  if (context.isHardest && !context.view.hasLeaders) await keepCalling(context, durationsMs.crashDetection);
  await rejoin(context, node, restart, true);
}

/**
 * The leader stops in the middle of a request, which a minority has been slow to acknowledge. When it has been
 * replaced, it gets a new request, and then the old acknowledgements and retries, from one node after the other.
 */
export async function lateMessages(context: ScenarioContext): Promise<void> {
  const { load, wait, random } = context;
  const leader = leaderOf(context);
  const others = othersThan(context, leader);
  const slow = minorityAmong(context, others);
  const prompt = others.slice(slow.length);
  const mix = chance(context, failoverParameters.lateRead) ? 'read' : 'update';
  const deliveries = [
    await clog(
      context,
      slow.map((node) => [node, leader]),
    ),
  ];
  // Without sites nothing shows when their acknowledgements are on the way.
  if (!hasSites(context)) await wait.sleep(wait.failoverMs() / 4);
  let messagesLeft = others.length + random.int(others.length);
  const isLast = ({ kind }: { readonly kind: string }): boolean => kind === 'message' && messagesLeft-- === 0;
  const resume = await stopAt(context, leader, 'node', isLast, (isHeld) => {
    load.start(mix, prompt[0]);
    return wait.until(isHeld, durationsMs.call);
  });
  for (const node of prompt) {
    const deliver = await clog(context, [[node, leader]]);
    // Without sites these nodes have no old messages queued, and their higher term would depose the leader too early.
    if (hasSites(context)) deliveries.unshift(deliver);
    else deliveries.push(deliver);
  }
  const outgoing = others.map((node) => [leader, node] as const);
  deliveries.push(await clog(context, outgoing));
  context.affected.add(leader);
  await load.untilReplaced([leader]);
  await resume();
  load.start(mix, leader);
  for (const deliver of deliveries) {
    await wait.sleep(durationsMs.slack);
    await deliver();
  }
}

/** Makes the node the most up-to-date one of the remaining majority. Most protocols then elect it. */
export async function promote(context: ScenarioContext, node: NodeId): Promise<void> {
  const { view, load, wait } = context;
  const leader = leaderOf(context);
  if (leader === node || !view.hasLeaders) return;
  const behind = minorityAmong(context, othersThan(context, leader, node));
  const bringBackBehind = await remove(context, 'suspend', behind);
  if (!(await load.untilServed([leader]))) return;
  await remove(context, 'suspend', minorityAmong(context, [leader, ...othersThan(context, leader, node, ...behind)]));
  await bringBackBehind();
  await wait.until(() => view.leaders().some((one) => one !== leader), wait.electionMs());
}

/**
 * An administrator keeps retrying a command at a leader whose followers wait for their disks. The leader is replaced
 * meanwhile, and later leads again, with whatever the command has left in its memory.
 */
export async function interruptedCommand(context: ScenarioContext): Promise<void> {
  const { faults, load, wait, random } = context;
  const leader = leaderOf(context);
  const name = random.pick(faults.commands('leader'));
  const resumes: Release[] = [];
  for (const node of othersThan(context, leader))
    resumes.push(await stopAt(context, node, 'thread', ({ kind }) => kind === 'sync'));
  await writeUncommitted(context, leader);
  await runCommand(context, leader, name);
  for (let retries = random.pick(commandRetries); retries > 0; retries--) {
    await wait.sleep(durationsMs.call);
    await runCommand(context, leader, name);
  }
  const bringBack = await remove(context, 'suspend', [leader]);
  for (const resume of resumes) await resume();
  // Another election would end the outage before the check of progress sees it.
  if (!(await load.untilReplaced([leader]))) return;
  await bringBack();
  await untilSteppedDown(context, leader);
  await promote(context, leader);
}
