/**
 * Lamport's distributed mutual exclusion: there is no lock server, and all nodes derive the same order from logical
 * time.
 *
 * Guarantees, under any network faults:
 * I.   The holder of a lock must release it before it is granted to another client.
 * II.  Requests are granted in timestamp order, and so in the order in which they were made.
 * III. If every holder releases the lock, every request that waits long enough is granted.
 *
 * Assumptions: no node crashes, and none is partitioned or paused forever. Channels are reliable and FIFO:
 * `systems/parts/channels.ts` provides that.
 *
 * Follows the numbered rules of Lamport, "Time, clocks, and the ordering of events in a distributed system" (1978). The
 * paper's processes never fail, but clients here do, so a node cleans up after them: it releases a lock when the lease
 * expires, and withdraws a queued request after `requestTimeoutMs`.
 */

import { LogicalClock, nodeOf, type Timestamp } from '../../parts/clocks.ts';
import type { Env, NodeId, Protocol, Request, RequestId } from '../../../src/definitions/protocol.ts';
import { byNode } from '../../parts/explain.ts';

/** `at` is the logical time of sending. A request is identified by its timestamp. */
export type MutexMessage =
  | { readonly type: 'request'; readonly at: Timestamp; readonly lock: string }
  | { readonly type: 'acknowledge'; readonly at: Timestamp }
  | { readonly type: 'release'; readonly at: Timestamp; readonly request: Timestamp };

/** A client of this node: how long it may hold the lock without renewing, and whether it holds it. */
export interface Client {
  readonly id: RequestId;
  readonly lock: string;
  readonly leaseMs: number;
  isHolder: boolean;
}

/** Clients retry at another node after 600 ms. */
const requestTimeoutMs = 450;

export class LamportMutex implements Protocol<MutexMessage> {
  protected readonly env: Env<MutexMessage>;
  protected readonly clock: LogicalClock;
  /** The request queue: which lock each request is for. */
  readonly #queue = new Map<Timestamp, string>();
  /** The timestamp of the last message from each peer. */
  readonly #lastReceived = new Map<NodeId, Timestamp>();
  /** The clients that wait for a lock or hold it, by request. */
  readonly #clients = new Map<Timestamp, Client>();

  constructor(env: Env<MutexMessage>) {
    this.env = env;
    this.clock = new LogicalClock(env);
  }

  onRequest(id: RequestId, { f, key = '', value = null }: Request): void {
    const { leaseMs } = (value ?? {}) as { readonly leaseMs?: number };
    if (f === 'renew' || f === 'release') this.#keep(id, f, Number(value));
    else if (f !== 'acquire') this.env.reply(id, { type: 'fail', error: `unknown operation "${f}"` });
    else if (!Number.isSafeInteger(leaseMs)) this.env.reply(id, { type: 'fail', error: 'leaseMs is missing' });
    else this.#request({ id, lock: key, leaseMs: Number(leaseMs), isHolder: false });
  }

  /** Rule 1: a request goes to all others, and into the queue. */
  #request(client: Client): void {
    const { lock } = client;
    const at = this.clock.next();
    this.#queue.set(at, lock);
    this.#clients.set(at, client);
    this.env.setTimer(String(at), requestTimeoutMs);
    this.#toAll({ type: 'request', at, lock });
    this.#grant();
  }

  onMessage(from: NodeId, message: MutexMessage): void {
    this.advanceClock(message.at);
    this.#lastReceived.set(from, message.at);
    if (message.type === 'request') {
      // Rule 2.
      this.#queue.set(message.at, message.lock);
      this.env.send(from, { type: 'acknowledge', at: this.clock.next() });
    } else if (message.type === 'release') {
      // Rule 4.
      this.#queue.delete(message.request);
    }
    this.#grant();
  }

  /** Rule 5: a request is granted when it is first in the queue, and no earlier request can still arrive. */
  #grant(): void {
    for (const [request, client] of this.#clients) {
      const rivals = [...this.#queue].filter(([other, lock]) => lock === client.lock && other !== request);
      const isFirst = rivals.every(([other]) => this.isBefore(request, other));
      if (client.isHolder || !isFirst || !this.env.peers.every((peer) => this.hasLaterMessage(peer, request))) continue;
      client.isHolder = true;
      this.env.explain?.(client.lock, `grants ${this.#describe(request, client)}`);
      this.env.setTimer(String(request), client.leaseMs);
      this.env.reply(client.id, { type: 'ok', value: request });
    }
  }

  /** Rule 3: a node that releases a lock, or withdraws a request, notifies all others. */
  #release(request: Timestamp): void {
    this.#queue.delete(request);
    this.#clients.delete(request);
    this.env.cancelTimer(String(request));
    this.#toAll({ type: 'release', at: this.clock.next(), request });
    this.#grant();
  }

  /** Renews or releases a lock at the node where it was acquired. */
  #keep(id: RequestId, f: 'renew' | 'release', request: Timestamp): void {
    const owner = nodeOf(request, this.env);
    const client = this.#clients.get(request);
    if (owner !== null && owner !== this.env.self) this.env.reply(id, { type: 'redirect', leader: owner });
    else if (client?.isHolder !== true) this.env.reply(id, { type: 'fail', error: 'not held' });
    else {
      if (f === 'renew') this.env.setTimer(String(request), client.leaseMs);
      else this.#release(request);
      this.env.reply(id, { type: 'ok', value: request });
    }
  }

  /** A client's request has timed out, or its lease has expired. */
  onTimer(name: string): void {
    const request = Number(name);
    const client = this.#clients.get(request);
    if (client !== undefined)
      this.env.explain?.(
        client.lock,
        `${client.isHolder ? 'ends the lease of' : 'times out on'} ${this.#describe(request, client)}`,
      );
    this.#release(request);
    if (client?.isHolder === false) this.env.reply(client.id, { type: 'fail', error: 'held' });
  }

  #describe(request: Timestamp, { lock }: Client): string {
    const queue = [...this.#queue].flatMap(([at, other]) => (other === lock ? [at] : [])).sort((a, b) => a - b);
    return `the request with timestamp ${request} for ${lock} (its queue: ${queue.join(', ')}; the last timestamps from its peers: ${byNode(this.#lastReceived)})`;
  }

  #toAll(message: MutexMessage): void {
    for (const peer of this.env.peers) this.env.send(peer, message);
  }

  protected advanceClock(at: Timestamp): void {
    this.clock.heard(at);
  }

  protected isBefore(one: Timestamp, other: Timestamp): boolean {
    return one < other;
  }

  protected hasLaterMessage(peer: NodeId, request: Timestamp): boolean {
    return this.isBefore(request, this.#lastReceived.get(peer) ?? 0);
  }

  inspect(): ReadonlyMap<Timestamp, Client> {
    return this.#clients;
  }

  start(): void {
    // There is nothing to remember: no node fails.
  }

  onSynced(): void {
    // Nothing is on disk.
  }
}
