/** Interprets the probes `role` and `term` of a node. */

/** Whether a node of this role leads the others: Raft's leader, the primary of a view. */
export const isLeading = (role: unknown): boolean => role === 'leader' || role === 'primary';

/** What systems call the number that grows with each leader. */
export const termProbes: ReadonlySet<string> = new Set(['term', 'view', 'epoch', 'ballot']);

/** Consecutive polls of one process that gave the same role and term. A single poll ends before it begins. */
export interface PolledRole {
  readonly node: string;
  readonly role: string;
  readonly term: number | null;
  /** When the first of them returned. */
  readonly fromMs: number;
  /** When the last of them was sent. */
  readonly toMs: number;
}

/** The probe for an exit that the definition expects, after which the node is restarted. */
export const restartProbe = 'exited on purpose';

/** The probe for a node's first start with the other version. Its detail is `old` or `new`. */
export const versionProbe = 'changed its version';

/** The probe for the end of a call of `restartGroup`. Its detail is the error, or null. */
export const groupRestartProbe = 'restarted its group';

/** A Byzantine node that has each kind of its system in turn. A kind of the system's own with this name takes its place. */
export const mixedKind = 'mixed';
