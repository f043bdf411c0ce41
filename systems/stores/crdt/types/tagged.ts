/**
 * Elements with unique tags, so that a remove affects only the elements it observed and not concurrent adds (RR-7506,
 * section 3.3.5). A removed element leaves its tag as a tombstone; otherwise a merge would bring it back.
 */

import type { Timestamp } from '../../../parts/clocks.ts';
import type { Json } from '../../../../src/definitions/protocol.ts';
import { union, type DataType, type Refusal, type Update } from './data-type.ts';

/** By tag, which is the timestamp of the operation. */
export type Tagged<Thing extends Json> = {
  readonly added: Readonly<Record<string, Thing>>;
  readonly removed: Readonly<Record<string, true>>;
};

export type Change<Thing extends Json> = { readonly adds: readonly Thing[]; readonly removes: readonly string[] };

/** An element that has not been removed. */
export interface Live<Thing> {
  readonly tag: string;
  readonly at: Timestamp;
  readonly thing: Thing;
}

/** The oldest first. */
export const live = <Thing extends Json>({ added, removed }: Tagged<Thing>): readonly Live<Thing>[] =>
  Object.entries(added)
    .filter(([tag]) => removed[tag] === undefined)
    .map(([tag, thing]) => ({ tag, at: Number(tag), thing }))
    .sort((a, b) => a.at - b.at);

/** Defines a type whose updates add an element, remove elements, or both. */
export function ofTagged<Thing extends Json>(
  prepare: (state: Tagged<Thing>, update: Update) => Change<Thing> | Refusal,
  value: (state: Tagged<Thing>) => Json,
): DataType<Tagged<Thing>, Change<Thing>> {
  return {
    empty: { added: {}, removed: {} },
    prepare,
    delta: (_state, { adds, removes }, at) => ({
      added: Object.fromEntries(adds.map((thing) => [String(at), thing])),
      removed: Object.fromEntries(removes.map((tag) => [tag, true])),
    }),
    merge: (one, other) => ({
      added: union(one.added, other.added),
      removed: union(one.removed, other.removed),
    }),
    value,
  };
}
