/**
 * Operations that look into a queue, a stack or a set without changing it.
 *
 * | operation | completion |
 * |---|---|
 * | `peek` (`top`, `front`, `find-min`) | `ok`: an element that a removal could take, or null if it is empty. Not for sets and deques |
 * | `size` (`length`, `len`, `count`) | `ok`: the number of elements |
 * | `is-empty` (`empty`) | `ok`: true or false |
 *
 * The near-linear methods of queues and stacks know them. A set that has one is decided by the general search.
 */

import { formatValue, type Json } from '../../src/core/json.ts';
import { sizeOf, type Bag } from './bag.ts';
import type { Deque } from './deque.ts';
import { bundled, impossible, isBundled, type Model, type ModelOperation } from './model.ts';
import type { States } from './nondeterministic.ts';
import type { Sequence } from './sequence.ts';
import { enqueued, sizeOfGroups, type Groups } from './unordered-queue.ts';
import { inspectionCalls, readDoubt } from './vocabulary.ts';

interface Container<State> {
  /** The name of its removal; null if it has none that chooses the element. */
  readonly remove: string | null;
  /** The part of `state` that passes `test`, which also gets its size. A nondeterministic model has several states. */
  narrow(state: State, test: (one: State, size: number) => boolean): State | typeof impossible;
  /** Set if a peek tells more about the state than `narrow` can express: puts back the element that a removal took. */
  putBack?(state: State, element: Json): State;
}

const ofSequence = (remove: string): Container<Sequence> => ({
  remove,
  narrow: (state, test) => (test(state, state.length) ? state : impossible),
});

const ofBags: Container<States<Bag>> = {
  remove: 'dequeue',
  narrow(states, test) {
    const left = states.filter((bag) => test([bag], sizeOf(bag)));
    return left.length === 0 ? impossible : left.length === states.length ? states : left;
  },
};

const ofGroups: Container<Groups> = {
  remove: 'dequeue',
  narrow: (groups, test) => (test(groups, sizeOfGroups(groups)) ? groups : impossible),
  putBack: enqueued,
};

/** It has its own peeks, one for each end. */
const ofDeque: Container<Deque> = {
  remove: null,
  narrow: (deque, test) => (test(deque, sizeOf(deque.elements)) ? deque : impossible),
};

const ofSet: Container<Bag> = { remove: null, narrow: (bag, test) => (test(bag, sizeOf(bag)) ? bag : impossible) };

const containers: Readonly<Record<string, Container<unknown>>> = {
  'fifo-queue': ofSequence('dequeue'),
  'unordered-queue': ofGroups,
  stack: ofSequence('pop'),
  'priority-queue': ofBags,
  set: ofSet,
};

/** `model` with these operations, if it is a built-in container. */
export function withInspections<State>(model: Model<State>): Model<State> {
  const isDeque = isBundled(model) && model.name === 'deque';
  const container = (isDeque ? ofDeque : containers[model.family ?? '']) as Container<State> | undefined;
  return container === undefined ? model : inspected(model, container);
}

function inspected<State>(model: Model<State>, container: Container<State>): Model<State> {
  const { remove } = container;
  const callOf = ({ f }: ModelOperation) => {
    const call = inspectionCalls.of(f);
    return call === 'peek' && remove === null ? undefined : call;
  };
  const isOwn = (operation: ModelOperation): boolean => callOf(operation) === undefined;
  /** Whether an inspection can change the state, by ruling out some of its possibilities. */
  const narrows = (operation: ModelOperation): boolean =>
    container === ofBags || (container.putBack !== undefined && callOf(operation) === 'peek');
  // A size reveals every operation of unknown outcome, so none may be left out.
  const { family, neededAmong: _neededAmong, ...rest } = model;
  const { ofKey } = model;
  return bundled({
    ...rest,
    ...(family === undefined || family === 'set' ? {} : { family }),
    ...(ofKey === undefined ? {} : { ofKey: (key) => inspected(ofKey(key), container) }),
    objection: (operation) => (isOwn(operation) ? (model.objection?.(operation) ?? null) : resultObjection(operation)),
    doubt: (operation) => (isOwn(operation) ? (model.doubt?.(operation) ?? null) : readDoubt(operation)),
    matters: (operation) =>
      isOwn(operation) ? (model.matters?.(operation) ?? operation.outcome !== 'fail') : operation.outcome === 'ok',
    observes: (operation) => (isOwn(operation) ? model.observes?.(operation) === true : !narrows(operation)),
    step(state, operation) {
      const call = callOf(operation);
      if (call === undefined) return model.step(state, operation);
      const { output, outcome } = operation;
      if (outcome !== 'ok') return state;
      if (call === 'peek' && output !== null && container.putBack !== undefined) {
        const without = model.step(state, { ...operation, f: remove ?? '' });
        return without === impossible ? impossible : container.putBack(without, output);
      }
      return container.narrow(state, (one, size) => {
        if (call === 'peek') return model.step(one, { ...operation, f: remove ?? '' }) !== impossible;
        return output === (call === 'size' ? size : size === 0);
      });
    },
    describeOperation: (operation) =>
      isOwn(operation) ? (model.describeOperation?.(operation) ?? operation.f) : describeInspection(operation),
    explain: (failed, others) => (isOwn(failed) ? (model.explain?.(failed, others.filter(isOwn)) ?? null) : null),
  });
}

function resultObjection({ f, output, outcome }: ModelOperation): string | null {
  const call = inspectionCalls.known(f);
  if (outcome !== 'ok' || call === 'peek' || typeof output === (call === 'size' ? 'number' : 'boolean')) return null;
  return `${f} returns ${call === 'size' ? 'a number' : 'true or false'}, not ${formatValue(output)}`;
}

function describeInspection({ f, key, output }: ModelOperation): string {
  const call = inspectionCalls.known(f);
  const where = key === null ? '' : ` in ${key}`;
  if (call === 'size') return `counted ${formatValue(output)} element${output === 1 ? '' : 's'}${where}`;
  if (call === 'peek')
    return output === null ? `peeked and saw nothing${where}` : `peeked and saw ${formatValue(output)}${where}`;
  return `found ${key ?? 'it'} ${output === true ? 'empty' : 'not empty'}`;
}
