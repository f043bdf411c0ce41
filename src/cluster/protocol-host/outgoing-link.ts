/**
 * The connection on which this node sends to one peer. It reconnects whenever it breaks. TCP backs off for seconds to
 * minutes after a partition, which would make healing look like an outage of the system under test. So a connection
 * whose pings get no pong for about a second is closed and reopened.
 */

import { connect, type Socket } from 'node:net';

import type { NodeId } from '../../definitions/protocol.ts';
import { encode, type Frame, frameReader, type Hello } from './frames.ts';

/** Frames kept while there is no connection; older ones are dropped. */
const parkedFramesMax = 64;
/** Frames are dropped while more than this many bytes wait in the socket's write buffer. */
const unsentBytesMax = 8 * 1024 * 1024;
/** A connection without a pong for this long is closed. */
export const silentAfterMs = 1_000;
const backoffMs = [5, 20, 50, 100, 250] as const;
/** A connection attempt this recent is not restarted by `nudge`. */
const freshAttemptMs = 50;
/**
 * The kernel retransmits a lost SYN only after a second, so most attempts time out sooner. Some allow for a slow link.
 */
const connectTimeoutsMs = [250, 250, 250, silentAfterMs] as const;

export interface OutgoingLink {
  /** Sends the frame at the end of this turn of the event loop, or drops it. */
  send(bytes: Buffer): void;
  /** Call this about every 100 ms. It sends a ping, and closes a connection that has gone silent. */
  tick(): void;
  /** Reconnects at once, because the peer has just connected to this node: the partition may have healed. */
  nudge(): void;
  /** The last round trip in ms, null before the first. */
  rttMs(): number | null;
  close(): void;
}

export interface OutgoingLinkOptions {
  readonly self: NodeId;
  readonly incarnation: string;
  readonly peer: NodeId;
  readonly address: { readonly host: string; readonly port: number };
  readonly now: () => number;
  /** Called before messages leave the process. */
  readonly beforeSend: () => void;
  /** Called when anything is received from the peer. */
  readonly onReceived: () => void;
}

export function outgoingLink(options: OutgoingLinkOptions): OutgoingLink {
  const { self, incarnation, peer, address, now, onReceived } = options;
  const hello: Hello = { from: self, incarnation, to: peer };
  let socket: Socket | null = null;
  let connected = false;
  let closed = false;
  let attempts = 0;
  let retry: NodeJS.Timeout | null = null;
  let attemptedAt = 0;
  let acknowledgedAt = 0;
  let rtt: number | null = null;
  const outbox = makeOutbox(() => (connected ? socket : null), options.beforeSend);

  const onFrame = (frame: Frame): void => {
    if (frame.kind !== 'pong') throw new RangeError(`received a ${frame.kind}, expected a pong`);
    acknowledgedAt = now();
    rtt = acknowledgedAt - frame.sentAt;
    onReceived();
  };

  const open = (): void => {
    retry = null;
    const mine = connect({ ...address, noDelay: true });
    socket = mine;
    attemptedAt = now();
    mine.on('connect', () => {
      connected = true;
      attempts = 0;
      acknowledgedAt = now();
      mine.write(encode('hello', JSON.stringify(hello)));
      mine.write(encode('ping', String(acknowledgedAt)));
      outbox.flushSoon();
    });
    readFrames(mine, onFrame);
    mine.on('close', () => {
      if (socket !== mine) return;
      socket = null;
      connected = false;
      if (closed) return;
      const pause = backoffMs[Math.min(attempts, backoffMs.length - 1)];
      attempts++;
      retry = setTimeout(open, pause);
    });
  };

  open();
  return {
    send: outbox.send,
    tick() {
      if (socket === null) return;
      if (!connected) {
        const limit = connectTimeoutsMs[attempts % connectTimeoutsMs.length] ?? silentAfterMs;
        if (now() - attemptedAt >= limit) socket.destroy();
        return;
      }
      if (now() - acknowledgedAt >= silentAfterMs) {
        // Without a reset, the kernel would keep retransmitting unacknowledged data for minutes.
        socket.resetAndDestroy();
        return;
      }
      if (socket.writableLength <= unsentBytesMax) socket.write(encode('ping', String(now())));
    },
    nudge() {
      if (closed || connected || (socket !== null && now() - attemptedAt < freshAttemptMs)) return;
      if (retry !== null) clearTimeout(retry);
      const stale = socket;
      socket = null;
      stale?.destroy();
      open();
    },
    rttMs: () => rtt,
    close() {
      closed = true;
      if (retry !== null) clearTimeout(retry);
      socket?.destroy();
    },
  };
}

/** Buffers frames until the end of this turn of the event loop, or until there is a connection. */
function makeOutbox(connection: () => Socket | null, beforeSend: () => void) {
  let parked: Buffer[] = [];
  let isScheduled = false;
  const flush = (): void => {
    isScheduled = false;
    const socket = connection();
    if (socket === null) {
      const surplus = parked.length - parkedFramesMax;
      if (surplus > 0) parked.splice(0, surplus);
      return;
    }
    if (socket.writableLength <= unsentBytesMax && parked.length > 0) {
      beforeSend();
      socket.write(parked.length === 1 && parked[0] !== undefined ? parked[0] : Buffer.concat(parked));
    }
    parked = [];
  };
  const flushSoon = (): void => {
    if (isScheduled) return;
    isScheduled = true;
    setImmediate(flush);
  };
  return {
    flushSoon,
    send(bytes: Buffer): void {
      parked.push(bytes);
      flushSoon();
    },
  };
}

function readFrames(socket: Socket, onFrame: (frame: Frame) => void): void {
  const read = frameReader(onFrame);
  socket.on('data', (chunk: Buffer) => {
    try {
      read(chunk);
    } catch {
      // The listener does not speak our protocol. The next attempt may reach the peer.
      socket.destroy();
    }
  });
  socket.on('error', () => socket.destroy());
}
