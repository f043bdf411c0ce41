/** The invariants of broadcast, checked after every event. */

import type { Invariant, InvariantWatch, NodeId } from '../../../src/definitions/protocol.ts';
import { applied, changed } from '../../parts/changed.ts';
import { ofPart } from '../../parts/nest.ts';
import type { ReplicaState } from '../../parts/same-order.ts';
import type { BroadcastState, Letter } from './broadcast.ts';
import type { Letters } from './letters.ts';

/** Most events deliver nothing. */
const delivering = changed(({ delivered }: BroadcastState) => delivered.length);

const about = {
  name: 'sent-order',
  promise:
    'messages of one node are delivered in the order in which it sent them, even those of concurrent clients (Hadzilacos and Toueg 1994, on FIFO broadcast)',
  otherwise: 'a client reads an answer before the question',
};

/**
 * Checks each delivery once. `deliveredAt` returns a node's deliveries in order, or null if it is down or unordered.
 */
function inOrderOfSending(deliveredAt: (id: NodeId) => readonly Letter[] | null): InvariantWatch {
  const seen = new Map<NodeId, { count: number; readonly last: Map<string, Map<number, number>> }>();
  return {
    onEvent(id) {
      const delivered = deliveredAt(id);
      let known = seen.get(id);
      if (known === undefined || delivered === null || delivered.length < known.count) {
        seen.set(id, (known = { count: 0, last: new Map() }));
      }
      if (delivered === null) return null;
      for (; known.count < delivered.length; known.count++) {
        const { name, topic } = delivered[known.count] as Letter;
        const dot = name.lastIndexOf('.');
        const sender = name.slice(0, dot);
        const number = Number(name.slice(dot + 1));
        // Each incarnation of a node uses its own range of numbers.
        const start = Math.floor(number / 2 ** 20);
        let last = known.last.get(sender);
        if (last === undefined) known.last.set(sender, (last = new Map<number, number>()));
        const before = last.get(start) ?? 0;
        if (number < before)
          return {
            reason: `${id} delivered ${name} after ${sender}.${before}, which was sent later`,
            nodes: [sender],
            keys: [topic],
            topics: [name, `${sender}.${before}`],
          };
        last.set(start, number);
      }
      return null;
    },
  };
}

export const sentOrder: Invariant<BroadcastState> = {
  ...about,
  changes: delivering,
  watch: (nodes) =>
    inOrderOfSending((id) => {
      const { order = 'none', delivered = null } = nodes.node(id) ?? {};
      return order === 'none' ? null : delivered;
    }),
};

/** The sampling interval: often enough to catch a persistent violation, and rare enough to be cheap. */
const sampleEvery = 10;

export const answersHelp: Invariant<BroadcastState> = {
  name: 'answers-help',
  promise:
    'a node that lacks messages gets some of them from any node that has them; otherwise agreement fails once the sender is gone (Hadzilacos and Toueg 1994)',
  otherwise: 'some clients never see a message that others have read',
  changes: delivering,
  watch(nodes) {
    let deliveries = 0;
    /**
     * How long a prefix of the second node's deliveries the first has too. Keyed by the arrays, which a restart
     * replaces.
     */
    const common = new WeakMap<object, WeakMap<object, number>>();
    const firstLacked = (requester: BroadcastState, responder: BroadcastState): Letter | undefined => {
      let known = common.get(requester.delivered);
      if (known === undefined) common.set(requester.delivered, (known = new WeakMap()));
      let at = known.get(responder.delivered) ?? 0;
      while (at < responder.delivered.length && requester.isDelivered(responder.delivered[at] as Letter)) at++;
      known.set(responder.delivered, at);
      return responder.delivered[at];
    };
    return {
      onEvent(id) {
        const requester = deliveries++ % sampleEvery === 0 ? nodes.node(id) : null;
        const other = nodes.nodes[Math.floor(deliveries / sampleEvery) % nodes.nodes.length] ?? id;
        const responder = requester === null ? null : nodes.node(other);
        if (requester === null || responder === null) return null;
        const lacked = firstLacked(requester, responder);
        if (lacked === undefined || responder.lacking(requester.has()).some((letter) => !requester.isDelivered(letter)))
          return null;
        return {
          reason: `${id} lacks ${lacked.name}, and ${other}, which has it, would send only what ${id} has already`,
          nodes: [other],
          keys: [lacked.topic],
          topics: [lacked.name],
        };
      },
    };
  },
};

/** `sentOrder` for broadcast on top of a consensus protocol. */
export const sentOrderByOrder = ofPart('order', {
  ...about,
  changes: applied,
  watch: (nodes) => inOrderOfSending((id) => (nodes.node(id)?.machine as Letters | undefined)?.all ?? null),
} satisfies Invariant<ReplicaState>);
