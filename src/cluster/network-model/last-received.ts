/**
 * Tracks when each node last received a message or ping from each peer, and sends the pings. The nemesis uses this to
 * verify partitions.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import type { Link, SimulatedNetwork } from './network.ts';

export type PingEvent =
  | { readonly kind: 'ping'; readonly link: Link; readonly sentUs: number; readonly reply: boolean }
  | { readonly kind: 'pings' };

/** A node, as far as pings need it. */
export interface Peer {
  readonly id: NodeId;
  readonly position: number;
  running(): boolean;
  paused(): boolean;
}

export interface LastReceived {
  /** Records that a message has arrived on this link. */
  arrived(link: Link): void;
  /** Starts the pings. */
  start(): void;
  /** Starts the next round of pings, or delivers one. Returns false, because pings do not count as events. */
  perform(event: PingEvent): false;
  /** For each peer, the ms since `node` last received from it, or since the start if it never has. */
  heardMs(node: Peer): Readonly<Record<NodeId, number>>;
  /** For each peer, the messages and pings that the present clog has held up. */
  heldUp(node: Peer): Readonly<Record<NodeId, number>>;
  /** For each peer that has replied to a ping, the last round-trip time in ms. */
  rttMs(node: Peer): Readonly<Record<NodeId, number>>;
}

export function lastReceived(
  time: { nowUs(): number; push(event: PingEvent, delayUs: number): void },
  net: SimulatedNetwork,
  nodes: readonly Peer[],
  pingEveryUs: number | null,
): LastReceived {
  const count = nodes.length;
  /** When `to` last received from `from`, and their last round-trip time, in µs, at index `to * count + from`. */
  const receivedUs = new Float64Array(count * count);
  const rttUs = new Float64Array(count * count).fill(-1);

  const ping = (link: Link, sentUs: number, reply: boolean): void => {
    const latency = net.ping(link);
    if (latency < 0) return;
    time.push({ kind: 'ping', link, sentUs, reply }, latency);
    const copy = net.duplicatePing(link);
    if (copy >= 0) time.push({ kind: 'ping', link, sentUs, reply }, copy);
  };
  const isResponsive = (node: Peer | undefined): boolean => node?.running() === true && !node.paused();
  const ofPeers = (node: Peer, valueOf: (index: number) => number | null): Readonly<Record<NodeId, number>> =>
    Object.fromEntries(
      nodes.flatMap((peer) => {
        const value = peer === node ? null : valueOf(node.position * count + peer.position);
        return value === null ? [] : [[peer.id, value] as const];
      }),
    );
  const round = (): void => {
    if (pingEveryUs === null) return;
    for (const node of nodes) {
      if (!isResponsive(node)) continue;
      for (const peer of nodes) {
        if (peer !== node) ping(net.link(node.position, peer.position), time.nowUs(), false);
      }
    }
    time.push({ kind: 'pings' }, pingEveryUs);
  };

  const pinged = (link: Link, sentUs: number, reply: boolean): void => {
    if (link.cut || !isResponsive(nodes[link.to])) return;
    const index = link.to * count + link.from;
    receivedUs[index] = time.nowUs();
    if (reply) rttUs[index] = time.nowUs() - sentUs;
    else ping(net.link(link.to, link.from), sentUs, true);
  };

  return {
    arrived(link) {
      receivedUs[link.to * count + link.from] = time.nowUs();
    },
    start: round,
    heldUp: (node) => ofPeers(node, (index) => net.link(index % count, node.position).blocked.clog),
    perform(event) {
      if (event.kind === 'ping') pinged(event.link, event.sentUs, event.reply);
      else round();
      return false;
    },
    heardMs: (node) => ofPeers(node, (index) => (time.nowUs() - (receivedUs[index] ?? 0)) / 1000),
    rttMs: (node) =>
      ofPeers(node, (index) => {
        const us = rttUs[index] ?? -1;
        return us < 0 ? null : us / 1000;
      }),
  };
}
