/** Which functions of simulated Linux programs have run: in one run, and in a campaign. */

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { attempt } from '../core/errors.ts';
import type { FunctionCoverage, FunctionEntries } from '../cluster/sites.ts';

/** One executable in one run. It has no names of functions, which would take a megabyte for each seed. */
export interface EnteredFunctions extends Omit<FunctionEntries, 'entered'> {
  /** A byte for each function of the table, deflated and in base64. */
  readonly entered: string;
}

export interface PackageCoverage {
  readonly name: string;
  readonly reached: number;
  readonly total: number;
  /** The largest first. Empty if no function of the package ran. */
  readonly unreached: readonly string[];
}

/** Most functions that never ran belong to features that the workload does not use. Those of recovery matter, and names suggest them. */
const topicNames = {
  snapshots: /snap|catch_?up|checkpoint/i,
  recovery: /recover|repair|restore|replay|rebuild|truncat|roll_?back/i,
  compaction: /compact|defrag|rotat|purge|rewrite/i,
  membership: /(?:add|remove|promote)_?(?:member|peer|voter|learner)|conf_?change|reconfig/i,
};
/** These only read or set an option. */
const accessor = /(?:^|[.:_])(?:[Ss]et|[Gg]et|[Ww]ith)[A-Z_]/;
const ofOptions = /(?:Config|Options?|Params|Flags|Builder)[.:]/i;

export type Topic = keyof typeof topicNames;
export const topics = Object.keys(topicNames) as readonly Topic[];

/** `name` is that of a function within its package. */
export const topicOf = (name: string): Topic | undefined =>
  accessor.test(name) || ofOptions.test(name)
    ? undefined
    : topics.find((topic) => topicNames[topic].test(name.replace(/.*[.:]/, '')));

export interface ProgramCoverage {
  /** How many functions of each topic ran. Absent if not recorded. */
  readonly reachedByTopic?: Readonly<Partial<Record<Topic, number>>>;
  readonly program: string;
  /** Sorted by name. Null if the executable has changed since the runs, or is not on this machine. */
  readonly packages: readonly PackageCoverage[] | null;
}

const functionsMax = 2 ** 22;

/** The field of a seed's result; none if no program was measured. */
export function encodeFunctions(coverage: FunctionCoverage | undefined): {
  readonly functions?: readonly EnteredFunctions[];
} {
  const functions = [...(coverage?.programs.values() ?? [])].map((one) => ({
    ...one,
    entered: deflateRawSync(one.entered).toString('base64'),
  }));
  return functions.length === 0 ? {} : { functions };
}

/** Results may come from a file or a queue, so malformed entries are ignored. */
export function sumOfFunctions() {
  const programs = new Map<string, FunctionEntries>();
  const add = (one: EnteredFunctions): void => {
    const entered = inflateRawSync(Buffer.from(one.entered, 'base64'), { maxOutputLength: functionsMax });
    const sum = programs.get(one.table) ?? { ...one, entered };
    for (let at = entered.indexOf(1); at >= 0; at = entered.indexOf(1, at + 1)) sum.entered[at] = 1;
    programs.set(one.table, sum);
  };
  return {
    add: (run: readonly EnteredFunctions[] = []): void => attempt(() => run.forEach(add), undefined),
    all: (): readonly FunctionEntries[] => [...programs.values()].sort((a, b) => (a.table < b.table ? -1 : 1)),
  };
}
