/** The steps from which scenarios are built: choosing nodes, taking them out, and stopping them at sites. */

import type { Edge } from '../../src/cluster/faults.ts';
import type { OpenSiteHold, Site } from '../../src/cluster/sites.ts';
import { pickWeighted } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultPlan, Release } from '../fault.ts';
import { edgesOf, minorityOf, separate } from '../topology.ts';
import { byLoad, durationsMs, odds, type Removal } from './odds.ts';
import { hasSites, type RemovalKind, type SiteStage, type Stage } from './stage.ts';

export const noRelease: Release = () => Promise.resolve();

/** Whether to take an optional step. */
export const chance = ({ random, hasOptionalSteps }: Stage, probability: number): boolean =>
  hasOptionalSteps && random.next() < probability;

/** Each order of magnitude in the range is equally likely. */
export const logUniform = ({ random }: Stage, { least, most }: { least: number; most: number }): number =>
  least * (most / least) ** random.next();

/** A leader that can serve, or else any node that can. */
export function leaderOf({ view, random }: Stage): NodeId {
  const available = [view.leaders(), view.nodes].map((nodes) => nodes.filter((node) => view.isAvailable(node)));
  return random.pick(available.find(({ length }) => length > 0) ?? view.nodes);
}

/** In random order. */
export const othersThan = ({ view, random }: Stage, ...nodes: readonly NodeId[]): readonly NodeId[] =>
  random.shuffle(view.nodes.filter((node) => !nodes.includes(node)));

/** The first of these nodes, as many as leave a bare majority. */
export const minorityAmong = ({ view }: Stage, nodes: readonly NodeId[]): readonly NodeId[] =>
  nodes.slice(0, Math.max(1, minorityOf(view.nodes.length)));

/** The faults of the run that remove a node in this way, the hardest first. */
export const waysToRemove = ({ load, faults }: Stage, how: Removal) =>
  Object.entries(byLoad[load.kind].removals[how]).flatMap(([kind, weight]) =>
    faults.allows(kind) ? [{ kind: kind as RemovalKind, weight }] : [],
  );

/** Starts a fault whose end does not wait for a measurement. */
export async function startSampled({ faults }: Stage, kind: string, plan: FaultPlan): Promise<Release> {
  let release = noRelease;
  await faults.withoutWaiting(async () => {
    release = await faults.start(kind, plan);
  });
  return release;
}

/** Queues the messages on these edges. Unlike after a partition, TCP delivers them as soon as the fault ends. */
export const clog = ({ faults }: Stage, clogged: readonly Edge[]): Promise<Release> =>
  faults.inject({ kind: 'packet', clogged });

const queuesMessages = (stage: Stage): boolean =>
  stage.faults.allows('clog') && chance(stage, byLoad[stage.load.kind].clog);

/** Drops or queues the messages on these edges. */
export const cutLinks = (stage: Stage, edges: readonly Edge[]): Promise<Release> =>
  queuesMessages(stage) ? clog(stage, edges) : stage.faults.inject({ kind: 'partition', edges });

/** Makes each sync on these nodes take `syncMs()` longer. */
export const slowDisks = ({ faults }: Stage, nodes: readonly NodeId[], syncMs: () => number): Promise<Release> =>
  nodes.length === 0
    ? Promise.resolve(noRelease)
    : faults.inject(
        ...nodes.map((node) => ({ kind: 'disk', node, trouble: { kind: 'slow', syncMs: syncMs() } }) as const),
      );

/** If the node has a new version, its next start uses that. */
export async function upgrade({ faults }: Stage, node: NodeId): Promise<void> {
  if (!faults.mayUpgrade(node)) return;
  const end = await faults.inject({ kind: 'upgrade', node, to: 'new' });
  await end();
}

export async function shutDown({ faults, struck }: Stage, nodes: readonly NodeId[]): Promise<Release> {
  for (const node of nodes) struck.add(node);
  return faults.takeOut('shutdown', nodes);
}

/** Resets all connections between the node and its peers, with whatever they have yet to deliver. Its clients keep their sessions and streams. */
export async function resetConnections(stage: Stage, node: NodeId): Promise<void> {
  if (!stage.faults.allows('connection')) return;
  const all = { kind: 'connection', hits: 'open', how: 'reset', share: 1, times: 1000 } as const;
  for (const [from, to] of edgesOf(node, stage.view.nodes)) {
    const end = await stage.faults.inject({ ...all, node: to, from });
    await end();
  }
}

/** One connection to the node loses all packets, while new ones work. A message mostly selects a busy one. */
export const blackhole = ({ faults, random }: Stage, node: NodeId): Promise<Release> =>
  faults.inject({
    kind: 'connection',
    node,
    hits: random.pick(['open', 'message']),
    how: 'late',
    losesPackets: true,
    share: 0.5,
    times: 1,
  });

/** Lets the current faults last, with a few calls. */
export const keepCalling = ({ load }: Stage, ms: number, isDone?: () => boolean): Promise<unknown> =>
  load.run('any', ms, { sparse: 8, ...(isDone && { isDone }) });

/**
 * Takes the nodes out. Behind a partition they still reach each other. One that crashes may restart with its new version,
 * and has to recover what the old one has left.
 */
