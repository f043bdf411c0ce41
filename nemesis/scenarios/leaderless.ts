/** Scenarios for systems in which every node accepts updates. */

import { minorityOf } from '../topology.ts';
import { durationsMs, updateCounts } from './parameters.ts';
import type { ScenarioContext } from './context.ts';
import { keepCalling, othersThan, remove } from './steps.ts';

/** Both sides of a partition get updates, which conflict when it heals. A chain forks, and one side has to give up its blocks. */
export async function writesOnBothSides(context: ScenarioContext): Promise<void> {
  const { load, wait } = context;
  const nodes = othersThan(context);
  const side = nodes.slice(0, nodes.length >> 1);
  const heal = await remove(context, 'isolate', side);
  for (const node of nodes) await load.burst('update', node, updateCounts.racing, durationsMs.gap);
  await keepCalling(context, Math.max(durationsMs.divergence, wait.electionMs()));
  await heal();
  await keepCalling(context, wait.failoverMs());
}

/** Nodes accept updates behind a partition, and then crash. Clients that fail over get to nodes that lack what they have seen. */
export async function movingSessions(context: ScenarioContext): Promise<void> {
  const { view, wait } = context;
  const side = othersThan(context).slice(0, minorityOf(view.nodes.length));
  await remove(context, 'isolate', side);
  await keepCalling(context, wait.electionMs());
  await remove(context, 'crash', side);
  await keepCalling(context, wait.electionMs());
}
