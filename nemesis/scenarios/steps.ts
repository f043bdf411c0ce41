/** The steps from which scenarios are built: choosing nodes, taking them out, and stopping them at sites. */

import type { Edge } from '../../src/cluster/faults.ts';
import type { OpenSiteHold, Site } from '../../src/cluster/sites.ts';
import { pickWeighted } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultPlan, Release } from '../fault.ts';
import { edgesOf, minorityOf, separate } from '../topology.ts';
import { byLoad, durationsMs, probabilities, type Removal } from './parameters.ts';
import { hasSites, type RemovalKind, type SiteContext, type ScenarioContext } from './context.ts';

export const noRelease: Release = () => Promise.resolve();

/** Whether to take an optional step. */
export const chance = ({ random, hasOptionalSteps }: ScenarioContext, probability: number): boolean =>
  hasOptionalSteps && random.next() < probability;

/** Each order of magnitude in the range is equally likely. */
export const logUniform = ({ random }: ScenarioContext, { least, most }: { least: number; most: number }): number =>
  least * (most / least) ** random.next();

/** A leader that can serve, or else any node that can. */
export function leaderOf({ view, random }: ScenarioContext): NodeId {
  const available = [view.leaders(), view.nodes].map((nodes) => nodes.filter((node) => view.isAvailable(node)));
  return random.pick(available.find(({ length }) => length > 0) ?? view.nodes);
}

/** In random order. */
export const othersThan = ({ view, random }: ScenarioContext, ...nodes: readonly NodeId[]): readonly NodeId[] =>
  random.shuffle(view.nodes.filter((node) => !nodes.includes(node)));

/** The first of these nodes, as many as leave a bare majority. */
export const minorityAmong = ({ view }: ScenarioContext, nodes: readonly NodeId[]): readonly NodeId[] =>
  nodes.slice(0, Math.max(1, minorityOf(view.nodes.length)));

/** The faults of the run that remove a node in this way, the hardest first. */
export const waysToRemove = ({ load, faults }: ScenarioContext, how: Removal) =>
  Object.entries(byLoad[load.kind].removals[how]).flatMap(([kind, weight]) =>
    faults.allows(kind) ? [{ kind: kind as RemovalKind, weight }] : [],
  );

/** Starts a fault whose end does not wait for a measurement. */
export async function startSampled({ faults }: ScenarioContext, kind: string, plan: FaultPlan): Promise<Release> {
  let release = noRelease;
  await faults.withoutWaiting(async () => {
    release = await faults.start(kind, plan);
  });
  return release;
}

/** Queues the messages on these edges. Unlike after a partition, TCP delivers them as soon as the fault ends. */
export const clog = ({ faults }: ScenarioContext, clogged: readonly Edge[]): Promise<Release> =>
  faults.inject({ kind: 'packet', clogged });

const queuesMessages = (context: ScenarioContext): boolean =>
  context.faults.allows('clog') && chance(context, byLoad[context.load.kind].clog);

/** Drops or queues the messages on these edges. */
export const cutLinks = (context: ScenarioContext, edges: readonly Edge[]): Promise<Release> =>
  queuesMessages(context) ? clog(context, edges) : context.faults.inject({ kind: 'partition', edges });

/** Makes each sync on these nodes take `syncMs()` longer. */
export const slowDisks = (
  { faults }: ScenarioContext,
  nodes: readonly NodeId[],
  syncMs: () => number,
): Promise<Release> =>
  nodes.length === 0
    ? Promise.resolve(noRelease)
    : faults.inject(
        ...nodes.map((node) => ({ kind: 'disk', node, trouble: { kind: 'slow', syncMs: syncMs() } }) as const),
      );

/** If the node has a new version, its next start uses that. */
export async function upgrade({ faults }: ScenarioContext, node: NodeId): Promise<void> {
  if (!faults.mayUpgrade(node)) return;
  const end = await faults.inject({ kind: 'upgrade', node, to: 'new' });
  await end();
}

export async function shutDown({ faults, affected }: ScenarioContext, nodes: readonly NodeId[]): Promise<Release> {
  for (const node of nodes) affected.add(node);
  return faults.takeOut('shutdown', nodes);
}

/** Resets all connections between the node and its peers, with whatever they have yet to deliver. Its clients keep their sessions and streams. */
export async function resetConnections(context: ScenarioContext, node: NodeId): Promise<void> {
  if (!context.faults.allows('connection')) return;
  const all = { kind: 'connection', hits: 'open', how: 'reset', share: 1, times: 1000 } as const;
  for (const [from, to] of edgesOf(node, context.view.nodes)) {
    const end = await context.faults.inject({ ...all, node: to, from });
    await end();
  }
}

/** One connection to the node loses all packets, while new ones work. A message mostly selects a busy one. */
export const blackhole = ({ faults, random }: ScenarioContext, node: NodeId): Promise<Release> =>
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
export const keepCalling = ({ load }: ScenarioContext, ms: number, isDone?: () => boolean): Promise<unknown> =>
  load.run('any', ms, { sparse: 8, ...(isDone && { isDone }) });

