/** The pairs of one run, as `results.jsonl` stores them, and the table of pairs of a campaign or of nights. */

import { object, objects, optional, text, whole } from '../core/checks.ts';
import { pairName, type ActivityName, type Interruption, type PairName } from '../core/pairs.ts';

export interface RunPairs {
  readonly seen: readonly PairName[];
  /** Other pairs, which polls suggest and don't prove. */
  readonly uncertain?: readonly PairName[];
  /** The activities for which the nodes have reported enough. */
  readonly observable: readonly ActivityName[];
  readonly hasLeaders: boolean;
}

export interface PairCell {
  readonly activity: ActivityName;
  readonly interruption: Interruption;
  /** The runs that had the pair. */
  readonly runs: number;
  /** Further runs that may have had it. */
  readonly uncertain: number;
  /** Why no run can have it. Like `unobserved`, it is absent if one had. */
  readonly ruledOut?: string;
  /** What Clew would need to see it. */
  readonly unobserved?: string;
}

/** Row by row. */
export type PairTable = readonly PairCell[];

/** A stored file may have further names. */
export const pairTableCheck = objects(
  'pair',
  object({
    activity: text,
    interruption: text,
    runs: whole(0),
    uncertain: whole(0),
    ruledOut: optional(text),
    unobserved: optional(text),
  }),
);

export const isPossible = ({ ruledOut, unobserved }: PairCell): boolean => (ruledOut ?? unobserved) === undefined;

/** A cell, as it is known before any run. */
export interface ExpectedPair extends Pick<PairCell, 'activity' | 'interruption' | 'ruledOut'> {
  /** What to say if no run could observe the activity. */
  readonly requirement: string;
}

/** Results may come from a file or a queue. */
const listed = (found: unknown): readonly unknown[] => (Array.isArray(found) ? found : []);

/** The sum does not depend on the order of the runs. */
export function sumOfPairs(expected: readonly ExpectedPair[]) {
  const counts = {
    seen: new Map<unknown, number>(),
    uncertain: new Map<unknown, number>(),
    observable: new Map<unknown, number>(),
  };
  let hasLeaders = false;
  const cellOf = ({ activity, interruption, ruledOut, requirement }: ExpectedPair): PairCell => {
    const name = pairName(activity, interruption);
    const cell = {
      activity,
      interruption,
      runs: counts.seen.get(name) ?? 0,
      uncertain: counts.uncertain.get(name) ?? 0,
    };
    if (cell.runs > 0) return cell;
    if (ruledOut !== undefined) return { ...cell, ruledOut };
    if (!counts.observable.has(activity)) return { ...cell, unobserved: requirement };
    return interruption === 'leaderLoss' && !hasLeaders
      ? { ...cell, unobserved: 'needs a node whose "role" is "leader"' }
      : cell;
  };
  return {
    add(run: RunPairs | undefined): void {
      hasLeaders ||= run?.hasLeaders === true;
      for (const part of ['seen', 'uncertain', 'observable'] as const)
        for (const name of listed(run?.[part])) counts[part].set(name, (counts[part].get(name) ?? 0) + 1);
    },
    all: (): { readonly pairs?: PairTable } =>
      counts.observable.size === 0 || expected.length === 0 ? {} : { pairs: expected.map(cellOf) },
  };
}

/** The later table says which cells there are, and which are ruled out. */
export function addPairTables(earlier: PairTable, later: PairTable): PairTable {
  return later.map((cell) => {
    const { activity, interruption } = cell;
    const before = earlier.find((one) => one.activity === activity && one.interruption === interruption);
    if (before === undefined) return cell;
    const sum = { activity, interruption, runs: before.runs + cell.runs, uncertain: before.uncertain + cell.uncertain };
    return sum.runs > 0 || (isPossible(before) && cell.ruledOut === undefined) ? sum : { ...cell, ...sum };
  });
}
