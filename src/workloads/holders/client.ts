/** Clients for leases, which expire unless they are renewed: locks with fencing tokens, and the permits of a semaphore. */

import type { Json } from '../../definitions/protocol.ts';
import { Refused } from '../../definitions/server.ts';
import { Face, type ServiceClient } from '../service-client.ts';

/** The options of a client that holds a lease, such as `Lock` or `Semaphore`. */
export interface LeaseOptions {
  /** How long a lease lasts without renewal. Default: 2000. */
  readonly leaseMs?: number;
  /** A monotonic clock, in ms. Default: that of this process. */
  readonly now?: () => number;
}

/** The base class of the clients that hold a lease. */
export abstract class Leased extends Face {
  readonly #leaseMs: number;
  readonly #now: () => number;
  #token: number | null = null;
  #sureUntil = -Infinity;

  constructor(
    client: ServiceClient,
    name: string,
    { leaseMs = 2000, now = () => performance.now() }: LeaseOptions = {},
  ) {
    super(client, name);
    this.#leaseMs = leaseMs;
    this.#now = now;
  }

  /** If the outcome is unknown, retry: the client keeps its position in the wait queue. */
  protected async take(requested: Readonly<Record<string, Json>>): Promise<number> {
    const token = Number(await this.#lease('acquire', { ...requested, leaseMs: this.#leaseMs }));
    this.#token = token;
    return token;
  }

  /** Renews the lease. `Refused`: it had expired. */
  async renew(): Promise<void> {
    await this.#lease('renew', this.token);
  }

  /** Releases the lease. `Refused`: it had already expired. */
  async release(): Promise<void> {
    const { token } = this;
    this.#sureUntil = -Infinity;
    this.#token = null;
    await this.command('release', token);
  }

  /** The token of the last `acquire`, even after its lease has expired. Throws `Refused` if there was no `acquire`. */
  get token(): number {
    if (this.#token === null) throw new Refused(`${this.name} was not acquired`);
    return this.#token;
  }

  /**
   * Whether the lease certainly still holds. True for half of the lease, counted from the last request for it, since one clock may run
   * twice as fast as another. After a long wait in `acquire`, it is false until `renew`.
   */
  get isHeld(): boolean {
    return this.#now() < this.#sureUntil;
  }

  /** The lease starts at some point between request and response. */
  async #lease(f: string, value: Json): Promise<Json> {
    const requestedAt = this.#now();
    const answer = await this.command(f, value);
    this.#sureUntil = requestedAt + this.#leaseMs / 2;
    return answer;
  }
}

/** A client of the lock `name`, for services whose locks protect no value. */
export class Mutex extends Leased {
  /** Waits for the lock and returns its token, which is larger than that of every holder before. */
  async acquire(): Promise<number> {
    return this.take({});
  }
}

/** The current holder of a lock. */
export interface Holder {
  readonly token: number;
  /** The value that the holder passed to `acquire`. */
  readonly as: Json;
}

/** The last value written under the lock. */
export interface GuardedValue {
  readonly token: number;
  readonly value: Json;
}

/**
 * A client of the lock `name`.
 *
 * A holder may lose the lock without knowing, if it is paused or its renewal is lost, so don't rely on `isHeld` alone. Send
 * the token with whatever you do under the lock, and let the other side refuse a token below one that it has seen.
 * `write` does that for the value that the lock protects.
 */
export class Lock extends Leased {
  /**
   * Waits for the lock and returns its token, which is larger than that of every earlier holder. `holder()` returns
   * `as` to other clients, so a lock can serve as a leader election.
   */
  async acquire(as: Json = null): Promise<number> {
    return this.take({ as });
  }

  /** The current holder; null if the lock is free. */
  async holder(): Promise<Holder | null> {
    return (await this.query('observe')) as Holder | null;
  }

  /** Writes the value that the lock protects. `Refused`: a holder with a larger token has already written. */
  async write(value: Json): Promise<void> {
    await this.command('write', { token: this.token, value });
  }

  /** The value that the lock protects; null before the first write. */
  async read(): Promise<GuardedValue | null> {
    return (await this.query('read')) as GuardedValue | null;
  }
}

/**
 * A client of the semaphore `name`, which has `size` permits. All programs have to name the same size.
 *
 * Permits have leases, so a program that was paused may continue without one. A semaphore therefore prevents overload,
 * but does not guarantee exclusion. For that, use a lock and its tokens.
 */
export class Semaphore extends Leased {
  readonly size: number;

  constructor(client: ServiceClient, name: string, size: number, options: LeaseOptions = {}) {
    super(client, name, options);
    this.size = size;
  }

  /** Waits until `permits` permits are free, first come first served. Permits that this program held before are released. */
  async acquire(permits = 1): Promise<number> {
    return this.take({ permits, of: this.size });
  }

  /** How many programs have permits now. */
  async holders(): Promise<number> {
    return ((await this.query('observe')) as readonly unknown[]).length;
  }
}
