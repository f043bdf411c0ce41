/** Evidence for a part whose positions were permuted within the ticks of a coarse clock. */

import { NEVER } from '../../../src/history/columns.ts';
import { guessedTicks, knownPositions } from '../../../src/history/ties.ts';
import type { CompleteModel, Explanation, TimedOperation } from '../../models/model.ts';
import type { Part } from '../part.ts';
import { callsOf, historyPositions } from '../ties.ts';
import type { Failure } from '../verdict.ts';

/** `model.explain`, which compares positions. They are arranged to show the order of the failed operation's client. */
export function explainInKnownOrder(
  model: CompleteModel<unknown>,
  part: Part,
  failed: TimedOperation,
  others: readonly TimedOperation[],
): Explanation | null {
  if (part.predecessor === undefined || model.explain === undefined) return model.explain?.(failed, others) ?? null;
  const calls = callsOf(part);
  const inHistory = historyPositions(part);
  // The expiry of a lease may have the position of an earlier place.
  const places = new Map(Array.from(calls.invoked, (position, place) => [position, place] as const).reverse());
  const process = calls.process[places.get(inHistory(failed.invoked)) as number] as number;
  const { invoked, completed } = knownPositions(calls, [...guessedTicks(calls)], new Set([process]));
  const originals = new Map<number, TimedOperation>();
  const move = (operation: TimedOperation): TimedOperation => {
    const place = places.get(inHistory(operation.invoked)) as number;
    originals.set(invoked[place] as number, operation);
    const end = operation.completed === Infinity ? Infinity : (completed[place] as number);
    return { ...operation, invoked: invoked[place] as number, completed: end };
  };
  const last = move(failed);
  // A model expects that nothing was invoked after the failure. Only the client's own later calls can be.
  const earlier = others.map(move).filter((other) => other.invoked < last.completed);
  const found = model.explain(
    last,
    earlier.sort((a, b) => a.invoked - b.invoked),
  );
  return found && { ...found, witnesses: found.witnesses.map((one) => originals.get(one.invoked) ?? one) };
}

/** The length of the shortest prefix of the history that has the events of these places of a part. */
export function lengthInHistory({ row, returned, columns }: Part, places: Iterable<number>): number {
  let last = -1;
  for (const place of places)
    last = Math.max(
      last,
      (returned[place] === NEVER ? columns.invoked : columns.completed)[row[place] as number] as number,
    );
  return last + 1;
}

/** Translates the positions of `failure` from those of `part`, its failing prefix, to those of the history. */
export function failureInHistory(part: Part, failure: Failure): Failure {
  if (part.columns.concurrentTies !== true) return failure;
  const at = historyPositions(part);
  return {
    ...failure,
    invocation: at(failure.invocation),
    completion: at(failure.completion),
    prefix: { ...failure.prefix, positions: lengthInHistory(part, part.row.keys()) },
    paths: failure.paths.map(({ order, state }) => ({ order: order.map(at), state })),
    around: failure.around.map(at).sort((a, b) => a - b),
  };
}
