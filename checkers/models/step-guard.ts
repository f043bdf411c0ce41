/**
 * Notices a user's `step` that is not a pure function, or that can't reject. The search keeps states, caches steps and
 * backtracks, so such a model would get an arbitrary verdict. Only some calls are inspected, since that costs more than
 * most steps. The search also looks for changed states at its end.
 */

import { describeState } from './describe-state.ts';
import { describeCall, impossible, ModelError, type Model, type ModelOperation, type StepGuard } from './model.ts';
import { StateComparer } from './state-comparer.ts';

/** The first calls are all inspected, and later ones at this interval. It is prime, so that it follows no pattern. */
const firstCalls = 256;
const interval = 61;

export const copyAdvice =
  'return a changed copy, such as [...list, item], new Map(map).set(key, value) or a structuredClone of the state';

/** Other checkers take false, nothing or `[false, state]` for a rejection. Here they are states, so everything would pass. */
function looksLikeRejection(next: unknown, init: unknown, { input }: ModelOperation): boolean {
  if ((next === input && input !== null) || next === init) return false;
  if (next === 'impossible' || next instanceof Error) return true;
  if (next === false) return init !== true;
  if (next === undefined || next === null) return init !== undefined && init !== null;
  return (
    Array.isArray(next) &&
    next.length === 2 &&
    next[0] === false &&
    !(Array.isArray(init) && typeof init[0] === 'boolean')
  );
}

/** Whether `step` rejects one of these operations with another result, or in another of these states. */
function canReject<State>(
  step: Model<State>['step'],
  calls: readonly { readonly state: State; readonly operation: ModelOperation }[],
): boolean {
  const rejects = (state: State, operation: ModelOperation): boolean => {
    try {
      return step(state, operation) === impossible;
    } catch {
      // It need not expect this result.
      return false;
    }
  };
  const states = calls.slice(0, 16).map(({ state }) => state);
  return calls.some(
    ({ state, operation }) =>
      rejects(state, { ...operation, output: operation.output === true ? false : 'another result' }) ||
      states.some((other) => rejects(other, operation)),
  );
}

/**
 * The initial states that a `step` has changed, each with its problem. They stay changed for all later checks, such as
 * the one at the end of a run, which would then fail a correct history.
 */
const changedInits = new WeakMap<object, string>();

export function guardStep<State>(
  model: Model<State>,
  step: Model<State>['step'],
  comparer: StateComparer,
): { readonly step: Model<State>['step']; readonly guard: StepGuard } {
  const contents = new StateComparer('structure', model.unordered);
  // A model that compares its own states may keep caches in them.
  const fingerprint = (state: State): string | number =>
    model.key?.(state) ?? model.hash?.(state) ?? contents.hash(state);
  const initial = fingerprint(model.init);
  const hasChangedInit = (): boolean => !Object.is(fingerprint(model.init), initial);
  const refuse = (problem: string): ModelError => {
    if (hasChangedInit()) changedInits.set(Object(model.init) as object, problem);
    return new ModelError(`the step of the model "${model.name}" ${problem}`);
  };
  const samples: { readonly state: State; readonly operation: ModelOperation; readonly isPossible: boolean }[] = [];
  let calls = 0;
  let hasRejected = false;
  /** A result that may be meant as a rejection. */
  let suspect: { readonly state: State; readonly operation: ModelOperation; readonly next: unknown } | null = null;

  const inspect = (state: State, operation: ModelOperation): State | typeof impossible => {
    const before = fingerprint(state);
    const next = step(state, operation);
    if (next instanceof Promise) throw refuse('returns a promise: make it synchronous');
    if (Object.prototype.toString.call(next) === '[object Generator]')
      throw refuse('is a generator: return one state, or use `nondeterministic` and return a list');
    if (!Object.is(fingerprint(state), before))
      throw refuse(`changed the state that it was given, in ${describeCall(operation)}: ${copyAdvice}`);
    if (samples.length < firstCalls) samples.push({ state, operation, isPossible: next !== impossible });
    return next;
  };
  return {
    step(state, operation) {
      const next = ++calls <= firstCalls || calls % interval === 0 ? inspect(state, operation) : step(state, operation);
      if (next === impossible) hasRejected = true;
      else if (!hasRejected && suspect === null && looksLikeRejection(next, model.init, operation))
        suspect = { state, operation, next };
      return next;
    },
    guard: {
      comparer,
      verify(beforeStep) {
        const earlier = changedInits.get(Object(model.init) as object);
        if (earlier !== undefined) throw refuse(earlier);
        if (hasChangedInit()) throw refuse(`changed the initial state: ${copyAdvice}`);
        if (suspect !== null && !(hasRejected ||= canReject(step, [suspect, ...samples]))) {
          throw refuse(
            `returned ${describeState(suspect.next)} for ${describeCall(suspect.operation)}, and rejected nothing: return the next state alone, or \`impossible\` to reject an operation`,
          );
        }
        // Changes to private fields, to the operation or to other variables show only in the results.
        for (const { state, operation, isPossible } of samples.splice(0).reverse()) {
          beforeStep?.();
          if ((step(state, operation) !== impossible) === isPossible) continue;
          throw refuse(
            `gave two different results for ${describeCall(operation)} in the same state: it must change neither its arguments nor other variables`,
          );
        }
      },
    },
  };
}
