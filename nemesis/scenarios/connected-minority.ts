/**
 * A minority falls behind while its nodes still reach each other, and no node restarts. With the leader among them,
 * followers too get entries that they later have to drop. Queues and retries in memory outlast the fault.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { separate } from '../topology.ts';
import { minorityParameters, updateCounts, durationsMs } from './parameters.ts';
import { hasSites, type ScenarioContext } from './context.ts';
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
async function cutOff(context: ScenarioContext, minority: readonly NodeId[], isOneWay: boolean): Promise<Release> {
  const edges = separate(minority, context.faults.machines);
  const outgoing = edges.filter(([from]) => minority.includes(from));
  const heal = await (isOneWay ? clog(context, outgoing) : cutLinks(context, edges));
  return async () => {
    if (chance(context, minorityParameters.dropsBacklog))
      for (const node of minority) await resetConnections(context, node);
    await heal();
  };
}

/** Followers also fall behind if their disks stall, or seem to if their responses are late. */
async function holdBackFollowers(context: ScenarioContext, followers: readonly NodeId[]): Promise<Release> {
  const { faults } = context;
  if (!faults.allows('pause') || !chance(context, minorityParameters.stalls))
    return cutOff(context, followers, faults.allows('clog') && chance(context, minorityParameters.oneWay));
  const resumes: Release[] = [];
  for (const node of followers) resumes.push(await stopAt(context, node, 'thread', ({ kind }) => kind === 'sync'));
  return async () => {
    for (const resume of resumes) await resume();
  };
}

/** A command after the updates, such as a snapshot, saves those up to a threshold. */
async function advance(context: ScenarioContext, majority: readonly NodeId[]): Promise<void> {
  const { view, load, faults, random } = context;
  const node = view.leaders().find((one) => majority.includes(one)) ?? random.pick(majority);
  await load.write([node], Math.round(logUniform(context, minorityParameters.missedUpdates)));
  const commands = faults.commands('one');
  if (commands.length > 0 && chance(context, minorityParameters.command))
    await runCommand(context, node, random.pick(commands));
}

export async function connectedMinority(context: ScenarioContext): Promise<void> {
  const { view, faults, load, wait, random } = context;
  const leader = leaderOf(context);
  const hasLeader = !chance(context, minorityParameters.onlyFollowers);
  const minority = minorityAmong(context, [...(hasLeader ? [leader] : []), ...othersThan(context, leader)]);
  const majority = othersThan(context, ...minority);
  for (const node of minority) context.affected.add(node);
  const bringBack = await (hasLeader ? cutOff(context, minority, false) : holdBackFollowers(context, minority));
  if (hasLeader) {
    await load.burst('update', leader, updateCounts.racing, durationsMs.gap);
    load.nextKey();
    if (!(await load.untilReplaced(minority, true))) return;
    // The statuses may not show the successor yet.
    await wait.until(() => !view.hasLeaders || view.leaders().some((one) => majority.includes(one)), wait.failoverMs());
  }
  for (let round = 0; round < minorityParameters.rounds; round++) await advance(context, majority);
  if (!hasSites(context) || !faults.allows('pause') || !chance(context, minorityParameters.stallsInReturn))
    return bringBack();
  // A returning node stops at one of its next file operations, perhaps for longer than the leader's timeouts.
  let left = random.int(minorityParameters.fileOperations);
  const resume = await stopAt(
    context,
    random.pick(minority),
    'thread',
    ({ file }) => file !== undefined && left-- === 0,
  );
  await bringBack();
  await wait.sleep(logUniform(context, minorityParameters.stallLengths) * wait.failoverMs());
  await resume();
}
