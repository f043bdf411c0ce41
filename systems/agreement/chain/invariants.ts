/** The chain's invariants, checked after every event. */

import { changed } from '../../parts/changed.ts';
import type { Invariant } from '../../../src/definitions/protocol.ts';
import type { Transfer } from './blocks.ts';
import type { ChainState } from './chain.ts';

const mostWork: Invariant<ChainState> = {
  name: 'most-work',
  promise: 'a node follows the chain with the most work of all that it has received (Nakamoto 2008, section 5)',
  otherwise: 'a client sees its transfer confirmed on a chain that the other nodes have abandoned',
  changes: changed(({ tree }) => tree.size),
  watch: (nodes) => ({
    onEvent(id) {
      const state = nodes.node(id);
      if (state === null) return null;
      const { tree, tip } = state;
      const [own, most] = [tree.workOf(tip), tree.mostWork];
      return own >= most
        ? null
        : {
            reason: `${id} works on a chain with ${own.toFixed(2)} blocks of work, and has one with ${most.toFixed(2)}`,
            topics: ['chain'],
          };
    },
  }),
};

const takenAgain: Invariant<ChainState> = {
  name: 'taken-again',
  promise: 'a node that has accepted a transfer accepts it again, so a client that got no response can retry',
  otherwise: 'a client that got no response never learns whether its transfer was made',
  watch: (nodes) => ({
    onReply(id, { f, key = '', value }, { type }) {
      const state = f === 'transfer' && type === 'ok' ? nodes.node(id) : null;
      const transfer = { ...(value as Omit<Transfer, 'key'>), key };
      const refusal = state?.refusal(transfer) ?? null;
      return refusal === null
        ? null
        : {
            reason: `${id} has accepted transfer ${transfer.id}, and would reject it now: ${refusal}`,
            keys: [key],
            values: [transfer.id],
          };
    },
  }),
};

export const invariants: readonly Invariant<ChainState>[] = [mostWork, takenAgain];
