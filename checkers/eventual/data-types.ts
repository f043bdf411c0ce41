/**
 * Declarative specifications of replicated data types (CRDTs). Each defines the state as a function of a set of updates
 * and their visibility relation, without replicas or merges (Burckhardt, Gotsman, Yang, Zawirski, "Replicated data
 * types: specification, verification, optimality", POPL 2014). The expected state does not depend on the order of
 * delivery.
 */

import { canonical, equal, isList, formatValue, type Fields } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';

export interface MadeUpdate {
  readonly f: string;
  readonly fields: Fields;
  /** The ids, as text, of the updates that its replica had seen before; null if unknown. */
  readonly knew: ReadonlySet<string> | null;
  /** The state of its replica after the update; null if unknown. */
  readonly state: Json;
}

/** Keyed by id, as text. */
export type MadeUpdates = ReadonlyMap<string, MadeUpdate>;

/**
 * Returns true if `state` is legal after these updates, otherwise a description of the expected states. Null if too
 * little is known.
 */
export type Definition = (updates: MadeUpdates, state: Json) => true | string | null;

const sum = (updates: MadeUpdates): number =>
  [...updates.values()].reduce((total, { fields }) => total + Number(fields['by']), 0);

/** The values of a field in all updates of this kind. */
const fieldIn = (updates: MadeUpdates, f: string, field: string): ReadonlySet<Json> =>
  new Set([...updates.values()].flatMap((update) => (update.f === f ? [update.fields[field] ?? null] : [])));

function without(all: Iterable<Json>, some: Iterable<Json>): readonly Json[] {
  const excluded = new Set(Array.from(some, canonical));
  return [...all].filter((one) => !excluded.has(canonical(one)));
}

const exactly = (right: Json, state: Json): true | string => equal(right, state) || formatValue(right);

/** Elements in any order. */
const elements = (right: Iterable<Json>, state: Json): true | string => {
  const all = [...new Map(Array.from(right, (one) => [canonical(one), one])).values()];
  const isRight = isList(state) && equal([...state].map(canonical).sort(), all.map(canonical).sort());
  return isRight || `${formatValue(all)}, in any order`;
};

/** The updates of kind `f` that no other update with the same `subject` had seen; null if visibility is unknown. */
function unreplaced(updates: MadeUpdates, f: string, subject: string | null): readonly MadeUpdate[] | null {
  const all = [...updates.values()];
  if (all.some(({ knew }) => knew === null)) return null;
  const isSame = (one: MadeUpdate, other: MadeUpdate): boolean =>
    subject === null || equal(one.fields[subject] ?? null, other.fields[subject] ?? null);
  return [...updates].flatMap(([id, update]) =>
    update.f === f && !all.some((other) => isSame(update, other) && other.knew?.has(id) === true) ? [update] : [],
  );
}

const valuesOf = (updates: readonly MadeUpdate[], field: string): readonly Json[] =>
  updates.map(({ fields }) => fields[field] ?? null);

/**
 * The pieces that deletes removed from a text: those present before a `delete` and absent after it. Null if unknown.
 */
function deletedFrom(updates: MadeUpdates): ReadonlySet<Json> | null {
  const byDelete = new Map<string, readonly Json[]>();
  const deletes = [...updates].filter(([, { f }]) => f === 'delete');
  const inOrder = deletes.sort(([, a], [, b]) => (a.knew?.size ?? 0) - (b.knew?.size ?? 0));
  for (const [id, { knew, state }] of inOrder) {
    if (knew === null || !isList(state)) return null;
    const before = new Set(
      [...updates].flatMap(([other, { f, fields }]) =>
        f === 'insert' && knew.has(other) ? [fields['text'] ?? null] : [],
      ),
    );
    for (const [earlier, taken] of byDelete) if (knew.has(earlier)) for (const piece of taken) before.delete(piece);
    for (const piece of state) before.delete(piece);
    byDelete.set(id, [...before]);
  }
  return new Set([...byDelete.values()].flat());
}

