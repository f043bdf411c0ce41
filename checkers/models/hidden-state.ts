/** Tests whether a model sees more in an object than its properties: their order, or private fields. */

import { impossible, withoutResult, type Model, type ModelOperation } from './model.ts';
import { StateComparer } from './state-comparer.ts';

const depthMax = 8;
const threw = Symbol('threw');

type Properties = Record<PropertyKey, unknown>;

/** A copy of `value` in which `rebuild` has made each object from its prototype and its properties. */
function copyWith(
  value: unknown,
  rebuild: (empty: Properties, properties: [string, unknown][]) => object,
  depth = 0,
): unknown {
  if (typeof value !== 'object' || value === null || depth === depthMax) return value;
  const inner = (item: unknown): unknown => copyWith(item, rebuild, depth + 1);
  if (Array.isArray(value)) return value.map(inner);
  if (value instanceof Map) return new Map(Array.from(value, ([key, item]) => [key, inner(item)]));
  if (Object.prototype.toString.call(value) !== '[object Object]') return value;
  const empty = Object.create(Object.getPrototypeOf(value) as object | null) as Properties;
  return rebuild(
    empty,
    Object.entries(value).map(([name, item]) => [name, inner(item)]),
  );
}

function resultOf<State>(model: Model<State>, state: unknown, operation: ModelOperation): unknown {
  try {
    return model.step(state as State, operation);
  } catch {
    // A copy has no private fields.
    return threw;
  }
}

/**
 * True if the model may reject `failed` in `state` and yet allow it in a state with equal properties, or if one of the
 * `others` treats such states differently. False is no proof of the opposite.
 */
export function mayUseHiddenState<State>(
  model: Model<State>,
  state: State,
  failed: ModelOperation,
  others: readonly ModelOperation[],
): boolean {
  const contents = new StateComparer('properties', model.unordered);
  contents.hash(state);
  // It may have cycles, which a copy would unfold.
  if (contents.hasSeenOpaque) return true;
  const reversed = copyWith(state, (empty, properties) =>
    Object.assign(empty, Object.fromEntries(properties.reverse())),
  );
  const differs = (operation: ModelOperation): boolean =>
    !contents.equal(resultOf(model, state, operation), resultOf(model, reversed, operation));
  // Without its result, an operation is possible in most states.
  return (
    [failed, ...others].some((operation) => differs(operation) || differs(withoutResult(operation))) ||
    (model.unordered !== true && rejectsAfterListing(model, state, failed))
  );
}

/** Spreading an object also asks for its symbols. `Object.keys`, `for ... in` and the like don't. */
function rejectsAfterListing<State>(model: Model<State>, state: State, operation: ModelOperation): boolean {
  const marker = Symbol('marker');
  let listings = 0;
  const watched = copyWith(state, (empty, properties) => {
    const target = Object.assign(empty, Object.fromEntries(properties));
    return new Proxy(target, {
      ownKeys() {
        listings++;
        return [...Reflect.ownKeys(target), marker];
      },
      getOwnPropertyDescriptor(_target, name) {
        if (name === marker) listings--;
        return Reflect.getOwnPropertyDescriptor(target, name);
      },
    });
  });
  return resultOf(model, watched, operation) === impossible && listings > 0;
}
