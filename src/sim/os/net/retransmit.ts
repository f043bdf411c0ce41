/**
 * Carries TCP segments from one machine to another: exactly once and in order. Lost segments are retransmitted with Linux's
 * timeouts, so programs notice a loss only as a delay.
 */

import type { OsOptions } from '../../engine/knobs.ts';
import { busyLinkDelays } from './busy-links.ts';
import { addTo } from '../../../core/arrays.ts';
import type { Link, SimulatedNetwork } from '../../../cluster/network-model/network.ts';
import type { Timeline } from '../../engine/timeline.ts';
import type { Cause, Causes } from '../causes.ts';
import { rtoMaxUs, rtoMinUs } from '../../../cluster/network-model/tcp.ts';

/** `tcp_retries2`, and `tcp_orphan_retries` for a socket that its program has closed. */
const retriesMax = 15;
const orphanRetriesMax = 8;
/** The latency within one machine. */
const loopbackUs = 30;

/** A machine, as far as the network needs it. */
export interface Station {
  readonly position: number;
  /** False from a power cut until its programs are started again. */
  readonly isOn: boolean;
  /** How often it has lost power. */
  readonly cuts: number;
  /**
   * Applies an effect of the running process: at once, or, if its turn has made a blocking call, when that call would
   * have returned.
   */
  later(action: () => void): void;
}

export interface WiresOptions {
  readonly os: Pick<OsOptions, 'slowBusyLinks'>;
  readonly time: Timeline;
  readonly causes: Causes;
  /** The network between two machines. */
  readonly netOf: (from: Station, to: Station) => SimulatedNetwork;
}

/** Receives a packet's latency from now; -1 if it is lost. */
type Passed = (latencyUs: number) => void;

export interface Wires {
  /**
   * Sends one packet, without retransmission. `ordinal` distinguishes the packets of one cause. On a clogged link,
   * `passed` is called when the clog ends.
   */
  pass(from: Station, to: Station, cause: Cause, ordinal: number, passed: Passed): void;
  /** One direction of a connection. */
  wire(from: Station, to: Station, events: WireEvents): Wire;
  /** Sends the packets that were held on these links while they were clogged. */
  release(links: readonly Link[]): void;
}

interface WireEvents {
  /** Whether the program has closed this socket. */
  isOrphan(): boolean;
  /** Whether this connection loses all packets, whatever its link does. */
  isBlackholed(): boolean;
  /** `TCP_USER_TIMEOUT`; infinite if it is not set. */
  userTimeoutUs(): number;
  /** Called when the kernel gives up retransmitting. */
  onTimeout(): void;
}

export interface Wire {
  /**
   * Calls `arrive` once, as soon as the segment's delay is known. With `awaitsAck`, the congestion window is full: the segment leaves
   * when the one before it is acknowledged.
   */
  send(bytes: number, arrive: (delayUs: number, cause: Cause) => void, awaitsAck?: boolean): void;
  /** Runs `action` when the segments sent so far have reached the link, unless the machine loses power first. */
  afterSegments(action: () => void): void;
  /** The time until the last segment on the link arrives; 0 or less once it has. */
  inFlightUs(): number;
  /** Delays all segments from now on, as a slow path would. Returns the function that lets them go. */
  readonly stop: () => () => void;
  /** Whether a segment is unacknowledged, and a timer runs for it. */
  isRetransmitting(): boolean;
  /** Whether all segments have arrived. */
  isIdle(): boolean;
  /** Whether a fault drops or throttles packets on the link. */
  isLossy(): boolean;
  /** Discards all segments that are waiting to be sent. */
  end(): void;
}

interface Segment {
  readonly cause: Cause;
  readonly arrive: (delayUs: number, cause: Cause) => void;
  /** Bytes that were not sent yet. */
  left: number;
  tries: number;
  readonly awaitsAck: boolean;
}