/** The pieces of a text after these updates, in no particular order. Null if unknown. */
function piecesAfter(updates: MadeUpdates): readonly Json[] | null {
  const deleted = deletedFrom(updates);
  return deleted === null ? null : without(fieldIn(updates, 'insert', 'text'), deleted);
}

/**
 * The text just before a delete: its result, with the removed piece at the requested position. False if no text fits,
 * and null if too little is known. A delete beyond the end removes nothing.
 */
export function textBefore(
  { fields: { at }, knew, state }: MadeUpdate,
  all: MadeUpdates,
): readonly Json[] | false | null {
  if (typeof at !== 'number' || knew === null || !isList(state)) return null;
  const seen = new Map([...all].filter(([id]) => knew.has(id)));
  const pieces = seen.size === knew.size ? piecesAfter(seen) : null;
  if (pieces === null) return null;
  const removed = without(pieces, state);
  return removed.length === (at < pieces.length ? 1 : 0) && state.toSpliced(at, 0, ...removed);
}

export const definitions: Readonly<Record<string, Definition>> = {
  'g-counter': (updates, state) => exactly(sum(updates), state),
  'pn-counter': (updates, state) => exactly(sum(updates), state),
  'g-set': (updates, state) => elements(fieldIn(updates, 'add', 'element'), state),
  '2p-set': (updates, state) =>
    elements(without(fieldIn(updates, 'add', 'element'), fieldIn(updates, 'remove', 'element')), state),
  'or-set'(updates, state) {
    const adds = unreplaced(updates, 'add', 'element');
    return adds === null ? null : elements(valuesOf(adds, 'element'), state);
  },
  'lww-register'(updates, state) {
    const writes = unreplaced(updates, 'write', null);
    if (writes === null) return null;
    if (updates.size === 0) return exactly(null, state);
    const last = valuesOf(writes, 'value');
    return last.some((value) => equal(value, state)) || `one of ${formatValue(last)}`;
  },
  'mv-register'(updates, state) {
    const writes = unreplaced(updates, 'write', null);
    return writes === null ? null : elements(valuesOf(writes, 'value'), state);
  },
  map(updates, state) {
    const puts = unreplaced(updates, 'put', 'field');
    if (puts === null) return null;
    const fields = Object.entries((state ?? {}) as Fields);
    const isWritten = fields.every(([name, value]) =>
      puts.some(({ fields: put }) => put['field'] === name && equal(put['value'] ?? null, value)),
    );
    const names = elements(
      valuesOf(puts, 'field'),
      fields.map(([name]) => name),
    );
    return isWritten && names === true
      ? true
      : `one value for each field of ${formatValue(puts.map(({ fields: put }) => [put['field'] ?? null, put['value'] ?? null]))}`;
  },
  text(updates, state) {
    const pieces = piecesAfter(updates);
    return pieces === null ? null : elements(pieces, state);
  },
};

/**
 * Checks that one order of all pieces agrees with every read result (Attiya et al., "Specification and complexity of
 * collaborative text editing", 2016). Returns the index of the first result that contradicts the earlier ones, or -1.
 */
export function disordered(answers: readonly Json[]): number {
  const behind = new Map<string, Set<string>>();
  const leadsTo = (from: string, to: string, looked = new Set<string>()): boolean => {
    if (from === to) return true;
    if (looked.has(from)) return false;
    looked.add(from);
    return [...(behind.get(from) ?? [])].some((next) => leadsTo(next, to, looked));
  };
  return answers.findIndex((answer) => {
    const pieces = isList(answer) ? answer.map(canonical) : [];
    return pieces.some((piece, i) => {
      const next = pieces[i + 1];
      if (next === undefined || behind.get(piece)?.has(next) === true) return false;
      if (leadsTo(next, piece)) return true;
      behind.set(piece, (behind.get(piece) ?? new Set()).add(next));
      return false;
    });
  });
}
