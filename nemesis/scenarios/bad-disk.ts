/**
 * Scenarios that harm the disk of one node, the same throughout a run. A healthy leader would hide most of the harm, so
 * the node is then made to lead.
 */

import type { FileDamage } from '../../src/cluster/faults.ts';
import type { CallFailure, Site } from '../../src/cluster/sites.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { durationsMs } from './odds.ts';
import { hasSites, type HarmedDisk, type Stage } from './stage.ts';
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

const odds = {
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

export type DiskStage = Stage & { readonly disk: HarmedDisk; readonly node: NodeId };

/** Finds the nodes that sync while `write` makes updates. If none does, the data is taken to be behind the gateways. */
async function findWriters({ groups, view }: Stage, { syncsOf }: HarmedDisk, write: () => Promise<unknown>) {
  if (syncsOf === undefined) return write().then(() => view.nodes);
  const nodes = [...new Set(groups.flatMap((group) => group.view.nodes))];
  const before = await Promise.all(nodes.map(syncsOf));
  await write();
  const after = await Promise.all(nodes.map(syncsOf));
  const writers = nodes.filter((_, i) => (after[i] ?? 0) > (before[i] ?? 0));
  return writers.length > 0 ? writers : (groups.findLast(({ hasClients }) => !hasClients) ?? groups[0]).view.nodes;
}

/** The stage of the node's group. */
function stageOf(stage: Stage, node: NodeId): Stage {
  const group = stage.groups.find(({ view }) => view.nodes.includes(node));
  return group === undefined || group.view === stage.view ? stage : { ...stage, ...group, faults: stage.faults };
}

function drawNode(base: Stage, writers: readonly NodeId[]): NodeId {
  const { random, groups } = base;
  const stage = groups.length > 1 ? stageOf(base, random.pick(writers)) : base;
  const leader = random.next() < odds.leads ? leaderOf(stage) : null;
  return leader !== null && writers.includes(leader) ? leader : random.pick(writers);
}

/** Gives a scenario its node and some data, and repairs the node afterwards if it has given up. */
export const onBadDisk =
  (scenario: (stage: DiskStage) => Promise<unknown>) =>
  async (base: Stage): Promise<unknown> => {
    const { disk, load, wait, random, faults, struck } = base;
    if (disk === undefined) return false;
    const write = async (): Promise<void> => {
      await load.write([leaderOf(base), ...base.view.nodes], random.pick(updates.before));
      await wait.until(() => base.view.leaders().length > 0, wait.failoverMs());
    };
    if (disk.node !== null) await write();
    const node = (disk.node ??= drawNode(base, await findWriters(base, disk, write)));
    const stage = stageOf(base, node);
    const { view } = stage;
    const result = await scenario({ ...stage, disk, node });
    // A repair discards the node's copy, so the others have to be complete first.
    if (!view.isUp(node) && (await untilReplicated({ ...stage, disk, node })))
      await (
        await faults.inject({ kind: 'repair', node })
      )();
    struck.add(node);
    return result;
  };

const isDown =
  ({ view, node }: DiskStage) =>
  (): boolean =>
    !view.isUp(node);

/** Updates that overwrite nothing, so that the loss of each shows. */
async function writeKeys({ load }: Stage, at: readonly NodeId[]): Promise<void> {
  for (let i = 0; i < updates.few; i++) {
    load.nextKey();
    await load.write(at, 1);
  }
  load.nextKey();
}

/** The healthy nodes first. */
const allNodes = (stage: DiskStage): readonly NodeId[] => [...othersThan(stage, stage.node), stage.node];

/** Call it while the node is down. An update then shows that a majority has all earlier ones without it. */
const untilReplicated = async (stage: DiskStage): Promise<boolean> =>
  stage.toleratesMinority && stage.load.untilServed(othersThan(stage, stage.node));

async function untilBack(stage: DiskStage): Promise<void> {
  await stage.untilListens(stage.node, isDown(stage));
  await stage.load.untilCaughtUp(stage.node, isDown(stage));
  stage.load.nextKey();
}

const kill = ({ faults, node }: DiskStage): Promise<Release> => faults.inject({ kind: 'kill', node });

const shutDown = ({ faults, node }: DiskStage): Promise<Release> =>
  faults.inject({ kind: 'kill', node, graceMs: shutdownGraceMs });
const killOrShutDown = (stage: DiskStage): Promise<Release> => (chance(stage, odds.shutsDown) ? shutDown : kill)(stage);

/** `stop` takes the node down, and resolves to its start. */
async function restart(stage: DiskStage, stop = kill): Promise<void> {
  await (
    await stop(stage)
  )();
  await untilBack(stage);
}

const canLag = (stage: DiskStage): boolean =>
  stage.toleratesMinority && stage.view.isUp(stage.node) && waysToRemove(stage, 'any').length > 0;

/** Leaves the node in a majority in which only it has the last updates, so that it has to lead. `stop` comes just before. */
async function electAgainstLaggards(stage: DiskStage, stop?: typeof kill): Promise<void> {
  const { view, load, wait, node } = stage;
  if (view.hasLeaders) await wait.until(() => view.leaders().length === 1, wait.electionMs());
  const leader = leaderOf(stage);
  const behind = minorityAmong(stage, othersThan(stage, node, leader));
  const ahead = minorityAmong(
    stage,
    othersThan(stage, node, ...behind).toSorted((a, b) => Number(b === leader) - Number(a === leader)),
  );
  const [canCrash, canIsolate] = (['crash', 'isolate'] as const).map((how) => waysToRemove(stage, how).length > 0);
  const cheaply = canIsolate === true ? 'isolate' : 'any';
  // After a partition, TCP would deliver what the node has sent as the leader.
  const bringBackBehind = await remove(stage, leader === node && canCrash === true ? 'crash' : cheaply, behind);
  if (await load.untilServed([leader, ...ahead, node])) await writeKeys(stage, [leader, ...ahead, node]);
  const start = (await stop?.(stage)) ?? noRelease;
  const bringBackAhead = await remove(stage, cheaply, ahead);
  await bringBackBehind();
  await start();
  await untilBack(stage);
  // The others may repair the node or make it exit, and either would hide what it serves now.
  if (stop !== undefined && view.isUp(node)) await load.readLatest?.(node, 2 * updates.few);
  await bringBackAhead();
  await wait.until(() => ahead.every((one) => view.follows(one)), wait.electionMs());
}

async function makeLeader(stage: DiskStage): Promise<void> {
  if (canLag(stage) && !stage.view.leaders().includes(stage.node)) await electAgainstLaggards(stage);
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
async function failCall(stage: DiskStage, { fails, calls, ofDisk }: Failure, start?: Release): Promise<Release | null> {
  const { disk, node, load, wait, random } = stage;
  if (!hasSites(stage)) {
    const heal = await disk.fail(node, ofDisk);
    await start?.();
    await writeKeys(stage, allNodes(stage));
    return heal;
  }
  const take = odds.take[start === undefined ? 'serving' : 'starting'];
  const isTaken = (site: Site): boolean =>
    site.onDisk !== undefined &&
    calls.test(site.onDisk.call) &&
    random.next() < take * Math.sqrt(stage.sites.catalog.novelty(site));
  const target: Target = { site: null, fails, matches: (at, site) => at === node && isTaken(site) };
  const drive: Drive = async (isHit) => {
    await start?.();
    await stage.untilListens(node, () => isHit() || isDown(stage)());
    for (let i = 0; i < updates.untilSite && !isHit(); i++) {
      load.nextKey();
      await load.call('update');
    }
    load.nextKey();
    await wait.until(isHit, durationsMs.call);
  };
  const { node: hit, release } = await holdDuring(stage, target, 'thread', drive);
  if (hit !== null && fails === 'hang') return release;
  await release();
  if (hit === null) return null;
  return chance(stage, odds.lasts) ? disk.fail(node, ofDisk) : noRelease;
}

/** The other nodes have to serve while the fault lasts. */
async function outlast(stage: DiskStage, heal: Release): Promise<void> {
  if (!stage.toleratesMinority || (await untilReplicated(stage))) await writeKeys(stage, allNodes(stage));
  if (stage.toleratesMinority) await stage.load.untilRecovered(othersThan(stage, stage.node));
  await heal();
}

/**
 * The node restarts on its page cache, where it finds data that its disk lacks, and appends to that. Only a later reboot
 * shows the hole.
 */
async function recoverFromError(stage: DiskStage, failure: Failure, start?: Release): Promise<boolean> {
  const { view, faults, node } = stage;
  const heal = await failCall(stage, failure, start);
  if (heal === null) return false;
  if (chance(stage, odds.restartsAtOnce)) {
    await stage.wait.sleep(durationsMs.slack);
    await restart(stage, async () => {
      const start = await kill(stage);
      await heal();
      await untilReplicated(stage);
      return start;
    });
  } else {
    await outlast(stage, heal);
    if (!view.isUp(node)) await restart(stage);
  }
  const reboot = (): Promise<Release> => faults.inject({ kind: 'reboot', node });
  if (canLag(stage) && chance(stage, odds.lag.afterError)) await electAgainstLaggards(stage, reboot);
  else {
    await writeKeys(stage, allNodes(stage));
    await restart(stage, reboot);
  }
  return true;
}

export async function syncFails(stage: DiskStage): Promise<boolean> {
  if (chance(stage, odds.leads)) await makeLeader(stage);
  return recoverFromError(stage, failedSync);
}

export async function writeFails(stage: DiskStage): Promise<boolean> {
  const { disk, random } = stage;
  const possible = failedWrites.filter(({ ofDisk }) => !disk.unsupported.includes(ofDisk));
  if (!hasSites(stage) || !chance(stage, odds.atStart)) return recoverFromError(stage, random.pick(possible));
  const start = await kill(stage);
  if (await untilReplicated(stage)) await writeKeys(stage, allNodes(stage));
  return recoverFromError(stage, random.pick([failedSync, ...possible]), start);
}

export async function diskHangs(stage: DiskStage): Promise<boolean> {
  if (chance(stage, odds.leads)) await makeLeader(stage);
  const heal = await failCall(stage, hang);
  if (heal === null) return false;
  await keepCalling(stage, stage.wait.electionMs());
  await outlast(stage, heal);
  if (!stage.view.isUp(stage.node)) await restart(stage);
  return true;
}

async function restartOthers(stage: DiskStage): Promise<void> {
  const others = othersThan(stage, stage.node);
  const start = await remove(stage, 'crash', others);
  await start();
  for (const node of others) await stage.untilListens(node);
  await stage.load.untilServed(stage.view.nodes);
}

/** A leader that has restarted remembers little of its log, so it tends to send a snapshot. */
async function receiveSnapshot(stage: DiskStage): Promise<void> {
  await restart(stage, async () => {
    const start = await kill(stage);
    if (await untilReplicated(stage)) await stage.load.write(othersThan(stage, stage.node), updates.missed);
    await restartOthers(stage);
    return start;
  });
  await writeKeys(stage, allNodes(stage));
}

/** Many servers take one as they shut down. An election then adds to each log, also to one that clients don't write to. */
async function takeSnapshot(stage: DiskStage): Promise<void> {
  await restart(stage, shutDown);
  await restartOthers(stage);
  await stage.wait.sleep(stage.wait.electionMs());
  await writeKeys(stage, allNodes(stage));
}

interface DamageChoice extends Pick<FileDamage, 'prefersSnapshot'> {
  readonly kinds: readonly FileDamage['kind'][];
  readonly stop: typeof kill;
}

/** Call it while the node is down. */
async function damage(
  stage: DiskStage,
  { kinds, prefersSnapshot = false }: DamageChoice,
  sparesTail: boolean,
): Promise<void> {
  const { disk, node, faults, random } = stage;
  const kind = random.pick(kinds.filter((one) => !disk.unsupported.includes(one)));
  const how: FileDamage = { kind, files: 'any', bits: 1, seed: random.int(2 ** 31), sparesTail, prefersSnapshot };
  const release = await faults.inject({ kind: 'damage', node, how });
  await release();
}

/** Damage that a node need not notice, so a majority must have all updates without it. */
async function damageSpareCopy(stage: DiskStage, choice: DamageChoice): Promise<void> {
  await restart(stage, async () => {
    const start = await choice.stop(stage);
    if (await untilReplicated(stage)) await damage(stage, choice, false);
    return start;
  });
  await makeLeader(stage);
}

function corrupt(stage: DiskStage, how: Omit<DamageChoice, 'kinds'>): Promise<void> {
  const choice: DamageChoice = { ...how, kinds: ['bit-flip', 'bit-flip', 'bit-flip', 'zero', 'unreadable'] };
  const detectably = async (): Promise<Release> => {
    const start = await choice.stop(stage);
    await damage(stage, choice, true);
    return start;
  };
  if (!stage.toleratesMinority) return restart(stage, detectably);
  if (canLag(stage) && chance(stage, odds.lag.afterDamage)) return electAgainstLaggards(stage, detectably);
  return damageSpareCopy(stage, choice);
}

export const fileIsCorrupted = (stage: DiskStage): Promise<void> => corrupt(stage, { stop: killOrShutDown });

/** The node needs both its snapshot and the log after it. Crashes exercise only the code for a broken log. */
export async function snapshotIsCorrupted(stage: DiskStage): Promise<void> {
  await stage.random.pick([receiveSnapshot, takeSnapshot])(stage);
  // A clean shutdown would replace that snapshot.
  await corrupt(stage, { stop: kill, prefersSnapshot: true });
}

export const dataIsLost = (stage: DiskStage): Promise<void> =>
  damageSpareCopy(stage, { kinds: ['truncate', 'delete', 'wipe'], stop: killOrShutDown });
