/**
 * The verdict of the linearizability checker, with the evidence that a report needs. All indices are history indices.
 */

import type { FailureWindow, Linearization } from '../explanation/linearization.ts';
import type { SubHistory } from '../explanation/sub-history.ts';
import type { Finding } from '../finding.ts';
import type { Verdict } from '../verdict.ts';

/** Whether a history is linearizable, with the parts that fail and those that stay undecided. */
export interface LinearizableVerdict extends Verdict {
  readonly model: string;
  /** How it was decided, e.g. `wing-gong-lowe`; several, the most used first, with commas. */
  readonly method: string;
  /** How many parts each method decided. */
  readonly methods: Readonly<Record<string, number>>;
  /** Client operations that took part in the check. */
  readonly operations: number;
  /** Independent parts (keys) checked, and how many of them came out each way. */
  readonly parts: {
    readonly valid: number;
    readonly invalid: number;
    readonly unknown: number;
    /** Parts that were not decided because one failure was enough or the check was cancelled. Absent: none. */
    readonly skipped?: number;
  };
  /** In the order of the completions at which they fail. */
  readonly failures: readonly Failure[];
  /** The same failures in the shape that reports read. */
  readonly findings: readonly Finding[];
  /** Parts without a verdict, and why (budget). */
  readonly undecided: readonly Undecided[];
  /**
   * For a valid or invalid verdict: whether small, independent code has confirmed it. For a valid one, the order of every
   * part was replayed. For an invalid one, a plain search found no order for a failure: see its `confirmedOn`.
   */
  readonly confirmed?: boolean;
  /**
   * `confirmed` counts the linearizations that passed their replay. `refuted` explains each result that failed its
   * confirmation. Such a failure is a bug in Clew, and makes that part's verdict unknown.
   */
  readonly witnesses?: { readonly confirmed: number; readonly refuted: readonly string[] };
  /**
   * With the option `linearization`: a valid order for each of at most 20 decided parts, the invalid ones first. Each has
   * at most 1,000 steps, and all together 4,000. An invalid part has one only with `evidence`.
   */
  readonly linearizations?: readonly Linearization[];
}

/**
 * Limits on the calls whose outcome is unknown, such as those that timed out. Each part (key) counts by itself.
 * @see docs/reference/checkers.md#bounds-on-timed-out-calls
 */
export interface TimeoutBounds {
  /** At most this many of them took effect. Absent: any number. */
  readonly effects?: number;
  /**
   * Of the calls that began after the timeout, only this many, the first ones, can have come before its effect. Without
   * a recorded timeout, they count from the invocation. Absent: any number.
   */
  readonly delay?: number;
}

/** A part of a history whose check ran out of time or memory. */
export interface Undecided {
  readonly key: string | null;
  readonly reason: string;
  /** The part is linearizable up to this position of the history; -1 for none. */
  readonly reached: number;
  /** How many of the part's `completions` were linearized. */
  readonly explained: number;
  readonly completions: number;
  /** The option that raises the exhausted budget. */
  readonly raise: '--time-budget' | '--memory-budget';
  /** The invocation of the operation at which the search got stuck. Absent if the search of this part never began. */
  readonly operation?: number;
  /** A bounded answer: the part has no order in which its timed-out calls stay within these bounds. */
  readonly bounds?: TimeoutBounds;
  /** With `bounds`: the operation that no such order allows, and the steps before it. It proves no violation. */
  readonly finding?: Finding;
}

/** The part that an unknown verdict is explained by: the first with a bounded answer, or else the first. */
export const leadingUndecided = (undecided: readonly Undecided[]): Undecided | undefined =>
  undecided.find(({ bounds }) => bounds !== undefined) ?? undecided[0];

/** Why one part is not linearizable. */
export interface Failure {
  readonly key: string | null;
  /** The method that decided the part. */
  readonly method: string;
  /**
   * The completion at which no linearization was left. The shortest failing prefix ends here. Without `prefix.smallest`
   * it is only the end of some failing prefix, or with `isStuck` the first completion that the search did not get past.
   */
  readonly completion: number;
  /** Its invocation. */
  readonly invocation: number;
  readonly prefix: {
    /** Its length in history positions. */
    readonly positions: number;
    /** How many operations of the part are in it. */
    readonly operations: number;
    /** False if there was no time to find the shortest prefix. This one fails, but a shorter one may too. */
    readonly smallest: boolean;
  };
  /** One sentence in terms of the operations: which process read what, and which states were possible. */
  readonly explanation: string;
  /** The same without the states, if it has any. */
  readonly brief?: string;
  /** The shortest failing prefix was not found, and the operation is the one at which the search got stuck. */
  readonly isStuck?: true;
  /** Set if the failure rests on the option `timeoutBounds`. Such a failure has no `shrunk`. */
  readonly bounds?: TimeoutBounds;
  /** The invocation of a failed operation whose value was returned. `shrunk` fails without it, and so omits it. */
  readonly failedWrite?: number;
  /** The states possible just before the operation had to take effect, as the model describes them. At most 10. */
  readonly states: readonly string[];
  /** Whether `states` are all that were possible. */
  readonly statesComplete: boolean;
  /** Orders (invocation indices, the last 10 of each) that lead to those states. At most 10. */
  readonly paths: readonly { readonly order: readonly number[]; readonly state: string }[];
  /**
   * A few operations of the prefix that are not linearizable by themselves. Null where none were found in time. For a
   * user's model and a long prefix, the first access computes it, which may take two seconds.
   */
  readonly shrunk: SubHistory | null;
  /**
   * Set if the plain search has confirmed the violation: on the part's history up to the failure, or only on `shrunk`.
   * The latter includes the omitted operations that could be an excuse, and trusts only that no others could.
   */
  readonly confirmedOn?: 'history' | 'shrunk';
  /** A state and the operations after it. Set, if time allows, for a user's model and where `shrunk` is not short. */
  readonly window?: FailureWindow;
  /** Invocations worth showing around the failure, in history order; at most 40. */
  readonly around: readonly number[];
}
