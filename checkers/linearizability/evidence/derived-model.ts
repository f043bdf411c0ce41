/** Building blocks for the variants of a model that evidence searches with. */

import type { CompleteModel, Identity, ModelOperation } from '../../models/model.ts';
import { StateComparer } from '../../models/state-comparer.ts';

export const isSameState = ({ identity }: CompleteModel<unknown>, a: unknown, b: unknown): boolean =>
  a === b || (identity.kind === 'key' ? identity.key(a) === identity.key(b) : identity.equal(a, b));

/** A search adjusts the strictness of its comparer. With this copy, that does not affect `isSameState` or the verdict. */
export function copyOfIdentity({ identity, unordered }: CompleteModel<unknown>): Identity<unknown> {
  if (identity.kind === 'key' || identity.comparer === undefined) return identity;
  const comparer = new StateComparer(identity.comparer.strictness, unordered);
  return { kind: 'equal', equal: (a, b) => comparer.equal(a, b), comparer };
}

/** The model that gets `original(operation)` in place of each operation. */
export function withOperations(
  model: CompleteModel<unknown>,
  original: (operation: ModelOperation) => ModelOperation,
): CompleteModel<unknown> {
  // These shortcuts read the operations of a whole part, and don't preserve the states along an order.
  const { among: _among, keyAmong: _keyAmong, neededAmong: _neededAmong, family: _family, ...exact } = model;
  return {
    ...exact,
    step: (state, operation) => model.step(state, original(operation)),
    matters: (operation) => model.matters(original(operation)),
    observes: (operation) => model.observes(original(operation)),
    describeOperation: (operation, kept) => model.describeOperation(original(operation), kept),
    ...(model.admits && { admits: (state, later) => model.admits?.(state, original(later)) ?? true }),
  };
}
