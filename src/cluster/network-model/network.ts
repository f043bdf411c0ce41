/**
 * The simulated network: decides whether and when a message on a link arrives. Every decision is keyed by (seed,
 * purpose, link, ordinal of the message on that link), so changing one link or one fault leaves the others unchanged.
 *
 * Links drop, delay, duplicate, reorder and hold messages. They never invent or corrupt one.
 */

import type { Json } from '../../definitions/protocol.ts';
import { packetEffects, type Edge, type PacketCause, type PacketEffect, type PacketRule } from '../faults.ts';
import { choose, type Prng } from '../../core/prng.ts';

/** How messages travel between nodes without faults. */
export interface NetworkOptions {
  /** One-way latencies. Each message draws one. */
  readonly latencyUs: readonly number[];
  /** Messages per thousand that draw from `slowUs` instead. */
  readonly slowPerMille: number;
  readonly slowUs: readonly number[];
  /** Messages per thousand that are duplicated. */
  readonly duplicatePerMille: number;
  /** Each duplicate, by this knob or by a rule, is late by one of these. Absent: it is as fast as any message. */
  readonly copyDelayUs?: readonly number[];
  /** Each link delivers in order, like one TCP connection, except for messages that are held back. */
  readonly inOrder: boolean;
  /** Messages per thousand that are held back for one of `heldBackUs`, so that later ones overtake them. */
  readonly reorderPerMille: number;
  /** How long a message is held back, by this knob or by a rule. */
  readonly heldBackUs: readonly number[];
}

/** A local network with a long tail: half of all messages take at most 0.4 ms, and one in sixteen over 1.5 ms. */
export const localNetwork: NetworkOptions = {
  latencyUs: [210, 230, 250, 270, 290, 310, 340, 380, 430, 490, 560, 660, 800, 1000, 1400, 2600],
  slowPerMille: 0,
  slowUs: [5_000, 8_000, 12_000, 20_000, 35_000, 60_000, 90_000, 150_000],
  duplicatePerMille: 0,
  inOrder: false,
  reorderPerMille: 0,
  heldBackUs: [1_000, 2_000, 4_000, 8_000, 15_000, 30_000, 60_000, 120_000],
};

/** Values for `copyDelayUs`. Some copies outlast an election or a restart, as a retry may. */
export const lateCopiesUs: readonly number[] = [0, 0, 2_000, 10_000, 50_000, 200_000, 600_000, 2_000_000];

/** One direction between two nodes. */
export interface Link {
  readonly from: number;
  readonly to: number;
  cut: boolean;
  /** While clogged, messages queue in `waiting` instead of leaving. */
  clogged: boolean;
  waiting: Json[];
  /** Probabilities per message, in [0, 1]. */
  loss: number;
  duplicate: number;
  reorder: number;
  delayUs: number;
  jitterUs: number;
  /** The bandwidth limit, for messages that have a size; 0: unlimited. */
  bytesPerS: number;
  /** A token bucket: the bytes that could pass at once at the time `roomUs`. */
  room: number;
  roomUs: number;
  family: number;
  /** The number of messages so far. */
  ordinal: number;
  /** The arrival time of the last in-order message. */
  lastUs: number;
  /** Pings have their own PRNG stream, so that they do not affect messages. */
  readonly pingFamily: number;
  pings: number;
  /** The messages and pings that all its cuts, and its present clog, have stopped. Lanes share this object. */
  readonly blocked: { cut: number; clog: number };
}

export interface SimulatedNetwork {
  link(from: number, to: number): Link;
  /** Gives a link this PRNG stream in place of its own, for a network in which each message has one. */
  lane(from: number, to: number, family: number, ordinal: number): Link;
  /** How many of `bytes` the bandwidth limit lets through now. The rest are dropped. */
  admit(link: Link, bytes: number, nowUs: number): number;
  /** The latency in µs of the next message on this link, which leaves at `nowUs`; -1 when it is lost. */
  next(link: Link, nowUs: number): number;
  /** The latency of a duplicate of the message last passed to `next`, or -1 if it is not duplicated. */
  duplicate(link: Link): number;
  /** The latency of the next ping on this link, or -1 if it is lost. Faults affect pings like messages. */
  ping(link: Link): number;
  /** The latency of a duplicate of the last ping, or -1 if it is not duplicated. */
  duplicatePing(link: Link): number;
  cut(edges: readonly Edge[]): void;
  /** Returns the links that are no longer clogged. */
  clog(edges: readonly Edge[]): readonly Link[];
  shape(rules: readonly PacketRule[]): void;
  /** The number of messages that cuts, clogs and packet rules have dropped, delayed, duplicated or held back. */
  affected(cause?: PacketCause, cutEdges?: readonly Edge[]): number;
  /** Adds to `troubled` a message that was dropped in flight or is held. */
  count(): void;
}

