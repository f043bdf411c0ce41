/** Scenarios for systems in which every node accepts updates. */

import { minorityOf } from '../topology.ts';
import { durationsMs, updateCounts } from './odds.ts';
import type { Stage } from './stage.ts';
import { keepCalling, othersThan, remove } from './steps.ts';

/** Both sides of a partition get updates, which conflict when it heals. A chain forks, and one side has to give up its blocks. */
export async function writesOnBothSides(stage: Stage): Promise<void> {
  const { load, wait } = stage;
  const nodes = othersThan(stage);
  const side = nodes.slice(0, nodes.length >> 1);
  const heal = await remove(stage, 'isolate', side);
  for (const node of nodes) await load.burst('update', node, updateCounts.racing, durationsMs.gap);
  await keepCalling(stage, Math.max(durationsMs.divergence, wait.electionMs()));
  await heal();
  await keepCalling(stage, wait.failoverMs());
}

/** Nodes accept updates behind a partition, and then crash. Clients that fail over get to nodes that lack what they have seen. */
export async function movingSessions(stage: Stage): Promise<void> {
  const { view, wait } = stage;
  const side = othersThan(stage).slice(0, minorityOf(view.nodes.length));
  await remove(stage, 'isolate', side);
  await keepCalling(stage, wait.electionMs());
  await remove(stage, 'crash', side);
  await keepCalling(stage, wait.electionMs());
}
