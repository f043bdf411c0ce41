/** A harness for a single node of the causal store, and the messages that tests send to it. */

import type {
  CreateProtocol,
  DiskImage,
  Json,
  NodeId,
  Request,
  Response,
} from '../../../../src/definitions/protocol.ts';
import type { CausalMessage, Write } from '../../../../systems/stores/causal-store/messages.ts';
import { create as causalStore } from '../../../../systems/stores/causal-store/system.ts';
import type { VectorTime } from '../../../../systems/parts/vector-time.ts';
import { alone as anyAlone, type Sent as AnySent } from '../../alone.ts';

export { empty } from '../../alone.ts';
export type Sent = AnySent<CausalMessage>;

export interface AloneOptions {
  readonly create?: CreateProtocol<CausalMessage>;
  readonly self?: NodeId;
  readonly image?: DiskImage;
  readonly settings?: Readonly<Record<string, Json>>;
  readonly wallNow?: () => number;
}

export type Alone = ReturnType<typeof alone>;

const names = ['a', 'b', 'c'];

export const write = (key: string, value: Json, clock: VectorTime = {}): Request => ({
  f: 'write',
  key,
  value: { value, clock },
});
export const read = (key: string, clock: VectorTime = {}): Request => ({ f: 'read', key, value: { clock } });

/** What one node would send of a write. */
export const sent = (sender: NodeId, vt: VectorTime, time: number, key: string, value: Json): Write => ({
  sender,
  vt,
  time,
  key,
  value,
});
export const writes = (...all: readonly Write[]): CausalMessage => ({ type: 'writes', writes: all, more: false });

/** Starts node `self` of the three nodes a, b and c. */
export function alone({ create = causalStore, self = 'a', ...options }: AloneOptions = {}) {
  const node = anyAlone({ create, self, peers: names.filter((name) => name !== self), drawn: 0, ...options });
  return {
    ...node,
    /** Asks, lets all syncs complete, and gives the answer. */
    ask(asked: Request): Response | undefined {
      const id = node.request(asked);
      node.settle();
      return node.response(id);
    },
    /** The value that a read shows. */
    value(key: string): Json | undefined {
      const response = node.response(node.request(read(key)));
      return response?.type === 'ok' ? (response.value as { readonly value: Json }).value : undefined;
    },
    passed: (name: string): boolean => node.probed(name) > 0,
  };
}
