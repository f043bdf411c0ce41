/**
 * Sends messages between nodes over TCP, and tracks when each peer was last reachable. Like the network, it may lose
 * messages.
 */

import { createServer, type Socket } from 'node:net';

import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { HostConfig } from './config.ts';
import { encode, type Frame, frameReader } from './frames.ts';
import { type IncomingFaults, openInbox } from './inbox.ts';
import { outgoingLink, silentAfterMs } from './outgoing-link.ts';

const tickEveryMs = 100;
/** A tick this late means that this process was paused, so silence says nothing about the peers. */
const stoodStillMs = 500;

export interface Transport {
  /** Sends a message, given as JSON, to a peer at the end of this turn of the event loop. */
  send(to: NodeId, id: string, text: string): void;
  /** For each peer, ms since anything was received from it, or since the start if nothing was. */
  heardMs(): Record<NodeId, number>;
  /** For each peer the last round trip in ms, where there was one. */
  rttMs(): Record<NodeId, number>;
  /** Applies exactly these faults to the messages of peers. */
  setFaults(faults: IncomingFaults): void;
  /** How many messages of each peer wait for the end of a clog. */
  queued(): Record<NodeId, number>;
  close(): void;
}

export interface TransportOptions {
  readonly config: Pick<HostConfig, 'self' | 'listen' | 'peers'>;
  readonly incarnation: string;
  /** Monotonic, ms. */
  readonly now: () => number;
  readonly onMessage: (from: NodeId, id: string, message: Json) => void;
  /** Called before messages leave the process. */
  readonly beforeSend: () => void;
  /** Called with a log message when an invalid connection is closed. */
  readonly onInvalidConnection: (reason: string) => void;
}

/** Listens and begins to connect to every peer; rejects when it can't listen. */
export async function openTransport(options: TransportOptions): Promise<Transport> {
  const { config, incarnation, now, onMessage, onInvalidConnection } = options;
  const peers = Object.keys(config.peers);
  const receivedAt = new Map(peers.map((peer) => [peer, now()]));
  const incoming = new Map<Socket, { receivedAt: number }>();
  const inbox = openInbox(onMessage);
  const noteReceived = (peer: NodeId): void => {
    if (!inbox.isClogged(peer)) receivedAt.set(peer, now());
  };

  const accept = (socket: Socket): void => {
    const state = { receivedAt: now() };
    incoming.set(socket, state);
    let from: NodeId | null = null;
    const onFrame = (frame: Frame): void => {
      state.receivedAt = now();
      if (from === null) {
        if (frame.kind !== 'hello') throw new RangeError(`a ${frame.kind} before the hello`);
        if (frame.hello.to !== config.self) throw new RangeError(`a connection meant for "${frame.hello.to}"`);
        if (!receivedAt.has(frame.hello.from))
          throw new RangeError(`a connection from "${frame.hello.from}", which is not a peer`);
        from = frame.hello.from;
        links.get(from)?.nudge();
      }
      noteReceived(from);
      if (frame.kind === 'ping') socket.write(encode('pong', String(frame.sentAt)));
      else if (frame.kind === 'message') inbox.receive(from, ...(frame.message as [id: string, message: Json]));
    };
    const read = frameReader(onFrame);
    socket.on('data', (chunk: Buffer) => {
      try {
        read(chunk);
      } catch (error) {
        onInvalidConnection(`closed a connection from ${socket.remoteAddress ?? 'nowhere'}: ${String(error)}`);
        socket.destroy();
      }
    });
    socket.on('error', () => socket.destroy());
    socket.on('close', () => incoming.delete(socket));
  };

  const server = createServer({ noDelay: true }, accept);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen({ host: config.listen.host, port: config.listen.port, backlog: 128 }, resolve);
  });

  const links = new Map(
    Object.entries(config.peers).map(([peer, address]) => [
      peer,
      outgoingLink({
        self: config.self,
        incarnation,
        peer,
        address,
        now,
        beforeSend: options.beforeSend,
        onReceived: () => noteReceived(peer),
      }),
    ]),
  );

  let tickedAt = now();
  const ticking = setInterval(() => {
    const stoodStill = now() - tickedAt > stoodStillMs;
    tickedAt = now();
    if (stoodStill) return;
    for (const link of links.values()) link.tick();
    for (const [socket, state] of incoming) if (tickedAt - state.receivedAt >= silentAfterMs) socket.destroy();
  }, tickEveryMs);

  return {
    send: (to, id, text) => links.get(to)?.send(encode('message', `["${id}",${text}]`)),
    heardMs: () => Object.fromEntries([...receivedAt].map(([peer, at]) => [peer, Math.round(now() - at)])),
    rttMs: () =>
      Object.fromEntries(
        [...links].flatMap(([peer, link]) => {
          const rtt = link.rttMs();
          return rtt === null ? [] : [[peer, rtt]];
        }),
      ),
    setFaults: inbox.setFaults,
    queued: inbox.queued,
    close() {
      clearInterval(ticking);
      inbox.close();
      server.close();
      for (const link of links.values()) link.close();
      for (const socket of incoming.keys()) socket.destroy();
    },
  };
}
