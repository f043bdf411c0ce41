/** Scenarios that build situations in which replication tends to fail. They know leaders, majorities and updates, and no protocol. */

import type { Edge } from '../../src/cluster/faults.ts';
import type { Site } from '../../src/cluster/sites.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { deaf, minorityOf, split } from '../topology.ts';
import type { SeenSite } from './catalog.ts';
import { byLoad, commandRetries, durationsMs, failoverOdds, odds, updateCounts } from './odds.ts';
import { hasSites, type SiteStage, type Stage } from './stage.ts';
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
const race = ({ load }: Stage, node: NodeId) => load.burst('any', node, updateCounts.racing, durationsMs.call);

/** Leaves updates in flight at a leader that has lost its majority. */
export const writeUncommitted = ({ load, random }: Stage, leader: NodeId) =>
  load.burst('update', leader, random.pick(updateCounts.uncommitted), durationsMs.gap);

const untilSteppedDown = ({ view, wait }: Stage, node: NodeId) =>
  wait.until(() => view.follows(node), wait.electionMs());

/** Stops a thread on the way of a request through the leader. Its own functions are those that no other node has entered. */
function holdRequest(stage: SiteStage, leader: NodeId) {
  const { sites, load, wait, random } = stage;
  const isOwn = ({ activity, nodes }: SeenSite): boolean =>
    ['read', 'update'].includes(activity) && nodes.size === 1 && stage.view.nodes.some((node) => nodes.has(node));
  const entry = chance(stage, failoverOdds.leaderFunction) ? sites.catalog.drawFunction(random, isOwn) : undefined;
  const target = entry ? atFunction(entry, leader) : anyCall(stage, odds.take, (_site, node) => node === leader);
  return holdDuring(stage, target, 'thread', async (isHeld) => {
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
export async function deposedLeader(stage: Stage): Promise<boolean> {
  const { load, wait, faults } = stage;
  const leader = leaderOf(stage);
  const held = hasSites(stage) && faults.allows('pause') ? await holdRequest(stage, leader) : null;
  if (held?.node === null) return held.release().then(() => false);
  const bringBack = await remove(stage, 'suspend', [leader]);
  await load.untilReplaced([leader]);
  load.start('read', leader);
  await wait.sleep(wait.failoverMs() / 4);
  await bringBack();
  if (held !== null && chance(stage, failoverOdds.learnsFirst)) await untilSteppedDown(stage, leader);
  await held?.release();
  return true;
}

/**
 * The leader is cut off with updates that no majority has. After several turns, each leader returns under a later one
 * than its successor, which can't know where their logs part.
 */
export async function divergingLogs(stage: Stage): Promise<void> {
  const { load, wait, random } = stage;
  const { leaderTurns, missed, upkeepMs } = byLoad[load.kind];
  let leader = leaderOf(stage);
  let bringBack = noRelease;
  await race(stage, leader);
  for (let turn = 0; turn < leaderTurns; turn++) {
    if (turn > 0) leader = leaderOf(stage);
    const bringBackPrevious = bringBack;
    bringBack = await remove(stage, 'isolate', [leader]);
    await bringBackPrevious();
    await writeUncommitted(stage, leader);
    load.nextKey();
    // A leader that is cut off at once has not even committed what it inherited.
    const commits = turn === 0 || random.next() < 0.5;
    if ((await load.untilReplaced([leader], true)) && commits)
      await load.write(othersThan(stage, leader), random.pick(missed.diverged));
  }
  await wait.sleep(random.pick(upkeepMs));
  load.nextKey();
  await rejoin(stage, leader, bringBack, chance(stage, failoverOdds.crashInCatchUp.diverged));
}

/** Two majorities in a row share only a node that has lagged. It has to pass on what it has only just received. */
export async function laggardLeads(stage: Stage): Promise<void> {
  const { load, wait, random } = stage;
  const { missed, stepsDown, isCurrent } = byLoad[load.kind];
  const leader = leaderOf(stage);
  const [laggard = leader, ...followers] = othersThan(stage, leader);
  const behind = minorityAmong(stage, followers);
  const ahead = minorityAmong(stage, [leader, ...followers.slice(behind.length)]);
  await race(stage, leader);
  const bringBackLaggard = await remove(stage, 'any', [laggard]);
  const lags = !chance(stage, isCurrent);
  if (lags) await load.write([leader], random.pick(missed.lagging));
  // A leader may serve only until its queue for the laggard is full.
  if (lags && stage.toleratesMinority) await load.untilRecovered([leader, ...followers]);
  const bringBackBehind = await remove(stage, 'any', behind);
  load.nextKey();
  await writeUncommitted(stage, leader);
  load.nextKey();
  if (chance(stage, stepsDown)) await wait.sleep(wait.electionMs());
  const crashes = hasSites(stage) && chance(stage, failoverOdds.crashInCatchUp[lags ? 'lagging' : 'current']);
  const restart = await rejoin(stage, laggard, bringBackLaggard, crashes);
  // Without those nodes, a majority needs the laggard: a success shows that it has caught up.
  if (restart === null) await load.untilServed([laggard, leader]);
  await remove(stage, 'any', ahead);
  load.nextKey();
  await restart?.();
  await bringBackBehind();
  await load.untilReplaced(ahead);
}

/**
 * All nodes or a majority crash right after a write was acknowledged, so only their disks have it. If they return one
 * after the other, the first recovers with no leader.
 */
export async function majorityCrash(stage: Stage): Promise<void> {
  const { view, load, wait, random } = stage;
  await load.call('update', leaderOf(stage));
  if (!chance(stage, byLoad[load.kind].restartsInTurn)) {
    const restart = await remove(stage, 'crash', view.nodes);
    return load.readAfter?.(restart);
  }
  const restarts: Release[] = [];
  for (const node of othersThan(stage).slice(random.pick([0, minorityOf(view.nodes.length)])))
    restarts.push(await remove(stage, 'crash', [node]));
  for (const restart of restarts) {
    await restart();
    await wait.sleep(random.pick(failoverOdds.restartGaps) * wait.failoverMs());
  }
}

/** Every remaining node is needed, first for the election and then for each write. */
export async function bareMajority(stage: Stage): Promise<void> {
  const leader = leaderOf(stage);
  const minority = minorityAmong(stage, [leader, ...othersThan(stage, leader)]);
  await remove(stage, 'any', minority);
  await stage.load.untilReplaced(minority);
  if (stage.toleratesMinority) await stage.load.untilRecovered(othersThan(stage, ...minority));
}

/** A bare majority has both versions, so it serves only if they work together. */
export async function mixedMajority(stage: Stage): Promise<void> {
  const spare = [...Map.groupBy(othersThan(stage), stage.faults.isUpgraded).values()].flatMap((same) => same.slice(1));
  const minority = minorityAmong(stage, spare);
  await remove(stage, 'any', minority);
  await stage.load.untilRecovered(othersThan(stage, ...minority));
}

/** The leader still sends its heartbeats, but hears no response. A one-way cut would stall TCP in both directions. */
export async function deafLeader(stage: Stage): Promise<void> {
  const { faults, load, wait } = stage;
  const leader = leaderOf(stage);
  await clog(stage, deaf(leader, faults.machines));
  stage.struck.add(leader);
  if (stage.toleratesMinority && stage.toleratesOneWayCuts) await load.untilRecovered(othersThan(stage, leader));
  else await keepCalling(stage, wait.electionMs());
}

/**
 * A node of a bare majority still receives, but can no longer send. So it alone knows what that majority has accepted.
 * The minority then returns, and the cluster goes on without that node.
 */
export async function muteNode(stage: Stage): Promise<void> {
  const { view, faults, load, wait } = stage;
  const leader = leaderOf(stage);
  const [follower = leader, ...others] = othersThan(stage, leader);
  const mute = chance(stage, failoverOdds.muteLeader) ? leader : follower;
  const bringBack = await remove(stage, 'suspend', minorityAmong(stage, others));
  await faults.start('partition', { shape: 'one-way-out', node: mute });
  stage.struck.add(mute);
  const before = view.statusOf(leader);
  await writeUncommitted(stage, leader);
  await wait.sleep(wait.failoverMs());
  // Otherwise the same leader would complete those updates. Its timeouts may have grown since the last failover.
  if (view.hasLeaders) await wait.until(() => view.statusOf(leader) !== before, wait.electionMs());
  await bringBack();
  await load.untilServed(othersThan(stage, mute));
}

/**
 * An election may take milliseconds, which no poll of a status can aim at. But it begins with a message or a sync that
 * followers don't make under a leader. This watches them for a while, and returns a test for such a call.
 */
export async function electionCalls({ sites, wait }: SiteStage, followers: readonly NodeId[]) {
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
export async function sharedVoter(stage: Stage): Promise<void> {
  const { view, faults, load, wait } = stage;
  const leader = leaderOf(stage);
  const nodes = [leader, ...othersThan(stage, leader)];
  const size = minorityOf(view.nodes.length);
  const [second, voters, first] = [nodes.slice(0, size), nodes.slice(size, -size), nodes.slice(-size)];
  const cut = async (edges: readonly Edge[]) =>
    edges.length === 0 ? noRelease : faults.start('partition', { shape: 'random', edges });
  const speedUp = await slowDisks(stage, faults.allows('slowSync') ? voters : [], () =>
    Math.ceil(wait.failoverMs() / 5),
  );
  const statuses = () => voters.map((node) => view.statusOf(node)).join();
  const isOfElection = hasSites(stage) ? await electionCalls(stage, voters) : null;
  const before = statuses();
  let isStoringVote = false;
  const unlisten = stage.sites?.listen({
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
  for (const voter of voters) restarts.push(await remove(stage, 'crash', [voter]));
  await cut(voters.flatMap((voter) => first.slice(0, 1).map((node) => [voter, node] as const)));
  for (const end of [heal, speedUp, ...restarts]) await end();
  await load.untilServed([leader]);
}

/** A node that has missed some writes crashes again while it reads its disk or catches up. */
export async function crashInRecovery(stage: Stage): Promise<void> {
  const [node = '', ...others] = othersThan(stage);
  const restart = await remove(stage, 'crash', [node]);
  if (await stage.load.untilServed(others)) await stage.load.write(others, updateCounts.whileDown);
  // Without a leader, nothing shows when the others have given the node up.
  if (stage.isHardest && !stage.view.hasLeaders) await keepCalling(stage, durationsMs.crashDetection);
  await rejoin(stage, node, restart, true);
}

/**
 * The leader stops in the middle of a request, which a minority has been slow to acknowledge. When it has been
 * replaced, it gets a new request, and then the old acknowledgements and retries, from one node after the other.
 */
export async function lateMessages(stage: Stage): Promise<void> {
  const { load, wait, random } = stage;
  const leader = leaderOf(stage);
  const others = othersThan(stage, leader);
  const slow = minorityAmong(stage, others);
  const prompt = others.slice(slow.length);
  const mix = chance(stage, failoverOdds.lateRead) ? 'read' : 'update';
  const deliveries = [
    await clog(
      stage,
      slow.map((node) => [node, leader]),
    ),
  ];
  // Without sites nothing shows when their acknowledgements are on the way.
  if (!hasSites(stage)) await wait.sleep(wait.failoverMs() / 4);
  let messagesLeft = others.length + random.int(others.length);
  const isLast = ({ kind }: { readonly kind: string }): boolean => kind === 'message' && messagesLeft-- === 0;
  const resume = await stopAt(stage, leader, 'node', isLast, (isHeld) => {
    load.start(mix, prompt[0]);
    return wait.until(isHeld, durationsMs.call);
  });
  for (const node of prompt) {
    const deliver = await clog(stage, [[node, leader]]);
    // Without sites these nodes have no old messages queued, and their higher term would depose the leader too early.
    if (hasSites(stage)) deliveries.unshift(deliver);
    else deliveries.push(deliver);
  }
  const outgoing = others.map((node) => [leader, node] as const);
  deliveries.push(await clog(stage, outgoing));
  stage.struck.add(leader);
  await load.untilReplaced([leader]);
  await resume();
  load.start(mix, leader);
  for (const deliver of deliveries) {
    await wait.sleep(durationsMs.slack);
    await deliver();
  }
}

/** Makes the node the most up-to-date one of the remaining majority. Most protocols then elect it. */
export async function promote(stage: Stage, node: NodeId): Promise<void> {
  const { view, load, wait } = stage;
  const leader = leaderOf(stage);
  if (leader === node || !view.hasLeaders) return;
  const behind = minorityAmong(stage, othersThan(stage, leader, node));
  const bringBackBehind = await remove(stage, 'suspend', behind);
  if (!(await load.untilServed([leader]))) return;
  await remove(stage, 'suspend', minorityAmong(stage, [leader, ...othersThan(stage, leader, node, ...behind)]));
  await bringBackBehind();
  await wait.until(() => view.leaders().some((one) => one !== leader), wait.electionMs());
}

/**
 * An administrator keeps retrying a command at a leader whose followers wait for their disks. The leader is replaced
 * meanwhile, and later leads again, with whatever the command has left in its memory.
 */
export async function interruptedCommand(stage: Stage): Promise<void> {
  const { faults, load, wait, random } = stage;
  const leader = leaderOf(stage);
  const name = random.pick(faults.commands('leader'));
  const resumes: Release[] = [];
  for (const node of othersThan(stage, leader))
    resumes.push(await stopAt(stage, node, 'thread', ({ kind }) => kind === 'sync'));
  await writeUncommitted(stage, leader);
  await runCommand(stage, leader, name);
  for (let retries = random.pick(commandRetries); retries > 0; retries--) {
    await wait.sleep(durationsMs.call);
    await runCommand(stage, leader, name);
  }
  const bringBack = await remove(stage, 'suspend', [leader]);
  for (const resume of resumes) await resume();
  // Another election would end the outage before the check of progress sees it.
  if (!(await load.untilReplaced([leader]))) return;
  await bringBack();
  await untilSteppedDown(stage, leader);
  await promote(stage, leader);
}
