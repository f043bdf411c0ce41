/** Models with a user's own types of inputs and outputs. Only the types differ from those of `checkers/models`. */

import {
  byKey as jsonByKey,
  withInit as jsonWithInit,
  type impossible,
  type ModelOperation as JsonOperation,
  type OwnModel,
} from '../../checkers/models/model.ts';
import { nondeterministic as jsonNondeterministic } from '../../checkers/models/nondeterministic.ts';
import type { Json } from '../core/json.ts';

/** An operation as a model sees it. If its outcome is `info`, the model must allow any output. */
export type ModelOperation<Input = Json, Output = Json> = Pick<JsonOperation, 'f' | 'key' | 'process'> & {
  readonly input: Input;
} & (
    | { readonly outcome: 'ok'; readonly output: Output }
    | { readonly outcome: 'info' | 'fail'; readonly output: null }
  );

interface TypedFields<State, Input, Output> {
  /** The state after `operation`, or `impossible`. It must not change its arguments. */
  step(state: State, operation: ModelOperation<Input, Output>): State | typeof impossible;
  /** Operations of different parts don't affect each other, and each part starts from `init`. */
  partition?(operation: ModelOperation<Input, Output>): string | null;
  describeOperation?(operation: ModelOperation<Input, Output>): string;
  objection?(operation: ModelOperation<Input, Output>): string | null;
  matters?(operation: ModelOperation<Input, Output>): boolean;
  observes?(operation: ModelOperation<Input, Output>): boolean;
  admits?(state: State, later: ModelOperation<Input, Output>): boolean;
  from?(init: Json): Model<State, Input, Output> | string;
}

/**
 * The sequential specification of a data type. `init` and `step` are enough. docs/reference/own-models.md has the other
 * fields, and the rules.
 */
export interface Model<State, Input = Json, Output = Json>
  extends TypedFields<State, Input, Output>, Omit<OwnModel<State>, keyof TypedFields<State, Input, Output>> {}

/** A model in which an operation may lead to several states. `nondeterministic` turns it into a `Model`. */
export interface NondeterministicModel<State, Input = Json, Output = Json> extends Omit<
  Model<State, Input, Output>,
  'step' | 'ofKey' | 'from' | 'admits' | 'among' | 'keyAmong'
> {
  /** All states that the operation may lead to; none if it is impossible. */
  step(state: State, operation: ModelOperation<Input, Output>): readonly State[];
  from?(init: Json): NondeterministicModel<State, Input, Output> | string;
}

/** The model whose state is the list of all states that `model` may be in. */
export const nondeterministic = jsonNondeterministic as unknown as <State, Input = Json, Output = Json>(
  model: NondeterministicModel<State, Input, Output>,
) => Model<readonly State[], Input, Output>;

/** `model` with another initial state, as its method `from` gives it. Throws a TypeError if `init` does not fit. */
export const withInit = jsonWithInit as typeof jsonWithInit &
  (<State, Input, Output>(model: Model<State, Input, Output>, init: Json) => Model<State, Input, Output>);

/** The partition of models in which operations with different `key`s don't affect each other. */
export const byKey: (operation: Pick<JsonOperation, 'key'>) => string | null = jsonByKey;
