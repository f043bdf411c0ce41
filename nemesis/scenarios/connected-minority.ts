/**
 * A minority falls behind while its nodes still reach each other, and no node restarts. With the leader among them,
 * followers too get entries that they later have to drop. Queues and retries in memory outlast the fault.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { separate } from '../topology.ts';
import { minorityOdds, updateCounts, durationsMs } from './odds.ts';
import { hasSites, type Stage } from './stage.ts';
import {
  chance,
  clog,
  cutLinks,
  leaderOf,
  logUniform,
  minorityAmong,
  othersThan,
  resetConnections,
  runCommand,
  stopAt,
} from './steps.ts';

/** Unless the connections are reset, the minority may get the whole backlog when the cut ends. */
async function cutOff(stage: Stage, minority: readonly NodeId[], isOneWay: boolean): Promise<Release> {
  const edges = separate(minority, stage.faults.machines);
  const outgoing = edges.filter(([from]) => minority.includes(from));
  const heal = await (isOneWay ? clog(stage, outgoing) : cutLinks(stage, edges));
  return async () => {
    if (chance(stage, minorityOdds.dropsBacklog)) for (const node of minority) await resetConnections(stage, node);
    await heal();
  };
}

/** Followers also fall behind if their disks stall, or seem to if their responses are late. */
async function holdBackFollowers(stage: Stage, followers: readonly NodeId[]): Promise<Release> {
  const { faults } = stage;
  if (!faults.allows('pause') || !chance(stage, minorityOdds.stalls))
    return cutOff(stage, followers, faults.allows('clog') && chance(stage, minorityOdds.oneWay));
  const resumes: Release[] = [];
  for (const node of followers) resumes.push(await stopAt(stage, node, 'thread', ({ kind }) => kind === 'sync'));
  return async () => {
    for (const resume of resumes) await resume();
  };
}

/** A command after the updates, such as a snapshot, saves those up to a threshold. */
async function advance(stage: Stage, majority: readonly NodeId[]): Promise<void> {
  const { view, load, faults, random } = stage;
  const node = view.leaders().find((one) => majority.includes(one)) ?? random.pick(majority);
  await load.write([node], Math.round(logUniform(stage, minorityOdds.missedUpdates)));
  const commands = faults.commands('one');
  if (commands.length > 0 && chance(stage, minorityOdds.command)) await runCommand(stage, node, random.pick(commands));
}

export async function connectedMinority(stage: Stage): Promise<void> {
  const { view, faults, load, wait, random } = stage;
  const leader = leaderOf(stage);
  const hasLeader = !chance(stage, minorityOdds.onlyFollowers);
  const minority = minorityAmong(stage, [...(hasLeader ? [leader] : []), ...othersThan(stage, leader)]);
  const majority = othersThan(stage, ...minority);
  for (const node of minority) stage.struck.add(node);
  const bringBack = await (hasLeader ? cutOff(stage, minority, false) : holdBackFollowers(stage, minority));
  if (hasLeader) {
    await load.burst('update', leader, updateCounts.racing, durationsMs.gap);
    load.nextKey();
    if (!(await load.untilReplaced(minority, true))) return;
    // The statuses may not show the successor yet.
    await wait.until(() => !view.hasLeaders || view.leaders().some((one) => majority.includes(one)), wait.failoverMs());
  }
  for (let round = 0; round < minorityOdds.rounds; round++) await advance(stage, majority);
  if (!hasSites(stage) || !faults.allows('pause') || !chance(stage, minorityOdds.stallsInReturn)) return bringBack();
  // A returning node stops at one of its next file operations, perhaps for longer than the leader's timeouts.
  let left = random.int(minorityOdds.fileOperations);
  const resume = await stopAt(stage, random.pick(minority), 'thread', ({ file }) => file !== undefined && left-- === 0);
  await bringBack();
  await wait.sleep(logUniform(stage, minorityOdds.stallLengths) * wait.failoverMs());
  await resume();
}
