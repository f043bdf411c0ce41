/**
 * Scenarios that harm the disk of one node, the same throughout a run. A healthy leader would hide most of the harm, so
 * the node is then made to lead.
 */

import type { FileDamage } from '../../src/cluster/faults.ts';
import type { CallFailure, Site } from '../../src/cluster/sites.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { durationsMs } from './parameters.ts';
import { hasSites, type HarmedDisk, type ScenarioContext } from './context.ts';
import {
  chance,
  holdDuring,
  keepCalling,
  leaderOf,
  minorityAmong,
  noRelease,
  othersThan,
  remove,
  waysToRemove,
  type Drive,
  type Target,
} from './steps.ts';
import { shutdownGraceMs } from '../faults/victim.ts';

const parameters = {
  /** The node leads when its disk fails. */
  leads: 0.6,
  /** It returns into an election against a node that has missed updates. */
  lag: { afterError: 0.7, afterDamage: 0.35 },
  /** A call that can fail does so. A start makes many more of them. */
  take: { serving: 0.4, starting: 0.15 },
  atStart: 0.3,
  /** After the first failed call, the others fail too. */
  lasts: 0.3,
  /** A supervisor restarts the node right after its error. */
  restartsAtOnce: 0.5,
  /** It is shut down cleanly before it is damaged, which leaves more kinds of file. */
  shutsDown: 0.5,
} as const;

const updates = { before: [6, 12, 30], untilSite: 40, few: 4, missed: 60 } as const;

export type DiskContext = ScenarioContext & { readonly disk: HarmedDisk; readonly node: NodeId };

/** Finds the nodes that sync while `write` makes updates. If none does, the data is taken to be behind the gateways. */
async function findWriters({ groups, view }: ScenarioContext, { syncsOf }: HarmedDisk, write: () => Promise<unknown>) {
  if (syncsOf === undefined) return write().then(() => view.nodes);
  const nodes = [...new Set(groups.flatMap((group) => group.view.nodes))];
  const before = await Promise.all(nodes.map(syncsOf));
  await write();
  const after = await Promise.all(nodes.map(syncsOf));
  const writers = nodes.filter((_, i) => (after[i] ?? 0) > (before[i] ?? 0));
  return writers.length > 0 ? writers : (groups.findLast(({ hasClients }) => !hasClients) ?? groups[0]).view.nodes;
}

/** The context of the node's group. */
function contextOf(context: ScenarioContext, node: NodeId): ScenarioContext {
  const group = context.groups.find(({ view }) => view.nodes.includes(node));
  return group === undefined || group.view === context.view
    ? context
    : { ...context, ...group, faults: context.faults };
}

function drawNode(base: ScenarioContext, writers: readonly NodeId[]): NodeId {
  const { random, groups } = base;
  const context = groups.length > 1 ? contextOf(base, random.pick(writers)) : base;
  const leader = random.next() < parameters.leads ? leaderOf(context) : null;
  return leader !== null && writers.includes(leader) ? leader : random.pick(writers);
}

/** Gives a scenario its node and some data, and repairs the node afterwards if it has given up. */
export const onBadDisk =
  (scenario: (context: DiskContext) => Promise<unknown>) =>
  async (base: ScenarioContext): Promise<unknown> => {
    const { disk, load, wait, random, faults, affected } = base;
    if (disk === undefined) return false;
    const write = async (): Promise<void> => {
      await load.write([leaderOf(base), ...base.view.nodes], random.pick(updates.before));
      await wait.until(() => base.view.leaders().length > 0, wait.failoverMs());
    };
    if (disk.node !== null) await write();
    const node = (disk.node ??= drawNode(base, await findWriters(base, disk, write)));
    const context = contextOf(base, node);
    const { view } = context;
    const result = await scenario({ ...context, disk, node });
    // A repair discards the node's copy, so the others have to be complete first.
    if (!view.isUp(node) && (await untilReplicated({ ...context, disk, node })))
      await (
        await faults.inject({ kind: 'repair', node })
      )();
    affected.add(node);
    return result;
  };

