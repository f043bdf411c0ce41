/** Recognises a `put` that returns the value it replaced, as that of Java's maps does. */

import { canonical, equal } from '../../src/core/json.ts';
import { outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import type { Json } from '../../src/history/operation.ts';
import { bundled, operationReader, type Model, type ModelOperation } from './model.ts';
import { changeDoubt, kvCalls } from './vocabulary.ts';

const isPut = ({ f }: ModelOperation): boolean => kvCalls.of(f) === 'put';

/**
 * Whether the results of puts are previous values. They could also be versions or counts, so each has to be a value of
 * its key, and some put has to return the initial one. Otherwise the results stay unexplained, and there is no verdict.
 */
export function putsReturnPrevious(model: Model<Json>, columns: HistoryColumns): boolean {
  const { count, names, f, input, output, outcome } = columns;
  if (columns.ignoresUpdateResults === true) return false;
  const isPutName = names.map((name) => kvCalls.of(name) === 'put');
  const view = operationReader(columns);
  const answered: ModelOperation[] = [];
  for (let row = 0; row < count; row++) {
    const isEcho = input[row] === output[row];
    if (isPutName[f[row] as number] === true && outcome[row] === outcomes.ok && !isEcho) answered.push(view(row));
  }
  if (answered.every((put) => changeDoubt(put) === null)) return false;
  const written = new Set(
    Array.from({ length: count }, (_, row) => view(row)).map((one) => canonical([one.key, one.input])),
  );
  const isInitial = (put: ModelOperation): boolean => equal(put.output, (model.ofKey?.(put.key) ?? model).init);
  const isValue = (put: ModelOperation): boolean =>
    put.output === null || isInitial(put) || written.has(canonical([put.key, put.output]));
  return answered.some(isInitial) && answered.every(isValue);
}

/** The store `model`, for which a put is a `get-and-put`. A result that repeats the argument may be an echo, and proves nothing. */
export function withPreviousValues<State>(model: Model<State>): Model<State> {
  const meant = (operation: ModelOperation): ModelOperation =>
    isPut(operation) && operation.outcome === 'ok' && !equal(operation.input, operation.output)
      ? { ...operation, f: 'get-and-put' }
      : operation;
  const { among: _among, neededAmong: _neededAmong, ...rest } = model;
  return bundled({
    ...rest,
    doubt: (operation) => model.doubt?.(meant(operation)) ?? null,
    step: (state, operation) => model.step(state, meant(operation)),
    describeOperation: (operation) => model.describeOperation?.(meant(operation)) ?? operation.f,
  });
}