export function makeWires({ time, causes, netOf, os }: WiresOptions): Wires {
  const { nowUs } = time;
  /** The held packets of each clogged link. */
  const held = new Map<Link, (() => void)[]>();
  const linkOf = (from: Station, to: Station): Link => netOf(from, to).link(from.position, to.position);
  const hold = (link: Link, action: () => void): void => addTo(held, link, action);
  const busyDelayUs = busyLinkDelays();

  const latencyOf = (from: Station, to: Station, cause: Cause, ordinal: number): number => {
    if (!to.isOn) return -1;
    if (from === to) return loopbackUs;
    const net = netOf(from, to);
    const us = net.next(net.lane(from.position, to.position, cause.low, ordinal), nowUs());
    return us >= 0 && os.slowBusyLinks === true ? us + busyDelayUs(linkOf(from, to), nowUs()) : us;
  };
  const pass: Wires['pass'] = (from, to, cause, ordinal, passed) => {
    const link = linkOf(from, to);
    if (from === to || !link.clogged) {
      passed(latencyOf(from, to, cause, ordinal));
      return;
    }
    netOf(from, to).count();
    hold(link, () => causes.during(cause, () => pass(from, to, cause, ordinal, passed)));
  };

  return {
    pass,
    wire: (from, to, events) => makeWire({ time, causes, netOf, linkOf, hold, latencyOf }, from, to, events),
    release(links) {
      for (const link of links) {
        const waiting = held.get(link) ?? [];
        held.delete(link);
        for (const action of waiting) action();
      }
    },
  };
}

interface Network extends Omit<WiresOptions, 'os'> {
  readonly linkOf: (from: Station, to: Station) => Link;
  /** Runs `action` when the link is no longer clogged. */
  readonly hold: (link: Link, action: () => void) => void;
  /** Draws the latency of a packet; -1 if it is lost. */
  readonly latencyOf: (from: Station, to: Station, cause: Cause, ordinal: number) => number;
}

/** Makes single attempts to send segments, and keeps their arrivals in order. */
function sender({ time, netOf, linkOf, latencyOf }: Network, from: Station, to: Station, events: WireEvents) {
  const { nowUs } = time;
  const link = linkOf(from, to);
  let lastUs = 0;
  return {
    inFlightUs: (): number => lastUs - nowUs(),
    /** Returns false if the segment is lost. */
    sendOnce(segment: Segment): boolean {
      if (events.isBlackholed()) return false;
      if (link.bytesPerS > 0 && from !== to) {
        segment.left -= netOf(from, to).admit(link, segment.left, nowUs());
        if (segment.left > 0) return false;
      }
      const latencyUs = latencyOf(from, to, segment.cause, segment.tries++);
      if (latencyUs < 0) return false;
      lastUs = Math.max(lastUs, nowUs() + latencyUs);
      segment.arrive(lastUs - nowUs(), segment.cause);
      return true;
    },
  };
}

/** Runs transmissions in order. Those behind a stop wait until it is lifted. */
function stoppable(from: Station) {
  let queue: ((() => void) | { isLifted: boolean })[] = [];
  const flush = (): void => {
    for (let [next] = queue; next !== undefined && (!('isLifted' in next) || next.isLifted); [next] = queue) {
      queue.shift();
      if (!('isLifted' in next)) next();
    }
  };
  return {
    pass: (transmit: () => void): void => {
      const { cuts } = from;
      const unlessPowerCut = (): void => (from.cuts === cuts ? transmit() : undefined);
      from.later(() => (queue.length === 0 ? unlessPowerCut() : queue.push(unlessPowerCut)));
    },
    stop(): () => void {
      const stop = { isLifted: false };
      from.later(() => stop.isLifted || queue.push(stop));
      return () => {
        stop.isLifted = true;
        flush();
      };
    },
    isEmpty: (): boolean => queue.length === 0,
    clear: (): void => void (queue = []),
  };
}

/** Passes a segment to `leave` as soon as the link is not clogged. */
function whenUnclogged(
  { netOf, linkOf, hold }: Network,
  from: Station,
  to: Station,
  leave: (segment: Segment) => void,
) {
  const link = linkOf(from, to);
  return (segment: Segment): void => {
    if (from === to || !link.clogged) {
      leave(segment);
      return;
    }
    netOf(from, to).count();
    hold(link, () => leave(segment));
  };
}

