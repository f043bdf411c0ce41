/** A correct server for every workload: one process, all data in memory, a line of JSON for each request and response. */

import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import type { RowOperation } from '../../../systems/server.ts';

interface Session {
  isOpen: boolean;
}
type Method = (session: Session, ...given: never[]) => unknown;

class Refusal extends Error {}

/** Returns the entry of a key, which `make` creates at first use. */
function table<Value>(make: () => Value): (key: string) => Value {
  const all = new Map<string, Value>();
  return (key) => {
    if (!all.has(key)) all.set(key, make());
    return all.get(key) as Value;
  };
}

const values = new Map<string, unknown>();
const listAt = (key: string): readonly unknown[] => (values.get(key) ?? []) as readonly unknown[];
const numberAt = (key: string): number => Number(values.get(key) ?? 0);
const append = (key: string, element: unknown): number => {
  values.set(key, [...listAt(key), element]);
  return listAt(key).length - 1;
};
const rows = (matches: (key: string) => boolean) => Object.fromEntries([...values].filter(([key]) => matches(key)));
let lastId = 0;

const data: Readonly<Record<string, Method>> = {
  read: (_, key: string) => values.get(key),
  write: (_, key: string, value: unknown) => void values.set(key, value),
  cas: (_, key: string, from: unknown, to: unknown) => (values.get(key) ?? null) === from && !!values.set(key, to),
  append: (_, key: string, element: unknown) => append(key, element),
  increment: (_, key: string, by: number) => void values.set(key, numberAt(key) + by),
  dequeue(_, key: string) {
    const [first, ...rest] = listAt(key);
    values.set(key, rest);
    return first;
  },
  generate: () => ++lastId,
  echo: (_, value: unknown) => value,
  propose(_, key: string, value: unknown) {
    if (!values.has(key)) values.set(key, value);
    return values.get(key);
  },
  transfer(_, { from, to, amount }: { from: string; to: string; amount: number }) {
    if (numberAt(from) < amount) return false;
    values.set(from, numberAt(from) - amount).set(to, numberAt(to) + amount);
    return true;
  },
  txn: (_, operations: readonly RowOperation[]) =>
    operations.map(([f, key, value]) => {
      if (f === 'scan') return [f, key, rows((name) => key[0] <= name && name <= key[1])];
      if (f === 'rp') return [f, key, rows((name) => key[1][1] <= numberAt(name) && numberAt(name) < key[2][1])];
      if (f === 'delete') return [f, key, values.delete(key)];
      if (f === 'w' || f === 'insert') values.set(key, value);
      if (f === 'append') append(key, value);
      return [f, key, f === 'r' ? (values.get(key) ?? null) : value];
    }),
};

interface Wish {
  readonly leaseMs: number;
  readonly permits?: number;
  readonly of?: number;
  readonly as?: unknown;
}

/** A lock is a semaphore with one permit. */
const semaphoreAt = table(() => ({
  holders: new Map<number, { readonly wish: Wish; readonly expiry: NodeJS.Timeout }>(),
  waiting: [] as { readonly session: Session; readonly wish: Wish; readonly grant: (token: number) => void }[],
}));

function release(key: string, token: number): void {
  clearTimeout(semaphoreAt(key).holders.get(token)?.expiry);
  semaphoreAt(key).holders.delete(token);
  grantNext(key);
}

function grantNext(key: string): void {
  const { holders, waiting } = semaphoreAt(key);
  for (let [next] = waiting; next !== undefined; [next] = waiting) {
    const { session, wish, grant } = next;
    const used = [...holders.values()].reduce((sum, holder) => sum + (holder.wish.permits ?? 1), 0);
    if (session.isOpen && used + (wish.permits ?? 1) > (wish.of ?? 1)) return;
    waiting.shift();
    if (!session.isOpen) continue;
    const token = ++lastId;
    holders.set(token, { wish, expiry: setTimeout(() => release(key, token), wish.leaseMs) });
    grant(token);
  }
}

function holderOf(key: string, token: number) {
  const holder = semaphoreAt(key).holders.get(token);
  if (holder === undefined) throw new Refusal('not held');
  return holder;
}

const barrierAt = table(() => ({
  generation: 0,
  waiting: [] as { readonly session: Session; readonly leave: (generation: number) => void }[],
}));

const coordination: Readonly<Record<string, Method>> = {
  acquire: (session, key: string, wish: Wish) =>
    new Promise((grant) => {
      semaphoreAt(key).waiting.push({ session, wish, grant });
      grantNext(key);
    }),
  renew: (_, key: string, token: number) => void holderOf(key, token).expiry.refresh(),
  release(_, key: string, token: number) {
    holderOf(key, token);
    release(key, token);
  },
  holders: (_, key: string) => [...semaphoreAt(key).holders].map(([token, { wish }]) => ({ token, as: wish.as })),
  fencedWrite(_, key: string, written: { readonly token: number }) {
    if (written.token < ((values.get(key) as typeof written | undefined)?.token ?? 0)) throw new Refusal('old token');
    values.set(key, written);
  },
  enter: (session, key: string, size: number) =>
    new Promise((leave) => {
      const barrier = barrierAt(key);
      barrier.waiting = [...barrier.waiting.filter((one) => one.session.isOpen), { session, leave }];
      if (barrier.waiting.length < size) return;
      barrier.generation++;
      for (const one of barrier.waiting.splice(0)) one.leave(barrier.generation);
    }),
};

const tasksAt = table(() => new Map<number, { readonly value: unknown; lease: number; until: number }>());

const tasks: Readonly<Record<string, Method>> = {
  addTask: (_, key: string, value: unknown) => void tasksAt(key).set(++lastId, { value, lease: 0, until: 0 }),
  take(_, key: string, { leaseMs }: Wish) {
    const [id, task] = [...tasksAt(key)].find(([, { until }]) => until <= performance.now()) ?? [];
    if (task === undefined) return null;
    Object.assign(task, { lease: ++lastId, until: performance.now() + leaseMs });
    return { id, lease: task.lease, value: task.value };
  },
  done(_, key: string, { id, lease }: { readonly id: number; readonly lease: number }) {
    const task = tasksAt(key).get(id);
    if (task?.lease !== lease || task.until <= performance.now()) throw new Refusal('not held');
    tasksAt(key).delete(id);
  },
  count: (_, key: string) => tasksAt(key).size,
};

const methods = { ...data, ...coordination, ...tasks };

async function respond(session: Session, line: string): Promise<object> {
  const [f, ...given] = JSON.parse(line) as [string, ...never[]];
  try {
    return { result: await methods[f]?.(session, ...given) };
  } catch (thrown) {
    if (!(thrown instanceof Refusal)) throw thrown;
    return { refusal: thrown.message };
  }
}

createServer((socket) => {
  const session = { isOpen: true };
  socket.on('close', () => (session.isOpen = false));
  // The interface stops listening at the end of its input, and a response may come later.
  socket.on('error', () => socket.destroy());
  createInterface(socket)
    .on('error', () => socket.destroy())
    .on('line', (line) => {
      void respond(session, line).then((response) => socket.write(`${JSON.stringify(response)}\n`));
    });
}).listen(7000);
