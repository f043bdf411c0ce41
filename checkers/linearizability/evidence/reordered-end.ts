/**
 * Tries to refute a violation that is too long for the plain search, and has no short counterexample. A search that prunes
 * wrongly most often misses an order of the operations just before the point where it gets stuck. So the plain search
 * begins late in a valid order of the history before the failure, and tries all orders of the rest. If it finds none, that
 * confirms nothing, since the beginning may have other orders too.
 */

import { impossible, type CompleteModel } from '../../models/model.ts';
import { confirmViolation, type Confirmation } from '../confirm.ts';
import { subPart } from '../part.ts';
import { boundsOf } from '../timeout-bounds.ts';
import { stateAfter, type Order } from './orders.ts';
import type { FailingPrefix } from './prefix.ts';

/** How many of the last steps are reordered. */
const reorderedSteps = 32;

/** `order` is valid for the history before the failure of `prefix`. */
export function refuteByReorderedEnd(model: CompleteModel<unknown>, prefix: FailingPrefix, order: Order): Confirmation {
  const { part, failed } = prefix;
  // The rest would not know how many timed-out calls have taken effect before it.
  if (boundsOf(part) !== undefined) return { kind: 'undecided' };
  const rows = order.places.map((place) => order.part.row[place] as number);
  // The order has the failed operation without its result.
  const stepOfFailed = rows.indexOf(part.row[failed] as number);
  const fixedSteps = Math.min(Math.max(0, rows.length - reorderedSteps), stepOfFailed < 0 ? Infinity : stepOfFailed);
  const init = stateAfter(model, order.part, order.places.subarray(0, fixedSteps), model.init);
  if (init === impossible) return { kind: 'undecided' };
  const fixedRows = new Set(rows.subarray(0, fixedSteps));
  const rest = [...part.row.keys()].filter((place) => !fixedRows.has(part.row[place] as number));
  const found = confirmViolation(model, subPart(part, rest), init);
  return found.kind === 'refuted' ? found : { kind: 'undecided' };
}
