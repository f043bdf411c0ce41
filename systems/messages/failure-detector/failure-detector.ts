/**
 * A failure detector: each node reports which of its peers it suspects to be down.
 *
 * Guarantees, after any temporary network faults: eventually every node suspects exactly the nodes that are down (an
 * eventually perfect detector, ◇P). Until then it may be wrong, because a dead node is indistinguishable from a slow
 * one.
 *
 * Assumptions: after some unknown time, messages between live nodes take less than `mostMs`.
 *
 * Algorithm: all nodes send heartbeats. With `detector: growing`, a peer that is silent for longer than its timeout is
 * suspected, and each false suspicion increases the timeout (Chandra and Toueg, "Unreliable failure detectors for
 * reliable distributed systems", 1996, section 7). With `phi`, it is suspected once the probability of such a long
 * silence, given its recent heartbeats, is below 10^-8 (Hayashibara, Défago, Yared and Katayama, "The φ accrual failure
 * detector", 2004, with the exponential distribution that Cassandra uses).
 */

import type { CreateProtocol, Env, NodeId, Protocol, Request, RequestId } from '../../../src/definitions/protocol.ts';
import { settingsFrom } from '../../parts/settings.ts';

export type Heartbeat = { readonly type: 'heartbeat'; readonly number: number };

export interface DetectorSettings {
  /** `growing` or `phi`. */
  readonly detector: string;
  readonly heartbeatMs: number;
  /** The initial timeout, and its increment after each false suspicion. */
  readonly timeoutMs: number;
  /** The longest silence of a live peer, once the network has stabilised. */
  readonly mostMs: number;
}

export const defaultSettings: DetectorSettings = { detector: 'growing', heartbeatMs: 50, timeoutMs: 200, mostMs: 800 };

/** The detector's state for one peer. */
export interface Peer {
  lastHeartbeatAt: number;
  timeoutMs: number;
  isSuspected: boolean;
  /** The intervals between its recent heartbeats. */
  readonly silences: number[];
}

/** What invariants see of a node. */
export interface DetectorState {
  readonly settings: DetectorSettings;
  readonly peers: ReadonlyMap<NodeId, Peer>;
  /** How many times the node has checked its timeouts, and its clock. */
  readonly looks: () => number;
  readonly now: () => number;
}

const maxSamples = 50;
/** The φ threshold: a silence with a probability below 10^-φ causes suspicion. */
const phiThreshold = 8;
const ln10 = 2.302585;

export class FailureDetector implements Protocol<Heartbeat> {
  protected readonly env: Env<Heartbeat>;
  protected readonly settings: DetectorSettings;
  protected readonly peers = new Map<NodeId, Peer>();
  readonly #state: DetectorState;
  #number = 0;

  constructor(env: Env<Heartbeat>, settings: DetectorSettings) {
    this.env = env;
    this.settings = settings;
    this.#state = { settings, peers: this.peers, looks: () => this.#number, now: () => env.monotonicNow() };
  }

  inspect(): DetectorState {
    return this.#state;
  }

  start(): void {
    const { timeoutMs } = this.settings;
    const lastHeartbeatAt = this.env.monotonicNow();
    for (const peer of this.env.peers)
      this.peers.set(peer, { lastHeartbeatAt, timeoutMs, isSuspected: false, silences: [] });
    this.onTimer();
  }

  onTimer(): void {
    this.env.setTimer('heartbeat', this.settings.heartbeatMs);
    this.#number++;
    for (const peer of this.env.peers) this.beat(peer);
    for (const [node, peer] of this.peers) {
      if (peer.isSuspected) continue;
      const [silentMs, timeoutMs] = [this.env.monotonicNow() - peer.lastHeartbeatAt, this.timeoutFor(peer)];
      if (silentMs <= timeoutMs) continue;
      this.env.explain?.(
        node,
        `suspects ${node} after ${Math.round(silentMs)} ms of silence, with a timeout of ${Math.round(timeoutMs)} ms`,
      );
      peer.isSuspected = true;
      this.env.probe('suspected', node);
    }
  }

  protected beat(peer: NodeId): void {
    this.env.send(peer, { type: 'heartbeat', number: this.#number });
  }

  onMessage(from: NodeId): void {
    this.onHeartbeat(from);
  }

  protected onHeartbeat(node: NodeId): void {
    const peer = this.peers.get(node);
    if (peer === undefined) return;
    const now = this.env.monotonicNow();
    peer.silences.push(now - peer.lastHeartbeatAt);
    if (peer.silences.length > maxSamples) peer.silences.shift();
    peer.lastHeartbeatAt = now;
    if (peer.isSuspected) this.trust(node, peer);
  }

  /** Clears a suspicion: it was false, or the peer has restarted. */
  protected trust(node: NodeId, peer: Peer): void {
    peer.isSuspected = false;
    peer.timeoutMs = this.longer(peer.timeoutMs);
    this.env.explain?.(
      node,
      `trusts ${node} again${this.settings.detector === 'phi' ? '' : `, now with a timeout of ${peer.timeoutMs} ms`}`,
    );
    this.env.probe('trusted-again', node);
  }

  /** The timeout after a false suspicion. */
  protected longer(timeoutMs: number): number {
    return Math.min(timeoutMs + this.settings.timeoutMs, this.settings.mostMs);
  }

  /** The current timeout for this peer. */
  protected timeoutFor({ timeoutMs, silences }: Peer): number {
    const { detector, heartbeatMs, mostMs } = this.settings;
    if (detector !== 'phi') return timeoutMs;
    const meanMs = silences.reduce((sum, each) => sum + each, heartbeatMs) / (silences.length + 1);
    return Math.min(phiThreshold * ln10 * Math.max(meanMs, heartbeatMs / 2), mostMs);
  }

  onRequest(id: RequestId, { f }: Request): void {
    if (f !== 'read') {
      this.env.reply(id, { type: 'fail', error: `unknown operation ${f}` });
      return;
    }
    const suspected = [...this.peers].flatMap(([node, { isSuspected }]) => (isSuspected ? node : []));
    this.env.reply(id, { type: 'ok', value: suspected.sort() });
  }

  onSynced(): void {
    // Nothing is kept on a disk.
  }
}

/** Returns a factory for correct detectors or for a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<Heartbeat>, settings: DetectorSettings) => FailureDetector,
): CreateProtocol<Heartbeat> {
  return (env, settings = {}) => new Kind(env, settingsFrom(defaultSettings, settings));
}
