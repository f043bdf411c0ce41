export interface Violation {
  /** The name of the invariant or checker, or of the error with which a node has crashed. */
  readonly check: string;
  /** A sentence for the user. */
  readonly why: string;
}

export const violationOf = (check: string, reason: string): Violation => ({ check, why: `${check}: ${reason}` });
