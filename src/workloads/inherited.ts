/** The types of the operations that a workload inherits with `extends`. */

import type { Json } from '../definitions/protocol.ts';
import type { MicroOperation, RowOperation, Transfer } from '../definitions/server.ts';

/**
 * An operation of a bundled workload. A client returns a `Returned`, and the history has an `Output`.
 * @inline
 */
interface Inherited<Input, Output, Returned> {
  readonly kind: 'read' | 'update';
  readonly types?: { readonly input: Input; readonly output: Output; readonly returned: Returned };
}

/** @inline */
type Reading<Value> = Inherited<null, Value | null, Value | null | undefined>;
/** @inline */
type Updating<Input> = Inherited<Input, Input, unknown>;
/** @inline */
type Transaction<Step> = { readonly txn: Inherited<readonly Step[], readonly Step[], Json> };
/** @inline */
type Registers = { readonly read: Reading<number>; readonly write: Updating<number> };
/** @inline */
type Sets = { readonly read: Reading<readonly number[]>; readonly add: Updating<number> };
/** @inline */
type Lists = { readonly read: Reading<readonly number[]>; readonly append: Updating<number> };

/** By the name of a bundled workload, its operations. Those of the other workloads take and return any JSON. */
export interface InheritedOperations {
  readonly register: Registers & {
    readonly cas: Inherited<[from: number, to: number], [from: number, to: number], boolean>;
  };
  readonly set: Sets;
  readonly append: Lists;
  readonly counter: { readonly read: Reading<number>; readonly increment: Updating<number> };
  readonly queue: { readonly enqueue: Updating<number>; readonly dequeue: Reading<number> };
  readonly 'unique-ids': { readonly generate: Inherited<null, Json, Json> };
  readonly 'register-sessions': Registers;
  readonly 'set-sessions': Sets;
  readonly 'append-sessions': Lists;
  readonly bank: Transaction<MicroOperation> & { readonly transfer: Inherited<Transfer, Transfer, boolean> };
  readonly 'long-fork': Transaction<MicroOperation>;
  readonly 'txn-list-append': Transaction<MicroOperation>;
  readonly 'txn-rw-register': Transaction<MicroOperation>;
  readonly 'txn-repeated-values': Transaction<MicroOperation>;
  readonly 'txn-predicate': Transaction<RowOperation>;
}

/**
 * A client may have a method for any of these operations.
 * @inline
 */
export type InheritedMethods<Operations> = {
  readonly [Name in keyof Operations]?: Operations[Name] extends Inherited<infer Input, unknown, infer Returned>
    ? (call: { readonly key: string; readonly input: Input }) => Promise<Returned>
    : never;
};
