/**
 * The election timer for any protocol with a leader. A node stands for election only once a quorum has no leader either
 * (PreVote, Ongaro's thesis, 9.6), so a node that rejoins, or that receives no messages, does not disrupt the others.
 * Failed candidates back off exponentially. This affects only liveness; the protocol decides who is elected.
 */

import type { Env, NodeId } from '../../src/definitions/protocol.ts';
import { Hearing } from './hearing.ts';
import type { IsQuorum, SomeNodes } from './quorum.ts';

export type PreVoteMessage = { readonly type: 'pre-vote' } | { readonly type: 'pre-vote-granted' };

export const isPreVote = (message: { readonly type: string }): message is PreVoteMessage =>
  message.type === 'pre-vote' || message.type === 'pre-vote-granted';

/**
 * The election jitter doubles with each failed attempt, up to this factor or the election timeout, whichever is longer.
 */
const maxSpreadFactor = 8;

export class Candidacy {
  /** The leader that this node follows: itself while it leads, or null while it knows of none. */
  leader: NodeId | null = null;
  /** Tracks which peers acknowledge this node: a leader without a quorum of them should step down (thesis, 6.2). */
  readonly hearing: Hearing;
  readonly #env: Env<PreVoteMessage>;
  readonly #isQuorum: IsQuorum;
  readonly #stand: (isTransfer: boolean) => void;
  readonly #isCandidate: () => boolean;
  readonly #timeoutMs: number;
  readonly #spreadMs: number;
  #randomTimeoutMs = 0;
  #deadline = 0;
  #lastContactAt = -Infinity;
  #attempts = 0;
  readonly #granted = new Set<NodeId>();

  /**
   * `stand` starts an election. A leader counts as alive for `timeoutMs` after its last message, and the initial random
   * jitter is up to `spreadMs`. `isCandidate` says whether this node may currently be elected. Uses the timer
   * `election`, which the protocol must forward to `onTimer`.
   */
  constructor(
    env: Env<PreVoteMessage>,
    isQuorum: IsQuorum,
    stand: (isTransfer: boolean) => void,
    timeoutMs = 400,
    spreadMs = timeoutMs,
    isCandidate = () => true,
  ) {
    this.#env = env;
    this.#isQuorum = isQuorum;
    this.hearing = new Hearing(env, isQuorum);
    this.#stand = stand;
    this.#isCandidate = isCandidate;
    this.#timeoutMs = timeoutMs;
    this.#spreadMs = spreadMs;
  }

  /** Restarts the election timer: at startup, after stepping down, and when an election has begun. */
  wait(): void {
    this.#drawTimeout();
    this.#granted.clear();
    this.#deadline = this.#env.monotonicNow() + this.#randomTimeoutMs;
    this.#env.setTimer('election', this.#randomTimeoutMs);
  }

  /** Randomizes the election timeout, so that one node stands first. */
  #drawTimeout(): void {
    const mostMs = Math.max(maxSpreadFactor * this.#spreadMs, this.#timeoutMs);
    const spreadMs = Math.min(this.#spreadMs * 2 ** this.#attempts, mostMs);
    const leastMs = this.#env.buggify('early-election') ? 1 : this.#timeoutMs;
    this.#randomTimeoutMs = leastMs + this.#env.random() * spreadMs;
  }

  /** Sets the leader, or null, without resetting the election timer. */
  follow(leader: NodeId | null): void {
    if (leader === this.leader) return;
    this.leader = leader;
    this.#env.probe('leader', leader);
  }

  /**
   * Records a message from `leader` and resets the election timer. Null: another node is a candidate and needs time.
   */
  heard(leader: NodeId | null): void {
    this.follow(leader);
    if (leader !== null && this.#attempts > 0) {
      this.#attempts = 0;
      this.#drawTimeout();
    }
    if (this.#granted.size > 0) this.#granted.clear();
    this.#lastContactAt = this.#env.monotonicNow();
    this.#deadline = this.#lastContactAt + this.#randomTimeoutMs;
  }

  /** Records that a quorum has just elected this node. */
  elected(): void {
    this.heard(this.#env.self);
    const now = this.hearing.stamp();
    for (const peer of this.#env.peers) this.hearing.answered(peer, now);
  }

  /** Whether a quorum has acknowledged this leader within the election timeout. */
  isHeard(): boolean {
    return this.hearing.isHeardWithin(this.#timeoutMs);
  }

  onTimer(): void {
    const { self, peers } = this.#env;
    if (this.leader === self) return;
    const leftMs = this.#deadline - this.#env.monotonicNow();
    if (leftMs > 0) {
      // Round up: a timer as short as a rounding error may not advance the clock at all.
      this.#env.setTimer('election', Math.ceil(leftMs));
      return;
    }
    if (this.leader !== null) this.#env.probe('leader', null);
    this.leader = null;
    if (!this.#isCandidate()) {
      this.wait();
      return;
    }
    // Messages get lost and answers change, so repeat PreVote until a quorum grants it or a leader appears.
    for (const peer of peers) if (!this.#granted.has(peer)) this.#env.send(peer, { type: 'pre-vote' });
    this.#env.setTimer('election', this.#timeoutMs / 8);
    this.#grant(self);
  }

  /** Whether this node is the leader, or has had a message from its leader within the election timeout. */
  hasLeader(): boolean {
    if (this.leader === this.#env.self) return true;
    return this.leader !== null && this.#env.monotonicNow() - this.#lastContactAt < this.#timeoutMs;
  }

  onMessage(from: NodeId, { type }: PreVoteMessage): void {
    if (type === 'pre-vote-granted') this.#grant(from);
    else if (!this.hasLeader()) this.#env.send(from, { type: 'pre-vote-granted' });
  }

  /** Starts an election without PreVote, for a leadership transfer. */
  standNow(): void {
    if (!this.#isCandidate()) return;
    this.follow(null);
    this.wait();
    this.#stand(true);
  }

  #grant(by: NodeId): void {
    if (this.leader !== null || this.#deadline > this.#env.monotonicNow()) return;
    this.#granted.add(by);
    if (!this.mayStand(this.#granted) && !this.#env.buggify('no-pre-vote')) return;
    this.#attempts++;
    this.wait();
    this.#stand(false);
  }

  /** Whether these PreVote grants are enough to start an election. */
  protected mayStand(granted: SomeNodes): boolean {
    return this.#isQuorum(granted);
  }
}
