/** One trial at a site: it drives the cluster until a hold stops a node there, and then injects a fault. */

import type { NodeId } from '../../../../systems/protocol.ts';
import type { HeldSite, OpenSiteHold, Site, SiteWatch } from '../../../cluster/sites.ts';
import type { End } from '../faults.ts';
import { pickWeighted } from '../trial.ts';
import type { Catalog } from './catalog.ts';
import type { Load } from './load.ts';
import { crashNode, cutOff, mayCrash, type FaultParts } from './node-faults.ts';
import { durationsMs, faultWeights, odds } from './odds.ts';

export interface SiteParts extends FaultParts {
  readonly sites: SiteWatch;
  readonly catalog: Catalog;
  readonly load: Load;
}

export type Target = Omit<OpenSiteHold, 'stops'>;
type SiteFault = keyof typeof faultWeights.call;

/** The load during an outage is this much thinner. */
const sparse = 4;

const emptyFactor = ({ isEmpty }: Site): number => (isEmpty === true ? odds.emptyFileFactor : 1);

/** Any system call that `isWanted`, the untried ones first. Later arrivals at one site get ever smaller odds. */
export const anyCall = (
  { catalog, prng }: SiteParts,
  take: number,
  isWanted: (site: Site, node: NodeId) => boolean,
): Target => ({
  site: null,
  matches: (node, site, skip) =>
    isWanted(site, node) && prng.next() < (take * emptyFactor(site) * catalog.novelty(site)) / (1 + skip) ** 2,
});

/** The function on this node, or on the first that enters it. */
export const atFunction = ({ name }: Site, node?: NodeId): Target => ({
  site: name,
  matches: (reached) => reached === (node ?? reached),
});

/**
 * A file operation of a node that has rejoined. Each file is usually safe by itself, so most crashes come where the node
 * turns from one file to the next.
 */
export function catchingUp({ catalog, prng }: SiteParts, recovering: NodeId): Target {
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
      return prng.next() < (take * emptyFactor(site) * Math.sqrt(catalog.novelty(site))) / (1 + skip) ** 2;
    },
  };
}

function allows(parts: SiteParts, node: NodeId, fault: SiteFault): boolean {
  if (parts.run.plan.needs?.includes(node) === true) return false;
  if (fault === 'crash') return mayCrash(parts, node);
  return fault === 'stall' || parts.faults.allows(node, fault === 'partition' ? 'partition' : 'pause');
}

function drawFault(parts: SiteParts, { site }: Target): SiteFault {
  const possible = Object.entries(faultWeights[site === null ? 'call' : 'function'])
    .map(([fault, weight]) => ({ fault: fault as SiteFault, weight }))
    .filter(({ fault }) => parts.run.plan.nodes.some((node) => allows(parts, node, fault)));
  return pickWeighted(possible, parts.prng)?.fault ?? 'stall';
}

/** Leads the cluster to a site. It has to end soon after the hold is reached. */
type Drive = (isHeld: () => boolean) => Promise<unknown>;

/** `place` is null if the hold was not reached. It has to be released in either case. */
export async function holdDuring(
  { faults, catalog, clients }: SiteParts,
  target: Target,
  stops: OpenSiteHold['stops'],
  drive: Drive,
): Promise<{ readonly place: HeldSite | null; readonly release: End }> {
  const { held, end } = await faults.holdAtSite({ ...target, stops });
  await drive(() => held() !== null);
  const place = held();
  if (place !== null) {
    catalog.noteTrial(place.site);
    if (stops === 'node') await clients.sleep(durationsMs.slack);
  } else if (target.site !== null) catalog.noteMiss(target.site);
  return { place, release: end };
}

/** Resolves to whether the site was reached. */
export async function siteTrial(parts: SiteParts, target: Target, drive: Drive): Promise<boolean> {
  const fault = drawFault(parts, target);
  const stops = fault === 'stall' || fault === 'longStall' ? 'thread' : 'node';
  const matches: Target['matches'] = (node, site, skip) =>
    allows(parts, node, fault) && target.matches(node, site, skip);
  const { place, release } = await holdDuring(parts, { site: target.site, matches }, stops, drive);
  if (place !== null) await siteFaults[fault](parts, place.node, release);
  await release();
  return place !== null;
}

const siteFaults: Readonly<Record<SiteFault, (parts: SiteParts, node: NodeId, release: End) => Promise<void>>> = {
  crash,
  /** The node crashes only if another thread has synced meanwhile. Any other state of its disk needs no stall. */
  async stall(parts, node, release) {
    const { sites, clients, faults, load, prng } = parts;
    const syncs: Site[] = [];
    const unlisten = sites.listen({
      onSite(at, site) {
        if (at === node && site.kind === 'sync') syncs.push(site);
      },
    });
    const ms = faults.allows(node, 'pause') ? prng.pick(durationsMs.stall) : durationsMs.briefStall;
    await clients.sleep(ms / 2);
    load.start('read', node);
    await clients.sleep(ms / 2);
    unlisten();
    if (syncs.length > 0 && mayCrash(parts, node)) await crash(parts, node, release);
  },
  async longStall({ load, prng, struck }, node) {
    await load.run('any', prng.pick(durationsMs.outage), { sparse });
    struck.add(node);
  },
  async partition(parts, node, release) {
    const { load, catalog, prng } = parts;
    const heal = await cutOff(parts, node);
    catalog.activity = 'recovery';
    await release();
    await load.run('any', prng.pick(durationsMs.outage), { sparse });
    await recover(parts, node, heal, 0);
  },
};

async function crash(parts: SiteParts, node: NodeId, release: End): Promise<void> {
  const { catalog, prng } = parts;
  const restart = await crashNode(parts, node);
  catalog.activity = 'recovery';
  await release();
  await recover(parts, node, restart, prng.pick(durationsMs.lag));
}

/** Ends a node's fault. Sometimes the node first misses updates for `lagMs`, and then has a trial while it recovers. */
async function recover(parts: SiteParts, node: NodeId, endFault: End, lagMs: number): Promise<void> {
  const { sites, catalog, load, prng } = parts;
  if (prng.next() >= odds.recovery[catalog.hasFunctions ? 'withFunctions' : 'without']) return endFault();
  await load.run('update', lagMs);
  await siteTrial(parts, inRecovery(parts, node), async (isDone) => {
    await endFault();
    await load.untilListens(node, isDone);
    // Not earlier: a start enters thousands of functions that only initialise something.
    sites.coverFunctions(node);
    await load.run('any', durationsMs.wait.recovery, { isDone, sparse });
  });
}

/** A site of a node that starts and catches up, or one that the others reach only now. */
function inRecovery(parts: SiteParts, recovering: NodeId): Target {
  const { catalog, prng } = parts;
  const entry = catalog.drawFunction(prng, ({ activity }) => activity === 'recovery');
  if (entry !== undefined && prng.next() < odds.rareFunction) return atFunction(entry);
  if (prng.next() >= odds.catchingUp) return anyCall(parts, odds.takeAtStart, (_site, node) => node === recovering);
  let hasSent = false;
  return anyCall(parts, odds.take, (site, node) => {
    hasSent ||= node === recovering && site.kind === 'message';
    return hasSent && catalog.isRare(site);
  });
}
