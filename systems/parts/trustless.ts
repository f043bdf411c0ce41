/**
 * The base class of Byzantine fault-tolerant ordering protocols. At most f of 3f + 1 replicas may be faulty, including
 * those that have permanently lost their disk. Clients sign their requests, send them to all replicas, and accept f + 1
 * matching responses.
 */

import type { Command } from '../machines/machine.ts';
import type { Json, NodeId, Request } from '../../src/definitions/protocol.ts';
import { Order, type OrderSettings } from './order.ts';
import { isTrustlessQuorum, traitorsAmong, type SomeNodes } from './quorum.ts';
import { isSigned, isSignedByClient, signed, type Signed } from './signed.ts';

/** Replica i's signed claim that a lease or an idle session has timed out. */
export type Ending = Signed<{
  readonly type: 'ending';
  readonly f: string;
  readonly key: string;
  readonly value: Json;
}>;

export const describeEnding = ({ f, key, value }: Ending): string =>
  `the time is up for ${[f.replaceAll('-', ' '), key, JSON.stringify(value)].join(' ')}`;

/** How often replicas check for timeouts. They must agree on an expiry before a client can get what it frees. */
const lookMs = 250;

/** The maximum number of expiries to track. */
const endingsMax = 1000;

/** A pseudo session id for an expiry: far above the clients' ids, and the same on all replicas. */
const numberOf = (digest: string): number =>
  Array.from({ length: 7 }, (_, i) => digest.charCodeAt(i)).reduce((number, code) => number * 128 + code, 0);

export abstract class TrustlessOrder<Message, Settings extends OrderSettings = OrderSettings> extends Order<
  Message,
  Settings
> {
  /** The number of replicas that may be faulty. */
  protected readonly f = traitorsAmong(this.nodes);
  readonly #requests = new Map<number, Command>();
  /** The signatures collected for each expiry, by digest. */
  readonly #endings = new Map<string, Map<NodeId, string>>();
  #isLooking = false;

  /** Each client's request that is not executed yet, oldest first. */
  protected get requests(): ReadonlyMap<number, Command> {
    return this.#requests;
  }

  protected override isQuorum(nodes: SomeNodes): boolean {
    return isTrustlessQuorum(this.nodes, nodes);
  }

  protected override problem(request: Request): string | null {
    if (request.sequence === 0 && this.#isAgreed(request)) return null;
    return this.isGenuine(request) ? super.problem(request) : 'the client has not signed it';
  }

  /** Whether the request is signed by its client. */
  protected isGenuine(request: Request): boolean {
    return Number(request.sequence) > 0 && isSignedByClient(request as Command, this.env);
  }

  /**
   * No single clock is trusted: something expires once f + 1 replicas say so, since one of them is correct. Their
   * signatures authenticate the command in place of a client's.
   */
  protected override end({ f, key = '', value = null }: Request): void {
    const ending: Ending = signed({ type: 'ending', f, key, value }, this.env);
    for (const peer of this.env.peers) this.env.send(peer, ending as Message);
    this.onEnding(ending);
  }

  /** Handles the timer `endings`, which the protocol must forward. */
  protected onEndingsTimer(): void {
    this.#lookLater();
    this.endOverdue(null);
  }

  #lookLater(): void {
    this.#isLooking = true;
    this.env.setTimer('endings', lookMs);
  }

  /** Handles one replica's claim that something has timed out. */
  protected onEnding(ending: Ending): void {
    if (!isSigned(ending, this.env)) return;
    const { f, key, value, i, signature } = ending;
    const digest = this.env.digest([f, key, value]);
    let signers = this.#endings.get(digest);
    // A replica that repeats its claim after f + 1 were collected starts a new round.
    if (signers === undefined || (signers.has(i) && signers.size > this.f)) {
      this.#endings.delete(digest);
      this.#endings.set(digest, (signers = new Map<NodeId, string>()));
      const [oldest = ''] = this.#endings.keys();
      if (this.#endings.size > endingsMax) this.#endings.delete(oldest);
    }
    if (signers.has(i)) return;
    signers.set(i, signature);
    if (signers.size !== this.f + 1) return;
    const signatures = Array.from(signers, (each) => each.join(' ')).join(',');
    this.propose({ f, key, value, session: numberOf(digest), sequence: 0, signature: signatures });
  }

  #isAgreed({ f, key = '', value = null, signature = '' }: Request): boolean {
    const signatures = new Map(signature.split(',').map((each) => each.split(' ') as [NodeId, string]));
    if (signatures.size <= this.f) return false;
    return Array.from(signatures).every(([i, one]) =>
      isSigned({ type: 'ending', f, key, value, i, signature: one }, this.env),
    );
  }

  /**
   * Every replica stores its clients' requests, so that it can check that the leader orders them. Returns whether the
   * request is new. A client has one request pending at a time.
   */
  protected keep(request: Command): boolean {
    const { session, sequence } = request;
    if (this.isApplied(request) || sequence <= (this.#requests.get(session)?.sequence ?? -1)) return false;
    this.#requests.delete(session);
    this.#requests.set(session, request);
    return true;
  }

  protected override deliver(command: Command | null, names?: readonly string[]): void {
    super.deliver(command, names);
    // Check later: an expiry proposed now might be delivered in the middle of this delivery.
    if (!this.#isLooking && this.isTimed) this.#lookLater();
    if (command?.sequence === 0) this.#requests.delete(command.session);
  }

  /** Drops the pending requests that have been executed. */
  protected dismissApplied(): void {
    for (const request of this.#requests.values()) {
      if (this.isApplied(request)) this.#requests.delete(request.session);
    }
  }
}