/**
 * Takes the nodes out. Behind a partition they still reach each other. One that crashes may restart with its new version,
 * and has to recover what the old one has left.
 */
export async function remove(context: ScenarioContext, how: Removal, nodes: readonly NodeId[]): Promise<Release> {
  const { faults, random } = context;
  const ways = waysToRemove(context, how);
  const kind = (context.isHardest && how !== 'any' ? ways[0] : pickWeighted(ways, random))?.kind;
  if (kind === undefined) return noRelease;
  if (context.sites?.catalog.activity === 'idle') context.sites.catalog.activity = 'failover';
  for (const node of nodes) {
    context.affected.add(node);
    if (['kill', 'power'].includes(kind) && chance(context, probabilities.upgrade)) await upgrade(context, node);
  }
  return kind === 'partition' && queuesMessages(context)
    ? clog(context, separate(nodes, faults.machines))
    : faults.takeOut(kind, nodes);
}

/** Does not wait for the action's end. */
export async function runCommand({ faults }: ScenarioContext, node: NodeId, name: string): Promise<void> {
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
  { sites, wait }: SiteContext,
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
  context: ScenarioContext,
  node: NodeId,
  stops: OpenSiteHold['stops'],
  isWanted: (site: Site) => boolean,
  drive: Drive = noRelease,
): Promise<Release> {
  const target: Target = { site: null, matches: (reached, site) => reached === node && isWanted(site) };
  if (hasSites(context)) return (await holdDuring(context, target, stops, drive)).release;
  await drive(() => true);
  await context.wait.sleep(context.random.int(3));
  return context.faults.takeOut('pause', [node]);
}

/** Later arrivals at one site are ever less likely to be taken. */
const takes = ({ random }: ScenarioContext, probability: number, { isEmpty }: Site, skip: number): boolean =>
  random.next() < (probability * (isEmpty === true ? probabilities.emptyFileFactor : 1)) / (1 + skip) ** 2;

/** Any system call that `isWanted`, the untried ones first. */
export const anyCall = (
  context: SiteContext,
  take: number,
  isWanted: (site: Site, node: NodeId) => boolean,
): Target => ({
  site: null,
  matches: (node, site, skip) =>
    isWanted(site, node) && takes(context, take * context.sites.catalog.novelty(site), site, skip),
});

/** Like `anyCall`, for a procedure that is costly to start again. It seldom misses, also when all its sites have been tried. */
export function someCall(context: SiteContext, isWanted: (site: Site, node: NodeId) => boolean): Target {
  const take = context.random.pick(probabilities.takesInProcedure);
  return {
    site: null,
    matches: (node, site, skip) =>
      isWanted(site, node) && takes(context, take * Math.sqrt(context.sites.catalog.novelty(site)), site, skip),
  };
}

/** The function on this node, or on the first that enters it. */
export const atFunction = ({ name }: Site, node?: NodeId): Target => ({
  site: name,
  matches: (reached) => reached === (node ?? reached),
});

/** Each file is usually safe by itself, so most crashes come where a node that has rejoined turns from one file to the next. */
export function catchingUp(context: SiteContext, recovering: NodeId): Target {
  let hasSent = false;
  let lastFile: string | undefined;
  return {
    site: null,
    matches(node, site, skip) {
      if (node !== recovering) return false;
      hasSent ||= site.kind === 'message';
      if (!hasSent || site.file === undefined) return false;
      const take =
        site.file === (lastFile ?? site.file) ? probabilities.takeWithinFile : probabilities.takeBetweenFiles;
      lastFile = site.file;
      return takes(context, take * Math.sqrt(context.sites.catalog.novelty(site)), site, skip);
    },
  };
}

/** Brings the node back, and resolves at a random moment at which it is likely to be catching up. */
export async function bringBackBriefly({ wait, random }: ScenarioContext, bringBack: Release): Promise<void> {
  await bringBack();
  await wait.sleep((random.next() ** 2 * wait.failoverMs()) / 2);
}

/** Brings the node back, and lets it catch up. */
export const driveCatchUp =
  (context: ScenarioContext, node: NodeId, bringBack: Release): Drive =>
  async (isHeld) => {
    await bringBack();
    await context.untilListens(node, isHeld);
    await context.load.untilCaughtUp(node, isHeld);
  };

/** Brings the node back. If it `crashes` while it catches up, resolves to its restart. */
export async function rejoin(
  context: ScenarioContext,
  node: NodeId,
  bringBack: Release,
  crashes: boolean,
): Promise<Release | null> {
  if (!crashes || waysToRemove(context, 'crash').length === 0) return bringBack().then(() => null);
  if (!hasSites(context)) {
    await bringBackBriefly(context, bringBack);
    return remove(context, 'crash', [node]);
  }
  const held = await holdDuring(context, catchingUp(context, node), 'node', driveCatchUp(context, node, bringBack));
  const restart = held.node === null ? null : await remove(context, 'crash', [node]);
  await held.release();
  return restart;
}
