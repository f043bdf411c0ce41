/** Where the calls of trials come from. */

import type { Operation } from '../../../history/operation.ts';
import type { What } from '../../../workloads/mix.ts';
import type { Call } from '../clients/threads.ts';
import type { AnyHistory } from '../../../history/compact-history.ts';

/** A call that is to be held at `step`, and overtaken. */
export interface Aim {
  readonly what: What;
  readonly thread: number;
  readonly step: number;
  /** The call that overtakes it is the same again. */
  readonly isRepeated: boolean;
  /** The calls begin at once in place of a hold, if the run has that move. */
  readonly isTogether: boolean;
}

export interface CallSource {
  /** Each trial has data of its own, so that a violation in one does not spoil the later ones. */
  readonly isIsolated: boolean;
  /** The history is as long as its checkers can afford. */
  isFull(): boolean;
  mayBeHeld(f: string): boolean;
  /** Makes the calls that set a trial up, at the node with this position. May say what the trial is to try. */
  begin(home: number): Promise<Aim | null>;
  /** Draws the call that a trial is about, after making the calls whose results it needs. Null if there is none. */
  prepare(thread: number): Promise<What | null>;
  /**
   * Draws a call that can start at once, and that concerns the same data as `rival` if it can. Null if there is none.
   */
  draw(thread: number, rival?: Call): What | null;
  /** The same call once more. Null if the workload does not allow that. */
  repeat(call: Call, thread: number): What | null;
  /** Takes note of a call that has ended, and that overlapped no other call and no fault. */
  learn(call: Call): void;
  /** Reads what `calls` have left behind. Returns the calls that it made. */
  observe(calls: readonly Call[]): Promise<readonly Call[]>;
  /**
   * Makes further updates to the data that `calls` concerned, and reads after each. A fault or a race may leave damage
   * that no read shows, such as an entry that its index lacks. Returns the calls that it made.
   */
  followUp(calls: readonly Call[]): Promise<readonly Call[]>;
  /**
   * Returns a function that makes calls like this one, of which one has to succeed once the service has recovered. Null
   * if the definition expects the call to fail, or its operation has never succeeded.
   */
  retrier(call: Call): ((thread: number) => Promise<What>) | null;
  /** Whether the history violates a guarantee for certain. `from` is the index of the trial's first operation. */
  isViolated(from: number): Promise<boolean>;
  /** Of the keys that were used, those that the run's final reads have to read. */
  unread(keys: readonly string[]): readonly string[];
}

export const isOk = ({ completion }: Call): boolean => completion?.type === 'ok';

/**
 * Returns a function that says, after each trial, whether the whole history is to be checked. The intervals grow, so
 * that all checks together cost a few times as much as the last.
 */
export function checkSchedule(): () => boolean {
  let [trials, due] = [0, 2];
  return () => {
    if (++trials < due) return false;
    due = Math.ceil(1.6 * trials);
    return true;
  };
}

/** The end of a history, as a history of its own. */
export const since = (history: AnyHistory, from: number): readonly Operation[] =>
  history.slice(from).map((operation, index) => ({ ...operation, index }));
