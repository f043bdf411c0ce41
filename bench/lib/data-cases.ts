/**
 * A valid history for each data checker. Where every read returns all the data of its key, the workload retires a key
 * after some operations, and so do these histories. The others have all their operations on one object.
 */

import type { Fields, Json } from '../../src/core/json.ts';
import type { DataKindName } from '../../src/workloads/index.ts';
import { sequentialTraining } from '../../src/workloads/training/sequential.ts';
import { numbered, type Call, type Rounds } from './data-histories.ts';
import { sendsAndPolls } from './kafka-history.ts';

const nodes = 5;
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i);

/** One object of a correct system. `n` is the number of the operation in the whole history. */
interface Store {
  update(n: number): Call;
  read(): Json;
}

interface Keys {
  /** Default: there is only one key. */
  readonly operationsPerKey?: number;
  /** Of ten operations. */
  readonly reads: number;
  readonly keyOf?: (number: number) => string;
}

/** Reads and updates of one key after the other. Each key ends with a read at every node. */
const readsAndUpdates = (
  { operationsPerKey, reads, keyOf = (number) => `k${number}` }: Keys,
  create: (number: number) => Store,
): Rounds =>
  function* (operations) {
    const size = operationsPerKey ?? operations;
    for (let number = 0; number * (size + nodes) < operations; number++) {
      const [key, store] = [keyOf(number), create(number)];
      const read = (): Call => ({ f: 'read', key, output: store.read() });
      // The reads move on by one client in each round.
      const isRead = (i: number): boolean => (3 * (i + Math.floor(i / 10))) % 10 < reads;
      yield* numbered((i) => (isRead(i) ? read() : Object.assign(store.update(number * size + i), { key })))(size);
      yield range(0, nodes).map(read);
    }
  };

const collection =
  (f: string, show = (all: Json): Json => all) =>
  (): Store => {
    const all: number[] = [];
    return { update: (n) => (all.push(n), { f, input: n }), read: () => show([...all]) };
  };

const set = readsAndUpdates({ reads: 0 }, collection('add'));
const setFull = readsAndUpdates({ reads: 3, operationsPerKey: 100 }, collection('add'));
const causalReverse = readsAndUpdates({ reads: 5, operationsPerKey: 100 }, collection('write'));
const deliveries = readsAndUpdates(
  { reads: 4, operationsPerKey: 60 },
  collection('send', (delivered) => ({ order: 'total', delivered })),
);

const queue = numbered((n) => (n % 2 === 0 ? { f: 'enqueue', input: n } : { f: 'dequeue', output: n - 1 }));

const counter = readsAndUpdates({ reads: 5 }, () => {
  let sum = 0;
  return { update: (n) => ((sum += 1 + (n % 5)), { f: 'add', input: 1 + (n % 5) }), read: () => sum };
});

/** Passes money around a ring of accounts, so that none is overdrawn. */
function ledger(accounts: number) {
  const balances = Object.fromEntries(range(0, accounts).map((i) => [`a${i}`, 10]));
  const ids: number[] = [];
  const update = (id: number): Call => {
    const [from, to] = [`a${ids.length % accounts}`, `a${ids.push(id) % accounts}`];
    balances[from] = (balances[from] ?? 0) - 3;
    balances[to] = (balances[to] ?? 0) + 3;
    return { f: 'transfer', input: { id, from, to, amount: 3 } };
  };
  return { balances, ids, update };
}

const bank = readsAndUpdates({ reads: 5 }, () => {
  const { balances, update } = ledger(8);
  return { update, read: () => ({ ...balances }) };
});

const transfers = readsAndUpdates({ reads: 5, operationsPerKey: 200 }, () => {
  const { balances, ids, update } = ledger(4);
  return { update, read: () => ({ transfers: [...ids], waiting: [], balances: { ...balances } }) };
});

const longFork = numbered((n) => {
  const last = Math.floor(n / 3);
  if (n % 3 === 0) return { f: 'txn', input: [['w', last, 1]] };
  const keys = range(last - (last % 3), last - (last % 3) + 3);
  return {
    f: 'txn',
    input: keys.map((key) => ['r', key, null]),
    output: keys.map((key) => ['r', key, key <= last ? 1 : null]),
  };
});

const monotonic = readsAndUpdates({ reads: 5 }, () => {
  const values = { x: 0, y: 0, z: 0 };
  const increment = (key: keyof typeof values): Call => ({ f: 'inc', input: key, output: { [key]: ++values[key] } });
  return { update: (n) => increment((['x', 'y', 'z'] as const)[n % 3] ?? 'x'), read: () => ({ ...values }) };
});

/** Ten locks pass from client to client. */
const holders = numbered((n) => {
  const [token, step] = [Math.floor(n / 30), Math.floor(n / 10) % 3];
  const key = `lock${(n + token) % 10}`;
  return step === 0
    ? { f: 'acquire', key, input: { leaseMs: 1000 }, output: token }
    : { f: step === 1 ? 'renew' : 'release', key, input: token };
});