const isDown =
  ({ view, node }: DiskContext) =>
  (): boolean =>
    !view.isUp(node);

/** Updates that overwrite nothing, so that the loss of each shows. */
async function writeKeys({ load }: ScenarioContext, at: readonly NodeId[]): Promise<void> {
  for (let i = 0; i < updates.few; i++) {
    load.nextKey();
    await load.write(at, 1);
  }
  load.nextKey();
}

/** The healthy nodes first. */
const allNodes = (context: DiskContext): readonly NodeId[] => [...othersThan(context, context.node), context.node];

/** Call it while the node is down. An update then shows that a majority has all earlier ones without it. */
const untilReplicated = async (context: DiskContext): Promise<boolean> =>
  context.toleratesMinority && context.load.untilServed(othersThan(context, context.node));

async function untilBack(context: DiskContext): Promise<void> {
  await context.untilListens(context.node, isDown(context));
  await context.load.untilCaughtUp(context.node, isDown(context));
  context.load.nextKey();
}

const kill = ({ faults, node }: DiskContext): Promise<Release> => faults.inject({ kind: 'kill', node });

const shutDown = ({ faults, node }: DiskContext): Promise<Release> =>
  faults.inject({ kind: 'kill', node, graceMs: shutdownGraceMs });
const killOrShutDown = (context: DiskContext): Promise<Release> =>
  (chance(context, parameters.shutsDown) ? shutDown : kill)(context);

/** `stop` takes the node down, and resolves to its start. */
async function restart(context: DiskContext, stop = kill): Promise<void> {
  await (
    await stop(context)
  )();
  await untilBack(context);
}

const canLag = (context: DiskContext): boolean =>
  context.toleratesMinority && context.view.isUp(context.node) && waysToRemove(context, 'any').length > 0;

/** Leaves the node in a majority in which only it has the last updates, so that it has to lead. `stop` comes just before. */
async function electAgainstLaggards(context: DiskContext, stop?: typeof kill): Promise<void> {
  const { view, load, wait, node } = context;
  if (view.hasLeaders) await wait.until(() => view.leaders().length === 1, wait.electionMs());
  const leader = leaderOf(context);
  const behind = minorityAmong(context, othersThan(context, node, leader));
  const ahead = minorityAmong(
    context,
    othersThan(context, node, ...behind).toSorted((a, b) => Number(b === leader) - Number(a === leader)),
  );
  const [canCrash, canIsolate] = (['crash', 'isolate'] as const).map((how) => waysToRemove(context, how).length > 0);
  const cheaply = canIsolate === true ? 'isolate' : 'any';
  // After a partition, TCP would deliver what the node has sent as the leader.
  const bringBackBehind = await remove(context, leader === node && canCrash === true ? 'crash' : cheaply, behind);
  if (await load.untilServed([leader, ...ahead, node])) await writeKeys(context, [leader, ...ahead, node]);
  const start = (await stop?.(context)) ?? noRelease;
  const bringBackAhead = await remove(context, cheaply, ahead);
  await bringBackBehind();
  await start();
  await untilBack(context);
  // The others may repair the node or make it exit, and either would hide what it serves now.
  if (stop !== undefined && view.isUp(node)) await load.readLatest?.(node, 2 * updates.few);
  await bringBackAhead();
  await wait.until(() => ahead.every((one) => view.follows(one)), wait.electionMs());
}

async function makeLeader(context: DiskContext): Promise<void> {
  if (canLag(context) && !context.view.leaders().includes(context.node)) await electAgainstLaggards(context);
}

interface Failure {
  readonly fails: CallFailure;
  readonly calls: RegExp;
  /** The same for the whole disk. */
  readonly ofDisk: Parameters<HarmedDisk['fail']>[1];
}

