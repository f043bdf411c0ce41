/** Random syncs stall, some for longer than an election. Each stall is a fault of its own, which excuses an outage and can be shrunk away. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import { allDone } from '../background.ts';
import type { Release } from '../fault.ts';
import { stalledSyncParameters } from './parameters.ts';
import { hasSites, type ScenarioContext } from './context.ts';
import { noRelease, stopAt } from './steps.ts';

/** Resolves when a stall has begun, or `isOver`. Without sites, the node's whole disk stalls at a random time. */
async function nextStall(context: ScenarioContext, node: NodeId, isOver: () => boolean): Promise<Release> {
  const { view, faults, wait, random } = context;
  const { rareSync, commonSync, gap, atChange } = stalledSyncParameters;
  if (hasSites(context))
    return stopAt(
      context,
      node,
      'thread',
      (site) => site.kind === 'sync' && random.next() < (context.sites.catalog.isRare(site) ? rareSync : commonSync),
      (isHeld) => wait.until(() => isHeld() || isOver(), Infinity),
    );
  const status = random.next() < atChange ? view.statusOf(node) : null;
  const hasChanged = (): boolean => status !== null && view.statusOf(node) !== status;
  await wait.until(() => isOver() || hasChanged(), 2 * random.next() * gap * view.nodes.length * wait.failoverMs());
  return isOver() ? noRelease : faults.inject({ kind: 'disk', node, trouble: { kind: 'stall' } });
}

/** Goes on until the returned function is called. */
export function stallSyncs(context: ScenarioContext): Release {
  const { view, wait, random } = context;
  let hasEnded = false;
  const isOver = (): boolean => hasEnded || wait.isOver();
  const work = allDone(
    view.nodes.map(async (node) => {
      while (!isOver()) {
        const resume = await nextStall(context, node, isOver);
        await wait.until(isOver, random.pick(stalledSyncParameters.lengths) * wait.failoverMs());
        await resume();
      }
    }),
  );
  // Its error is thrown when the stalls end.
  work.catch(() => undefined);
  return async () => {
    hasEnded = true;
    await work;
  };
}