const tasks: Rounds = (operations) =>
  numbered((n) => {
    const [id, step] = [10 * Math.floor(n / 30) + (n % 10), Math.floor(n / 10) % 3];
    if (step === 0) return { f: 'enqueue', input: id };
    if (step === 1) return { f: 'take', input: { leaseMs: 1000 }, output: { id, lease: id, attempt: 1, value: id } };
    return { f: 'done', input: { id, lease: id } };
  })(30 * Math.ceil(operations / 30));

const snapshots = numbered((n) => {
  const part = (from: string) => ({ held: 99, moving: { [from]: 1 }, clock: { n1: n, n2: n, n3: n } });
  return { f: 'snapshot', output: { n1: part('n2'), n2: part('n3'), n3: part('n1') } };
});

const parametersAfter = sequentialTraining(nodes);
const training = numbered((n) => {
  const step = Math.floor(n / nodes);
  return { f: 'read', output: { workers: nodes, step, parameters: parametersAfter(step) } };
});

const sagas = readsAndUpdates({ reads: 2, operationsPerKey: 30 }, () => {
  const services = ['flights', 'hotels', 'cars'];
  const done: string[] = [];
  const stock = (step: number) => ({
    left: 100 - done.length,
    taken: Object.fromEntries(done.map((saga) => [`${saga}/${step}`, 1])),
  });
  return {
    update: (n) => (
      done.push(`s${n}`),
      { f: 'saga', input: { saga: `s${n}`, steps: services.map((one) => [one, 1]) } }
    ),
    read: () => Object.fromEntries(services.map((service, step) => [service, stock(step)])),
  };
});

/** By type: the first state, and an update with the state that it leaves. */
const replicatedTypes: readonly (readonly [
  string,
  Json,
  (state: never, n: number) => readonly [string, Fields, Json],
])[] = [
  ['pn-counter', 0, (state: number) => ['increment', { by: 2 }, state + 2]],
  ['lww-register', null, (_state, value) => ['write', { value }, value]],
  [
    'or-set',
    [],
    (state: readonly string[], n) => {
      const element = `e${n % 7}`;
      return state.includes(element)
        ? ['remove', { element }, state.filter((one) => one !== element)]
        : ['add', { element }, [...state, element]];
    },
  ],
  [
    'map',
    {},
    (state: Fields, value) => ['put', { field: `f${value % 3}`, value }, { ...state, [`f${value % 3}`]: value }],
  ],
  [
    'text',
    [],
    (state: readonly string[], n) =>
      n % 4 === 0 ? ['delete', { at: 0 }, state.slice(1)] : ['insert', { at: 0, text: `t${n}` }, [`t${n}`, ...state]],
  ],
];
const typeOf = (number: number) => replicatedTypes[number % replicatedTypes.length] as (typeof replicatedTypes)[number];

const crdt = readsAndUpdates(
  { reads: 3, operationsPerKey: 40, keyOf: (number) => `${typeOf(number)[0]}:${number}` },
  (number) => {
    const [, first, apply] = typeOf(number);
    let replica = { seen: [] as readonly number[], state: first };
    return {
      update(id) {
        const [f, fields, state] = apply(replica.state as never, id);
        replica = { seen: [...replica.seen, id], state };
        return { f, input: { id, ...fields }, output: replica };
      },
      read: () => replica,
    };
  },
);

type Change = readonly [position: number, key: string, value: number];

/** In each round, five clients change a key, four read one, and one receives the changes. */
const changes = (
  update: (change: Change) => Call,
  read: (change: Change, upTo: number) => Call,
  receive: (all: readonly Change[], from: number) => Call,
): Rounds =>
  function* (operations) {
    for (let from = 1; from <= operations / 2; from += 5) {
      const all = range(from, from + 5).map((position): Change => [position, `k${position % 6}`, position]);
      yield [...all.map(update), ...all.slice(1).map((change) => read(change, from + 4)), receive(all, from)];
    }
  };

const watch = changes(
  ([revision, key, input]) => ({ f: 'put', key, input, output: { revision, isDone: true } }),
  ([modified, key, value], revision) => ({ f: 'get', key, output: { revision, modified, value } }),
  (all, from) => ({ f: 'watch', input: '', output: { from, next: from + all.length, changes: all } }),
);

const feed = changes(
  (change) => ({ f: 'change', input: { changes: [change.slice(1)] }, output: [change] }),
  ([position, key, value], upTo) => ({ f: 'read', key, output: { value, position, upTo } }),
  (all) => ({ f: 'watch', output: [{ stream: 1, messages: [{ changes: all }] }] }),
);

export const cases: Readonly<Record<DataKindName, Rounds>> = {
  kafka: sendsAndPolls,
  set,
  'set-full': setFull,
  queue,
  'total-queue': queue,
  counter,
  'pn-counter': counter,
  echo: numbered((n) => ({ f: 'echo', input: `Please echo ${n}` })),
  'unique-ids': numbered((n) => ({ f: 'generate', output: n })),
  bank,
  transfers,
  'long-fork': longFork,
  'causal-reverse': causalReverse,
  monotonic,
  g2: numbered((n) => ({ f: 'insert', input: [n, [n, null]] })),
  holders,
  crdt,
  deliveries,
  barrier: numbered((n) => ({ f: 'enter', input: 5, output: Math.floor(n / 5) + 1 })),
  tasks,
  snapshots,
  training,
  watch,
  feed,
  'all-or-compensated': sagas,
};
