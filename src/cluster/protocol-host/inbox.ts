/**
 * Applies faults to the messages that a node receives: it queues, duplicates or reorders them. The network can't, since
 * TCP drops duplicates and restores the order, and a cut of one direction would stall it in both.
 */

import type { Json, NodeId } from '../../definitions/protocol.ts';

/** This share of the messages gets one of these delays. */
export interface RandomDelay {
  readonly share: number;
  readonly delaysMs: readonly number[];
}

export interface LinkFaults {
  /** Messages wait until the link is no longer clogged, and are then delivered in order. */
  readonly isClogged?: boolean;
  /** Messages are delivered again after the delay. */
  readonly duplicate?: RandomDelay;
  /** Messages are delivered only after the delay, so that later ones overtake them. */
  readonly reorder?: RandomDelay;
}

/** By sender. */
export type IncomingFaults = Readonly<Record<NodeId, LinkFaults>>;

type Receive = (from: NodeId, id: string, message: Json) => void;

export function openInbox(onMessage: Receive) {
  let faults: IncomingFaults = {};
  let queued: Parameters<Receive>[] = [];
  const timers = new Set<NodeJS.Timeout>();

  const isClogged = (peer: NodeId): boolean => faults[peer]?.isClogged === true;
  const deliver: Receive = (...received) => {
    if (isClogged(received[0])) queued.push(received);
    else onMessage(...received);
  };
  /** Returns false if the message is not among the share. */
  const deliverLater = (delay: RandomDelay | undefined, ...[from, id, message]: Parameters<Receive>): boolean => {
    if (delay === undefined || Math.random() >= delay.share) return false;
    // A handler may change the message that it gets.
    const copy = structuredClone(message);
    const delayMs = delay.delaysMs[Math.floor(Math.random() * delay.delaysMs.length)];
    const timer = setTimeout(() => {
      timers.delete(timer);
      deliver(from, id, copy);
    }, delayMs);
    timers.add(timer);
    return true;
  };

  return {
    isClogged,
    /** How many messages of each peer wait for the end of a clog. */
    queued(): Record<NodeId, number> {
      return Object.fromEntries([...Map.groupBy(queued, ([from]) => from)].map(([from, all]) => [from, all.length]));
    },
    receive(from: NodeId, id: string, message: Json): void {
      deliverLater(faults[from]?.duplicate, from, id, message);
      if (!deliverLater(faults[from]?.reorder, from, id, message)) deliver(from, id, message);
    },
    /** Replaces all faults. Messages that are already delayed stay so. */
    setFaults(next: IncomingFaults): void {
      faults = next;
      const waiting = queued;
      queued = [];
      for (const received of waiting) deliver(...received);
    },
    close(): void {
      for (const timer of timers) clearTimeout(timer);
    },
  };
}
