/** Scenarios that drive a system until a hold stops a node at a site, and then inject a fault. They learn the sites by watching. */

import { pickWeighted } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import type { SeenSite } from './catalog.ts';
import { byLoad, durationsMs, faultWeights, probabilities } from './parameters.ts';
import type { SiteContext } from './context.ts';
import {
  anyCall,
  atFunction,
  chance,
  holdDuring,
  remove,
  runCommand,
  waysToRemove,
  type Drive,
  type Target,
} from './steps.ts';

const survey = { settleMs: 300, idleMs: 600, rounds: 6 } as const;
/** The load during an outage is this much thinner. */
const sparse = 4;

/** Sorts the functions by what leads to them: each breakpoint reports only its first call. */
export async function surveyFunctions({ view: { nodes }, groups, sites, load, wait }: SiteContext): Promise<void> {
  await wait.sleep(survey.settleMs);
  for (const node of new Set(groups.flatMap(({ view }) => view.nodes))) sites.coverFunctions(node);
  if (load.kind === 'directed') {
    await wait.sleep(survey.idleMs);
    sites.catalog.activity = 'read';
    for (const node of nodes) await load.call('read', node);
  }
  sites.catalog.activity = 'update';
  // Updates go to one node, so that the functions on all nodes are those of replication, and not of parsing requests.
  for (let round = 0, position = 0; round < survey.rounds + position && position < nodes.length; round++) {
    if (!(await load.call('update', nodes[position]))) position++;
    await wait.sleep(durationsMs.gap);
  }
}

function drawReplicated(context: SiteContext): SeenSite | undefined {
  const { view, sites, random } = context;
  const isReplicated = (site: SeenSite): boolean =>
    site.activity === 'update' && view.nodes.every((node) => site.nodes.has(node));
  const afterSync = sites.catalog.drawFunction(random, (site) => isReplicated(site) && site.isAfterSync);
  return afterSync !== undefined && chance(context, probabilities.afterSync)
    ? afterSync
    : sites.catalog.drawFunction(random, isReplicated);
}

/** Like the other scenarios here, it resolves to whether it has reached a site. */
export async function faultAtFunction(context: SiteContext): Promise<boolean> {
  const { view, sites, load, wait, random } = context;
  const replicated = chance(context, probabilities.replicatedFunction) ? drawReplicated(context) : undefined;
  const isRoutine = ({ activity, nodes }: SeenSite): boolean =>
    ['idle', 'read', 'update'].includes(activity) && view.nodes.some((node) => nodes.has(node));
  const site = replicated ?? sites.catalog.drawFunction(random, isRoutine);
  if (site === undefined) return false;
  // What this update leaves to be flushed is flushed in the middle of the next one.
  await load.call('update');
  await wait.sleep(random.pick(durationsMs.betweenUpdates));
  return faultAt(context, atFunction(site, replicated && random.pick(view.nodes)), (isHeld) => {
    load.start(site.activity === 'read' ? 'read' : 'update');
    return wait.until(
      isHeld,
      site.activity === 'idle' ? durationsMs.wait.idleFunction : byLoad[load.kind].reachesSiteMs,
    );
  });
}

/** Rare system calls are those of background work, such as a compaction. */
export function faultAtCall(context: SiteContext, which: 'commonCall' | 'rareCall'): Promise<boolean> {
  const target = anyCall(
    context,
    probabilities.take,
    (site) => which === 'commonCall' || context.sites.catalog.isRare(site),
  );
  const ms = which === 'rareCall' ? durationsMs.wait.rareCall : 5 * byLoad[context.load.kind].reachesSiteMs;
  return faultAt(context, target, (isDone) => context.load.run('update', ms, { isDone }));
}

export async function faultInCommand(context: SiteContext): Promise<boolean> {
  const { view, faults, load, random } = context;
  const { catalog } = context.sites;
  const node = random.pick(view.nodes);
  const name = random.pick(faults.commands('one'));
  const activity = `command:${name}` as const;
  const entry = catalog.drawFunction(random, (site) => site.activity === activity);
  const target =
    entry !== undefined && chance(context, probabilities.rareFunction)
      ? atFunction(entry)
      : anyCall(context, probabilities.take, (site) => catalog.isRare(site));
  await load.call('update', node);
  catalog.activity = activity;
  return faultAt(context, target, async (isDone) => {
    await runCommand(context, node, name);
    await load.run('update', durationsMs.wait.command, { isDone });
  });
}

