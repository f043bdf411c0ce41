/** Scenarios that outlast timeouts of which the definition says nothing. */

import { durationsMs } from './odds.ts';
import type { Stage } from './stage.ts';
import { othersThan, waysToRemove } from './steps.ts';
import { cutFromBackends, likelyLeader } from './tiers.ts';

/** Shorter partitions have caused no failover, so the leader is cut off until a long lease would have expired. */
export async function outlastLease(stage: Stage): Promise<void> {
  const { view, faults, load, wait } = stage;
  const leader = likelyLeader(stage);
  if (!stage.hasClients && (await cutFromBackends(stage, leader)).isReplaced) return;
  await faults.takeOut('partition', [leader]);
  stage.struck.add(leader);
  if (!view.hasLeaders) await wait.sleep(durationsMs.beyondLease);
  else if ((await wait.failover([leader], durationsMs.beyondLease)) !== null)
    await load.untilServed(othersThan(stage, leader));
}

/** Without a status nothing shows when a failover begins, so each node in turn is out for longer than most timeouts. */
export async function longOutages(stage: Stage): Promise<void> {
  const { faults, wait, random, outageMs } = stage;
  const ways = waysToRemove(stage, 'any').map(({ kind }) => kind);
  // The opening has partitions, under which a node keeps its clients. But it also keeps services that faults may not
  // hit, so a round with another fault follows.
  const outages = stage.isOpening
    ? ways.slice(0, ways[0] === 'partition' ? 2 : 1).flatMap((kind) => stage.view.nodes.map((node) => ({ kind, node })))
    : othersThan(stage).map((node) => ({ kind: random.pick(ways), node }));
  const isBehindProxies = !stage.hasClients && stage.view.nodes.length > 1;
  for (const [i, { kind, node }] of outages.entries()) {
    const firstCut = kind === 'partition' && isBehindProxies ? await cutFromBackends(stage, node) : undefined;
    const bringBack = await faults.takeOut(kind, [node]);
    await wait.sleep(outageMs);
    await bringBack();
    await firstCut?.heal();
    // TCP and the peers' retries have backed off for as long. Only the checks at the end need all of them back.
    if (kind === 'partition' || kind === 'power') await wait.sleep(i === outages.length - 1 ? outageMs : outageMs / 4);
    await wait.updates(1, outageMs);
  }
}
