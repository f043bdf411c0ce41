/**
 * The proof of a violation, in one shape for all checkers. Reports, `clew explain` and `clew ui` show only this, and
 * programs read it as JSON. A checker fills in the first four fields, and any others that it can.
 */

import type { SqlStatement } from '../src/definitions/sql-statement.ts';
import { renumberedWindow, type FailureWindow } from './explanation/linearization.ts';
import type { SubHistory } from './explanation/sub-history.ts';
import { firstWithEveryKind } from '../src/core/arrays.ts';
import type { ViolationSubject } from '../src/history/violation-subject.ts';

/** One contradiction. Operations are named by the indices of their invocations. */
export interface Finding {
  /** A short name for this sort of violation. */
  readonly kind: string;
  /** The name of the operation that is most likely to have the bug. It tells bugs of one kind apart. */
  readonly about?: string;
  /** The violation, in one sentence. */
  readonly reason: string;
  /** The reason without what `possible` or `steps` repeat, for a headline. */
  readonly brief?: string;
  /** The operation with the wrong result. */
  readonly operation: number;
  /** The operations that prove it. */
  readonly others: readonly number[];
  /**
   * A statement about all operations that does not hold at the end. Then no single result is wrong, and `operation` and
   * `others` are just the last operations that were examined. Reports then blame no operation.
   */
  readonly unmet?: string;
  /** Only a time limit was missed. If the machine was starved of CPU time then, the run gets no verdict. */
  readonly isTimeout?: boolean;
  /**
   * It takes the last reads for the settled state, so it proves nothing if the system was still at work. It counts only
   * in a run that has completed its final phase. A checker that has only such findings sets this field on itself.
   * @see docs/reference/workloads.md#final-reads
   */
  readonly needsFinalState?: true;
  /** Relations between these operations. */
  readonly arrows?: readonly FindingArrow[];
  /** A sub-history that shows the violation by itself; null if none was found. */
  readonly smallest?: FindingPart | null;
  /** The key that it is about, where that is not the key of the operation. */
  readonly key?: string | null;
  /** What it is about. Without it, reports derive that from `key`, the operations and `reason`. */
  readonly subject?: ViolationSubject;
  /** The consistency model that is violated, if the history was checked against several. */
  readonly breaks?: string;
  /** The argument, a sentence for each step. */
  readonly steps?: readonly string[];
  /** The results that would have been legal. */
  readonly possible?: Possible;
  /**
   * Valid orders of the earlier operations (the last few operations of each), with the state that each order leaves.
   */
  readonly orders?: readonly { readonly order: readonly number[]; readonly state: string }[];
  /** A state of the model shortly before the wrong result, and the operations after it. */
  readonly window?: FailureWindow;
  /** Nearby operations that are worth showing. */
  readonly around?: readonly number[];
  /**
   * What was missing, under the system's own name for it, such as `token 5`. Reports look up who took it, if the nodes
   * record that.
   */
  readonly misses?: readonly string[];
  /** In a change feed: the stream, and the position of the change or marker that is wrong or missing. */
  readonly feedStream?: string;
  readonly feedPosition?: readonly number[];
  /** Replaces `feedPosition` if numbers would round it. */
  readonly feedPositionDigits?: readonly string[];
  /** What the literature calls it, in a sentence. */
  readonly known?: string;
  /** How often this violation occurs in the history, if more than once. This finding is the earliest. */
  readonly repeats?: number;
  /** For a service without a model: the calls as they ran, and in the sequential order that comes nearest. */
  readonly sideBySide?: SideBySide;
  /** In a run with the SQL client: the statements of its operations. */
  readonly sql?: readonly { readonly operation: number; readonly statements: readonly SqlStatement[] }[];
}

export type SideBySide = Readonly<Record<'concurrent' | 'sequential', readonly SideBySideRow[]>>;

export interface SideBySideRow {
  /** The same on both sides. */
  readonly number: number;
  readonly call: string;
  readonly response: string;
  /** It overlapped another call or a fault in the concurrent run. */
  readonly isRacing: boolean;
  /** The other side has another response. */
  readonly differs: boolean;
}

