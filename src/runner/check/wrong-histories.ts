/** Makes histories that a broken system might have given in place of a run's own. Clew knows nothing of their operations' meaning. */

import { canonical, formatValue, isList } from '../../core/json.ts';
import type { History, Json } from '../../history/operation.ts';
import { pairs } from '../../history/pairs.ts';
import {
  farOffset,
  hasOwnResult,
  mapLeaves,
  shifted,
  withoutEffect,
  withReplaced,
  withUnsentUpdate,
  type CompletedPair,
} from '../../workloads/alterations.ts';

export interface WrongHistory {
  /** What differs from the run, as a clause. */
  readonly change: string;
  readonly history: History;
  /** It repeats an earlier kind of change at another call. */
  readonly isRepeat?: true;
}

/** Which calls may be altered, and how. */
export interface Alterable {
  readonly includes: (call: CompletedPair) => boolean;
  readonly isRead: (call: CompletedPair) => boolean;
  /** A failure with which a working system responds. */
  readonly isRefusal: (call: CompletedPair) => boolean;
  /** The part of a completion's value that the system has returned, and a value with another such part. */
  readonly resultOf: (value: Json) => Json;
  readonly valueWith: (value: Json, result: Json) => Json;
}

/** Returns another result for the call. `earlier` gives the results of the calls before it, newest first. */
type ResultChange = (result: Json, earlier: () => readonly Json[]) => Json;

const isSame = (a: Json, b: Json): boolean => canonical(a) === canonical(b);

const opposite = (leaf: Json): Json => {
  if (typeof leaf === 'number') return -farOffset - leaf;
  return typeof leaf === 'boolean' ? !leaf : (leaf ?? farOffset);
};

/** How many parts of a result are changed one at a time. */
const leavesMax = 8;

function withOtherLeaf(result: Json, place: number, change: (leaf: Json) => Json): Json {
  let leaves = 0;
  const other = mapLeaves(result, (leaf) => (leaves++ === place ? change(leaf) : leaf));
  // The changes of all parts have covered a result that has only one.
  return leaves > 1 ? other : result;
}

const stale: ResultChange = (result, earlier) => earlier().find((older) => !isSame(older, result)) ?? result;

/** A checker may look only for an upper or a lower bound, for repeated values, or for missing ones. */
const resultChanges: readonly ResultChange[] = [
  shifted,
  stale,
  (result) => mapLeaves(result, opposite),
  (result) => (isList(result) ? result.slice(1) : result),
  (result) => (isList(result) ? [...result, ...result.slice(-1)] : result),
  (result) => (isList(result) ? result.toReversed() : result),
  // A checker may compare the fields of a result, or find the call's subject by one of them.
  ...[shifted, opposite].flatMap((change) =>
    Array.from(
      { length: leavesMax },
      (_, place): ResultChange =>
        (result) =>
          withOtherLeaf(result, place, change),
    ),
  ),
];

const describeCall = ({ invocation: { f, key, index } }: CompletedPair): string =>
  `"${f}"${key === undefined ? '' : ` of ${key}`} in line ${index + 1}`;

/** Nothing has overwritten the last call, and later calls follow the one in the middle. */
const samplesOf = <Item>(items: readonly Item[]): readonly Item[] => [
  ...new Set([...items.slice(-1), ...items.slice(items.length / 2).slice(0, 1)]),
];

const repeatsMax = 16;

/** All items of a short list, and evenly spaced ones of a long one. */
const spreadOf = <Item>(items: readonly Item[]): readonly Item[] =>
  items.filter((_, place) => (place * repeatsMax) % items.length < repeatsMax);

const callsIn = (history: History, { includes }: Alterable): readonly CompletedPair[] =>
  pairs(history).flatMap(({ invocation, completion }) =>
    completion !== null && includes({ invocation, completion }) ? { invocation, completion } : [],
  );

const hasResult = (call: CompletedPair, { isRead }: Alterable): boolean =>
  call.completion.type === 'ok' && (isRead(call) || hasOwnResult(call));

/** Lazily, since a working checker objects to one of the first. Changes of single calls come first. */
export function* wrongHistories(history: History, alterable: Alterable): Generator<WrongHistory, undefined> {
  const calls = callsIn(history, alterable);
  // A service's refusal is a response like any other.
  const served = calls.filter((call) => call.completion.type === 'ok' && !alterable.isRefusal(call));
  const withResults = byOperation(served.filter((call) => hasResult(call, alterable)));
  const updates = byOperation(served.filter((call) => !alterable.isRead(call)));
  for (const change of resultChanges)
    for (const same of withResults)
      for (const call of samplesOf(same)) yield* withOtherResults(history, alterable, same, [call], change);
  // Only single calls return nothing. Many equal results would also trip a checker that compares objects by identity.
  for (const same of withResults)
    for (const call of samplesOf(same)) yield* withOtherResults(history, alterable, same, [call], () => null);
  for (const same of updates) yield* withDroppedUpdates(history, same, samplesOf(same));
  for (const same of byOperation(served)) yield* withoutRefusals(history, same, calls.filter(alterable.isRefusal));
  // A checker may look at only a few of the calls, such as the final reads.
  for (const change of resultChanges)
    for (const same of withResults) yield* withOtherResults(history, alterable, same, same, change);
  // An update may return its argument, as an echo does. The history then looks as if it had returned nothing.
  for (const same of updates)
    if (!same.some(hasOwnResult)) yield* withOtherResults(history, alterable, same, same.slice(-1), shifted);
  for (const wrong of repeatedChanges(history, alterable, withResults, updates)) yield { ...wrong, isRepeat: true };
}

