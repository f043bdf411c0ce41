/** The table of loads: what the clients of servers do besides their steady rate, and the scenario of a burst. */

import type { ScenarioContext } from './context.ts';
import { leaderOf, remove, waysToRemove } from './steps.ts';

/** docs/reference/workloads.md says what each row finds. A policy can switch one off by its name. */
export const loadRowNames = ['denseBurst', 'firstReads'] as const;

export type LoadRow = (typeof loadRowNames)[number];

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
