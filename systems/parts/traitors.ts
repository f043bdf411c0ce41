/**
 * Byzantine nodes built from honest code, for any protocol. Protocol-specific attacks, such as a primary that
 * equivocates, are written by hand in each system.
 */

import type {
  CreateProtocol,
  Env,
  NodeId,
  Protocol,
  RequestId,
  SyncTicket,
  Traitor,
} from '../../src/definitions/protocol.ts';

/** How long a Byzantine node keeps a peer on the same side. */
const turnMs = 700;

/** Assigns each peer to one of two sides at random, and reassigns it periodically. */
function sides(env: Pick<Env<never>, 'monotonicNow' | 'random'>): (peer: NodeId) => number {
  const drawn = new Map<NodeId, number>();
  let endMs = 0;
  return (peer) => {
    const now = env.monotonicNow();
    if (now >= endMs) {
      drawn.clear();
      endMs = now + turnMs;
    }
    const side = drawn.get(peer) ?? Math.floor(env.random() * 2);
    drawn.set(peer, side);
    return side;
  };
}

/** An honest node whose outgoing messages are altered by `lie`. */
export const saying =
  <Message>(lie: (message: Message, to: NodeId, env: Env<Message>) => Message): Traitor<Message> =>
  (honest) =>
  (env, settings) =>
    honest({ ...env, send: (to, message) => env.send(to, lie(message, to, env)) }, settings);

/** Makes a Byzantine node. Receives from all peers, but sends nothing to some. */
export function silent<Message>(honest: CreateProtocol<Message>): CreateProtocol<Message> {
  return (env, settings) => {
    const sideOf = sides(env);
    const send = (to: NodeId, message: Message): void => {
      if (sideOf(to) === 0) env.send(to, message);
    };
    return honest({ ...env, send }, settings);
  };
}

/**
 * Two honest nodes with one identity, each connected to some of the peers (Bano et al., "Twins: BFT systems made
 * robust", 2021). Together they equivocate and vote twice. They persist nothing, and so forget everything at each
 * restart.
 */
export function twins<Message>(honest: CreateProtocol<Message>): CreateProtocol<Message> {
  return (env, settings) => {
    const sideOf = sides(env);
    const syncedBy = new Map<SyncTicket, Protocol<Message>>();
    const forget = (): void => undefined;
    const both = [0, 1].map((side): Protocol<Message> => {
      const twin: Protocol<Message> = honest(
        {
          ...env,
          send(to, message) {
            if (sideOf(to) === side) env.send(to, message);
          },
          setTimer: (name, afterMs) => env.setTimer(`${side}${name}`, afterMs),
          cancelTimer: (name) => env.cancelTimer(`${side}${name}`),
          disk: {
            put: forget,
            append: forget,
            truncate: forget,
            trim: forget,
            sync() {
              const ticket = env.disk.sync();
              syncedBy.set(ticket, twin);
              return ticket;
            },
          },
        },
        settings,
      );
      return twin;
    });
    return {
      start() {
        for (const twin of both) twin.start({ values: new Map(), logs: new Map() });
      },
      onMessage: (from, message) => both[sideOf(from)]?.onMessage(from, message),
      onTimer: (name) => both[Number(name[0])]?.onTimer(name.slice(1)),
      onRequest(id: RequestId, request) {
        for (const twin of both) twin.onRequest(id, request);
      },
      onSynced(ticket) {
        syncedBy.get(ticket)?.onSynced(ticket);
        syncedBy.delete(ticket);
      },
    };
  };
}