export async function remove(stage: Stage, how: Removal, nodes: readonly NodeId[]): Promise<Release> {
  const { faults, random } = stage;
  const ways = waysToRemove(stage, how);
  const kind = (stage.isHardest && how !== 'any' ? ways[0] : pickWeighted(ways, random))?.kind;
  if (kind === undefined) return noRelease;
  if (stage.sites?.catalog.activity === 'idle') stage.sites.catalog.activity = 'failover';
  for (const node of nodes) {
    stage.struck.add(node);
    if (['kill', 'power'].includes(kind) && chance(stage, odds.upgrade)) await upgrade(stage, node);
  }
  return kind === 'partition' && queuesMessages(stage)
    ? clog(stage, separate(nodes, faults.machines))
    : faults.takeOut(kind, nodes);
}

/** Does not wait for the action's end. */
export async function runCommand({ faults }: Stage, node: NodeId, name: string): Promise<void> {
  await (
    await faults.inject({ kind: 'command', node, name })
  )();
}

export type Target = Omit<OpenSiteHold, 'stops'>;

/** Leads the cluster to a site. It has to end soon after the hold is reached. */
export type Drive = (isHeld: () => boolean) => Promise<unknown>;

/** `node` is null if the hold was not reached. It has to be released in either case. */
export interface Held {
  readonly node: NodeId | null;
  readonly release: Release;
}

export async function holdDuring(
  { sites, wait }: SiteStage,
  target: Target,
  stops: OpenSiteHold['stops'],
  drive: Drive,
): Promise<Held> {
  const { held, end } = await sites.hold({ ...target, stops });
  await drive(() => held() !== null);
  const place = held();
  if (place !== null) {
    sites.catalog.noteTrial(place.site);
    if (stops === 'node') await wait.sleep(durationsMs.slack);
  } else if (target.site !== null) sites.catalog.noteMiss(target.site);
  return { node: place?.node ?? null, release: end };
}

/** Stops the node, or one of its threads, at a system call. Without sites it pauses the whole node, once `drive` has ended. */
export async function stopAt(
  stage: Stage,
  node: NodeId,
  stops: OpenSiteHold['stops'],
  isWanted: (site: Site) => boolean,
  drive: Drive = noRelease,
): Promise<Release> {
  const target: Target = { site: null, matches: (reached, site) => reached === node && isWanted(site) };
  if (hasSites(stage)) return (await holdDuring(stage, target, stops, drive)).release;
  await drive(() => true);
  await stage.wait.sleep(stage.random.int(3));
  return stage.faults.takeOut('pause', [node]);
}

/** Later arrivals at one site get ever smaller odds. */
const takes = ({ random }: Stage, probability: number, { isEmpty }: Site, skip: number): boolean =>
  random.next() < (probability * (isEmpty === true ? odds.emptyFileFactor : 1)) / (1 + skip) ** 2;

/** Any system call that `isWanted`, the untried ones first. */
export const anyCall = (stage: SiteStage, take: number, isWanted: (site: Site, node: NodeId) => boolean): Target => ({
  site: null,
  matches: (node, site, skip) =>
    isWanted(site, node) && takes(stage, take * stage.sites.catalog.novelty(site), site, skip),
});

/** Like `anyCall`, for a procedure that is costly to start again. It seldom misses, also when all its sites have been tried. */
export function someCall(stage: SiteStage, isWanted: (site: Site, node: NodeId) => boolean): Target {
  const take = stage.random.pick(odds.takesInProcedure);
  return {
    site: null,
    matches: (node, site, skip) =>
      isWanted(site, node) && takes(stage, take * Math.sqrt(stage.sites.catalog.novelty(site)), site, skip),
  };
}

/** The function on this node, or on the first that enters it. */
export const atFunction = ({ name }: Site, node?: NodeId): Target => ({
  site: name,
  matches: (reached) => reached === (node ?? reached),
});

/** Each file is usually safe by itself, so most crashes come where a node that has rejoined turns from one file to the next. */
export function catchingUp(stage: SiteStage, recovering: NodeId): Target {
  let hasSent = false;
  let lastFile: string | undefined;
  return {
    site: null,
    matches(node, site, skip) {
      if (node !== recovering) return false;
      hasSent ||= site.kind === 'message';
      if (!hasSent || site.file === undefined) return false;
      const take = site.file === (lastFile ?? site.file) ? odds.takeWithinFile : odds.takeBetweenFiles;
      lastFile = site.file;
      return takes(stage, take * Math.sqrt(stage.sites.catalog.novelty(site)), site, skip);
    },
  };
}

/** Brings the node back, and resolves at a random moment at which it is likely to be catching up. */
export async function bringBackBriefly({ wait, random }: Stage, bringBack: Release): Promise<void> {
  await bringBack();
  await wait.sleep((random.next() ** 2 * wait.failoverMs()) / 2);
}

/** Brings the node back, and lets it catch up. */
export const driveCatchUp =
  (stage: Stage, node: NodeId, bringBack: Release): Drive =>
  async (isHeld) => {
    await bringBack();
    await stage.untilListens(node, isHeld);
    await stage.load.untilCaughtUp(node, isHeld);
  };

/** Brings the node back. If it `crashes` while it catches up, resolves to its restart. */
export async function rejoin(
  stage: Stage,
  node: NodeId,
  bringBack: Release,
  crashes: boolean,
): Promise<Release | null> {
  if (!crashes || waysToRemove(stage, 'crash').length === 0) return bringBack().then(() => null);
  if (!hasSites(stage)) {
    await bringBackBriefly(stage, bringBack);
    return remove(stage, 'crash', [node]);
  }
  const held = await holdDuring(stage, catchingUp(stage, node), 'node', driveCatchUp(stage, node, bringBack));
  const restart = held.node === null ? null : await remove(stage, 'crash', [node]);
  await held.release();
  return restart;
}
