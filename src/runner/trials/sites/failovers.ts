/**
 * Trials in which the leader changes. Unlike the episodes of the reactive nemesis, they decide when clients call, and so
 * which node has which updates, and they stop nodes at sites on the way. They know no protocol.
 */

import { minorityOf } from '../../../../nemesis/topology.ts';
import type { NodeId } from '../../../../systems/protocol.ts';
import { isLeading } from '../../../core/roles.ts';
import type { End } from '../faults.ts';
import type { SeenSite } from './catalog.ts';
import {
  clog,
  commandsFor,
  crashNode,
  endAll,
  leaderOf,
  mayClog,
  mayCrash,
  othersThan,
  remove,
  runCommand,
} from './node-faults.ts';
import { commandRetries, durationsMs, failoverOdds, odds, updateCounts } from './odds.ts';
import { anyCall, atFunction, catchingUp, holdDuring, type SiteParts, type Target } from './trial.ts';

/** A node that was paused has no status at first. */
const hasSteppedDown = ({ run }: SiteParts, node: NodeId): boolean =>
  !isLeading(run.notes.replication.probesOf(node)['role'] ?? 'leader');

/** Brings the node back, and crashes it at a site while it catches up. Resolves to its restart; null if it is up. */
async function crashInCatchUp(parts: SiteParts, node: NodeId, bringBack: End): Promise<End | null> {
  const { load } = parts;
  const { place, release } = await holdDuring(parts, catchingUp(parts, node), 'node', async (isHeld) => {
    await bringBack();
    await load.untilListens(node, isHeld);
    await load.untilServed([node], isHeld);
  });
  const restart = place === null ? null : await crashNode(parts, node);
  await release();
  return restart;
}

async function rejoin(
  parts: SiteParts,
  node: NodeId,
  bringBack: End,
  state: keyof typeof failoverOdds.crashInCatchUp,
): Promise<End | null> {
  if (mayCrash(parts, node) && parts.prng.next() < failoverOdds.crashInCatchUp[state])
    return crashInCatchUp(parts, node, bringBack);
  await bringBack();
  return null;
}

/** A site on the way of a request through the leader. Its own functions are those that no other node has entered. */
function leaderSite(parts: SiteParts, leader: NodeId): Target {
  const { catalog, prng } = parts;
  const isOwn = ({ activity, nodes }: SeenSite): boolean => ['read', 'update'].includes(activity) && nodes.size === 1;
  const entry = prng.next() < failoverOdds.leaderFunction ? catalog.drawFunction(prng, isOwn) : undefined;
  return entry ? atFunction(entry, leader) : anyCall(parts, odds.take, (_site, node) => node === leader);
}

/** A thread stops in the middle of a request, and goes on when its node no longer leads. What it has checked is stale. */
async function staleThread(parts: SiteParts): Promise<boolean> {
  const { clients, load, prng } = parts;
  const leader = leaderOf(parts);
  const { place, release } = await holdDuring(parts, leaderSite(parts, leader), 'thread', async (isHeld) => {
    for (const mix of prng.shuffle(['update', 'read'] as const)) {
      if (!isHeld()) load.start(mix, leader);
      await clients.until(isHeld, durationsMs.wait.function);
    }
  });
  if (place !== null) {
    const bringBack = await remove(parts, [leader], 'suspend');
    await load.untilServed(othersThan(parts, leader));
    await clients.ended(load.start('read', leader), durationsMs.gap);
    await bringBack();
    if (prng.next() < failoverOdds.learnsFirst)
      await load.idleUntil(() => hasSteppedDown(parts, leader), durationsMs.election);
  }
  await release();
  return place !== null;
}

/** The leader returns with updates that no other node has. Its log may be longer than its successor's, or far shorter. */
async function divergedLeader(parts: SiteParts): Promise<boolean> {
  const { clients, load, prng } = parts;
  const leader = leaderOf(parts);
  const others = othersThan(parts, leader);
  await load.race(leader);
  const bringBack = await remove(parts, [leader], 'isolate');
  await load.burst(leader, prng.pick(updateCounts.uncommitted));
  load.nextKey();
  if (await load.untilServed(others)) await load.write(others, prng.pick(updateCounts.missed));
  await clients.sleep(prng.pick(durationsMs.upkeep));
  load.nextKey();
  const restart = await rejoin(parts, leader, bringBack, 'diverged');
  await restart?.();
  return true;
}

/** Two majorities in a row share only a node that has lagged. It has to pass on what it has only just received. */
async function relay(parts: SiteParts): Promise<boolean> {
  const { run, clients, load, prng } = parts;
  const leader = leaderOf(parts);
  const [laggard = leader, ...followers] = othersThan(parts, leader);
  const behind = followers.slice(0, minorityOf(run.plan.nodes.length));
  const ahead = [leader, ...followers.slice(behind.length)].slice(0, behind.length);
  await load.race(leader);
  const bringBackLaggard = await remove(parts, [laggard], 'any');
  const lags = prng.next() < failoverOdds.lags;
  if (lags) await load.write([leader], prng.pick(updateCounts.missed));
  const bringBackBehind = await remove(parts, behind, 'any');
  load.nextKey();
  await load.burst(leader, prng.pick(updateCounts.uncommitted));
  load.nextKey();
  if (prng.next() < failoverOdds.stepsDown) await clients.sleep(durationsMs.election);
  const restart = await rejoin(parts, laggard, bringBackLaggard, lags ? 'lagging' : 'current');
  if (restart === null) await load.untilServed([laggard, leader]);
  const bringBackAhead = await remove(parts, ahead, 'any');
  load.nextKey();
  await restart?.();
  await bringBackBehind();
  await load.untilServed([laggard, ...behind]);
  await bringBackAhead();
  return true;
}

