/** What became of the assertions inside the programs of a run. Clusters collect it, and a checker judges it. */

/** `Reachable` is a `sometimes` whose condition is always true. */
export type AssertionType = 'always' | 'always-or-unreachable' | 'unreachable' | 'sometimes';

/** Only a `sometimes` can be false without a violation. A disk error excuses a violation. */
export type AssertionResult = { readonly name: string; readonly type: AssertionType } & (
  | { readonly outcome: 'declared' | 'false' | 'true' }
  | { readonly outcome: 'excused' | 'violated'; readonly violation: string }
);

/** The ways in which an assertion can go unnoticed. */
export type AssertionLoss = 'unreadable' | 'overwritten' | 'malformed' | 'surplus';

export interface AssertionResults {
  readonly assertions: readonly AssertionResult[];
  /** The first case of each, as a clause. */
  readonly losses: Readonly<Partial<Record<AssertionLoss, string>>>;
}
