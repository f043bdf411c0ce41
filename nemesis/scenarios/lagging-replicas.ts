/** A scenario for sessions that move between nodes. */

import { separate } from '../topology.ts';
import { durationsMs } from './odds.ts';
import type { Stage } from './stage.ts';
import { cutLinks, keepCalling, leaderOf, othersThan } from './steps.ts';

/**
 * A replica falls behind while clients still reach it. First it lacks all updates. Then it lacks those of one node, and
 * may get the updates that depend on them from another.
 */
export async function laggingReplicas(stage: Stage): Promise<void> {
  const source = leaderOf(stage);
  const [first = source, second = first] = othersThan(stage, source);
  for (const edges of [separate([first], stage.view.nodes), separate([second], [source, second])]) {
    const heal = await cutLinks(stage, edges);
    await keepCalling(stage, durationsMs.divergence);
    await heal();
    await keepCalling(stage, durationsMs.divergence / 2);
  }
}
