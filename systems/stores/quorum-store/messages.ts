/** The quorum store's messages and stored records. All are immutable JSON. */

import type { Json, NodeId } from '../../../src/definitions/protocol.ts';

/** Orders the writes of a key. `by` is unique to each write, and breaks ties in `time`. */
export type Stamp = { readonly time: number; readonly by: number };

/** What a key holds: null where it was deleted, or never written. */
export type Version = Stamp & { readonly value: Json };

export const neverWritten: Version = { time: 0, by: 0, value: null };

export const isNewer = (one: Stamp, other: Stamp): boolean =>
  one.time > other.time || (one.time === other.time && one.by > other.by);

/** `number` is the coordinator's id for the operation. */
export type Ask = { readonly type: 'ask'; readonly number: number; readonly key: string };
export type Have = { readonly type: 'have'; readonly number: number; readonly version: Version };
export type Store = {
  readonly type: 'store';
  readonly number: number;
  readonly key: string;
  readonly version: Version;
};
export type Stored = { readonly type: 'stored'; readonly number: number };

/** The sender's stamps for the keys in one bucket that the receiver also replicates. */
export type Compare = {
  readonly type: 'compare';
  readonly bucket: number;
  readonly stamps: readonly (readonly [key: string, time: number, by: number])[];
};

export type QuorumMessage = Ask | Have | Store | Stored | Compare;

/** What `inspect` gives. */
export interface QuorumState {
  readonly versions: ReadonlyMap<string, Version>;
  replicasOf(key: string): readonly NodeId[];
}
