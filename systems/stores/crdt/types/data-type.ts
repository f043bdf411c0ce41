/**
 * The interface of a CRDT (Shapiro, Preguiça, Baquero, Zawirski, "A comprehensive study of convergent and commutative
 * replicated data types", INRIA RR-7506, 2011). States form a semilattice: `merge` is commutative, associative and
 * idempotent, so replicas that have merged the same updates are equal, regardless of order and duplicates.
 *
 * All functions are pure, and states are immutable JSON.
 */

import type { Timestamp } from '../../../parts/clocks.ts';
import type { Json } from '../../../../src/definitions/protocol.ts';

/** A client's update: `f` and the fields of its value. */
export interface Update {
  readonly f: string;
  readonly value: Readonly<Record<string, Json>>;
}

/** The update can't be done in this state. */
export class Refusal {
  readonly why: string;
  constructor(why: string) {
    this.why = why;
  }
}

export interface DataType<State extends Json = Json, Operation extends Json = Json> {
  /** The initial state, and the identity of `merge`. */
  readonly empty: State;
  /**
   * Turns an update into an operation for all replicas, at the source replica: a remove lists what it observes there.
   */
  prepare(state: State, update: Update): Operation | Refusal;
  /**
   * A small state that has the operation's effect when merged (Almeida, Shoker, Baquero, "Delta state replicated data
   * types", 2018). `state` includes all earlier operations of the source replica. `at` is unique.
   */
  delta(state: State, operation: Operation, at: Timestamp): State;
  merge(one: State, other: State): State;
  /** What a client reads. */
  value(state: State): Json;
}

/** The string key for a client's value, such as an element. */
export const nameOf = (value: Json | undefined): string =>
  typeof value === 'string' ? value : JSON.stringify(value ?? null);

/** The union of two records. */
export const union = <Value>(
  one: Readonly<Record<string, Value>>,
  other: Readonly<Record<string, Value>>,
): Readonly<Record<string, Value>> => ({ ...one, ...other });

export const unknown = ({ f }: Update, known: string): Refusal =>
  new Refusal(`unknown operation "${f}" (known: ${known})`);
