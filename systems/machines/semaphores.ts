/**
 * Semaphores with leases, one for each key (Dijkstra, "Cooperating sequential processes", 1965, where holders never
 * crash).
 *
 * | operation | value | what it does |
 * |---|---|---|
 * | `acquire` | `{ permits, of, leaseMs, as }` | waits for `permits` out of `of`; returns a token: the previous one plus 1 |
 * | `renew` | the token | restarts the lease; fails with `not held` if the token's permits were returned |
 * | `release` | the token | passes the permits to the waiters; fails with `not held` likewise |
 * | `observe` | | returns `{ token, as }` of each holder |
 *
 * The first request sets the number of permits. Waiters are served in FIFO order. A waiter is removed when its session
 * ends; holders keep their permits until their leases expire.
 */

import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import {
  thingsUnder,
  unknownOperation,
  type AnswerLater,
  type Command,
  type CommandId,
  type Lease,
  type Machine,
  type Thing,
} from './machine.ts';

const NOT_HELD: Response = { type: 'fail', error: 'not held' };

/** The value of an `acquire`. */
interface AcquireOptions {
  readonly leaseMs: number;
  readonly permits?: number;
  readonly of?: number;
  readonly as?: Json;
}

interface PermitRequest {
  readonly permits: number;
  readonly leaseMs: number;
  readonly as: Json;
}

export type Waiting = CommandId & PermitRequest;

export interface Holder extends Waiting {
  readonly token: number;
  /** The number of its lease. */
  readonly lease: number;
}

export interface SemaphoreState {
  /** The total number of permits, including those that are held. */
  readonly size: number;
  readonly holders: readonly Holder[];
  /** In request order. */
  readonly waiting: readonly Waiting[];
  /** The last token and lease number issued. */
  readonly token: number;
  readonly lease: number;
}

export class Semaphores implements Machine {
  protected readonly operations: readonly string[] = ['acquire', 'renew', 'release', 'observe'];
  #semaphores = new Map<string, SemaphoreState>();

  states(): ReadonlyMap<string, SemaphoreState> {
    return this.#semaphores;
  }

  problem({ f, key, value = null, session }: Request): string | null {
    if (!this.operations.includes(f)) {
      return unknownOperation(f, this.operations);
    }
    if (key === undefined) return `${f} needs a key`;
    if (f === 'observe') return null;
    if (f !== 'acquire') return Number.isSafeInteger(value) ? null : `${f} needs the token`;
    if (session === undefined) return 'acquire needs a session, which identifies the waiting client';
    const { leaseMs, permits = 1, of = 1 } = (value ?? {}) as Readonly<Record<string, Json>>;
    const isValid = [leaseMs, permits, of].every((part) => Number.isSafeInteger(part) && Number(part) > 0);
    return isValid && Number(permits) <= Number(of) ? null : 'acquire needs a value { permits, of, leaseMs, as }';
  }

  isQuery({ f }: Pick<Request, 'f'>): boolean {
    return f === 'observe';
  }

  apply(command: Command, answerLater: AnswerLater): Response | null {
    const { f, key = '', value = null, session, sequence } = command;
    const state = this.#semaphores.get(key) ?? { size: 1, holders: [], waiting: [], token: 0, lease: 0 };
    if (f === 'observe') return { type: 'ok', value: state.holders.map(({ token, as }) => ({ token, as })) };
    if (f === 'acquire') {
      const { of = 1, permits = 1, leaseMs, as = null } = value as unknown as AcquireOptions;
      const size = this.sizeOf(state, of);
      return this.#acquire(key, { ...state, size }, { session, sequence, permits, leaseMs, as }, answerLater);
    }
    const number = Number(value);
    const isTarget = (holder: Holder): boolean =>
      f === 'expire' ? this.isOver(holder, number) : this.isHolder(holder, number);
    const target = state.holders.find(isTarget);
    if (target === undefined) return NOT_HELD;
    if (f === 'renew') this.#semaphores.set(key, this.renewed(state, target));
    else this.#serve(key, without(state, target), answerLater);
    return { type: 'ok', value };
  }

  /** The first request sets the number of permits. */
  protected sizeOf({ token, waiting, size }: SemaphoreState, requested: number): number {
    return token === 0 && waiting.length === 0 ? requested : size;
  }

