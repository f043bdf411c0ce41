/**
 * Changes a history as a broken system would, to find out whether a checker notices. Each function returns a copy.
 * The functions also clone each value that they insert. In a real history, two calls never share an object, so a checker
 * that compares by identity would reject the shared object, and seem able to detect wrong results.
 */

import { canonical, isFields, isList } from '../core/json.ts';
import type { History, Json, Operation } from '../history/operation.ts';

/** A call with its response. */
export interface CompletedPair {
  readonly invocation: Operation;
  readonly completion: Operation;
}

export const haveSameValue = (a: Operation, b: Operation): boolean => canonical(a.value) === canonical(b.value);

/** The history has the argument of an update that returns nothing. */
export const hasOwnResult = ({ invocation, completion }: CompletedPair): boolean =>
  !haveSameValue(invocation, completion);

/** Each of the `operations` takes the place of the one with its index. */
export function withReplaced(history: History, operations: readonly Operation[]): History {
  const byIndex = new Map(operations.map((one) => [one.index, { ...one, value: structuredClone(one.value) }]));
  return history.map((one) => byIndex.get(one.index) ?? one);
}

/** Changes each number, string, boolean and null within the value. */
export function mapLeaves(value: Json, change: (leaf: Json) => Json): Json {
  if (isList(value)) return value.map((item) => mapLeaves(item, change));
  if (!isFields(value)) return change(value);
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, mapLeaves(field ?? null, change)]));
}

/** Larger than any number that a workload writes. */
export const farOffset = 2 ** 40;

/** Values that nobody has written, with the same order, and the same ones equal. */
export const shifted = (value: Json): Json =>
  mapLeaves(value, (leaf) =>
    typeof leaf === 'number' ? leaf + farOffset : typeof leaf === 'string' ? `~${leaf}` : leaf,
  );

export const withResult = (history: History, completion: Operation, value: Json): History =>
  withReplaced(history, [{ ...completion, value }]);

/**
 * Gives the update an argument that no read shows. Its result changes too if it identifies the update. A server that
 * drops an update would still return the `OK` that it returns for the other `updates`.
 */
export function withoutEffect(history: History, update: CompletedPair, updates: readonly CompletedPair[]): History {
  const { invocation, completion } = update;
  const hasSameResult = (other: CompletedPair): boolean =>
    other !== update && haveSameValue(other.completion, completion);
  const isAcknowledgement = updates.some(hasOwnResult) && updates.some(hasSameResult);
  return withReplaced(history, [
    { ...invocation, value: shifted(invocation.value) },
    isAcknowledgement ? completion : { ...completion, value: shifted(completion.value) },
  ]);
}

/** Adds an update before this index that is acknowledged at once, and has no effect. Its process has to be idle there. */
export function withUnsentUpdate(
  history: History,
  index: number,
  update: Omit<Operation, 'type' | 'time' | 'index'>,
  result: Json = update.value,
): History {
  const time = history[index - 1]?.time ?? 0;
  const pair: readonly Operation[] = [
    { ...update, type: 'invoke', time, index, value: structuredClone(update.value) },
    { ...update, type: 'ok', time, index, value: structuredClone(result) },
  ];
  return history.toSpliced(index, 0, ...pair).map((operation, position) => ({ ...operation, index: position }));
}