/**
 * Each message reserves this many draws of its link's stream, one for each purpose. All are in use: a new purpose needs
 * its own PRNG stream, as pings have, or every run would change.
 */
const purposes = 8;
const purpose = { loss: 0, slow: 1, latency: 2, jitter: 3, duplicate: 4, copy: 5, reorder: 6, held: 7 } as const;

const { merge: either } = packetEffects.loss;
const microseconds = (ms: number): number => Math.round(ms * 1000);

/** How each effect of a packet rule is stored on a link. `next`, `duplicate`, `ping` and `duplicatePing` apply it. */
const effects: Readonly<Record<PacketEffect, (link: Link, amount: number) => void>> = {
  loss(link, amount) {
    link.loss = either(link.loss, amount);
  },
  delayMs(link, amount) {
    link.delayUs += microseconds(amount);
  },
  jitterMs(link, amount) {
    link.jitterUs += microseconds(amount);
  },
  duplicate(link, amount) {
    link.duplicate = either(link.duplicate, amount);
  },
  reorder(link, amount) {
    link.reorder = either(link.reorder, amount);
  },
  bandwidthKbps(link, amount) {
    link.bytesPerS = packetEffects.bandwidthKbps.merge(link.bytesPerS, amount * 125);
  },
};
const effectNames = Object.keys(effects) as readonly PacketEffect[];
const untroubled = { loss: 0, duplicate: 0, reorder: 0, delayUs: 0, jitterUs: 0, bytesPerS: 0 };

/** Indexed by sender, then receiver. */
function linksBetween(nodes: readonly string[], rng: Prng): readonly (readonly Link[])[] {
  return nodes.map((from, i) =>
    nodes.map((to, j): Link => {
      return {
        from: i,
        to: j,
        cut: false,
        clogged: false,
        waiting: [],
        ...untroubled,
        room: 0,
        roomUs: -Infinity,
        family: rng.family('link', from, to),
        ordinal: 0,
        lastUs: 0,
        pingFamily: rng.family('ping', from, to),
        pings: 0,
        blocked: { cut: 0, clog: 0 },
      };
    }),
  );
}

/** Link faults. Each call replaces all earlier faults of its kind. */
function linkFaults(
  all: readonly Link[],
  ofEdge: (edge: Edge) => Link,
): Pick<SimulatedNetwork, 'cut' | 'clog' | 'shape'> {
  return {
    cut(edges) {
      for (const link of all) link.cut = false;
      for (const edge of edges) ofEdge(edge).cut = true;
    },
    clog(edges) {
      const before = all.filter((link) => link.clogged);
      for (const link of all) link.clogged = false;
      for (const edge of edges) ofEdge(edge).clogged = true;
      for (const link of before) if (!link.clogged) link.blocked.clog = 0;
      return before.filter((link) => !link.clogged);
    },
    shape(rules) {
      for (const link of all) Object.assign(link, untroubled);
      for (const rule of rules) {
        for (const link of rule.edges.map(ofEdge)) {
          for (const effect of effectNames) effects[effect](link, rule[effect] ?? 0);
        }
      }
    },
  };
}