/** `leftUs` is what remains of `TCP_USER_TIMEOUT`. */
const mayRetry = (tries: number, isOrphan: boolean, leftUs: number): boolean =>
  leftUs === Infinity ? tries <= (isOrphan ? orphanRetriesMax : retriesMax) : leftUs > 0;

function makeWire(network: Network, from: Station, to: Station, events: WireEvents): Wire {
  const { isOrphan, userTimeoutUs, onTimeout } = events;
  const { time, causes, linkOf, hold, latencyOf } = network;
  const there = linkOf(from, to);
  const back = linkOf(to, from);
  const { cuts } = from;
  const { sendOnce, inFlightUs } = sender(network, from, to, events);
  /** The retransmission queue. It goes out before any new segment. */
  let waiting: Segment[] = [];
  let isStuck = false;
  let [tries, givesUpUs] = [0, Infinity];
  /** Cancels the retransmission timer; null if none is armed. */
  let cancel: (() => void) | null = null;
  let isAckDue = false;

  const isAcknowledged = (): boolean =>
    from === to || (!back.cut && !back.clogged && to.isOn && !events.isBlackholed());
  const again = (): void => {
    if (tries === 0) givesUpUs = time.nowUs() + userTimeoutUs();
    cancel = time.control(Math.min(rtoMinUs * 2 ** tries, rtoMaxUs, givesUpUs - time.nowUs()), retry);
  };
  const leave = (segment: Segment): void => {
    if (segment.awaitsAck && !isStuck && cancel === null) {
      isStuck = true;
      isAckDue = true;
      cancel = time.control(2 * Math.max(0, inFlightUs()), retry);
    }
    if (isStuck) {
      waiting.push(segment);
      fastRetransmit(segment);
      return;
    }
    if (!sendOnce(segment)) {
      waiting.push(segment);
      isStuck = true;
    }
    if ((isStuck || !isAcknowledged()) && cancel === null) again();
  };
  /** The ACK of a segment that arrives after a gap shows the loss before the timeout does. */
  const fastRetransmit = ({ cause }: Segment): void => {
    if (isAckDue || tries > 0 || !isAcknowledged() || there.clogged || there.bytesPerS > 0) return;
    const latencyUs = latencyOf(from, to, cause, retriesMax + 1);
    if (latencyUs < 0) return;
    cancel?.();
    isAckDue = true;
    cancel = time.control(2 * latencyUs, retry);
  };
  const retry = (): void => {
    cancel = null;
    if (from.cuts !== cuts) return;
    const wasAckDue = isAckDue;
    isAckDue = false;
    const [first] = waiting;
    let isThrough = isAcknowledged() && !there.cut && !there.clogged;
    if (first !== undefined && !there.clogged) {
      const leftBefore = first.left;
      if (sendOnce(first)) waiting.shift();
      else {
        isThrough = false;
        if (first.left < leftBefore) tries = 0;
      }
    }
    if (isThrough) {
      isStuck = false;
      tries = 0;
      const behind = waiting;
      waiting = [];
      for (const segment of behind) leave(segment);
      return;
    }
    // No new segment may leave until an ACK arrives.
    isStuck = true;
    if (!wasAckDue) tries++;
    const clogged = [there, back].find((link) => link.clogged);
    if (clogged !== undefined) {
      cancel = () => undefined;
      hold(clogged, retry);
    } else if (tries === 0 || mayRetry(tries, isOrphan(), givesUpUs - time.nowUs())) again();
    else {
      waiting = [];
      onTimeout();
    }
  };

  const transmit = whenUnclogged(network, from, to, leave);
  const stops = stoppable(from);

  return {
    stop: stops.stop,
    send(bytes, arrive, awaitsAck = false) {
      if (from.cuts !== cuts) return;
      const segment: Segment = { cause: causes.next(), arrive, left: bytes, tries: 0, awaitsAck };
      stops.pass(() => transmit(segment));
    },
    afterSegments: stops.pass,
    inFlightUs,
    isRetransmitting: () => cancel !== null,
    isIdle: () => waiting.length === 0 && stops.isEmpty() && inFlightUs() <= 0,
    isLossy: () => there.loss > 0 || there.bytesPerS > 0,
    end() {
      waiting = [];
      stops.clear();
      cancel?.();
      cancel = null;
    },
  };
}
