/** Scenarios in which an administrator works on the cluster: restarts, commands, and changes of the members. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { membersLeast } from '../faults/membership.ts';
import { interrupt, type Activity } from './interruptions.ts';
import {
  durationsMs,
  maintenanceSyncs,
  memberChangeParameters,
  updateCounts,
  minorityParameters,
} from './parameters.ts';
import { hasSites, type ScenarioContext } from './context.ts';
import {
  chance,
  holdDuring,
  keepCalling,
  leaderOf,
  minorityAmong,
  noRelease,
  othersThan,
  remove,
  runCommand,
  shutDown,
  someCall,
  upgrade,
  type Target,
  resetConnections,
} from './steps.ts';

/** Clean shutdowns with calls in flight, of one node after the other or of all at once. Nodes return with their new version. */
export async function rollingRestart(context: ScenarioContext): Promise<void> {
  const { view, load } = context;
  for (const nodes of chance(context, 0.3) ? [view.nodes] : othersThan(context).map((node) => [node])) {
    for (const node of nodes) await upgrade(context, node);
    await load.burst('update', leaderOf(context), updateCounts.racing, 1);
    const start = await shutDown(context, nodes);
    load.nextKey();
    await start();
    for (const node of nodes) await context.untilListens(node);
    if (!(await load.untilServed(view.nodes))) return;
  }
}

/** No update comes between a command and the crash, since that would store again what the command has dropped. */
export async function crashAfterCommand(context: ScenarioContext): Promise<void> {
  const { view, faults, load, wait, random } = context;
  const node = random.pick(view.nodes);
  await load.write([leaderOf(context)], 1 + random.int(updateCounts.whileDown));
  await runCommand(context, node, random.pick(faults.commands('one')));
  await wait.sleep(random.pick(durationsMs.afterCommand));
  await remove(context, 'crash', chance(context, 0.3) ? view.nodes : [node]);
}

/** Crashes the node at one of its next syncs, or without sites after a short time. Resolves to its restart, if it has crashed. */
async function crashAtNextSyncs(context: ScenarioContext, node: NodeId): Promise<Release> {
  const { wait, random } = context;
  if (!hasSites(context)) {
    await wait.sleep(random.pick(durationsMs.afterCommand));
    return remove(context, 'crash', [node]);
  }
  let left = random.int(maintenanceSyncs);
  const target: Target = { site: null, matches: (at, { kind }) => at === node && kind === 'sync' && left-- === 0 };
  const held = await holdDuring(context, target, 'node', (isHeld) => wait.until(isHeld, durationsMs.wait.command));
  const restart = held.node === null ? noRelease : await remove(context, 'crash', [node]);
  await held.release();
  return restart;
}

/**
 * Each node crashes at another step of the workload's maintenance, such as a compaction, and is read before any update can
 * repair it. An undisturbed round comes first, so that the second has only a few steps, and its last ones are reached too.
 */
export async function crashInMaintenance(context: ScenarioContext): Promise<void> {
  const { view, load, wait, random } = context;
  const leader = leaderOf(context);
  const prepare = async () => {
    await load.write([leader], 1 + random.int(updateCounts.beforeMaintenance));
    return load.prepareMaintenance?.(leader);
  };
  await (await prepare())?.start();
  await wait.sleep(durationsMs.maintenance);
  const work = await prepare();
  await wait.sleep(durationsMs.quiet);
  const [restarts] = await Promise.all([
    Promise.all(view.nodes.map((node) => crashAtNextSyncs(context, node))),
    work?.start(),
  ]);
  for (const restart of restarts) await restart();
  for (const node of view.nodes) await context.untilListens(node);
  await wait.until(() => view.leaders().length > 0, wait.electionMs());
  await wait.sleep(durationsMs.quiet);
  for (const node of view.nodes) await work?.check(node);
}

/** Asks the leader at once for each of these lists of members in turn. Returns a function that waits for a change. */
async function askForMembers(
  context: ScenarioContext,
  steps: readonly (readonly NodeId[])[],
  more: { readonly givesUp?: true } = {},
) {
  const { view, faults } = context;
  const before = view.members;
  const plan = { shape: 'majority', steps: steps.map((one) => one.toSorted()), keepsRunning: true, isUrgent: true };
  await faults.start('membership', {
    ...plan,
    ...more,
    ...(faults.comparesMembers?.() === true && { staysChanged: true }),
  });
  for (const node of view.nodes) if (steps[0]?.includes(node) === false) context.affected.add(node);
  return () => keepCalling(context, durationsMs.memberChange, () => view.members !== before);
}

/** The first nodes of `order` leave, so that `kept` remain. Under a steady load they then replace the last ones. */
function beginChange(
  context: ScenarioContext,
  order: readonly NodeId[],
  kept: number,
): Promise<() => Promise<unknown>> {
  const size = Math.max(2, kept);
  return askForMembers(context, [
    order.slice(-size),
    ...(context.load.kind === 'steady' ? [order.slice(0, size)] : []),
  ]);
}

export const canTransfer = ({ faults }: ScenarioContext): boolean =>
  faults.transient.some(({ kind, shapes }) => kind.name === 'membership' && shapes.includes('transfer'));

export const askForTransfer = (context: ScenarioContext, leader: NodeId): Promise<Release> =>
  context.faults.start('membership', { shape: 'transfer', steps: [othersThan(context, leader)] });

/** An administrator moves the leadership, as before maintenance. Servers do that with a command of their definition. */
export async function leaderHandsOver(context: ScenarioContext): Promise<void> {
  const leader = leaderOf(context);
  await askForTransfer(context, leader);
  await keepCalling(context, context.wait.electionMs(), () => !context.view.leaders().includes(leader));
  await context.load.untilServed(context.view.nodes);
}

