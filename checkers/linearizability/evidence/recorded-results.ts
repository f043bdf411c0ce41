/**
 * Evidence cuts a history short, which leaves some operations without a result. A user whose calls always return may
 * have written a model that does not expect that. For such a model, these operations keep their recorded results, and
 * are merely optional.
 */

import { outcomes } from '../../../src/history/columns.ts';
import { impossible, withoutResult, type CompleteModel, type ModelOperation } from '../../models/model.ts';
import { operationAt, type Part } from '../part.ts';
import { isSameState, withOperations } from './derived-model.ts';

/** For a part in which every operation returned. Its prefixes and subsets have to go through `restoreResults`. */
export function withRecordedResults(
  model: CompleteModel<unknown>,
): CompleteModel<unknown> & { readonly keepsResults: true } {
  const recorded = (operation: ModelOperation): ModelOperation =>
    operation.outcome === 'info' ? { ...operation, process: operation.process, outcome: 'ok' } : operation;
  return { ...withOperations(model, recorded), keepsResults: true };
}

export const keepsResults = (model: CompleteModel<unknown>): boolean => 'keepsResults' in model;

/** Gives the operations of unknown outcome their recorded results, in place. */
export function restoreResults({ count, row, output, outcome, columns }: Part): void {
  for (let place = 0; place < count; place++) {
    if (outcome[place] === outcomes.info) output[place] = columns.output[row[place] as number] as number;
  }
}

/**
 * Whether `model` throws, or computes another state, if an operation lacks its result. It tries the steps of `order`, a
 * linearization of `part`, and the operations `others` in the states of that order.
 */
export function needsResults(
  model: CompleteModel<unknown>,
  part: Part,
  order: Int32Array,
  others: readonly ModelOperation[],
): boolean {
  const without = (state: unknown, operation: ModelOperation): unknown => model.step(state, withoutResult(operation));
  const differs = (state: unknown, operation: ModelOperation): boolean => {
    const [expected, found] = [model.step(state, operation), without(state, operation)];
    // An operation that is impossible without its result is left out, which leaves the state as it is.
    return expected !== impossible && !isSameState(model, expected, found === impossible ? state : found);
  };
  const recorded = withRecordedResults(model);
  const states = [model.init];
  try {
    for (const place of order) {
      const operation = operationAt(part, place);
      if (operation.outcome !== 'fail' && differs(states.at(-1), { ...operation, outcome: 'ok' })) return true;
      states.push(recorded.step(states.at(-1), operation));
    }
    return others.some(
      (one) =>
        states.some((state) => differs(state, one)) || states.every((state) => without(state, one) === impossible),
    );
  } catch {
    return true;
  }
}