type SiteFault = keyof typeof faultWeights.call;

function allows(context: SiteContext, fault: SiteFault): boolean {
  if (fault === 'crash') return waysToRemove(context, 'crash').length > 0;
  return fault === 'stall' || context.faults.allows(fault === 'partition' ? 'partition' : 'pause');
}

async function faultAt(context: SiteContext, { site, matches }: Target, drive: Drive): Promise<boolean> {
  const possible = Object.entries(faultWeights[site === null ? 'call' : 'function'])
    .map(([fault, weight]) => ({ fault: fault as SiteFault, weight }))
    .filter(({ fault }) => allows(context, fault));
  const fault = pickWeighted(possible, context.random)?.fault ?? 'stall';
  const stops = fault === 'stall' || fault === 'longStall' ? 'thread' : 'node';
  const target: Target = { site, matches: (at, ...place) => context.view.nodes.includes(at) && matches(at, ...place) };
  const { node, release } = await holdDuring(context, target, stops, drive);
  if (node !== null) await siteFaults[fault](context, node, release);
  await release();
  return node !== null;
}

const siteFaults: Readonly<Record<SiteFault, (context: SiteContext, node: NodeId, release: Release) => Promise<void>>> =
  {
    async crash(context, node, release) {
      const restart = await remove(context, 'crash', [node]);
      context.sites.catalog.activity = 'recovery';
      await release();
      await recover(context, node, restart, context.random.pick(durationsMs.lag));
    },
    /** The node crashes only if another thread has synced meanwhile. Any other state of its disk needs no stall. */
    async stall(context, node, release) {
      const { sites, faults, load, wait, random } = context;
      let syncs = 0;
      const unlisten = sites.listen({
        onSite: (at, { kind }) => void (syncs += Number(at === node && kind === 'sync')),
      });
      const ms = faults.allows('pause') ? random.pick(durationsMs.stall) : durationsMs.briefStall;
      await wait.sleep(ms / 2);
      load.start('read', node);
      await wait.sleep(ms / 2);
      unlisten();
      if (syncs > 0 && allows(context, 'crash')) await siteFaults.crash(context, node, release);
    },
    async longStall({ load, random, affected }, node) {
      await load.run('any', random.pick(durationsMs.outage), { sparse });
      affected.add(node);
    },
    async partition(context, node, release) {
      const heal = await context.faults.takeOut('partition', [node]);
      context.affected.add(node);
      context.sites.catalog.activity = 'recovery';
      await release();
      await context.load.run('any', context.random.pick(durationsMs.outage), { sparse });
      await recover(context, node, heal, 0);
    },
  };

/** Ends a node's fault. Sometimes the node first misses updates for `lagMs`, and then meets another fault while it recovers. */
async function recover(context: SiteContext, node: NodeId, endFault: Release, lagMs: number): Promise<void> {
  const { sites, load } = context;
  if (!chance(context, probabilities.recovery[sites.catalog.hasFunctions ? 'withFunctions' : 'without']))
    return endFault();
  await load.run('update', lagMs);
  await faultAt(context, inRecovery(context, node), async (isDone) => {
    await endFault();
    await context.untilListens(node, isDone);
    // Not earlier: a start enters thousands of functions that only initialise something.
    sites.coverFunctions(node);
    await load.run('any', durationsMs.wait.recovery, { isDone, sparse });
  });
}

/** A site of a node that starts and catches up, or one that the others reach only now. */
function inRecovery(context: SiteContext, recovering: NodeId): Target {
  const { catalog } = context.sites;
  const entry = catalog.drawFunction(context.random, ({ activity }) => activity === 'recovery');
  if (entry !== undefined && chance(context, probabilities.rareFunction)) return atFunction(entry);
  if (context.view.nodes.length === 1 || !chance(context, probabilities.catchingUp))
    return anyCall(context, probabilities.takeAtStart, (_site, node) => node === recovering);
  let hasSent = false;
  return anyCall(context, probabilities.take, (site, node) => {
    hasSent ||= node === recovering && site.kind === 'message';
    return hasSent && catalog.isRare(site);
  });
}
