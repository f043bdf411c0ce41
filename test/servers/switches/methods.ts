/** The server's operations, as deterministic transactions on a map of immutable values. They have no bugs. */

import type { FeedUpdate } from '../../../src/definitions/feed.ts';
import type { RowOperation, Transfer } from '../../../src/definitions/server.ts';

export class Refusal extends Error {}

export class Transaction {
  readonly writes = new Map<string, unknown>();
  /** The leases that it has granted or renewed, with their lengths in ms. */
  readonly leases: (readonly [key: string, token: number, ms: number])[] = [];
  readonly #data: ReadonlyMap<string, unknown>;

  constructor(data: ReadonlyMap<string, unknown>) {
    this.#data = data;
  }

  get(key: string): unknown {
    return (this.writes.has(key) ? this.writes : this.#data).get(key) ?? null;
  }

  set<Value>(key: string, value: Value): Value {
    this.writes.set(key, value);
    return value;
  }

  list(key: string): readonly unknown[] {
    return (this.get(key) ?? []) as readonly unknown[];
  }

  /** Returns the element's offset. */
  append(key: string, element: unknown): number {
    return this.set(key, [...this.list(key), element]).length - 1;
  }

  increment(key: string, by = 1): number {
    return this.set(key, Number(this.get(key)) + by);
  }

  rows(matches: (key: string, value: number) => boolean): object {
    const found = new Map<string, unknown>();
    const visit = (value: unknown, key: string): void => {
      if (value !== null && matches(key, Number(value))) found.set(key, value);
    };
    this.#data.forEach(visit);
    for (const key of this.writes.keys()) found.delete(key);
    this.writes.forEach(visit);
    return Object.fromEntries(found);
  }
}

type Methods = Readonly<Record<string, (tx: Transaction, ...given: never[]) => unknown>>;

function step(tx: Transaction, [f, key, value]: RowOperation): unknown {
  if (f === 'scan') return tx.rows((name) => key[0] <= name && name <= key[1]);
  if (f === 'rp') return tx.rows((_, row) => key[1][1] <= row && row < key[2][1]);
  const before = tx.get(key);
  if (f === 'r') return before;
  if (f === 'append') tx.append(key, value);
  else tx.set(key, value);
  return f === 'delete' ? before !== null : value;
}

const data: Methods = {
  read: (tx, key: string) => tx.get(key),
  write: (tx, key: string, value: unknown) => void tx.set(key, value),
  cas(tx, key: string, from: unknown, to: unknown) {
    if (tx.get(key) !== from) return false;
    tx.set(key, to);
    return true;
  },
  append: (tx, key: string, element: unknown) => tx.append(key, element),
  increment: (tx, key: string, by: number) => tx.increment(key, by),
  dequeue(tx, key: string) {
    const [first, ...rest] = tx.list(key);
    if (first !== undefined) tx.set(key, rest);
    return first;
  },
  generate: (tx) => `${process.env['ID_PREFIX'] ?? ''}${tx.increment('id')}`,
  echo: (_, value: unknown) => value,
  propose: (tx, key: string, value: unknown) => tx.get(key) ?? tx.set(key, value),
  transfer(tx, { from, to, amount }: Transfer) {
    if (Number(tx.get(from)) < amount) return false;
    tx.increment(from, -amount);
    tx.increment(to, amount);
    return true;
  },
  txn: (tx, operations: readonly RowOperation[]) => operations.map((one) => [one[0], one[1], step(tx, one)]),
  change(tx, changes: FeedUpdate['changes']) {
    for (const [key, value] of changes) tx.set(key, value);
    return tx.append('log', changes);
  },
  poll(tx, offsets: readonly (readonly [string, number])[]) {
    const rests = offsets.map(
      ([key, from]) =>
        [
          key,
          tx
            .list(key)
            .slice(from)
            .map((value, i) => [from + i, value]),
        ] as const,
    );
    return Object.fromEntries(rests.filter(([, { length }]) => length > 0));
  },
};

/** A lock is a semaphore with one permit. */
interface LeaseRequest {
  readonly leaseMs: number;
  readonly permits?: number;
  readonly of?: number;
  readonly as?: unknown;
  readonly task?: number;
}
type Lease = LeaseRequest & { readonly token: number };

const leasesOf = (tx: Transaction, key: string) => tx.list(`leases of ${key}`) as readonly Lease[];

function leaseOf(tx: Transaction, key: string, token: number): Lease {
  const lease = leasesOf(tx, key).find((one) => one.token === token);
  if (lease === undefined) throw new Refusal('not held');
  return lease;
}

function grant(tx: Transaction, key: string, request: LeaseRequest): number {
  const token = tx.increment(`token of ${key}`);
  tx.append(`leases of ${key}`, { ...request, token });
  tx.leases.push([key, token, request.leaseMs]);
  return token;
}

function release(tx: Transaction, key: string, token: number): void {
  const lease = leaseOf(tx, key, token);
  tx.set(
    `leases of ${key}`,
    leasesOf(tx, key).filter((one) => one !== lease),
  );
}

const locks: Methods = {
  tryAcquire(tx, key: string, request: LeaseRequest) {
    const permits = [...leasesOf(tx, key), request].reduce((sum, one) => sum + (one.permits ?? 1), 0);
    const size = tx.get(`size of ${key}`) ?? tx.set(`size of ${key}`, request.of ?? 1);
    return permits > Number(size) ? null : grant(tx, key, request);
  },
  renew: (tx, key: string, token: number) => void tx.leases.push([key, token, leaseOf(tx, key, token).leaseMs]),
  release,
  holders: (tx, key: string) => leasesOf(tx, key).map(({ token, as }) => ({ token, as })),
  fencedWrite(tx, key: string, written: { readonly token: number }) {
    if (written.token < ((tx.get(key) as typeof written | null)?.token ?? 0)) throw new Refusal('old token');
    tx.set(key, written);
  },
};

interface Task {
  readonly id: number;
  readonly value: unknown;
}

const tasksOf = (tx: Transaction, key: string) => tx.list(key) as readonly Task[];

const tasks: Methods = {
  addTask: (tx, key: string, value: unknown) => void tx.append(key, { id: tx.increment(`id of ${key}`), value }),
  take(tx, key: string, { leaseMs }: LeaseRequest) {
    const free = tasksOf(tx, key).find(({ id }) => !leasesOf(tx, key).some(({ task }) => task === id));
    return free && { ...free, lease: grant(tx, key, { leaseMs, task: free.id }) };
  },
  done(tx, key: string, { id, lease }: { readonly id: number; readonly lease: number }) {
    release(tx, key, lease);
    tx.set(
      key,
      tasksOf(tx, key).filter((task) => task.id !== id),
    );
  },
  count: (tx, key: string) => tx.list(key).length,
};

export const methods: Methods = { ...data, ...locks, ...tasks };
