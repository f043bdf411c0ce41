/** `explanation.json`: the result of `clew explain`, which finds where in a simulated run its failure was caused. */

/** One moment of the run, and how likely the failure is if the PRNG is reseeded from there on. */
export interface Likelihood {
  /** Just before this moment, in ms after the test's start. */
  readonly atMs: number;
  /** How many continuations ("futures") were sampled; 0 if no random choice was left. */
  readonly futures: number;
  /** How many of them failed in the same way. */
  readonly failed: number;
}

/** The event, or the events of one moment, that raised the likelihood of the failure most. */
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
  /** How many reruns were sampled without the fault, and how many of them failed in the same way. */
  readonly futures: number;
  readonly failed: number;
}

/** The step at which a run went wrong: an action of a node, or its response to a client. */
export interface WrongStep {
  /**
   * `wrong`: a client got an incorrect response. `lost`: a response was contradicted later. `seen`: neither is known,
   * and this is where the violation first showed; the mistake may be earlier.
   */
  readonly kind: 'wrong' | 'lost' | 'seen';
  readonly atMs: number;
  /** Null if the node is unknown. */
  readonly node: string | null;
  /** What the node did, in one line. */
  readonly text: string;
  /** How that is known. */
  readonly why: string;
  /** The last events that led to it, one line each; empty if messages were not recorded. */
  readonly ledTo: readonly string[];
}

/** One thing that happened; `isOwn`: not in the other run, or in another order there. */
export interface GoodRunLine {
  readonly text: string;
  readonly isOwn?: true;
}

/** The closest passing run, compared with the failing one. */
export interface GoodRun {
  /** How it was derived from the failing run. */
  readonly how: string;
  /** The last lines that both runs share. */
  readonly shared: readonly string[];
  /** The lines of each run from there on, up to the violation. */
  readonly bad: readonly GoodRunLine[];
  readonly good: readonly GoodRunLine[];
}

export interface ExplanationRecord {
  readonly version: 1;
  /** The failure class and its reason. */
  readonly failure: string;
  readonly reason: string;
  /** In chronological order. The last is the end of the run. */
  readonly likelihoods: readonly Likelihood[];
  /** Null if no single moment stands out; `why` then explains that. */
  readonly jump: Jump | null;
  readonly why: string;
  /** By time. Runs that were explained by an earlier Clew have none. */
  readonly faults?: readonly FaultCause[];
  /** Null if no single step is wrong. Absent if it was not searched for. */
  readonly step?: WrongStep | null;
  /** Null if none was found. Absent if it was not searched for. */
  readonly good?: GoodRun | null;
  /** The overlapping PostgreSQL transactions behind the failure, as a text table; absent if there are none. */
  readonly transactions?: string;
  /** The report's "What led to it", as lines. A stored explanation may have lines of the transcript instead, or nothing. */
  readonly outline?: readonly string[];
  /** How many runs it took. */
  readonly runs: number;
  /** The run, one line an event, in fixed columns. */
  readonly transcript: string;
}

/** The share of futures that fail. */
export const shareOf = ({ failed, futures }: Likelihood): number => (futures === 0 ? 1 : failed / futures);
