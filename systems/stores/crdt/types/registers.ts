/**
 * Registers (RR-7506, specifications 8 and 10), and a map of them. They differ in how they resolve concurrent writes.
 */

import type { Timestamp } from '../../../parts/clocks.ts';
import type { Json } from '../../../../src/definitions/protocol.ts';
import { nameOf, Refusal, unknown, type DataType } from './data-type.ts';
import { live, ofTagged } from './tagged.ts';

export type Written = { readonly at: Timestamp; readonly value: Json };

/** Last writer wins. A write's timestamp is later than that of every write it has seen. */
export const lwwRegister: DataType<Written> = {
  empty: { at: 0, value: null },
  prepare: (_state, update) => (update.f === 'write' ? (update.value['value'] ?? null) : unknown(update, 'write')),
  delta: (_state, value, at) => ({ at, value }),
  merge: (one, other) => (one.at >= other.at ? one : other),
  value: ({ value }) => value,
};

/** Multi-value register: concurrent writes are all kept until a write that has seen them replaces them. */
export const mvRegister = ofTagged<Json>(
  (state, update) => {
    if (update.f !== 'write') return unknown(update, 'write');
    return { adds: [update.value['value'] ?? null], removes: live(state).map(({ tag }) => tag) };
  },
  (state) => live(state).map(({ thing }) => thing),
);

type Field = { readonly field: string; readonly value: Json };

/** A map in which the last write of a field wins. A remove affects only the writes that it has observed. */
export const map = ofTagged<Field>(
  (state, update) => {
    const field = nameOf(update.value['field']);
    const tags = live(state).flatMap(({ tag, thing }) => (thing.field === field ? [tag] : []));
    if (update.f === 'put') return { adds: [{ field, value: update.value['value'] ?? null }], removes: tags };
    if (update.f !== 'remove') return unknown(update, 'put, remove');
    return tags.length > 0 ? { adds: [], removes: tags } : new Refusal('not there');
  },
  (state) => Object.fromEntries(live(state).map(({ thing: { field, value } }) => [field, value])),
);
