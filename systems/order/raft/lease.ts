/**
 * Leader leases: for a limited time a majority votes for no server but the leader, so the leader may serve reads
 * locally (Raft thesis, 6.4.1; Gray and Cheriton, 1989).
 *
 * Each voter times the lease on its own clock, and the leader assumes only 1/`clockRatioMost` of that time. So the
 * lease is safe as long as no clock runs more than that factor faster than another. Nothing else relies on clocks. The
 * leader requests a lease only once a client asks for a lease read.
 */

import type { DiskImage, Env, NodeId } from '../../../src/definitions/protocol.ts';
import type { Durable } from '../../parts/durable.ts';
import { Hearing } from '../../parts/hearing.ts';
import type { IsQuorum } from '../../parts/quorum.ts';
import type { LeaseGranted, LeaseRequest, RaftMessage } from './messages.ts';
import type { RaftSettings } from './settings.ts';

export class Lease {
  protected readonly settings: RaftSettings;
  readonly #env: Env<RaftMessage>;
  readonly #disk: Durable;
  readonly #isQuorum: IsQuorum;

  // Voter state.
  #boundUntil = -Infinity;
  /** How long a granted lease may still bind this server after a restart. Also stored on disk. */
  #storedMs = 0;

  // Leader state, for its current term.
  #hearing: Hearing;
  #isWanted = false;
  #isOver = false;

  constructor(env: Env<RaftMessage>, disk: Durable, isQuorum: IsQuorum, settings: RaftSettings) {
    this.settings = settings;
    this.#env = env;
    this.#disk = disk;
    this.#isQuorum = isQuorum;
    this.#hearing = new Hearing(env, isQuorum);
  }

  /** This server may have granted a lease just before it crashed. */
  recover({ values }: DiskImage): void {
    this.#storedMs = Number(values.get('lease') ?? 0);
    if (this.#storedMs > 0) this.#boundUntil = this.#env.monotonicNow() + this.#storedMs;
    if (this.#storedMs > 0)
      this.#env.explain?.('lease', `will not vote for ${this.#storedMs} ms, since it may have granted a lease`);
  }

  /**
   * How much longer this server must refuse votes to other candidates, except in a leadership transfer. Free if 0 or
   * less.
   */
  get boundMs(): number {
    return this.#boundUntil - this.#env.monotonicNow();
  }

  /** Grants a lease to the leader of the current term. */
  promise(to: NodeId, { term, sentAt, forMs }: LeaseRequest, isStillItsTerm: () => boolean): void {
    this.#boundUntil = Math.max(this.#boundUntil, this.#env.monotonicNow() + forMs);
    if (forMs > this.#storedMs) {
      this.#storedMs = forMs;
      this.#disk.put('lease', forMs);
    }
    this.#disk.whenDurable(() => {
      if (isStillItsTerm()) this.#env.send(to, { type: 'lease-granted', term, sentAt });
    });
  }

  /** Resets the lease when this server becomes leader. */
  begin(): void {
    this.#hearing = new Hearing(this.#env, this.#isQuorum);
    this.#isWanted = false;
    this.#isOver = false;
  }

  /** Starts requesting leases, because a client wants a lease read. */
  want(term: number): void {
    if (this.#isWanted) return;
    this.#isWanted = true;
    this.#env.explain?.(
      'lease',
      `asks for leases of ${this.settings.leaseMs} ms in term ${term}, and will rely on each for ${Math.round(this.lengthMs())} ms`,
    );
    this.renew(term);
  }

  /** Renews the lease, if it is in use. */
  renew(term: number): void {
    if (!this.#isWanted || this.#isOver) return;
    const request: LeaseRequest = {
      type: 'lease',
      term,
      sentAt: this.#hearing.stamp(),
      forMs: this.settings.leaseMs,
    };
    for (const peer of this.#env.peers) this.#env.send(peer, request);
  }

  granted(by: NodeId, { sentAt }: LeaseGranted): void {
    this.#hearing.answered(by, sentAt);
  }

  /**
   * Ends the lease at a leadership transfer: voters vote for the successor at once, however late the message arrives
   * (3.10).
   */
  handOver(): void {
    this.#isOver = true;
    this.#env.explain?.('lease', 'gives up its lease for a transfer of leadership');
  }

  /** Whether the lease is valid, so that no other server can have been elected yet. */
  get holds(): boolean {
    return this.#isWanted && !this.#isOver && this.#hearing.isHeardWithin(this.lengthMs());
  }

  /** How long the leader relies on a grant, by its own clock, from the time of its request. */
  protected lengthMs(): number {
    return this.settings.leaseMs / this.settings.clockRatioMost;
  }
}
