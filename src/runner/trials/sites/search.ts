/** A run of trials at sites. It knows nothing of the programs, and learns their sites by watching them. */

import { RunError } from '../../../core/errors.ts';
import { thread } from '../../../sim/os/isolation/thread.ts';
import { reportsAgreement } from '../../replication/replicas.ts';
import { recovers } from '../recovery.ts';
import { pickWeighted, type TrialParts } from '../trial.ts';
import type { WorkloadSource } from '../workload-source.ts';
import { Catalog, type SeenSite } from './catalog.ts';
import { failoverTrials, isPossible } from './failovers.ts';
import { areKeysIntact } from './keys.ts';
import { siteLoad } from './load.ts';
import { commandsFor, runCommand } from './node-faults.ts';
import {
  callsMax,
  durationsMs,
  failoverOdds,
  failoverWeights,
  odds,
  restartBudget,
  searchWeights,
  updateCounts,
} from './odds.ts';
import { anyCall, atFunction, siteTrial, type SiteParts } from './trial.ts';

/** A way to get to sites. */
interface Search {
  weight: number;
  /** The weight is multiplied by this after a trial that has found no site. */
  readonly decay: number;
  readonly makeTrial: () => Promise<boolean>;
}

const survey = { settleMs: 300, idleMs: 600, rounds: 6 } as const;

/** Sorts the functions by what leads to them: each breakpoint reports only its first call. */
async function surveyFunctions({ run, sites, catalog, clients, load }: SiteParts): Promise<void> {
  const { nodes } = run.plan;
  // The first election enters many functions that are later reached only by updates.
  await load.untilServed(nodes);
  await clients.sleep(survey.settleMs);
  for (const node of nodes) sites.coverFunctions(node);
  await clients.sleep(survey.idleMs);
  catalog.activity = 'read';
  for (const node of nodes) await load.readFirst(node);
  catalog.activity = 'update';
  // Updates go to one node, so that the functions on all nodes are those of replication, and not of parsing requests.
  for (let round = 0, position = 0; round < survey.rounds + position && position < nodes.length; round++) {
    if (!(await load.call('update', nodes[position]))) position++;
    await clients.sleep(durationsMs.gap);
  }
}

function drawReplicated({ run, catalog, prng }: SiteParts): SeenSite | undefined {
  const isReplicated = (site: SeenSite): boolean =>
    site.activity === 'update' && site.nodes.size >= run.plan.nodes.length;
  const afterSync = catalog.drawFunction(prng, (site) => isReplicated(site) && site.isAfterSync);
  return afterSync !== undefined && prng.next() < odds.afterSync ? afterSync : catalog.drawFunction(prng, isReplicated);
}

async function functionTrial(parts: SiteParts): Promise<boolean> {
  const { run, catalog, clients, load, prng } = parts;
  const { nodes } = run.plan;
  const replicated = prng.next() < odds.replicatedFunction ? drawReplicated(parts) : undefined;
  const site =
    replicated ?? catalog.drawFunction(prng, ({ activity }) => ['idle', 'read', 'update'].includes(activity));
  if (site === undefined) return false;
  // What this update leaves to be flushed is flushed in the middle of the next one.
  await load.call('update');
  await clients.sleep(prng.pick(durationsMs.betweenUpdates));
  return siteTrial(parts, atFunction(site, replicated && prng.pick(nodes)), (isHeld) => {
    load.start(site.activity === 'read' ? 'read' : 'update');
    return clients.until(isHeld, durationsMs.wait[site.activity === 'idle' ? 'idleFunction' : 'function']);
  });
}

async function commandTrial(parts: SiteParts, name: string): Promise<boolean> {
  const { run, catalog, load, prng } = parts;
  const node = prng.pick(run.plan.nodes);
  const activity = `command:${name}` as const;
  const entry = catalog.drawFunction(prng, (site) => site.activity === activity);
  const target =
    entry !== undefined && prng.next() < odds.rareFunction
      ? atFunction(entry)
      : anyCall(parts, odds.take, (site) => catalog.isRare(site));
  await load.call('update', node);
  catalog.activity = activity;
  return siteTrial(parts, target, async (isDone) => {
    await runCommand(parts, node, name);
    await load.run('update', durationsMs.wait.command, { isDone });
  });
}

function failoverSearches(parts: SiteParts): readonly Search[] {
  const weights = failoverWeights[parts.catalog.hasFunctions ? 'withFunctions' : 'without'];
  // What the set-up has just made may so far be only in the logs, and any election would settle it.
  const crashesFirst = parts.prng.next() < failoverOdds.crashesFirst;
  const isFirst = (): boolean => parts.run.notes.trials.startsMs.length === 1;
  return (Object.keys(failoverTrials) as (keyof typeof failoverTrials)[]).map((name) => ({
    weight: isPossible(parts, name) ? weights[name] : 0,
    decay: 0.95,
    makeTrial: () => failoverTrials[crashesFirst && isFirst() ? 'majorityCrash' : name](parts),
  }));
}