export function simulatedNetwork(rng: Prng, nodes: readonly string[], options: NetworkOptions): SimulatedNetwork {
  const index = new Map(nodes.map((node, position) => [node, position]));
  const links = linksBetween(nodes, rng);
  const affected = { cut: 0, loss: 0, bandwidth: 0, duplicate: 0, reorder: 0, other: 0 };
  const at = (from: number, to: number): Link => {
    const link = links[from]?.[to];
    if (link === undefined) throw new RangeError(`no link from node ${from} to node ${to}`);
    return link;
  };
  const ofEdge = ([from, to]: Edge): Link => at(index.get(from) ?? -1, index.get(to) ?? -1);

  const { duplicatePerMille, copyDelayUs = [0], reorderPerMille, heldBackUs, inOrder } = options;
  const draw = (link: Link, what: number): number => rng.draw(link.family, link.ordinal * purposes + what);
  const drawForPing = (link: Link, what: number): number => rng.draw(link.pingFamily, link.pings * purposes + what);
  const latency = (link: Link, what: number): number => {
    // These change at the end of a shared start.
    const { slowPerMille, slowUs, latencyUs } = options;
    const slow = slowPerMille > 0 && draw(link, purpose.slow) * 1000 < slowPerMille;
    const base = choose(slow ? slowUs : latencyUs, draw(link, what));
    if (link.delayUs === 0 && link.jitterUs === 0) return base;
    return base + link.delayUs + Math.floor(draw(link, purpose.jitter) * link.jitterUs);
  };
  /** How long the message is held back; 0 for most. */
  const heldBack = (link: Link): number => {
    const drawn = draw(link, purpose.reorder);
    const held = drawn < link.reorder;
    if (held) affected.reorder++;
    else if (drawn >= either(link.reorder, reorderPerMille / 1000)) return 0;
    return choose(heldBackUs, draw(link, purpose.held));
  };

  return {
    link: at,
    lane(from, to, family, ordinal) {
      const link = at(from, to);
      link.family = family;
      link.ordinal = ordinal;
      return link;
    },
    admit(link, bytes, nowUs) {
      // The burst size is one second of bandwidth.
      const room = Math.min(link.bytesPerS, link.room + ((nowUs - link.roomUs) * link.bytesPerS) / 1e6);
      const admitted = Math.min(bytes, Math.floor(room));
      link.room = room - admitted;
      link.roomUs = nowUs;
      if (admitted < bytes) affected.bandwidth++;
      return admitted;
    },
    next(link, nowUs) {
      link.ordinal++;
      if (link.cut || (link.loss > 0 && draw(link, purpose.loss) < link.loss)) {
        affected[link.cut ? 'cut' : 'loss']++;
        if (link.cut) link.blocked.cut++;
        return -1;
      }
      if (link.delayUs > 0) affected.other++;
      const heldUs = link.reorder > 0 || reorderPerMille > 0 ? heldBack(link) : 0;
      const us = latency(link, purpose.latency);
      if (heldUs > 0) return us + heldUs;
      if (!inOrder) return us;
      link.lastUs = Math.max(link.lastUs, nowUs + us);
      return link.lastUs - nowUs;
    },
    duplicate(link) {
      if (link.duplicate === 0 && duplicatePerMille === 0) return -1;
      const drawn = draw(link, purpose.duplicate);
      if (drawn < link.duplicate) affected.duplicate++;
      else if (drawn >= either(link.duplicate, duplicatePerMille / 1000)) return -1;
      return latency(link, purpose.copy) + choose(copyDelayUs, draw(link, purpose.held));
    },
    ping(link) {
      link.pings++;
      if (link.cut || link.clogged || (link.loss > 0 && drawForPing(link, purpose.loss) < link.loss)) {
        affected[link.cut ? 'cut' : link.clogged ? 'other' : 'loss']++;
        if (link.cut || link.clogged) link.blocked[link.cut ? 'cut' : 'clog']++;
        return -1;
      }
      const isHeld = link.reorder > 0 && drawForPing(link, purpose.reorder) < link.reorder;
      if (link.delayUs > 0 || isHeld) affected[isHeld ? 'reorder' : 'other']++;
      const heldUs = isHeld ? choose(heldBackUs, drawForPing(link, purpose.held)) : 0;
      return choose(options.latencyUs, drawForPing(link, purpose.latency)) + link.delayUs + heldUs;
    },
    duplicatePing(link) {
      if (link.duplicate === 0 || drawForPing(link, purpose.duplicate) >= link.duplicate) return -1;
      affected.duplicate++;
      return choose(options.latencyUs, drawForPing(link, purpose.copy)) + link.delayUs;
    },
    ...linkFaults(links.flat(), ofEdge),
    affected(cause, cutEdges) {
      if (cutEdges !== undefined) return cutEdges.reduce((sum, edge) => sum + ofEdge(edge).blocked.cut, 0);
      return cause === undefined ? Object.values(affected).reduce((sum, n) => sum + n) : affected[cause];
    },
    count() {
      affected.other++;
    },
  };
}
