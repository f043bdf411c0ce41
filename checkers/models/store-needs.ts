/**
 * Decides which requests of unknown outcome the search must try on a store. A request whose writes were never observed
 * can be removed from every linearization: no operation read the key before its next change, or it would have seen the
 * value, and from there the states are the same. However, observations that don't show the value, such as conditions,
 * versions and counts, may still reveal whether a key was written.
 */

import { addTo } from '../../src/core/arrays.ts';
import { canonical, fieldsOf, listOf } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';
import type { ModelOperation } from './model.ts';
import { changes, replyOf, requestOf, type Step } from './requests.ts';
import { kvCalls } from './vocabulary.ts';

interface Looks {
  /** The observed pairs of key and value. */
  readonly seen: Set<string>;
  /** Keys of which more than the value was observed. */
  readonly tested: Set<string>;
  /** By lease: the keys that expire with it. */
  readonly leased: Map<string, string[]>;
  /** Whether a range read observed which keys exist. */
  hasSeenAll: boolean;
}

export function neededInStore(operations: readonly ModelOperation[]): (pending: ModelOperation) => boolean {
  const looks: Looks = { seen: new Set(), tested: new Set(), leased: new Map(), hasSeenAll: false };
  if (!operations.every((operation) => look(operation, looks))) return () => true;
  const { seen, tested, leased, hasSeenAll } = looks;
  // Some stores return "" for a missing key.
  const isSeen = (key: string, value: Json): boolean =>
    seen.has(observation(key, value)) || (value === null && (hasSeenAll || seen.has(observation(key, ''))));
  return (pending) => changesOf(pending, leased).some(([key, value]) => tested.has(key) || isSeen(key, value));
}

const observation = (key: string, value: Json): string => `${key}\0${canonical(value)}`;

/** Records what an operation observed. Returns false if that can't be determined. */
function look({ f, key, input, output, outcome }: ModelOperation, looks: Looks): boolean {
  const request = requestOf(input);
  if (f !== 'request' || request === null) {
    const call = kvCalls.of(f);
    if (call === 'get' && outcome === 'ok') looks.seen.add(observation(key ?? '', output));
    return call === 'get' || call === 'put' || call === 'delete';
  }
  for (const [tested] of request.if) looks.tested.add(tested);
  for (const step of [...request.then, ...request.else]) {
    if (step[0] === 'put' && step[3] !== undefined) addTo(looks.leased, step[3], step[1]);
  }
  if (outcome !== 'ok') return true;
  const { ok, results } = replyOf(output);
  const steps = ok === false ? request.else : request.then;
  return steps.every((step, i) => lookAt(step, results[i] ?? null, looks));
}

function lookAt(step: Step, result: Json, looks: Looks): boolean {
  if (step[0] === 'delete' && result !== null) looks.tested.add(step[1]);
  if (changes(step) || result === null) return true;
  if (step[0] === 'get') {
    lookAtKey(step[1], result, looks);
    return true;
  }
  const { entries } = fieldsOf(result);
  if (entries === undefined || step[3] !== null) return false;
  for (const entry of listOf(entries)) {
    const [key = null, found = null] = listOf(entry);
    lookAtKey(typeof key === 'string' ? key : canonical(key), found, looks);
  }
  looks.hasSeenAll = true;
  return true;
}

function lookAtKey(key: string, result: Json, { seen, tested }: Looks): void {
  const { value, version } = fieldsOf(result);
  if (value === undefined || version !== undefined) tested.add(key);
  else seen.add(observation(key, value));
}

/** The keys that an operation may write, each with the value; null for a delete. */
function changesOf({ f, key, input }: ModelOperation, leased: Looks['leased']): readonly (readonly [string, Json])[] {
  const request = requestOf(input);
  if (f !== 'request' || request === null) return [[key ?? '', kvCalls.of(f) === 'delete' ? null : input]];
  return [...request.then, ...request.else].filter(changes).flatMap((step): readonly (readonly [string, Json])[] => {
    if (step[0] === 'expire') return (leased.get(step[1]) ?? []).map((one) => [one, null]);
    return [[step[1] as string, step[0] === 'put' ? step[2] : null]];
  });
}
