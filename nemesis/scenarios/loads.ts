/** The table of loads: what the clients of servers do besides their steady rate, and the scenario of a burst. */

import type { ScenarioContext } from './context.ts';
import { leaderOf, remove, waysToRemove } from './steps.ts';

/** Each row, with what it finds. A policy can switch one off by its name. */
export const loadRows = {
  denseBurst:
    'bugs that need much data, such as a second segment or a rewrite of the log, and races of background work',
  firstReads: 'a node that serves before it has recovered, or before it has noticed that it was replaced',
} as const;

export type LoadRow = keyof typeof loadRows;

export const loadRowNames = Object.keys(loadRows) as readonly LoadRow[];

/** The leader crashes in the middle of many calls. Resolves to false once the run has had its share of those. */
export async function denseBurst(context: ScenarioContext): Promise<boolean> {
  const { view, load } = context;
  const leader = leaderOf(context);
  const how = waysToRemove(context, 'crash').length > 0 ? 'crash' : 'any';
  const restart = await load.densely?.(() => remove(context, how, [leader]));
  if (restart === undefined) return false;
  if (view.nodes.length === 1) await load.readAfter?.(restart);
  else await load.untilReplaced([leader]);
  return true;
}
