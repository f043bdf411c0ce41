/** Checkers compare values as JSON, which would merge all Maps, or `undefined` and `null`. This file keeps them apart. */

import { describeCall, type Model, type ModelOperation } from '../../checkers/models/model.ts';
import type { Json } from '../core/json.ts';
import { snapshot } from './values.ts';

/** Throws a TypeError, which begins with `what`, for a value that is not supported. */
export type Encode = (value: unknown, what: string) => Json;

const needsNoCopy = (value: unknown): value is Json =>
  value === null || typeof value === 'boolean' || (Number.isFinite(value) && !Object.is(value, -0));

/** For a user's model: a value that is not plain JSON becomes a placeholder such as `<Set[1]>`, a key of `originals`. */
export const placeholderEncoder =
  (originals: Map<Json, unknown>): Encode =>
  (value, what) => {
    if (needsNoCopy(value) || (typeof value === 'string' && !value.startsWith('<'))) return value;
    const { copy, text, isJson, bigints } = snapshot(value, what);
    if (isJson && bigints.length === 0 && typeof value !== 'string') return copy as Json;
    originals.set(`<${text}>`, copy);
    return `<${text}>`;
  };

/** For the bundled models, which compute with JSON, and call the absence of a value null. */
export const jsonEncoder =
  (model: string): Encode =>
  (value, what) => {
    if (value === undefined) return null;
    if (needsNoCopy(value) || typeof value === 'string') return value;
    const { copy, text, isJson, bigints } = snapshot(value, what);
    // As in files, a bigint is an integer that no number stands for.
    if (isJson && !bigints.some((integer) => Number.isSafeInteger(Number(integer)))) return copy as Json;
    throw new TypeError(
      `${what} is ${text.slice(0, 80)}, but the model ${model} takes only JSON, and bigints beyond 2^53: convert it to a string, a number, a list or null, or write your own model`,
    );
  };

/** `prepared` (see `prepareModel`) for an encoded history: its functions get the original values. */
export function decodingModel<State>(prepared: Model<State>, originals: ReadonlyMap<Json, unknown>): Model<State> {
  if (originals.size === 0) return prepared;
  const original = (value: Json): Json => (originals.has(value) ? (originals.get(value) as Json) : value);
  const decode = (operation: ModelOperation): ModelOperation => {
    const { f, key, input, output, outcome } = operation;
    if (!originals.has(input) && !originals.has(output)) return operation;
    return {
      f,
      key,
      input: original(input),
      output: original(output),
      outcome,
      // The search watches whether a model reads this.
      get process() {
        return operation.process;
      },
    };
  };
  const decodeAll = <Operation extends ModelOperation>(operation: Operation): Operation => ({
    ...operation,
    ...decode(operation),
  });
  const wrap = (model: Model<State>): Model<State> => {
    const { partition, describeOperation = describeCall, objection, doubt, matters, observes } = model;
    const { admits, keyAmong, among, neededAmong, explain, ofKey } = model;
    const decoding =
      <Result>(method: (operation: ModelOperation) => Result) =>
      (operation: ModelOperation): Result =>
        method.call(model, decode(operation));
    return {
      ...model,
      step: (state, operation) => model.step(state, decode(operation)),
      describeOperation: decoding(describeOperation),
      ...(partition && { partition: decoding(partition) }),
      ...(objection && { objection: decoding(objection) }),
      ...(doubt && { doubt: decoding(doubt) }),
      ...(matters && { matters: decoding(matters) }),
      ...(observes && { observes: decoding(observes) }),
      ...(admits && { admits: (state, later) => admits.call(model, state, decode(later)) }),
      ...(keyAmong && { keyAmong: (operations) => keyAmong.call(model, operations.map(decodeAll)) }),
      ...(among && { among: (operations) => wrap(among.call(model, operations.map(decodeAll))) }),
      ...(neededAmong && { neededAmong: (operations) => decoding(neededAmong.call(model, operations.map(decodeAll))) }),
      ...(explain && { explain: (failed, others) => explain.call(model, decodeAll(failed), others.map(decodeAll)) }),
      ...(ofKey && { ofKey: (key) => wrap(ofKey.call(model, key)) }),
    };
  };
  return wrap(prepared);
}