/** A healthy leader removes itself and as many others as may leave, so the old and the new majority have least in common. */
export async function leaderLeaves(context: ScenarioContext): Promise<void> {
  const leader = leaderOf(context);
  const order = [leader, ...othersThan(context, leader)];
  const untilChanged = await beginChange(context, order, membersLeast(order.length));
  await untilChanged();
  await keepCalling(context, context.wait.electionMs());
}

/** Partitions these nodes from the others and requests a change. Heals after the others have replaced the leader. */
async function changeInMinority(
  context: ScenarioContext,
  minority: readonly NodeId[],
  begin: () => Promise<unknown>,
): Promise<void> {
  const reconnect = await remove(context, 'isolate', minority);
  await begin();
  if ((await context.load.untilReplaced(minority, true)) && context.hasOptionalSteps) {
    // A snapshot then replaces the uncommitted change, which takes other code than a truncation does.
    await context.load.write(othersThan(context, ...minority), minorityParameters.missedUpdates.most);
    for (const node of minority) await resetConnections(context, node);
  } else await keepCalling(context, context.wait.failoverMs());
  // The change can't end before the partition does.
  await reconnect();
}

/**
 * Partitions the leader into a minority. An administrator then requests a configuration in which that minority is a quorum.
 * If the leader commits it without the old quorum, both sides accept writes. The administrator does not retry, so the leader
 * has to roll back the uncommitted change.
 */
export async function minorityShrinks(context: ScenarioContext): Promise<void> {
  const leader = leaderOf(context);
  const order = [leader, ...othersThan(context, leader)];
  const minority = minorityAmong(context, order);
  const kept = order.slice(0, Math.max(2, 2 * minority.length - 1));
  await changeInMinority(context, minority, () => askForMembers(context, [kept], { givesUp: true }));
}

/**
 * An administrator removes some nodes, and adds them again while the leader can reach only those. They must not count
 * towards a quorum before the change is committed.
 */
export async function minorityGrows(context: ScenarioContext): Promise<void> {
  const { view, faults, load } = context;
  const leader = leaderOf(context);
  const joining = minorityAmong(context, othersThan(context, leader));
  const members = view.nodes.filter((node) => !joining.includes(node));
  const untilChanged = await askForMembers(context, [members]);
  await untilChanged();
  await load.untilServed([leader]);
  const addAll = () => faults.start('membership', { shape: 'add', from: members, steps: [view.nodes], isUrgent: true });
  await changeInMinority(context, [leader, ...joining], addAll);
}

/**
 * The leader or another node leaves, or is replaced. One node may be cut off meanwhile: a leader then logs a change that
 * it can't commit, and a removed node returns in the belief that it is a member.
 */
export async function changeMembers(context: ScenarioContext): Promise<void> {
  const { load, wait, random } = context;
  const leader = leaderOf(context);
  const order =
    random.next() < 0.5 ? [leader, ...othersThan(context, leader)] : [...othersThan(context, leader), leader];
  const cutOff = random.pick([[leader], [leader], order.slice(0, 1), [], []]);
  const kept = random.pick([order.length - 1, membersLeast(order.length)]);
  const reconnect = cutOff.length > 0 ? await remove(context, 'isolate', cutOff) : noRelease;
  const untilChanged = await beginChange(context, order, kept);
  if (cutOff.includes(leader)) await load.untilReplaced(cutOff);
  await untilChanged();
  await reconnect();
  await keepCalling(context, wait.electionMs());
}

/** No client calls meanwhile, so the first files that change after the request store the new members. */
export async function interruptedMemberChange(context: ScenarioContext): Promise<void> {
  const { view, faults, load, wait, random } = context;
  const leader = leaderOf(context);
  const adds = chance(context, memberChangeParameters.adds);
  const [subject = leader] =
    !adds && chance(context, memberChangeParameters.leaderLeaves) ? [] : othersThan(context, leader);
  const members = view.nodes.filter((node) => node !== subject);
  if (adds) {
    const untilChanged = await askForMembers(context, [members]);
    await untilChanged();
    if (!(await load.untilServed(members))) return;
  }
  const request = () =>
    adds
      ? faults.start('membership', { shape: 'add', from: members, steps: [view.nodes], isUrgent: true })
      : askForMembers(context, [members]);
  const node = chance(context, memberChangeParameters.atLeader) ? leader : subject;
  const enter: Activity['enter'] = async (stops) => {
    if (!hasSites(context)) {
      await request();
      await wait.sleep(random.int(durationsMs.slack) * random.next());
      return { node, release: noRelease };
    }
    let hasBegun = false;
    const target = someCall(context, ({ onDisk }, at) => at === node && (hasBegun ||= onDisk !== undefined));
    return holdDuring(context, target, stops, async (isHeld) => {
      const before = view.members;
      await request();
      await wait.until(() => isHeld() || view.members !== before, durationsMs.memberChange);
    });
  };
  await interrupt(context, { name: 'membership', enter, turnsMax: 1 });
  await keepCalling(context, wait.failoverMs());
}

/** Later scenarios count on all nodes. Resolves to whether those that have left are back. */
export async function restoreMembers(context: ScenarioContext): Promise<boolean> {
  const { view, faults, wait } = context;
  if (faults.areAllMembers()) return true;
  const end = await faults.start('membership', { shape: 'add', steps: [view.nodes] });
  await wait.until(faults.areAllMembers, durationsMs.rejoin);
  await end();
  return faults.areAllMembers();
}
