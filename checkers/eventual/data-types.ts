/**
 * Declarative specifications of replicated data types (CRDTs). Each defines the state as a function of a set of updates
 * and their visibility relation, without replicas or merges (Burckhardt, Gotsman, Yang, Zawirski, "Replicated data
 * types: specification, verification, optimality", POPL 2014). The expected state does not depend on the order of
 * delivery.
 */

import { equal, isList, formatValue, type Fields } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';
import { idOf, type Id } from '../data/data-checker.ts';
import { replicatedTypes, type ReplicatedType } from '../../src/history/data-types.ts';
import { mismatchOf } from './conflict-rules.ts';

export interface MadeUpdate {
  readonly f: string;
  readonly fields: Fields;
  /** The ids of the updates that its replica had seen before; null if unknown. */
  readonly knew: ReadonlySet<Id> | null;
  /** The state of its replica after the update; null if unknown. */
  readonly state: Json;
}

/** Keyed by id. */
export type MadeUpdates = ReadonlyMap<Id, MadeUpdate>;

/**
 * Returns true if `state` is legal after these updates, otherwise a description of the expected states. Null if too
 * little is known.
 */
export type Definition = (updates: MadeUpdates, state: Json) => true | string | null;

const sum = (updates: MadeUpdates): number =>
  [...updates.values()].reduce((total, { fields }) => total + Number(fields['by']), 0);

/** The values of a field in all updates of this kind. */
function fieldIn(updates: MadeUpdates, f: string, field: string): readonly Json[] {
  const values: Json[] = [];
  for (const update of updates.values()) if (update.f === f) values.push(update.fields[field] ?? null);
  return values;
}

/** Like `idOf`, but a string stands for itself if no other value's id can equal it. Quoting every element is slow. */
const elementId = (value: Json): Id =>
  typeof value === 'string' && !value.startsWith('\0') ? value : typeof value === 'number' ? value : `\0${idOf(value)}`;

function without(all: readonly Json[], some: readonly Json[]): readonly Json[] {
  const excluded = new Set(some.map(elementId));
  return [...new Set(all)].filter((one) => !excluded.has(elementId(one)));
}

const exactly = (right: Json, state: Json): true | string => equal(right, state) || formatValue(right);

/** Elements in any order. */
function elements(right: readonly Json[], state: Json): true | string {
  const left = new Set(right.map(elementId));
  if (isList(state) && state.length === left.size && state.every((one) => left.delete(elementId(one)))) return true;
  return `${formatValue([...new Map(right.map((one) => [elementId(one), one])).values()])}, in any order`;
}

/** The updates of kind `f` that no other update with the same `subject` had seen; null if visibility is unknown. */
function unreplaced(updates: MadeUpdates, f: string, subject: string | null): readonly MadeUpdate[] | null {
  const all = [...updates.values()];
  if (all.some(({ knew }) => knew === null)) return null;
  const isSame = (one: MadeUpdate, other: MadeUpdate): boolean =>
    subject === null || equal(one.fields[subject] ?? null, other.fields[subject] ?? null);
  const ids = [...updates.keys()];
  // The last updates have seen the most, so the search from the end is short.
  return all.filter(
    (update, i) =>
      update.f === f &&
      all.findLastIndex((other) => other.knew?.has(ids[i] as Id) === true && isSame(update, other)) < 0,
  );
}

const valuesOf = (updates: readonly MadeUpdate[], field: string): readonly Json[] =>
  updates.map(({ fields }) => fields[field] ?? null);

/**
 * The pieces that deletes removed from a text: those present before a `delete` and absent after it. Null if unknown.
 */
function deletedFrom(updates: MadeUpdates): readonly Json[] | null {
  const deleted: { readonly by: Id; readonly piece: Json }[] = [];
  const all = [...updates];
  const inserts = all.filter(([, { f }]) => f === 'insert');
  const deletes = all.filter(([, { f }]) => f === 'delete');
  for (const [id, { knew, state }] of deletes.sort(([, a], [, b]) => (a.knew?.size ?? 0) - (b.knew?.size ?? 0))) {
    if (knew === null || !isList(state)) return null;
    for (const [insert, { fields }] of inserts) {
      const piece = fields['text'] ?? null;
      if (!knew.has(insert) || state.includes(piece)) continue;
      if (!deleted.some((earlier) => earlier.piece === piece && knew.has(earlier.by))) deleted.push({ by: id, piece });
    }
  }
  return deleted.map(({ piece }) => piece);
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

/** For the sets and maps in which a removal can win over a concurrent update. */
const byRule =
  (type: ReplicatedType): Definition =>
  (updates, state) => {
    const all = [...updates].map(([id, update]) => ({ ...update, id }));
    if (all.some(({ knew }) => knew === null)) return null;
    const hasSeen = (later: MadeUpdate, { id }: { readonly id: Id }): boolean => later.knew?.has(id) === true;
    const view = { possible: all, certain: all, hasSeen, mayHaveSeen: hasSeen };
    return mismatchOf<(typeof all)[number]>(type, view, state)?.expected ?? true;
  };

const mayRemovalWin = ({ type, rule }: ReplicatedType): boolean =>
  type !== 'register' && (rule === 'remove-wins' || rule === 'last-write-wins');

/** By the prefix of keys. A type that only converges has none. */
export const definitions: Readonly<Record<string, Definition>> = {
  ...Object.fromEntries(replicatedTypes.filter(mayRemovalWin).map((type) => [type.prefix, byRule(type)])),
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
  const behind = new Map<Id, Set<Id>>();
  const leadsTo = (from: Id, to: Id, looked = new Set<Id>()): boolean => {
    if (from === to) return true;
    if (looked.has(from)) return false;
    looked.add(from);
    return [...(behind.get(from) ?? [])].some((next) => leadsTo(next, to, looked));
  };
  return answers.findIndex((answer) => {
    const pieces = isList(answer) ? answer.map(elementId) : [];
    return pieces.some((piece, i) => {
      const next = pieces[i + 1];
      if (next === undefined || behind.get(piece)?.has(next) === true) return false;
      if (leadsTo(next, piece)) return true;
      behind.set(piece, (behind.get(piece) ?? new Set<Id>()).add(next));
      return false;
    });
  });
}
