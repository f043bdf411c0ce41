/**
 * Lets a node log what it does for one transaction, saga or object. Messages don't show that: most of them only
 * replicate, and much happens between the parts of one node. The report of a simulated run shows the entries that
 * concern a wrong result.
 */

import type { Json, NodeId } from '../../src/definitions/protocol.ts';

/** One thing that a node did. */
export type Narrated = {
  /** Such as `transaction 80`, as findings and invariants name it; or the key of an object. */
  readonly about: string;
  /** A sentence without its full stop, such as `the coordinator decides to commit`. */
  readonly text: string;
  /** The session of the client whose operation begins with this. */
  readonly session?: number;
  /** Why this is a bug, as a clause; absent if a correct node would do the same. */
  readonly flaw?: string;
  /** More such clauses. The report quotes the one that concerns the violation. */
  readonly otherFlaws?: readonly string[];
  /** The node whose message caused it. */
  readonly from?: NodeId;
  /** The names of what it creates or depends on, such as updates. */
  readonly refers?: readonly Json[];
  /** What a read would return after it, so that a checker can tell where a copy went wrong. */
  readonly read?: Json;
  /** The replica's formatted value before and after it. A gap between consecutive entries shows what a crash lost. */
  readonly values?: readonly [before: string, after: string];
};

/** A node exposes one as `narrator` in the result of its `inspect`. */
export class Narrator {
  /** Null if there is no listener, as in campaigns. The listener must not change any state. */
  listener: ((narrated: Narrated) => void) | null = null;

  /** Calls `say` only if there is a listener. It returns null if there is nothing to log. */
  tell(say: () => Narrated | null): void {
    const narrated = this.listener === null ? null : say();
    if (narrated !== null) this.listener?.(narrated);
  }
}
