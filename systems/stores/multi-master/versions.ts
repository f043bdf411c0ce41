/**
 * Dotted version vectors: a key holds all values that no causally later write has replaced. Each has a dot, the node
 * that accepted it and its sequence number there, and a clock records up to which number each node's dots are known
 * (Preguiça, Baquero, Almeida, Fonte and Gonçalves, "Brief announcement: efficient causality tracking in distributed
 * storage systems with dotted version vectors", 2012).
 */

import type { Json, NodeId } from '../../../src/definitions/protocol.ts';
import { entry, joined, withEntry, type VectorTime } from '../../parts/vector-time.ts';

export type Sibling = {
  readonly node: NodeId;
  readonly number: number;
  /** A Lamport time above all that its writer had seen. It picks the winner if only the latest value is kept. */
  readonly time: number;
  readonly value: Json;
};

export type Versions = {
  readonly seen: VectorTime;
  /** The greatest time of any write that was ever known here. */
  readonly time: number;
  readonly siblings: readonly Sibling[];
};

/** The causal context that a client gets from a read and sends with its next write. */
export type Context = { readonly seen: VectorTime; readonly time: number };

export const neverWritten: Versions = { seen: {}, time: 0, siblings: [] };

export const isKnown = ({ node, number }: Pick<Sibling, 'node' | 'number'>, clock: VectorTime): boolean =>
  number <= entry(clock, node);

export const isSame = (one: Sibling, other: Sibling): boolean => one.node === other.node && one.number === other.number;

/** Merges two states. A value whose dot one side knows, but no longer stores, was overwritten there. */
export function merged(one: Versions, other: Versions): Versions {
  const stays = (sibling: Sibling, { seen, siblings }: Versions): boolean =>
    !isKnown(sibling, seen) || siblings.some((each) => isSame(each, sibling));
  return {
    seen: joined(one.seen, other.seen),
    time: Math.max(one.time, other.time),
    siblings: [
      ...one.siblings.filter((sibling) => stays(sibling, other)),
      ...other.siblings.filter((sibling) => !isKnown(sibling, one.seen)),
    ],
  };
}

/** The versions after a write at `node` by a client with `context`. */
export function written(versions: Versions, node: NodeId, context: Context, value: Json): Versions {
  const number = entry(versions.seen, node) + 1;
  const time = Math.max(versions.time, context.time) + 1;
  return {
    seen: withEntry(joined(versions.seen, context.seen), node, number),
    time,
    siblings: [
      ...versions.siblings.filter((sibling) => !isKnown(sibling, context.seen)),
      { node, number, time, value },
    ],
  };
}

/** Keeps only the latest sibling; the concurrent ones are lost. */
export function latestOf(versions: Versions): Versions {
  const [latest] = versions.siblings.toSorted(
    (a, b) => b.time - a.time || (a.node < b.node ? 1 : a.node > b.node ? -1 : b.number - a.number),
  );
  return latest === undefined || versions.siblings.length === 1 ? versions : { ...versions, siblings: [latest] };
}
