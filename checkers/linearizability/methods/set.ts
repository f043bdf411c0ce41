/** The near-linear methods for sets. They search at most one element at a time. */

import type { CompleteModel } from '../../models/model.ts';
import { setCalls } from '../../models/vocabulary.ts';
import type { Method, MethodAnswer } from '../method.ts';
import type { Part } from '../part.ts';
import { decideByElement } from './set-by-element.ts';
import { decideGrowing } from './set-growing.ts';
import { kinds, setOperations, type SetOperations } from './set-operations.ts';

/** For sets without removes. All other operations are allowed, in any number. */
export const setChain: Method = {
  name: 'set-chain',
  decide: ({ init }, part) =>
    isRemovedFrom(part)
      ? { kind: 'inapplicable', why: 'elements were removed' }
      : decided(setOperations(part, init), (operations) =>
          operations.contested.size === 0
            ? decideGrowing(operations)
            : { kind: 'inapplicable', why: 'one of several adds of an element says that it was the first' },
        ),
};

/**
 * For sets with single-element operations only. If the entire set is read too, it can still find violations among the
 * other operations.
 */
export const setByElement: Method = {
  name: 'set-by-element',
  decide: (model, part) => decided(setOperations(part, model.init), (operations) => withoutReads(model, operations)),
};

function decided(
  operations: ReturnType<typeof setOperations>,
  decide: (operations: SetOperations) => MethodAnswer,
): MethodAnswer {
  if (operations === null) return { kind: 'inapplicable', why: 'it has operations that failed' };
  return 'strange' in operations ? { kind: 'invalid', core: [operations.strange] } : decide(operations);
}

function withoutReads(model: CompleteModel<unknown>, operations: SetOperations): MethodAnswer {
  const answer = decideByElement(model, operations);
  // Reads of the entire set can't make an invalid history valid.
  if (answer.kind === 'invalid' || operations.counts[kinds.read] === 0) return answer;
  return { kind: 'inapplicable', why: 'the method cannot check reads of the whole set once elements are removed' };
}

function isRemovedFrom({ count, columns, f }: Part): boolean {
  const isRemove = columns.names.map((name) => setCalls.of(name) === 'remove');
  for (let i = 0; i < count; i++) if (isRemove[f[i] as number] === true) return true;
  return false;
}
