/**
 * Lets a node say in words what it does for one transaction, saga or object. Messages don't show that: most of them replicate, and
 * much happens between the parts of one node. The report of a simulated run follows what a wrong answer is about.
 */

import type { Json, NodeId } from '../protocol.ts';

/** One thing that a node did. */
export type Narrated = {
  /** Such as `transaction 80`, as findings and invariants name it; or the key of an object. */
  readonly about: string;
  /** A sentence without its full stop, such as `the coordinator decides to commit`. */
  readonly text: string;
  /** The session of the client whose operation begins with this. */
  readonly session?: number;
  /** Why no correct node does this, as a clause. */
  readonly flaw?: string;
  /** The node whose message has caused it. */
  readonly from?: NodeId;
  /** Names of what it makes or rests on, such as updates. */
  readonly refers?: readonly Json[];
  /** What a read would return after it, so that a checker can tell where a copy went wrong. */
  readonly read?: Json;
  /** The value of the copy before and after it, in words. A gap between two of them is what a crash has taken. */
  readonly values?: readonly [before: string, after: string];
};

/** A node has one as `narrator` in what its `inspect` returns. */
export class Narrator {
  /** Null if nobody listens, as in campaigns. It must change nothing. */
  listener: ((narrated: Narrated) => void) | null = null;

  /** Calls `say` only if somebody listens. Null: there is nothing to say. */
  tell(say: () => Narrated | null): void {
    const narrated = this.listener === null ? null : say();
    if (narrated !== null) this.listener?.(narrated);
  }
}
