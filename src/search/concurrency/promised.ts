/** Reuses a service's operations and model class to test an in-process object that has the same methods. */

import * as fc from 'fast-check';
import type { Model, ModelOperation } from '../../../checkers/models/model.ts';
import type { DefinedSystem } from '../../definitions/define.ts';
import type { CallResponse } from '../../definitions/operations/client.ts';
import {
  type AnswerOf,
  type AnyPromises,
  type GivenTo,
  type MethodsOf,
} from '../../definitions/operations/promises.ts';
import type { ResultOf } from '../../definitions/operations/helpers.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { Json } from '../../core/json.ts';
import { parseInvocation } from '../../workloads/service/calls.ts';
import { withAnswers } from '../../workloads/service/earlier-answers.ts';
import { userModel } from '../../workloads/service/model.ts';
import type { ConcurrentOperation } from './concurrency-options.ts';
import { valueText } from './value-text.ts';

/** An object with the methods of the class, which may be asynchronous. */
export type PromisedObject<Model> = {
  readonly [Name in MethodsOf<Model>]: (
    ...given: GivenTo<Model[Name]>
  ) => AnswerOf<Model[Name]> | Promise<AnswerOf<Model[Name]>>;
};

/** The operations and the model that `promised` derives from a model class. */
export interface Promised<Subject> {
  readonly operations: Readonly<Record<string, ConcurrentOperation<Subject>>>;
  readonly model: Model<unknown>;
}

/** A completion's value in the history: the actual arguments, and the response. */
interface Called {
  readonly args: readonly Json[];
  readonly heard: CallResponse;
}

/**
 * Returns the options that `assertConcurrent` needs besides `create`. `system` is the result of `defineSystem`, or an object with
 * `operations` and `promise`. A throw of the object is a refusal, as in the class.
 */
export function promised<Model>(
  system: DefinedSystem<Model> | { readonly operations: object; readonly promise: new () => Model },
): Promised<PromisedObject<Model>> {
  const promises = ('promises' in system ? system.promises : system) as AnyPromises | undefined;
  if (promises === undefined)
    throw new UsageError('promised() needs a system that defines "operations", and a class as its "promise"');
  /** The earlier results of each object, by method. */
  const answers = new WeakMap<object, Map<string, unknown[]>>();
  const operations = Object.entries(promises.operations).map(([name, { arguments: drawn = [], weight }]) => {
    const operation: ConcurrentOperation<PromisedObject<Model>> = {
      arguments: drawn,
      ...(weight === undefined ? {} : { weight }),
      input: (...args) => ({ n: 0, args: args as readonly Json[], user: '' }),
      output: (result) => JSON.parse(JSON.stringify(result)) as Json,
      async call(subject, ...given) {
        const known = answers.getOrInsertComputed(subject, () => new Map());
        const earlier = ({ $resultOf: f, pick }: ResultOf) => {
          const all = known.get(f) ?? ['none'];
          return { answer: all[Math.floor(all.length * pick)] };
        };
        const args = given.map((value) => withAnswers(value, earlier).resolved);
        const method = (subject as Readonly<Record<string, (...given: readonly unknown[]) => unknown>>)[name];
        if (typeof method !== 'function') throw new UsageError(`the object has no method "${name}"`);
        try {
          const answer: unknown = await method.apply(subject, args);
          known.set(name, [...(known.get(name) ?? []), answer]);
          return called(args, { answer: (answer ?? null) as never }, () => valueText(answer));
        } catch (thrown) {
          return called(args, { refused: messageOf(thrown) }, () => `a refusal (${messageOf(thrown)})`);
        }
      },
    };
    return [name, operation] as const;
  });
  return { operations: Object.fromEntries(operations), model: withArguments(userModel(promises)) };
}

/** A counterexample prints only the response. */
const called = (args: readonly unknown[], heard: CallResponse, text: () => string) => ({
  args,
  heard,
  [fc.toStringMethod]: text,
});

/**
 * Arguments that refer to earlier results are resolved only at the call, so the model takes them from the completion.
 */
function withArguments<State>(model: Model<State>): Model<State> {
  const plain = (operation: ModelOperation): ModelOperation => {
    if (operation.outcome !== 'ok') return operation;
    const { args, heard } = operation.output as unknown as Called;
    return { ...operation, input: { ...parseInvocation(operation.input), args }, output: heard };
  };
  return {
    ...model,
    step: (state, operation) => model.step(state, plain(operation)),
    describeOperation: (operation) => model.describeOperation?.(plain(operation)) ?? '',
  };
}
