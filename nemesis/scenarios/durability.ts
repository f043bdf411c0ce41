/** Scenarios that test what a crash leaves on the disks. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import { isSnapshotSite } from '../activities/replicas.ts';
import { anyFollower, fallBehind } from './catch-up.ts';
import { interrupt, type Activity } from './interruptions.ts';
import { durationsMs, probabilities, renameProbabilities, updateCounts } from './parameters.ts';
import type { SiteContext, ScenarioContext } from './context.ts';
import {
  chance,
  driveCatchUp,
  holdDuring,
  keepCalling,
  leaderOf,
  othersThan,
  remove,
  runCommand,
  slowDisks,
  someCall,
  type Drive,
  type Target,
} from './steps.ts';

/**
 * All nodes lose power right after an update. Other crashes seldom show a missing sync: a killed server keeps its page
 * cache, and one node that has the update restores it. The number of updates varies, since syncs may come in batches.
 */
export async function powerOutage(context: ScenarioContext): Promise<void> {
  const { groups, faults, load, random } = context;
  const nodes = [...new Set(groups.flatMap(({ view }) => view.nodes))];
  await load.write([leaderOf(context), ...context.view.nodes], 1 + random.int(updateCounts.whileDown));
  const restart = await faults.takeOut('power', nodes);
  for (const node of nodes) context.affected.add(node);
  load.nextKey();
  await load.readAfter?.(restart);
}

/** Each node in turn crashes while it waits for its disk. On a fast disk, a crash seldom meets a write that is not synced. */
export async function crashesInSyncs(context: ScenarioContext): Promise<void> {
  const { load, random } = context;
  for (const node of othersThan(context)) {
    const stallMs = random.pick(durationsMs.stall);
    const speedUp = await slowDisks(context, [node], () => 2 * stallMs);
    await keepCalling(context, stallMs);
    const restart = await remove(context, 'crash', [node]);
    await speedUp();
    await restart();
    await load.untilServed([node]);
  }
}

const nameChanges: ReadonlySet<string> = new Set(['rename', 'unlink', 'rmdir', 'link']);

/** The second of two consecutive changes of names on a node. A run takes each such pair once. */
function untriedPair({ view, sites: { catalog }, random }: SiteContext): Target {
  const latest = new Map<NodeId, string>();
  return {
    site: null,
    matches(node, { onDisk, file = '' }) {
      if (onDisk === undefined || !nameChanges.has(onDisk.call) || !view.nodes.includes(node)) return false;
      const [first, second] = [latest.get(node), `${onDisk.call} ${file}`];
      latest.set(node, second);
      if (first === undefined) return false;
      const name = `${first}, ${second}`;
      if (catalog.hasTried(name) || random.next() >= catalog.novelty({ name })) return false;
      catalog.noteTrial(name);
      return true;
    },
  };
}

/** Updates and commands lead to snapshots and purges. A follower that catches up installs a snapshot. */
async function prepareDrive(context: SiteContext): Promise<Drive> {
  const { view, faults, load, random } = context;
  if (view.nodes.length >= 3 && faults.allows('partition') && chance(context, renameProbabilities.inCatchUp)) {
    const follower = anyFollower(context);
    return driveCatchUp(context, follower, await fallBehind(context, follower));
  }
  const commands = faults.commands('one');
  return async (isDone) => {
    await load.run('update', durationsMs.wait.rareCall / 2, { isDone });
    if (commands.length > 0 && !isDone()) await runCommand(context, random.pick(view.nodes), random.pick(commands));
    await load.run('update', durationsMs.wait.rareCall / 2, { isDone });
  };
}

/**
 * A node crashes between two renames or unlinks, such as those of one purge. Each is atomic, but their sequence is not.
 * Resolves to whether it has found an untried pair.
 */
export async function crashBetweenRenames(context: SiteContext): Promise<boolean> {
  const { faults } = context;
  const { node, release } = await holdDuring(context, untriedPair(context), 'node', await prepareDrive(context));
  if (node !== null) {
    // A power cut might undo the first of the two.
    await faults.takeOut(faults.allows('kill') ? 'kill' : 'power', [node]);
    context.affected.add(node);
  }
  await release();
  return node !== null;
}

/** Other rare calls on files count too, since they belong to background work, such as the purge that follows a snapshot. */
export function interruptedSnapshot(context: SiteContext): Promise<boolean> {
  const { view, sites, random } = context;
  const enter: Activity['enter'] = async (stops, endFault) => {
    await endFault?.();
    // The calls of a start or an election are rare too.
    for (const node of view.nodes) await context.untilListens(node);
    await context.load.untilServed(view.nodes);
    const snapshotting = new Set<NodeId>();
    const target = someCall(context, (site, node) => {
      if (!view.nodes.includes(node) || site.onDisk === undefined) return false;
      if (!isSnapshotSite(site))
        return sites.catalog.isRare(site) && (snapshotting.has(node) || random.next() < probabilities.unnamedSnapshot);
      snapshotting.add(node);
      return true;
    });
    return holdDuring(context, target, stops, await prepareDrive(context));
  };
  return interrupt(context, { name: 'snapshot', enter, turnsMax: 2 });
}
