/** A scenario for sessions that move between nodes. */

import { separate } from '../topology.ts';
import { durationsMs } from './parameters.ts';
import type { ScenarioContext } from './context.ts';
import { cutLinks, keepCalling, leaderOf, othersThan } from './steps.ts';

/**
 * A replica falls behind while clients still reach it. First it lacks all updates. Then it lacks those of one node, and
 * may get the updates that depend on them from another.
 */
export async function laggingReplicas(context: ScenarioContext): Promise<void> {
  const source = leaderOf(context);
  const [first = source, second = first] = othersThan(context, source);
  for (const edges of [separate([first], context.view.nodes), separate([second], [source, second])]) {
    const heal = await cutLinks(context, edges);
    await keepCalling(context, durationsMs.divergence);
    await heal();
    await keepCalling(context, durationsMs.divergence / 2);
  }
}