function searchesOf(parts: SiteParts): readonly Search[] {
  const { catalog, load } = parts;
  const underLoad = (name: 'commonCall' | 'background'): Search => ({
    weight: searchWeights[name],
    decay: 0.5,
    makeTrial: () =>
      siteTrial(
        parts,
        anyCall(parts, odds.take, (site) => name === 'commonCall' || catalog.isRare(site)),
        (isDone) => load.run('update', durationsMs.wait[name], { isDone }),
      ),
  });
  return [
    { weight: catalog.hasFunctions ? searchWeights.function : 0, decay: 1, makeTrial: () => functionTrial(parts) },
    underLoad('commonCall'),
    underLoad('background'),
    ...commandsFor(parts, 'one').map((name) => ({
      weight: searchWeights.command,
      decay: 0.7,
      makeTrial: () => commandTrial(parts, name),
    })),
  ];
}

/** After `stuck` and `suspect`, the check of progress and the final reads decide. */
type Health = 'serving' | 'stuck' | 'suspect' | 'diverged';

/** Reads what the faults of a trial have left. */
async function afterFaults(parts: SiteParts): Promise<Health> {
  const { run, load, struck } = parts;
  let serves = false;
  for (const node of struck) await load.untilListens(node);
  for (const node of run.plan.nodes.filter((one) => struck.has(one))) serves = await load.readBack(node);
  struck.clear();
  if (!serves && !(await recovers(parts))) return 'stuck';
  await load.run('any', durationsMs.afterFault);
  return 'serving';
}

/** The same after a failover. The next trial needs all nodes back, and has to know the leader. */
async function afterFailover(parts: SiteParts, source: WorkloadSource): Promise<Health> {
  const { run, load, struck } = parts;
  const { nodes } = run.plan;
  const { view } = run.notes.replication;
  for (const node of struck) await load.untilListens(node);
  for (const node of nodes.filter((one) => struck.has(one))) await load.readBack(node);
  struck.clear();
  load.nextKey();
  if (!(await load.untilServed(nodes))) return 'stuck';
  // A replica that has caught up may still be unable to follow.
  for (const count of [0, updateCounts.afterwards]) {
    await load.write(nodes, count);
    await parts.clients.sleep(run.plan.simulator.os?.statusMs ?? 0);
    if (!(await reportsAgreement(run))) return 'diverged';
  }
  if (!(await areKeysIntact(parts, source))) return 'suspect';
  await load.idleUntil(() => !view.hasLeaders || view.leaders().length > 0, durationsMs.election);
  return 'serving';
}

/** Resolves to whether the run has a violation, which more calls could only hide. */
export async function searchSites(common: TrialParts, source: WorkloadSource): Promise<boolean> {
  const { run, trials, clients, faults, prng } = common;
  const { notes, time, ending } = run;
  const { sites } = run.cluster.faults;
  if (sites === undefined) throw new RunError('trials at sites need servers in the simulator');
  const catalog = new Catalog(trials.sites?.tried ?? []);
  const parts: SiteParts = { ...common, sites, catalog, load: siteLoad(common, source), struck: new Set() };
  const { sitesEach, least, most } = restartBudget;
  const hasFailovers = trials.sites?.failovers === true;
  let missedMs = 0;
  const isOver = (): boolean =>
    ending.signal.aborted ||
    notes.watched.crashes.length > 0 ||
    notes.trials.startsMs.length >= trials.count ||
    parts.load.started() > callsMax ||
    (hasFailovers && time.nowMs() > durationsMs.failovers) ||
    missedMs > durationsMs.fruitless ||
    faults.restarts() >= Math.min(most, Math.max(least, catalog.size / sitesEach));
  const unlisten = sites.listen({ onSite: (node, site) => catalog.add(node, site, time.nowMs()) });
  try {
    await surveyFunctions(parts);
    const searches = hasFailovers ? failoverSearches(parts) : searchesOf(parts);
    let health: Health = 'serving';
    for (let search; !isOver() && (search = pickWeighted(searches, prng)) !== undefined;) {
      const startMs = time.nowMs();
      notes.trials.startsMs.push(startMs);
      run.hooks.onActivity?.({ text: `trial ${notes.trials.startsMs.length} at sites` });
      catalog.activity = 'idle';
      if (!(await search.makeTrial())) {
        search.weight *= search.decay;
        missedMs += time.nowMs() - startMs;
      }
      thread.onProgress();
      if (notes.replication.hasMajorityStalled()) break;
      if (parts.struck.size === 0) continue;
      health = await (hasFailovers ? afterFailover(parts, source) : afterFaults(parts));
      if (health !== 'serving' || source.isInvalid()) break;
    }
    await clients.idle();
    // A call that was still in flight may explain what looked like a violation.
    return health === 'diverged' || notes.replication.hasMajorityStalled() || source.isInvalid();
  } finally {
    unlisten();
    notes.trials.sites = catalog.coverage();
  }
}