const failedSync: Failure = { fails: 'EIO', calls: /sync/, ofDisk: 'io-error' };
const hang: Failure = { fails: 'hang', calls: /./, ofDisk: 'stall' };
const failedWrites: readonly Failure[] = [
  { fails: 'EIO', calls: /^(?!.*sync)/, ofDisk: 'write-error' },
  // On a copy-on-write file system, an overwrite needs room too.
  { fails: 'ENOSPC', calls: /write|fallocate|mkdir|open/, ofDisk: 'full' },
  { fails: 'short', calls: /write/, ofDisk: 'full' },
];

/** Makes a call fail while the node serves, or after `start`. Resolves to the fault's end, or to null if no call came. */
async function failCall(
  context: DiskContext,
  { fails, calls, ofDisk }: Failure,
  start?: Release,
): Promise<Release | null> {
  const { disk, node, load, wait, random } = context;
  if (!hasSites(context)) {
    const heal = await disk.fail(node, ofDisk);
    await start?.();
    await writeKeys(context, allNodes(context));
    return heal;
  }
  const take = parameters.take[start === undefined ? 'serving' : 'starting'];
  const isTaken = (site: Site): boolean =>
    site.onDisk !== undefined &&
    calls.test(site.onDisk.call) &&
    random.next() < take * Math.sqrt(context.sites.catalog.novelty(site));
  const target: Target = { site: null, fails, matches: (at, site) => at === node && isTaken(site) };
  const drive: Drive = async (isHit) => {
    await start?.();
    await context.untilListens(node, () => isHit() || isDown(context)());
    for (let i = 0; i < updates.untilSite && !isHit(); i++) {
      load.nextKey();
      await load.call('update');
    }
    load.nextKey();
    await wait.until(isHit, durationsMs.call);
  };
  const { node: hit, release } = await holdDuring(context, target, 'thread', drive);
  if (hit !== null && fails === 'hang') return release;
  await release();
  if (hit === null) return null;
  return chance(context, parameters.lasts) ? disk.fail(node, ofDisk) : noRelease;
}

/** The other nodes have to serve while the fault lasts. */
async function outlast(context: DiskContext, heal: Release): Promise<void> {
  if (!context.toleratesMinority || (await untilReplicated(context))) await writeKeys(context, allNodes(context));
  if (context.toleratesMinority) await context.load.untilRecovered(othersThan(context, context.node));
  await heal();
}

/**
 * The node restarts on its page cache, where it finds data that its disk lacks, and appends to that. Only a later reboot
 * shows the hole.
 */
async function recoverFromError(context: DiskContext, failure: Failure, start?: Release): Promise<boolean> {
  const { view, faults, node } = context;
  const heal = await failCall(context, failure, start);
  if (heal === null) return false;
  if (chance(context, parameters.restartsAtOnce)) {
    await context.wait.sleep(durationsMs.slack);
    await restart(context, async () => {
      const start = await kill(context);
      await heal();
      await untilReplicated(context);
      return start;
    });
  } else {
    await outlast(context, heal);
    if (!view.isUp(node)) await restart(context);
  }
  const reboot = (): Promise<Release> => faults.inject({ kind: 'reboot', node });
  if (canLag(context) && chance(context, parameters.lag.afterError)) await electAgainstLaggards(context, reboot);
  else {
    await writeKeys(context, allNodes(context));
    await restart(context, reboot);
  }
  return true;
}

export async function syncFails(context: DiskContext): Promise<boolean> {
  if (chance(context, parameters.leads)) await makeLeader(context);
  return recoverFromError(context, failedSync);
}

export async function writeFails(context: DiskContext): Promise<boolean> {
  const { disk, random } = context;
  const possible = failedWrites.filter(({ ofDisk }) => !disk.unsupported.includes(ofDisk));
  if (!hasSites(context) || !chance(context, parameters.atStart))
    return recoverFromError(context, random.pick(possible));
  const start = await kill(context);
  if (await untilReplicated(context)) await writeKeys(context, allNodes(context));
  return recoverFromError(context, random.pick([failedSync, ...possible]), start);
}

