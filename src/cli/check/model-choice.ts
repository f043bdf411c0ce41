/** The model that `--model` and `--init` choose. */

import { prepareCheck, type Preparation } from '../../../checkers/linearizability/prepare.ts';
import { describeCall, isBundled, withInit, type Model } from '../../../checkers/models/model.ts';
import type { ModelName } from '../../../checkers/models/names.ts';
import { UsageError } from '../../core/errors.ts';
import { messageWithPlace, placeOf } from '../../core/user-code.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import type { Json } from '../../history/operation.ts';

/** A bundled model, or a user's module as `loadModel` takes it. Threads can't pass functions, so each loads the model. */
export type ModelChoice = ({ readonly name: ModelName } | { readonly module: string }) & {
  /** As `withInit` takes it, or an object with such a value for each key; absent: the model's own. */
  readonly init?: Json;
};

/** A dynamic import is slow even when it is cached, and there may be thousands of histories. */
const loaded = new Map<string, Model<unknown>>();

/** The model without `init`. Throws a UsageError for a module that has no model. */
export async function loadChoice(choice: ModelChoice): Promise<Model<unknown>> {
  const id = 'module' in choice ? choice.module : choice.name;
  const model = loaded.get(id) ?? (await importModel(choice));
  loaded.set(id, model);
  return model;
}

async function importModel(choice: ModelChoice): Promise<Model<unknown>> {
  if ('module' in choice) return (await import('./model-file.ts')).loadModel(choice.module);
  // Most histories are of a register, so avoid loading all other models for them.
  if (choice.name === 'register' || choice.name === 'cas-register')
    return (await import('../../../checkers/models/register.ts')).register;
  return (await import('../../../checkers/models/index.ts')).models[choice.name];
}

/** The model in its initial state. */
export async function initialModel(choice: ModelChoice, columns: HistoryColumns): Promise<Model<unknown>> {
  const model = await loadChoice(choice);
  const { init } = choice;
  if (init === undefined) return model;
  if ('module' in choice && model.from === undefined) {
    throw new UsageError(
      `the model ${choice.module} takes no initial value: give it a method such as from(init) { return { ...this, init }; }`,
    );
  }
  // One state covers all keys, so the model itself interprets the keys of an object.
  const hasOneState = 'module' in choice ? model.partition === undefined : choice.name === 'multi-register';
  if (hasOneState) return withInit(model, init);
  const { initFor, startingFrom } = await import('../../../checkers/models/init.ts');
  return startingFrom(model, initFor(init, columns));
}

/** `prepareCheck` with the chosen model. If a user's `step` throws, the error is a UsageError that names the operation. */
export async function prepareChoice(choice: ModelChoice, given: HistoryColumns): Promise<Preparation> {
  const initial = await initialModel(choice, given);
  const { model, columns } = prepareCheck(initial, given);
  if (!('module' in choice) || isBundled(initial)) return { model, columns };
  const step: typeof model.step = (state, operation) => {
    try {
      return model.step(state, operation);
    } catch (thrown) {
      // The checker's own errors pass through `step` too.
      if (thrown instanceof Error && placeOf(thrown) === null) throw thrown;
      const note = operation.outcome === 'info' ? ', whose outcome is unknown and whose output is null' : '';
      const what = `the step of ${choice.module} threw for ${describeCall(operation)}${note}`;
      throw new UsageError(`${what}: ${messageWithPlace(thrown)}`, { cause: thrown });
    }
  };
  return { model: { ...model, step }, columns };
}

/** Turns an error from the user's code into a UsageError. In a check, the only such code is the model. */
export function asModelError(thrown: unknown, choice: ModelChoice | undefined): unknown {
  if (choice === undefined || !('module' in choice) || thrown instanceof UsageError) return thrown;
  // An error from a worker has lost its class.
  if (thrown instanceof Error && thrown.name === 'UsageError') return new UsageError(thrown.message, { cause: thrown });
  if (placeOf(thrown) === null) return thrown;
  return new UsageError(`the model ${choice.module} threw: ${messageWithPlace(thrown)}`, { cause: thrown });
}
