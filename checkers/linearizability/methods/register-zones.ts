/**
 * Decides registers with distinct values: each is written at most once, and none equals the initial value. It handles
 * reads, writes, successful and failed compare-and-set, and operations of unknown outcome. `register/chains.ts` argues
 * why it is correct. A value may be written several times if no operation observed it. If reads did observe it, they
 * are placed like a failed compare-and-set (`register/settle.ts`), within a work limit.
 */

import type { Json } from '../../../src/history/operation.ts';
import type { CompleteModel } from '../../models/model.ts';
import { registerCalls, kvCalls } from '../../models/vocabulary.ts';
import type { Method, MethodAnswer } from '../method.ts';
import type { Part } from '../part.ts';
import { registerOperations, type RegisterCall, sources } from './register/operations.ts';
import { asItWas, selector, selectorOf, type Selector } from './register/selection.ts';
import { settle } from './register/settle.ts';
import { rearranged } from './register/ties.ts';
import { respectsOrder } from '../ties.ts';

export const registerZones: Method = {
  name: 'register-zones',
  decide: (model, part) => decideRegister(model, part, registerCalls.known),
};

/** Larger parts have too many concurrent operations for the return-by-return selector. */
const followedMax = 200;

/** `callOf` is as for `registerOperations`. */
function decideRegister(
  model: CompleteModel<unknown>,
  part: Part,
  callOf: (f: string) => RegisterCall | null,
): MethodAnswer {
  const operations = registerOperations(part, model.init as Json, callOf);
  if (operations === null) return inapplicable('it has operations that a register does not have');
  const { predecessor, ...relaxed } = part;
  const isPossible = (): boolean | null =>
    part.count > followedMax ? null : selectorOf(relaxed, operations)(new Uint8Array(part.count).fill(asItWas));
  const found = sources(operations);
  const settled = settle(operations, found, isPossible);
  if (settled.kind === 'valid' && predecessor !== undefined) {
    const order = rearranged(operations, predecessor, settled.witness());
    if (respectsOrder(part, order)) return { kind: 'valid', witness: () => order };
    return found.unassigned.length === 0
      ? { kind: 'invalid' }
      : inapplicable('equal times leave open which write was seen');
  }
  if (settled.kind !== 'open') return settled;
  return inapplicable('some operations do not report the value they saw, and it would take too long to infer it');
}

const inapplicable = (why: string): MethodAnswer => ({ kind: 'inapplicable', why });

// A key of a key-value store to which nothing is appended: a register, in which a delete writes absent.

const meanings = { get: 'read', put: 'write', cas: 'cas', delete: 'delete', append: null } as const;

export const kvRegisters: Method = {
  name: 'kv-registers',
  decide: (model, part) => decideRegister(model, part, (f): RegisterCall | null => meanings[kvCalls.known(f)]),
};

/** A fast decider for many queries about subsets of the operations on a register or key; null for other families. */
export function registerSelector(model: CompleteModel<unknown>, part: Part): Selector | null {
  if (part.predecessor !== undefined) return null;
  if (model.family === 'register') return selector(part, model.init as Json, registerCalls.known);
  return model.family === 'kv' ? selector(part, model.init as Json, (f) => meanings[kvCalls.known(f)]) : null;
}
