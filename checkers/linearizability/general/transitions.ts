/**
 * Memoizes a model: numbers its states, and caches the transition for each state and class of operations, so that the
 * model computes every step only once.
 *
 * Tables hold `next + 2`: 0 means not computed yet, and 1 impossible. While states times classes is small, the table is
 * `dense[state * classes + class]`. Beyond that, or if it stays nearly empty, it is a `stepTable`.
 */

import { doubled } from '../../../src/core/arrays.ts';
import { impossible, type CompleteModel, type Identity } from '../../models/model.ts';
import type { Classes } from './classes.ts';
import { mapMax, stateTable, type StateTable } from './state-table.ts';
import { stepTable } from './step-table.ts';

export interface Transitions<State> extends Pick<StateTable<State>, 'firstEqual' | 'isIntact'> {
  readonly initial: number;
  /** How many classes there are. */
  readonly classes: number;
  /** Whether the model defines `admits`. */
  readonly looksAhead: boolean;
  /** How many states are known. */
  states(): number;
  value(state: number): State;
  /** The state after an operation of class `cls`, or -1 where that is impossible. */
  after(state: number, cls: number): number;
  /**
   * Set if the search follows the single states of a nondeterministic model. For a set of several states, it returns their
   * numbers; for a single state, null.
   */
  readonly membersOf: ((state: number) => readonly number[] | null) | null;
  /** Whether an operation of class `cls` is possible in `state`, or in one of its members. */
  allows(state: number, cls: number): boolean;
  /** `Model.admits`. */
  admits(state: number, cls: number): boolean;
  /** The number of calls to the model. They dominate the time if its functions are slow. */
  modelCalls(): number;
  bytes(): number;
}

export function transitions<State>(
  model: CompleteModel<State>,
  identity: Identity<State>,
  classes: Classes,
  denseMax: number,
  followsSingleStates = false,
): Transitions<State> {
  const width = Math.max(1, classes.count);
  const table = stateTable(identity);
  const { values } = table;
  let modelCalls = 0;
  let isDense = width <= denseMax;
  let dense = new Int32Array(
    !isDense ? 0 : width < denseMax / 8 ? Math.min(8, Math.ceil(4096 / width)) * width : width,
  );
  const sparse = stepTable();
  const admitted = new Map<number, boolean>();

  const numberOf = (state: State, previous: number): number => {
    const number = table.numberOf(state, previous);
    if (isDense && values.length * width > dense.length) widen();
    return number;
  };
  const widen = (): void => {
    const old = dense;
    if (2 * old.length <= denseMax && (old.length < 1 << 14 || values.length < 4 || old.length < 256 * modelCalls)) {
      dense = doubled(old);
      return;
    }
    isDense = false;
    dense = new Int32Array(0);
    for (let at = 0; at < old.length; at++) {
      if (old[at] !== 0) sparse.put(Math.floor(at / width), at % width, old[at] as number);
    }
  };
  const computeStep = (state: number, cls: number): number => {
    const before = values[state] as State;
    modelCalls++;
    const after = model.step(before, classes.operation(cls));
    const next = after === impossible ? 1 : Object.is(after, before) ? state + 2 : numberOf(after, state) + 2;
    if (isDense) dense[state * width + cls] = next;
    else sparse.put(state, cls, next);
    return next - 2;
  };
  const after = (state: number, cls: number): number => {
    const known = isDense ? (dense[state * width + cls] as number) : sparse.get(state, cls);
    return known !== 0 ? known - 2 : computeStep(state, cls);
  };
  const members = new Map<number, readonly number[]>();
  const membersOf = (state: number): readonly number[] | null => {
    const set = values[state] as readonly unknown[];
    if (set.length === 1) return null;
    let numbers = members.get(state);
    if (numbers === undefined) members.set(state, (numbers = set.map((one) => numberOf([one] as State, state))));
    return numbers;
  };
  const allows = (state: number, cls: number): boolean => after(state, cls) >= 0;
  const initial = numberOf(model.init, -1);

  return {
    initial,
    firstEqual: table.firstEqual,
    isIntact: table.isIntact,
    classes: classes.count,
    looksAhead: model.admits !== undefined,
    states: () => values.length,
    value: (state) => values[state] as State,
    after,
    membersOf: followsSingleStates ? membersOf : null,
    allows: followsSingleStates
      ? (state, cls) => membersOf(state)?.some((member) => allows(member, cls)) ?? allows(state, cls)
      : allows,
    admits(state, cls) {
      if (model.admits === undefined) return true;
      const at = state * width + cls;
      let answer = admitted.get(at);
      if (answer === undefined) {
        modelCalls++;
        answer = model.admits(values[state] as State, classes.operation(cls));
        if (admitted.size === mapMax) admitted.clear();
        admitted.set(at, answer);
      }
      return answer;
    },
    modelCalls: () => modelCalls,
    bytes: () => table.bytes() + dense.byteLength + sparse.bytes() + 48 * admitted.size + 96 * members.size,
  };
}
