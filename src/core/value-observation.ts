/** Where the bytes of a value were seen. */

import type { Json } from './json.ts';

export const observedActions = [
  // The node's program got it from `peer`, or passed it to a socket for `peer`. A sent value may never arrive.
  'receive',
  'send',
  // `file` has a new copy. Stores to a mapped file show only at its next sync, or at the program's end.
  'write',
  // It has become durable in `file`, by a sync or by the kernel's write-back.
  'sync',
  // A program read it from `file`, which has had it since before the node's restart. Reads of a mapped file don't show.
  'read',
  // `file`, which has it, was called `from` before.
  'rename',
  // After these five, `file` no longer has it. `replace`: the file `from`, which lacks it, was renamed over it. `lost`: by a power cut.
  'overwrite',
  'truncate',
  'remove',
  'replace',
  'lost',
  // A power cut has undone its removal from `file`.
  'restored',
  // On a real cluster: a kept data file, or a log, has it after the run.
  'stored',
  'logged',
] as const;

export type ObservedAction = (typeof observedActions)[number];

export interface ValueObservation {
  /** Since the test started. Absent for kept files and logs. */
  readonly ns?: number;
  readonly node: string;
  readonly action: ObservedAction;
  /** Another machine, or `clients`. */
  readonly peer?: string;
  /** Relative to the node's directory if it is inside. A kept file is relative to the run's directory. */
  readonly file?: string;
  readonly from?: string;
  readonly values: readonly Json[];
  /** Where `file` has lost the values: no other file of the node is known to have them. */
  readonly isLastCopy?: true;
  /** These two are present where bytes were moved or found. */
  readonly encoding?: string;
  /** The printable bytes around the first value, with `·` for others, and with secrets masked. */
  readonly excerpt?: string;
}
