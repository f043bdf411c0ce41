/** The table of loads: what the clients of servers do besides their steady rate, and the scenarios that play its rows. */

import type { ScenarioContext } from './context.ts';
import { leaderOf, remove, waysToRemove } from './steps.ts';

/** Each row, with what it finds. A policy can switch one off by its name. */
export const loadRows = {
  denseBurst:
    'bugs that need much data, such as a second segment or a rewrite of the log, and races of background work',
  firstReads: 'a node that serves before it has recovered, or before it has noticed that it was replaced',
  cutOffReads: 'a leader that still serves after its successor has changed the data',
  overlappingCalls: 'a read that sees an update in progress, and a later one that does not',
  idleThenReads: 'data that is dropped or expires while nobody asks for it',
} as const;

export type LoadRow = keyof typeof loadRows;

export const loadRowNames = Object.keys(loadRows) as readonly LoadRow[];

/** Longer than the 5 s after which connections and sessions commonly expire. */
const idleMs = 5500;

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

export async function overlappingCalls({ load }: ScenarioContext): Promise<void> {
  await load.overlap?.();
}

export async function idleThenReads({ faults, load, wait }: ScenarioContext): Promise<void> {
  const resume = await faults.inject({ kind: 'quiet' });
  await wait.sleep(idleMs);
  load.onIdle?.();
  await load.readAfter?.(resume);
}
