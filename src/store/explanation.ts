/** `explanation.json`: where in a simulated run its failure was caused, and how that is known. */

/** One moment of the run, and how likely the failure is when all chance from there on is drawn anew. */
export interface Likelihood {
  /** Just before this moment, in ms after the test's start. */
  readonly atMs: number;
  /** So many futures were drawn; 0 where nothing was left to chance any more. */
  readonly futures: number;
  /** In so many of them it failed in the same way. */
  readonly failed: number;
}

/** The event, or those of one moment, that made the failure so much more likely than any other. */
export interface Jump {
  readonly atMs: number;
  /** Shares of futures that fail, in [0, 1], just before it and just after. */
  readonly before: number;
  readonly after: number;
  /** What happened then, each in one line. */
  readonly events: readonly string[];
}

/** A fault of the schedule without which the failure is rarer. */
export interface FaultCause {
  readonly atMs: number;
  /** In a few words, such as `n1 killed`. */
  readonly fault: string;
  /** So many futures of the whole run were drawn without it, and in so many of them it failed in the same way. */
  readonly futures: number;
  readonly failed: number;
}

/** Where a run went wrong: what a node did, or told a client. */
export interface WrongStep {
  /**
   * `wrong`: a client was told what is not so. `lost`: what a client was told does not hold later. `seen`: nothing of that is known, and here it
   * was first seen that something is wrong; the mistake may have been made earlier.
   */
  readonly kind: 'wrong' | 'lost' | 'seen';
  readonly atMs: number;
  /** Null where nobody knows which node it was. */
  readonly node: string | null;
  /** What the node did, in one line. */
  readonly text: string;
  /** How that is known. */
  readonly why: string;
  /** The last things that led to it, each in one line; none where nothing is known of messages. */
  readonly ledTo: readonly string[];
}

/** One thing that happened; `isOwn`: not in the other run, or in another order there. */
export interface GoodRunLine {
  readonly text: string;
  readonly isOwn?: true;
}

/** The nearest run that goes well, beside the one that fails. */
export interface GoodRun {
  /** How it came about. */
  readonly how: string;
  /** The last lines that both have. */
  readonly shared: readonly string[];
  /** How they differ from there on, up to where the one went wrong. */
  readonly bad: readonly GoodRunLine[];
  readonly good: readonly GoodRunLine[];
}

export interface ExplanationRecord {
  readonly version: 1;
  /** The class of the failure, and the sentence it came with. */
  readonly failure: string;
  readonly reason: string;
  /** By time. The last is what happened in the end. */
  readonly likelihoods: readonly Likelihood[];
  /** Null where no single moment stands out: `why` says what is the case instead. */
  readonly jump: Jump | null;
  readonly why: string;
  /** By time. Runs that were explained by an earlier Clew have none. */
  readonly faults?: readonly FaultCause[];
  /** Null if no single step is wrong. Absent in explanations that an earlier version of Clew wrote. */
  readonly step?: WrongStep | null;
  /** Null if none was found. Absent in explanations that an earlier version of Clew wrote. */
  readonly good?: GoodRun | null;
  /** The transactions of PostgreSQL behind the failure, side by side in fixed columns; absent if none that overlap have to do with it. */
  readonly transactions?: string;
  /** How many runs it took. */
  readonly runs: number;
  /** The run, one line an event, in fixed columns. */
  readonly transcript: string;
}

/** The share of futures that fail. */
export const shareOf = ({ failed, futures }: Likelihood): number => (futures === 0 ? 1 : failed / futures);
