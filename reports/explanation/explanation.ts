/** The few steps that led to a violation. The banner's cause, the diagram, the list and the plain text are views of this record. */

import type { ViolationSubject } from '../../src/history/violation-subject.ts';

export interface ExplanationStep {
  readonly kind: 'step' | 'operation' | 'leader' | 'fault' | 'down' | 'up' | 'violation';
  /** Since the start of the test. For an operation, its invocation, or when its node handled it if a trace shows that. */
  readonly ns: number;
  /** The operation's invocation, if other steps lie between that and `ns`. */
  readonly invokedNs?: number;
  /** When an operation completed, or a fault ended. */
  readonly untilNs?: number;
  /** Null if the step concerns no single node. */
  readonly node: string | null;
  /** One to three words, for the diagram. */
  readonly label: string;
  /** One sentence about the subject, of about 14 words, without raw JSON or bare hashes. Views state the node beside it. */
  readonly text: string;
  /** Payloads, states and log lines. The page folds them. */
  readonly details: readonly string[];
}

/** A message. `from` and `to` are indices of steps; `lostAt` is the node that the message did not reach. */
export interface ExplanationLink {
  readonly from: number;
  readonly to: number | { readonly lostAt: string };
  readonly label?: string;
}

export interface Explanation {
  readonly subject: ViolationSubject;
  /** A few sentences on what the steps show: the cause as far as it is known, or else who responded. */
  readonly cause?: string;
  /** Sorted by `ns`. Views number them from 1. */
  readonly steps: readonly ExplanationStep[];
  readonly links: readonly ExplanationLink[];
  /** Limits of the evidence, as sentences. */
  readonly notes: readonly string[];
  /** The index of the step at which it went wrong; absent unless the evidence shows that. */
  readonly damage?: number;
  /** Its steps are the story of a key, which has the operations that matter. */
  readonly isKeyStory?: true;
  /** Where a debugger sees the `damage` happen. */
  readonly focus?: { readonly node: string; readonly ns: number };
}