/** A majority or all nodes crash under load. They return one after the other, so the first recovers with no leader. */
async function majorityCrash(parts: SiteParts): Promise<boolean> {
  const { run, clients, load, prng } = parts;
  const survivors = prng.pick([0, minorityOf(run.plan.nodes.length)]);
  const victims = othersThan(parts)
    .slice(survivors)
    .filter((node) => mayCrash(parts, node));
  await clients.ended(load.start('update', leaderOf(parts)), durationsMs.call);
  const restarts: End[] = [];
  for (const node of victims) restarts.push(await crashNode(parts, node));
  for (const restart of restarts) {
    await restart();
    await clients.sleep(prng.pick(durationsMs.lag));
  }
  return victims.length > 0;
}

/**
 * The leader stops in the middle of a request, which one follower has been slow to acknowledge. When it has been
 * replaced, it gets a new request, and then the old acknowledgements and retries, from one node after the other.
 */
async function lateMessages(parts: SiteParts): Promise<boolean> {
  const { clients, load, prng, struck } = parts;
  const leader = leaderOf(parts);
  const others = othersThan(parts, leader);
  const [slow = leader, ...prompt] = others;
  const mix = prng.next() < failoverOdds.lateRead ? 'read' : 'update';
  const deliveries = [await clog(parts, [[slow, leader]])];
  let messagesLeft = others.length + prng.int(others.length);
  const target: Target = {
    site: null,
    matches: (node, { kind }) => node === leader && kind === 'message' && messagesLeft-- === 0,
  };
  const { release } = await holdDuring(parts, target, 'node', (isHeld) => {
    load.start(mix, prompt[0]);
    return clients.until(isHeld, durationsMs.call);
  });
  for (const node of prompt) deliveries.unshift(await clog(parts, [[node, leader]]));
  deliveries.push(
    await clog(
      parts,
      others.map((node) => [leader, node]),
    ),
  );
  struck.add(leader);
  await load.untilServed(others);
  await release();
  load.start(mix, leader);
  for (const deliver of deliveries) {
    await clients.sleep(durationsMs.slack);
    await deliver();
  }
  return true;
}

/** Makes the node the most up-to-date one of the remaining majority. Most protocols then elect it. */
async function promote(parts: SiteParts, node: NodeId): Promise<void> {
  const { run, load } = parts;
  const { view } = run.notes.replication;
  const leader = leaderOf(parts);
  if (leader === node || !view.hasLeaders) return;
  const behind = othersThan(parts, leader, node).slice(0, minorityOf(run.plan.nodes.length));
  const bringBackBehind = await remove(parts, behind, 'suspend');
  if (!(await load.untilServed([leader]))) return bringBackBehind();
  const bringBackAhead = await remove(parts, othersThan(parts, node, ...behind).slice(0, behind.length), 'suspend');
  await bringBackBehind();
  await load.idleUntil(() => view.leaders().some((one) => one !== leader), durationsMs.election);
  await bringBackAhead();
}

/**
 * An administrator keeps retrying a command at a leader whose followers wait for their disks. The leader is replaced
 * meanwhile, and later leads again, with whatever the command has left in its memory.
 */
async function interruptedCommand(parts: SiteParts): Promise<boolean> {
  const { clients, faults, load, prng } = parts;
  const leader = leaderOf(parts);
  const others = othersThan(parts, leader);
  const name = prng.pick(commandsFor(parts, 'leader'));
  const releases: End[] = [];
  for (const follower of others) {
    const matches: Target['matches'] = (node, { kind }) => node === follower && kind === 'sync';
    releases.push((await faults.holdAtSite({ site: null, stops: 'thread', matches })).end);
  }
  await load.burst(leader, prng.pick(updateCounts.uncommitted));
  await runCommand(parts, leader, name);
  for (let retries = prng.pick(commandRetries); retries > 0; retries--) {
    await clients.sleep(durationsMs.call);
    await runCommand(parts, leader, name);
  }
  const bringBack = await remove(parts, [leader], 'suspend');
  await endAll(releases)();
  const isServed = await load.untilServed(others);
  await bringBack();
  // Another election would end the outage before the check of progress sees it.
  if (!isServed) return true;
  await load.idleUntil(() => hasSteppedDown(parts, leader), durationsMs.election);
  await promote(parts, leader);
  return true;
}

/** Whether the run allows the faults without which the trial makes no sense. */
export function isPossible(parts: SiteParts, trial: keyof typeof failoverTrials): boolean {
  const { nodes } = parts.run.plan;
  const mayPause = nodes.every((node) => parts.faults.allows(node, 'pause'));
  if (trial === 'lateMessages') return mayPause && nodes.every((node) => mayClog(parts, node));
  if (trial === 'interruptedCommand') return mayPause && commandsFor(parts, 'leader').length > 0;
  return trial !== 'staleThread' || mayPause;
}

/** Each resolves to whether it has injected its faults, and has ended them by then. */
export const failoverTrials = { staleThread, divergedLeader, relay, majorityCrash, lateMessages, interruptedCommand };