export async function diskHangs(context: DiskContext): Promise<boolean> {
  if (chance(context, parameters.leads)) await makeLeader(context);
  const heal = await failCall(context, hang);
  if (heal === null) return false;
  await keepCalling(context, context.wait.electionMs());
  await outlast(context, heal);
  if (!context.view.isUp(context.node)) await restart(context);
  return true;
}

async function restartOthers(context: DiskContext): Promise<void> {
  const others = othersThan(context, context.node);
  const start = await remove(context, 'crash', others);
  await start();
  for (const node of others) await context.untilListens(node);
  await context.load.untilServed(context.view.nodes);
}

/** A leader that has restarted remembers little of its log, so it tends to send a snapshot. */
async function receiveSnapshot(context: DiskContext): Promise<void> {
  await restart(context, async () => {
    const start = await kill(context);
    if (await untilReplicated(context)) await context.load.write(othersThan(context, context.node), updates.missed);
    await restartOthers(context);
    return start;
  });
  await writeKeys(context, allNodes(context));
}

/** Many servers take one as they shut down. An election then adds to each log, also to one that clients don't write to. */
async function takeSnapshot(context: DiskContext): Promise<void> {
  await restart(context, shutDown);
  await restartOthers(context);
  await context.wait.sleep(context.wait.electionMs());
  await writeKeys(context, allNodes(context));
}

interface DamageChoice extends Pick<FileDamage, 'prefersSnapshot'> {
  readonly kinds: readonly FileDamage['kind'][];
  readonly stop: typeof kill;
}

/** Call it while the node is down. */
async function damage(
  context: DiskContext,
  { kinds, prefersSnapshot = false }: DamageChoice,
  sparesTail: boolean,
): Promise<void> {
  const { disk, node, faults, random } = context;
  const kind = random.pick(kinds.filter((one) => !disk.unsupported.includes(one)));
  const how: FileDamage = { kind, files: 'any', bits: 1, seed: random.int(2 ** 31), sparesTail, prefersSnapshot };
  const release = await faults.inject({ kind: 'damage', node, how });
  await release();
}

/** Damage that a node need not notice, so a majority must have all updates without it. */
async function damageSpareCopy(context: DiskContext, choice: DamageChoice): Promise<void> {
  await restart(context, async () => {
    const start = await choice.stop(context);
    if (await untilReplicated(context)) await damage(context, choice, false);
    return start;
  });
  await makeLeader(context);
}

function corrupt(context: DiskContext, how: Omit<DamageChoice, 'kinds'>): Promise<void> {
  const choice: DamageChoice = { ...how, kinds: ['bit-flip', 'bit-flip', 'bit-flip', 'zero', 'unreadable'] };
  const detectably = async (): Promise<Release> => {
    const start = await choice.stop(context);
    await damage(context, choice, true);
    return start;
  };
  if (!context.toleratesMinority) return restart(context, detectably);
  if (canLag(context) && chance(context, parameters.lag.afterDamage)) return electAgainstLaggards(context, detectably);
  return damageSpareCopy(context, choice);
}

export const fileIsCorrupted = (context: DiskContext): Promise<void> => corrupt(context, { stop: killOrShutDown });

/** The node needs both its snapshot and the log after it. Crashes exercise only the code for a broken log. */
export async function snapshotIsCorrupted(context: DiskContext): Promise<void> {
  await context.random.pick([receiveSnapshot, takeSnapshot])(context);
  // A clean shutdown would replace that snapshot.
  await corrupt(context, { stop: kill, prefersSnapshot: true });
}

export const dataIsLost = (context: DiskContext): Promise<void> =>
  damageSpareCopy(context, { kinds: ['truncate', 'delete', 'wipe'], stop: killOrShutDown });