/** A sound checker accepts a change of some calls, such as the loss of a write that the next one replaces. Those may be the samples. */
function* repeatedChanges(
  history: History,
  alterable: Alterable,
  withResults: readonly (readonly CompletedPair[])[],
  updates: readonly (readonly CompletedPair[])[],
): Generator<WrongHistory, undefined> {
  for (const change of [() => null, stale, shifted])
    for (const same of withResults) {
      const withValues = same.filter(({ completion }) => alterable.resultOf(completion.value) !== null);
      for (const call of spreadOf(withValues)) yield* withOtherResults(history, alterable, same, [call], change);
    }
  for (const same of updates) yield* withDroppedUpdates(history, same, spreadOf(same));
}

const byOperation = (calls: readonly CompletedPair[]): readonly (readonly CompletedPair[])[] => [
  ...Map.groupBy(calls, ({ invocation }) => invocation.f).values(),
];

/** How far back an older result is looked for. */
const earlierMax = 100;

/** Changes the results of the `chosen` among the `calls` of one operation. */
function withOtherResults(
  history: History,
  { resultOf, valueWith }: Alterable,
  calls: readonly CompletedPair[],
  chosen: readonly CompletedPair[],
  change: ResultChange,
): readonly WrongHistory[] {
  const isChosen = new Set(chosen);
  const changed = calls.flatMap((call, place) => {
    if (!isChosen.has(call)) return [];
    const earlier = () =>
      calls
        .slice(Math.max(0, place - earlierMax), place)
        .filter(({ invocation }) => invocation.key === call.invocation.key)
        .map(({ completion }) => resultOf(completion.value))
        .reverse();
    const result = resultOf(call.completion.value);
    const other = change(result, earlier);
    return isSame(other, result) ? [] : { call, result, other };
  });
  const [first] = changed;
  if (first === undefined) return [];
  const completions = changed.map(({ call: { completion }, other }) => ({
    ...completion,
    value: valueWith(completion.value, other),
  }));
  const more = changed.length > 1 ? ', and others change too' : '';
  return [
    {
      change: `${describeCall(first.call)} returns ${formatValue(first.other)} in place of ${formatValue(first.result)}${more}`,
      history: withReplaced(history, completions),
    },
  ];
}

/** An update without an argument, such as an increment, can be lost only by acknowledging one more. */
function* withDroppedUpdates(
  history: History,
  updates: readonly CompletedPair[],
  chosen: readonly CompletedPair[],
): Generator<WrongHistory, undefined> {
  for (const update of chosen) {
    const { invocation, completion } = update;
    if (!isSame(shifted(invocation.value), invocation.value))
      yield { change: `${describeCall(update)} has no effect`, history: withoutEffect(history, update, updates) };
    yield {
      change: `${describeCall(update)} is acknowledged twice`,
      history: withUnsentUpdate(history, completion.index + 1, invocation, completion.value),
    };
  }
}

/** A lock or a quota shows its state only by refusing. `served` are the successful calls of one operation. */
function withoutRefusals(
  history: History,
  served: readonly CompletedPair[],
  refusals: readonly CompletedPair[],
): readonly WrongHistory[] {
  const [example] = served as [CompletedPair];
  const { f } = example.invocation;
  const refused = refusals.filter(({ invocation }) => invocation.f === f);
  if (refused.length === 0) return [];
  const completions = refused.map(({ invocation, completion: { error: _error, ...completion } }) => ({
    ...completion,
    type: 'ok' as const,
    value: hasOwnResult(example) ? example.completion.value : invocation.value,
  }));
  return [{ change: `each refused "${f}" succeeds`, history: withReplaced(history, completions) }];
}

const stallNs = 60e9;

/** For checkers of errors and response times. An objection to one of these says nothing about the data. */
export function* troubledHistories(history: History, alterable: Alterable): Generator<WrongHistory, undefined> {
  const served = callsIn(history, alterable).filter(({ completion }) => completion.type === 'ok');
  for (const same of byOperation(served)) {
    const [first] = same as [CompletedPair];
    const failed = same.map(({ invocation, completion }) => ({
      ...completion,
      type: 'fail' as const,
      value: invocation.value,
      error: 'unexpected error',
    }));
    yield { change: `each "${first.invocation.f}" fails`, history: withReplaced(history, failed) };
    // Each later operation waits too, so the order stays.
    const ends = new Set(same.map(({ completion }) => completion.index));
    let delayNs = 0;
    const delayed = history.map((one) => ({ ...one, time: one.time + (delayNs += ends.has(one.index) ? stallNs : 0) }));
    yield { change: `each "${first.invocation.f}" takes a minute longer`, history: delayed };
  }
}
