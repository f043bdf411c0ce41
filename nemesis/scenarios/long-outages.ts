/** Scenarios that outlast timeouts of which the definition says nothing. */

import { durationsMs } from './parameters.ts';
import type { ScenarioContext } from './context.ts';
import { othersThan, waysToRemove } from './steps.ts';
import { cutFromBackends, likelyLeader } from './tiers.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';

/** Shorter partitions have caused no failover, so the leader is cut off until a long lease would have expired. */
export async function outlastLease(context: ScenarioContext): Promise<void> {
  const { view, faults, load, wait } = context;
  // The last scenario has used up a part of the lease. Without a renewal, failovers would seem faster than they are.
  if (!context.hasClients && view.hasLeaders) await wait.sleep(durationsMs.crashDetection);
  const leader = likelyLeader(context);
  if (!context.hasClients && (await cutFromBackends(context, leader)).isReplaced) return;
  await faults.takeOut('partition', [leader]);
  context.affected.add(leader);
  if (!view.hasLeaders) await wait.sleep(durationsMs.beyondLease);
  else if ((await wait.failover([leader], durationsMs.beyondLease)) !== null)
    await load.untilServed(othersThan(context, leader));
}

/** Partitions the node. Behind proxies, it first gets some updates that it can't replicate. */
async function isolate(context: ScenarioContext, node: NodeId): Promise<Release> {
  const first = !context.hasClients && context.view.nodes.length > 1 ? await cutFromBackends(context, node) : undefined;
  const heal = await context.faults.takeOut('partition', [node]);
  return () => heal().then(first?.heal);
}

/** Without a status nothing shows when a failover begins, so each node in turn is out for longer than most timeouts. */
export async function longOutages(context: ScenarioContext): Promise<void> {
  const { view, faults, wait, random, outageMs, isHardest } = context;
  const ways = waysToRemove(context, 'any').map(({ kind }) => kind);
  const nodes = isHardest ? view.nodes : othersThan(context);
  for (const node of nodes) {
    // The opening begins with a partition, under which the node keeps its clients. But it also keeps services that
    // faults may not hit, so another fault follows.
    const kinds = isHardest ? ways.slice(0, ways[0] === 'partition' ? 2 : 1) : [random.pick(ways)];
    const releases: Release[] = [];
    for (const kind of kinds) {
      releases.unshift(await (kind === 'partition' ? isolate(context, node) : faults.takeOut(kind, [node])));
      await wait.sleep(kind === kinds.at(-1) ? outageMs : Math.min(outageMs, durationsMs.beyondLease));
    }
    for (const release of releases) await release();
    // TCP and the peers' retries have backed off for as long. Only the checks at the end need all of them back.
    if (kinds.includes('partition') || kinds.includes('power'))
      await wait.sleep(node === nodes.at(-1) ? outageMs : outageMs / 8);
    await wait.updates(1, outageMs);
  }
}
