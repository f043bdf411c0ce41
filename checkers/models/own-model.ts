/** Prepares a user's model, so that nothing but its own functions decides the verdict. */

import type { Json } from '../../src/history/operation.ts';
import { impossible, isBundled, originOf, type Model, type ModelOperation, type OwnModel } from './model.ts';
import { stepUsing, withoutPowerSet } from './nondeterministic.ts';
import { StateComparer } from './state-comparer.ts';
import { guardStep } from './step-guard.ts';

/** Fields that are true only of the `step` that they were written for. */
const shortcuts = ['family', 'observes', 'key', 'keyAmong', 'admits', 'among', 'neededAmong', 'explain'] as const;

/** Returns a bundled or prepared model as it is. The result holds what one check learns, so each check needs its own. */
export function prepareModel<State>(given: OwnModel<State>, shared?: StateComparer): Model<State> {
  const named = given as Model<State>;
  if (isBundled(named) || named.guard?.comparer instanceof StateComparer) return named;
  const model = checkModel(withoutInheritedShortcuts({ ...boundFieldsOf(named), name: given.name ?? 'model' }));
  const comparer = shared ?? new StateComparer(model.unordered === false ? 'structure' : 'properties', model.unordered);
  const ofPowerSet = stepUsing(model, comparer);
  const step = ofPowerSet ?? model.step.bind(given);
  const getsFailures = model.matters === undefined && model.family === undefined;
  const { ofKey, observes } = model;
  return {
    ...(ofPowerSet === undefined ? withoutPowerSet(model) : model),
    ...guardStep(model, getsFailures ? withFailedComparisons(step) : step, comparer),
    ...(getsFailures && { matters: () => true }),
    ...(getsFailures &&
      observes !== undefined && {
        observes: (operation) => operation.outcome === 'fail' || observes.call(given, operation),
      }),
    ...(ofKey !== undefined && { ofKey: (key) => prepareModel(ofKey.call(given, key), comparer) }),
  };
}

/** Spreading would lose the methods of a model that is an instance of a class. */
export function boundFieldsOf<Given extends object>(model: Given): Given {
  const fields: Record<PropertyKey, unknown> = {};
  for (let owner = model; ;) {
    for (const name of Reflect.ownKeys(owner)) {
      const value: unknown = Reflect.get(model, name);
      if (value === undefined || Object.hasOwn(fields, name)) continue;
      fields[name] = owner !== model && typeof value === 'function' ? value.bind(model) : value;
    }
    const prototype: unknown = Object.getPrototypeOf(owner);
    if (prototype === null || Object.getPrototypeOf(prototype) === null) return fields as Given;
    owner = prototype as Given;
  }
}

function withoutInheritedShortcuts<State>(model: Model<State>): Model<State> {
  const origin = originOf(model);
  if (origin === undefined) return model;
  const result = { ...model };
  for (const name of shortcuts) if (model[name] === origin[name]) Reflect.deleteProperty(result, name);
  // The new `step` may know results that the bundled one does not.
  if (model.doubt === origin.doubt) {
    result.doubt = (operation) => {
      const doubt = origin.doubt?.(operation) ?? null;
      return doubt === null || checksResult(model, operation) ? null : doubt;
    };
  }
  // The bundled models that compare with `equal` have states that only their own `step` can build.
  if (model.equal !== origin.equal && model.hash === origin.hash) delete result.hash;
  if (model.describe === origin.describe && model.equal === undefined) delete result.describe;
  if (model.matters === origin.matters)
    result.matters = (operation) => operation.outcome !== 'fail' || origin.matters?.(operation) === true;
  return result;
}

/** Whether `step` tells the operation's result from a plain acknowledgement. One that only delegates does not. */
function checksResult<State>(model: Model<State>, operation: ModelOperation): boolean {
  const after = (output: Json): unknown => model.step(model.init, { ...operation, output });
  try {
    const actual = after(operation.output);
    const contents = new StateComparer('properties');
    return (
      (actual === impossible && originOf(model)?.step(model.init, operation) !== impossible) ||
      [true, null].some((output) => !contents.equal(actual, after(output)))
    );
  } catch {
    // It expects a result of another shape.
    return true;
  }
}

/**
 * A failed comparison changed nothing, and a model without `matters` need not expect one. But a `step` that rejects it,
 * and allows the same call with both other outcomes, does look at failures.
 */
function withFailedComparisons<State>(step: Model<State>['step']): Model<State>['step'] {
  const rejectsFailure = (state: State, operation: ModelOperation): boolean => {
    try {
      return (
        step(state, operation) === impossible &&
        step(state, { ...operation, outcome: 'info' }) !== impossible &&
        step(state, { ...operation, outcome: 'ok' }) !== impossible
      );
    } catch {
      // It expects an output.
      return false;
    }
  };
  return (state, operation) => {
    if (operation.outcome !== 'fail') return step(state, operation);
    return rejectsFailure(state, operation) ? impossible : state;
  };
}

let checkModel = <State>(model: Model<State>): Model<State> => model;

/** Entry points that take a user's model install its check. A check with a bundled model starts sooner without that code. */
export function setModelCheck(check: typeof checkModel): void {
  checkModel = check;
}