  /** A session that acquires again keeps its position in the queue, and releases what it holds. */
  #acquire(key: string, state: SemaphoreState, request: Waiting, answerLater: AnswerLater): Response | null {
    const own = state.holders.find(({ session }) => session === request.session);
    const rest = own === undefined ? state : without(state, own);
    if (this.isNext(rest, own) && isFree(rest, request)) {
      const given = this.given(rest, request);
      this.#serve(key, given, answerLater);
      return { type: 'ok', value: given.token };
    }
    const index = state.waiting.findIndex(({ session }) => session === request.session);
    const waiting = index < 0 ? [...state.waiting, request] : state.waiting.with(index, request);
    this.#serve(key, { ...rest, waiting }, answerLater);
    return null;
  }

  /** Whether the request need not queue behind others. */
  protected isNext({ waiting }: SemaphoreState, own: Holder | undefined): boolean {
    return waiting.length === 0 || own !== undefined;
  }

  /** Grants permits to the waiters while there are enough. */
  #serve(key: string, freed: SemaphoreState, answerLater: AnswerLater): void {
    let state = freed;
    const served: (readonly [Waiting, number])[] = [];
    for (let next = state.waiting[0]; next !== undefined && isFree(state, next); next = state.waiting[0]) {
      state = this.woken({ ...state, waiting: state.waiting.slice(1) }, next);
      served.push([next, state.token]);
    }
    this.#semaphores.set(key, state);
    for (const [next, token] of served) answerLater(next, { type: 'ok', value: token });
  }

  protected given(state: SemaphoreState, request: Waiting): SemaphoreState {
    const [token, lease] = [state.token + 1, state.lease + 1];
    return { ...state, token, lease, holders: [...state.holders, { ...request, token, lease }] };
  }

  /** Like `given`, for a request that had to wait. */
  protected woken(state: SemaphoreState, request: Waiting): SemaphoreState {
    return this.given(state, request);
  }

  protected renewed(state: SemaphoreState, holder: Holder): SemaphoreState {
    const lease = state.lease + 1;
    const holders = state.holders.map((other) => (other === holder ? { ...holder, lease } : other));
    return { ...state, lease, holders };
  }

  protected isHolder(holder: Holder, token: number): boolean {
    return holder.token === token;
  }

  /** Whether the expiry of this lease takes the holder's permits away. */
  protected isOver(holder: Holder, lease: number): boolean {
    return holder.lease === lease;
  }

  leases(): readonly Lease[] {
    return Array.from(this.#semaphores, ([key, state]) => this.leasesOf(key, state)).flat();
  }

  protected leasesOf(key: string, { holders }: SemaphoreState): readonly Lease[] {
    return holders.map(({ lease, leaseMs }) => ({ key, number: lease, forMs: leaseMs }));
  }

  endSession(session: number, answerLater: AnswerLater): void {
    for (const [key, state] of [...this.#semaphores]) {
      const waiting = state.waiting.filter((other) => other.session !== session);
      if (waiting.length < state.waiting.length) this.#serve(key, { ...state, waiting }, answerLater);
    }
  }

  things(key?: string): ReadonlyMap<string, readonly Thing[]> {
    return thingsUnder(this.#semaphores, key, ({ holders, waiting }) => [
      ...holders.map(({ token, session }) => ({ name: `token ${token}`, session })),
      ...waiting.map(({ session }) => ({ name: 'the waiting request', session, endsWithSession: true as const })),
    ]);
  }

  describe(key: string): string {
    const { size = 0, holders = [], waiting = [] } = this.#semaphores.get(key) ?? {};
    const held = holders.map(({ token, permits, lease }) => `${permits} by token ${token} (lease ${lease})`);
    const queue = waiting.map(({ session, permits }) => `session ${session} for ${permits}`);
    const free = holders.reduce((left, { permits }) => left - permits, size);
    return `${free} of ${size} permits free${size > 1 ? ' (only the first request’s “of” counts)' : ''}; held: ${held.join(', ') || 'none'}; waiting: ${queue.join(', ') || 'nobody'}`;
  }

  save(): Json {
    return [...this.#semaphores] as unknown as Json;
  }

  restore(saved: Json): void {
    this.#semaphores = new Map(saved as unknown as readonly (readonly [string, SemaphoreState])[]);
  }
}

const without = (state: SemaphoreState, holder: Holder): SemaphoreState => ({
  ...state,
  holders: state.holders.filter((other) => other !== holder),
});

const isFree = ({ size, holders }: SemaphoreState, { permits }: PermitRequest): boolean =>
  permits <= holders.reduce((left, holder) => left - holder.permits, size);
