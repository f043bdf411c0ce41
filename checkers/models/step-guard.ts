/**
 * Notices a user's `step` that is not a pure function. The search keeps states, caches steps and backtracks, so such a
 * model would get an arbitrary verdict. Only some calls are inspected, since that costs more than most steps. The
 * search also looks for changed states at its end.
 */

import { describeCall, impossible, ModelError, type Model, type ModelOperation, type StepGuard } from './model.ts';
import { StateComparer } from './state-comparer.ts';

/** The first calls are all inspected, and later ones at this interval. It is prime, so that it follows no pattern. */
const firstCalls = 256;
const interval = 61;

export const copyAdvice =
  'return a changed copy, such as [...list, item], new Map(map).set(key, value) or a structuredClone of the state';

export function guardStep<State>(
  model: Model<State>,
  step: Model<State>['step'],
  comparer: StateComparer,
): { readonly step: Model<State>['step']; readonly guard: StepGuard } {
  const contents = new StateComparer('structure', model.unordered);
  // A model that compares its own states may keep caches in them.
  const fingerprint = (state: State): string | number =>
    model.key?.(state) ?? model.hash?.(state) ?? contents.hash(state);
  const refuse = (problem: string): ModelError => new ModelError(`the step of the model "${model.name}" ${problem}`);
  const initial = fingerprint(model.init);
  const samples: { readonly state: State; readonly operation: ModelOperation; readonly isPossible: boolean }[] = [];
  let calls = 0;

  const inspect = (state: State, operation: ModelOperation): State | typeof impossible => {
    const before = fingerprint(state);
    const next = step(state, operation);
    if (next instanceof Promise) throw refuse('returns a promise: make it synchronous');
    if (!Object.is(fingerprint(state), before))
      throw refuse(`changed the state that it was given, in ${describeCall(operation)}: ${copyAdvice}`);
    if (samples.length < firstCalls) samples.push({ state, operation, isPossible: next !== impossible });
    return next;
  };
  return {
    step: (state, operation) =>
      ++calls <= firstCalls || calls % interval === 0 ? inspect(state, operation) : step(state, operation),
    guard: {
      comparer,
      verify() {
        if (!Object.is(fingerprint(model.init), initial)) throw refuse(`changed the initial state: ${copyAdvice}`);
        // Changes to private fields, to the operation or to other variables show only in the results.
        for (const { state, operation, isPossible } of samples.splice(0).reverse()) {
          if ((step(state, operation) !== impossible) === isPossible) continue;
          throw refuse(
            `gave two different results for ${describeCall(operation)} in the same state: it must change neither its arguments nor other variables`,
          );
        }
      },
    },
  };
}
