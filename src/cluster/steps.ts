/** A run as a list of explicit steps: each is one event at one node, and nothing else happens. */

import type { Json, NodeId, Request } from '../definitions/protocol.ts';

/** One event at `node`. */
export type Step = {
  readonly node: NodeId;
  /**
   * `lost`: the power fails before this step's writes are synced, and the node restarts. `slow`: writes from now on are
   * synced by a later step. Absent: writes are synced at once.
   */
  readonly disk?: 'lost' | 'slow';
} & StepKind;

type StepKind =
  /** A `message` that `from` sent earlier arrives. It may arrive more than once. */
  | { readonly what: 'message'; readonly from: NodeId; readonly message: Json }
  /** The earliest timer fires, and all that are due up to `passMs` later. */
  | { readonly what: 'timer'; readonly passMs?: number }
  /** This much time passes at the node, but at most until its next timer. */
  | { readonly what: 'wait'; readonly passMs: number }
  /** The slow disk has synced everything. */
  | { readonly what: 'synced' }
  /** The node loses power, and restarts. */
  | { readonly what: 'crash' }
  | { readonly what: 'request'; readonly client: string; readonly request: Request };

export type RequestStep = Extract<Step, { readonly what: 'request' }>;

/** Is notified of steps as they happen. */
export interface StepObserver {
  /** A client sends a request, which the node receives within the step. */
  ask(step: RequestStep): void;
  /** The node begins or ends a crash. */
  crash(node: NodeId, begins: boolean): void;
  /** A step is impossible in this run, and is skipped. The code may have changed since the step was recorded. */
  missed(why: string): void;
}

/** Plays the steps, one every `stepMs`. */
export type PlaySteps = (steps: readonly Step[], observer: StepObserver) => Promise<void>;

/** In ms: long enough for everything that one step causes at its node. */
export const stepMs = 1;
