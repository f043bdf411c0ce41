/**
 * A replica's log: a checkpoint of the state, and the operations since then (section 5.1). It lives only in memory and
 * is sent to other replicas in full, so it must stay bounded.
 */

import type { Json } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';

/** An operation and the view that ordered it. View and op-number form a viewstamp (Oki and Liskov 1988). */
export type Operation = { readonly view: number; readonly command: Command };

/** The state after the first `op` operations. */
export type Checkpoint = { readonly op: number; readonly state: Json };

/** A log as it is sent. */
export type SavedLog = { readonly checkpoint: Checkpoint; readonly operations: readonly Operation[] };

export class OperationLog {
  #checkpoint: Checkpoint = { op: 0, state: null };
  /** Operations up to this one are only in the checkpoint. */
  #first = 0;
  #operations: Operation[] = [];

  /** The op-number of the latest operation. */
  get op(): number {
    return this.#first + this.#operations.length;
  }

  get first(): number {
    return this.#first;
  }

  get checkpoint(): Checkpoint {
    return this.#checkpoint;
  }

  at(op: number): Operation | undefined {
    return this.#operations[op - this.#first - 1];
  }

  /** At most `count` operations after `op`, which must not be before `first`. */
  after(op: number, count = Infinity): readonly Operation[] {
    const from = op - this.#first;
    return this.#operations.slice(from, from + count);
  }

  add(operation: Operation): void {
    this.#operations.push(operation);
  }

  /** Takes a checkpoint. Operations since the previous one are kept for replicas that lag a little. */
  take(checkpoint: Checkpoint): void {
    this.#operations.splice(0, this.#checkpoint.op - this.#first);
    this.#first = this.#checkpoint.op;
    this.#checkpoint = checkpoint;
  }

  save(): SavedLog {
    return { checkpoint: this.#checkpoint, operations: this.after(this.#checkpoint.op) };
  }

  replace({ checkpoint, operations }: SavedLog): void {
    this.#checkpoint = checkpoint;
    this.#first = checkpoint.op;
    this.#operations = [...operations];
  }

  /** Drops the operations after `op`. */
  cut(op: number): void {
    this.#operations.length = Math.min(this.#operations.length, op - this.#first);
  }
}

export const lastOp = ({ checkpoint, operations }: SavedLog): number => checkpoint.op + operations.length;