/** An arrow from one operation to another. */
export interface FindingArrow {
  readonly from: number;
  readonly to: number;
  /** `learned`: `to` had seen the effect of `from`. `ordered`: `from` had to come before `to`. */
  readonly kind: 'learned' | 'ordered';
  /** The name of the edge in a dependency graph, as in Adya's thesis and in Elle. */
  readonly edge?: 'ww' | 'wr' | 'rw' | 'process' | 'realtime';
  /** Why, in a sentence. */
  readonly text: string;
}

/** `leftOut` and `isShortened` as in `SmallestHistory`. */
export interface FindingPart extends SubHistory {
  readonly leftOut?: number;
  readonly isShortened?: boolean;
  readonly hasTimes?: boolean;
}

/** `It could have read: 3 or 4 or one of 2 more`. */
export interface Possible {
  /** `It could have read`, or a full sentence if there are no values. */
  readonly what: string;
  readonly values: readonly string[];
  /** `or one of 2 more`; empty where `values` are all. */
  readonly more: string;
}

/**
 * Shortens a verdict's list to about `most` findings. It keeps one of every class, since `accept` and campaigns take the
 * classes from that list.
 */
export const listedFindings = <Found extends Pick<Finding, 'kind' | 'about'>>(
  findings: readonly Found[],
  most: number,
): readonly Found[] => firstWithEveryKind(findings, most, ({ kind, about = '' }) => `${kind}\n${about}`);

/** The same finding with all history indices mapped through `at`. */
export const renumbered = (finding: Finding, at: (index: number) => number): Finding => {
  const { arrows, smallest, orders, around, sql, window, subject } = finding;
  return {
    ...finding,
    operation: at(finding.operation),
    others: finding.others.map(at),
    ...(arrows && { arrows: arrows.map((arrow) => ({ ...arrow, from: at(arrow.from), to: at(arrow.to) })) }),
    ...(smallest && { smallest: { ...smallest, positions: smallest.positions.map(at) } }),
    ...(orders && { orders: orders.map(({ order, state }) => ({ order: order.map(at), state })) }),
    ...(window && { window: renumberedWindow(window, at) }),
    ...(subject?.operations && { subject: { ...subject, operations: subject.operations.map(at) } }),
    ...(around && { around: around.map(at) }),
    ...(sql && { sql: sql.map((one) => ({ ...one, operation: at(one.operation) })) }),
  };
};

/** Combines the findings of several checks of one history. For each operation, the first check that blames it counts. */
export function distinctFindings(checks: readonly (readonly Finding[])[]): readonly Finding[] {
  const blamed = new Set<number>();
  return checks.flatMap((findings) => {
    const added = findings.filter(({ operation }) => !blamed.has(operation));
    for (const { operation } of added) blamed.add(operation);
    return added;
  });
}

/** The finding's arrows in order, if all are named edges and they form one cycle; otherwise null. */
export function cycleOf({ arrows = [] }: Pick<Finding, 'arrows'>): readonly FindingArrow[] | null {
  const leaving = new Map(arrows.map((arrow) => [arrow.from, arrow]));
  if (arrows.length < 2 || leaving.size < arrows.length || arrows.some(({ edge }) => edge === undefined)) return null;
  const cycle = new Set<FindingArrow>();
  let next = arrows[0];
  for (; next !== undefined && !cycle.has(next); next = leaving.get(next.to)) cycle.add(next);
  return next === arrows[0] && cycle.size === arrows.length ? [...cycle] : null;
}

/** Whether the leading finding is a cycle of transactions on lists. Their elements are unique, so no further one breaks it. */
export const isCycleOnLists = ({ lists }: { readonly lists?: unknown }, [first]: readonly Finding[]): boolean =>
  lists !== undefined && first !== undefined && cycleOf(first) !== null;

/** What the states of a window are. It calls a state known only if that is proven. */
export function windowHeading({ after, states, statesComplete }: FailureWindow): string {
  if (after === null) return 'Initial state';
  if (statesComplete) return states.length === 1 ? 'Known state' : `The ${states.length} possible states`;
  return `${states.length === 1 ? 'A possible state' : 'Possible states'} (there may be others)`;
}
