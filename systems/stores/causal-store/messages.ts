/** The causal store's messages and stored records. All are immutable JSON. */

import type { Json, NodeId } from '../../../src/definitions/protocol.ts';
import { entry, type VectorTime } from '../../parts/vector-time.ts';

/**
 * One write. `vt` is its vector clock (VT(m) in Birman, Schiper and Stephenson): its sequence number at its sender, and
 * for every other node the number of that node's writes that it depends on. `time` orders writes to the same key; the
 * greater sender wins a tie.
 */
export type Write = {
  readonly sender: NodeId;
  readonly vt: VectorTime;
  readonly time: number;
  readonly key: string;
  readonly value: Json;
};

/** Which of its sender's writes this is, from 1 on. */
export const numberOf = ({ sender, vt }: Write): number => entry(vt, sender);

/** Writes that the receiver may lack. `more` says that there are others, which another request will fetch. */
export type Writes = { readonly type: 'writes'; readonly writes: readonly Write[]; readonly more: boolean };

/** The writes that the sender has durably applied; requests the ones that it lacks. */
export type Have = { readonly type: 'have'; readonly vt: VectorTime };

export type CausalMessage = Writes | Have;

/** What a key holds: the winner among its writes. */
export type Version = { readonly time: number; readonly sender: NodeId; readonly value: Json };

/** The store after the first `position` writes of the log. */
export type Snapshot = {
  readonly position: number;
  readonly vt: VectorTime;
  readonly time: number;
  readonly versions: readonly (readonly [key: string, version: Version])[];
};
