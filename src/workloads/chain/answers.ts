/**
 * The operations of the `chain` workload, and their responses. Each key has its own accounts, which all start with the
 * same balance.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `transfer` | `{ id, from, to, amount }`, with a new id | the node has taken it |
 * | `read` | a number of confirmations; 0 by default | `{ transfers, balances, waiting, blockMs, power }` |
 *
 * `transfers` has the ids of the transfers with that many confirmations, in chain order, and `balances` the balances
 * after them. `waiting` has the pending transfers. `blockMs` is the target block time, and `power` each node's mining
 * power.
 */

import { fieldsOf, isFields, isList, type Fields } from '../../core/json.ts';
import type { Json } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';
import { hasWhole, isOk, listOf, readerOf, resultObjection } from '../../../checkers/data/data-checker.ts';
import type { Lottery } from './apart.ts';

/** What each account begins with. */
export const opening = 10;

export type Transfer = { readonly id: number; readonly from: string; readonly to: string; readonly amount: number };

export interface Read extends Lottery {
  readonly pair: Pair;
  readonly node: string;
  readonly confirmations: number;
  readonly transfers: readonly Json[];
  readonly waiting: readonly Json[];
  readonly balances: Fields;
}

export const isTransfer = (value: Json): value is Transfer => hasWhole(value, 'id', 'amount');

/** Parses a successful read; null for any other operation. */
export function readIn(pair: Pair): Read | null {
  const { invocation, completion } = pair;
  const answer = completion?.value ?? null;
  if (invocation.f !== 'read' || !isOk(pair) || !isFields(answer)) return null;
  const { transfers = [], waiting = [], balances = {}, blockMs, power = {} } = answer;
  return {
    pair,
    node: readerOf(pair),
    confirmations: Number(invocation.value ?? 0),
    transfers: listOf(transfers),
    waiting: listOf(waiting),
    balances: isFields(balances) ? balances : {},
    blockMs: Number(blockMs),
    power: power as Lottery['power'],
  };
}

export const readObjection = (pair: Pair): string | null =>
  pair.invocation.f === 'read'
    ? resultObjection(pair, '{ transfers, balances, waiting }', (value) => {
        const { transfers = null, waiting = [], balances = {} } = fieldsOf(value);
        return isList(transfers) && isList(waiting) && isFields(balances);
      })
    : null;
