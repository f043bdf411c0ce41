/**
 * Isolation levels of a few list-append transactions by brute force: tries all orders of unread appends and all choices
 * of which transactions of unknown outcome happened, and replays each for snapshots and serial orders.
 */

import type { IsolationLevel } from '../../../checkers/transactions/levels.ts';

export type Micro = readonly ['append', string, number] | readonly ['r', string, readonly number[] | null];

export interface Transaction {
  readonly process: number;
  readonly outcome: 'ok' | 'info' | 'fail';
  readonly invoked: number;
  /** Infinity where it is not known to have happened. */
  readonly completed: number;
  readonly micros: readonly Micro[];
}

type Relation = (a: number, b: number) => boolean;
type Versions = ReadonlyMap<string, readonly number[]>;

const levels: readonly IsolationLevel[] = [
  'strict-serializable',
  'strong-session-serializable',
  'serializable',
  'strong-snapshot-isolation',
  'strong-session-snapshot-isolation',
  'snapshot-isolation',
  'parallel-snapshot-isolation',
  'repeatable-read',
  'consistent-view',
  'update-atomic',
  'cursor-stability',
  'TCC',
  'read-atomic',
  'monotonic-atomic-view',
  'strong-read-committed',
  'strong-session-read-committed',
  'read-committed',
  'strong-read-uncommitted',
  'strong-session-read-uncommitted',
  'read-uncommitted',
];

/** Which levels hold. Those of read uncommitted are left out where reads agree on no order of versions. */
export function definedLevels(all: readonly Transaction[]): ReadonlyMap<IsolationLevel, boolean> {
  const held = new Map<IsolationLevel, boolean>(levels.map((level) => [level, false]));
  const longest = longestReads(all);
  if (longest === null) for (const level of levels) if (level.endsWith('uncommitted')) held.delete(level);
  const isAppended = (key: string, element: number) => all.some((one) => appendsOf(one, key).includes(element));
  if (!all.flatMap(readsOf).every(([key, list]) => list.every((element) => isAppended(key, element)))) return held;
  const unknown = all.filter(({ outcome }) => outcome === 'info');
  for (let choice = 0; choice < 2 ** unknown.length; choice++) {
    const happened = all.filter(
      (one) => one.outcome === 'ok' || ((choice & (1 << unknown.indexOf(one))) !== 0 && one.outcome === 'info'),
    );
    if (!isSeenChosen(all, happened)) continue;
    if (longest === null) {
      for (const level of ['read-atomic', 'TCC'] as const) if (hasExecution(happened, level)) held.set(level, true);
      continue;
    }
    for (const level of ['serializable', 'strong-session-serializable', 'strict-serializable'] as const) {
      if (held.get(level) !== true) held.set(level, isReplayed(happened, orderOf(happened, level), true));
    }
    for (const level of [
      'snapshot-isolation',
      'strong-session-snapshot-isolation',
      'strong-snapshot-isolation',
    ] as const) {
      if (held.get(level) !== true) held.set(level, isReplayed(happened, orderOf(happened, level), false));
    }
    for (const versions of allVersions(happened, longest)) {
      for (const [level, holds] of graphLevels(happened, versions)) if (holds) held.set(level, true);
    }
  }
  return held;
}

const appendsOf = ({ micros }: Transaction, key?: string): readonly number[] =>
  micros.flatMap((micro) => (micro[0] === 'append' && (key === undefined || micro[1] === key) ? [micro[2]] : []));
const readsOf = ({ outcome, micros }: Transaction): readonly (readonly [string, readonly number[], number])[] =>
  micros.flatMap((micro, at) =>
    outcome === 'ok' && micro[0] === 'r' ? [[micro[1], micro[2] ?? [], at] as const] : [],
  );

/** By key; null where two reads do not agree. */
export function longestReads(all: readonly Transaction[]): Versions | null {
  const longest = new Map<string, readonly number[]>();
  for (const [key, list] of all.flatMap(readsOf)) {
    const known = longest.get(key) ?? [];
    const [short, long] = known.length < list.length ? [known, list] : [list, known];
    if (!short.every((element, i) => long[i] === element)) return null;
    longest.set(key, long);
  }
  return longest;
}

/** What somebody read of a transaction of unknown outcome happened. */
function isSeenChosen(all: readonly Transaction[], happened: readonly Transaction[]): boolean {
  const seen = new Set(all.flatMap(readsOf).flatMap(([key, list]) => list.map((element) => `${key} ${element}`)));
  return all.every(
    (one) =>
      one.outcome !== 'info' ||
      happened.includes(one) ||
      !one.micros.some(([f, key, value]) => f === 'append' && seen.has(`${key} ${String(value)}`)),
  );
}

/**
 * All orders of the versions that begin with what was read and leave the unread appends of a transaction in its own order.
 * Others need no look: changing two of its appends round changes no relation between transactions.
 */
function* allVersions(happened: readonly Transaction[], longest: Versions): Generator<Versions> {
  const keys = [...new Set(happened.flatMap(({ micros }) => micros.map(([, key]) => key)))];
  yield* combine(keys, new Map());
  function* combine([key, ...rest]: readonly string[], chosen: Versions): Generator<Versions> {
    if (key === undefined) {
      yield chosen;
      return;
    }
    const read = longest.get(key) ?? [];
    const left = happened.map((one) => appendsOf(one, key).filter((element) => !read.includes(element)));
    for (const order of merged(left)) yield* combine(rest, new Map([...chosen, [key, [...read, ...order]]]));
  }
}

/** All lists that hold each of these in its order. */
function* merged<T>(lists: readonly (readonly T[])[]): Generator<readonly T[]> {
  if (lists.every(({ length }) => length === 0)) yield [];
  for (const [i, [first, ...others]] of lists.entries()) {
    if (first === undefined) continue;
    for (const rest of merged(lists.with(i, others))) yield [first, ...rest];
  }
}

/** Which transactions an order puts before which, besides reads and writes. */
function orderOf(happened: readonly Transaction[], level: IsolationLevel): Relation {
  const at = (i: number): Transaction => happened[i] as Transaction;
  if (level.startsWith('strong-session')) return (a, b) => isSession(at(a), at(b));
  if (level.startsWith('str')) return (a, b) => at(a).completed < at(b).invoked;
  return () => false;
}
const isSession = (a: Transaction, b: Transaction): boolean =>
  a.process === b.process && a.outcome === 'ok' && a.invoked < b.invoked;

/**
 * Whether an order of snapshots and commits gives every read. Of two that write a key, the one has its snapshot after the
 * other's commit. In a serial order each has its snapshot as it commits.
 */
function isReplayed(happened: readonly Transaction[], isBefore: Relation, isSerial: boolean): boolean {
  const lists = new Map<string, number[]>();
  const state = happened.map((): 'waiting' | 'open' | 'done' => 'waiting');
  const startedAt = happened.map(() => new Map<string, number>());
  const lengthOf = (key: string): number => lists.get(key)?.length ?? 0;
  const fits = (one: Transaction): boolean => {
    const own = new Map<string, number[]>();
    return one.micros.every(([f, key, value]) => {
      if (f === 'append') own.set(key, [...(own.get(key) ?? []), value]);
      else if (one.outcome === 'ok')
        return String([...(lists.get(key) ?? []), ...(own.get(key) ?? [])]) === String(value ?? []);
      return true;
    });
  };
  const next = (): boolean => {
    if (state.every((one) => one === 'done')) return true;
    return happened.some((one, i) => {
      const keys = new Set(one.micros.flatMap(([f, key]) => (f === 'append' ? [key] : [])));
      const commits = (): boolean => {
        if ([...keys].some((key) => startedAt[i]?.get(key) !== lengthOf(key))) return false;
        for (const key of keys) lists.set(key, [...(lists.get(key) ?? []), ...appendsOf(one, key)]);
        state[i] = 'done';
        const isRight = next();
        for (const key of keys) lists.set(key, (lists.get(key) ?? []).slice(0, -appendsOf(one, key).length));
        return isRight;
      };
      if (state[i] === 'open') {
        const isRight = commits();
        state[i] = 'open';
        return isRight;
      }
      if (
        state[i] === 'done' ||
        happened.some((_, before) => state[before] !== 'done' && isBefore(before, i)) ||
        !fits(one)
      )
        return false;
      for (const key of keys) startedAt[i]?.set(key, lengthOf(key));
      state[i] = 'open';
      const isRight = isSerial ? commits() : next();
      state[i] = 'waiting';
      return isRight;
    });
  };
  return next();
}

/**
 * Whether the transactions have an order, and each a set of visible earlier ones, whose appends are what it read. The set
 * has its session, and for causal consistency all that its members see.
 */
function hasExecution(happened: readonly Transaction[], level: 'read-atomic' | 'TCC'): boolean {
  const readsFrom = (one: Transaction, visible: readonly Transaction[]): boolean =>
    readsOf(one).every(([key, list, at]) => {
      const before = [...visible, { ...one, micros: one.micros.slice(0, at) }];
      return String(before.flatMap((writer) => appendsOf(writer, key))) === String(list);
    });
  const extend = (sees: ReadonlyMap<Transaction, readonly Transaction[]>): boolean =>
    sees.size === happened.length ||
    happened.some((one) => {
      if (sees.has(one)) return false;
      const subsets = Array.from({ length: 2 ** sees.size }, (_, bits) =>
        [...sees.keys()].filter((_other, i) => (bits & (1 << i)) !== 0),
      );
      return subsets.some((visible) => {
        const indirect = level === 'TCC' ? visible.flatMap((other) => sees.get(other) ?? []) : [];
        const required = [...happened.filter((other) => isSession(other, one)), ...indirect];
        if (!required.every((other) => visible.includes(other)) || !readsFrom(one, visible)) return false;
        return extend(new Map([...sees, [one, visible]]));
      });
    });
  return extend(new Map());
}

/** Levels that are defined by cycles, for one order of the versions. */
function graphLevels(
  happened: readonly Transaction[],
  versions: Versions,
): readonly (readonly [IsolationLevel, boolean])[] {
  const count = happened.length;
  const at = (i: number): Transaction => happened[i] as Transaction;
  const places = (i: number, key: string): readonly number[] =>
    appendsOf(at(i), key).map((element) => (versions.get(key) ?? []).indexOf(element));
  const keys = [...versions.keys()];
  const ww: Relation = (a, b) => keys.some((key) => places(a, key).some((x) => places(b, key).some((y) => x < y)));
  const seen: Relation = (a, b) =>
    readsOf(at(b)).some(([key, list]) => appendsOf(at(a), key).some((element) => list.includes(element)));
  const rw: Relation = (a, b) =>
    readsOf(at(a)).some(([key, list]) => places(b, key).some((place) => place >= list.length));
  const session: Relation = (a, b) => isSession(at(a), at(b));
  const realTime: Relation = (a, b) => at(a).completed < at(b).invoked;
  const any =
    (...relations: readonly Relation[]): Relation =>
    (a, b) =>
      a !== b && relations.some((relation) => relation(a, b));
  const closure = (relation: Relation): Relation => {
    const reach = Array.from({ length: count }, (_, a) => Array.from({ length: count }, (__, b) => relation(a, b)));
    for (let via = 0; via < count; via++)
      for (let a = 0; a < count; a++)
        for (let b = 0; b < count; b++)
          if (reach[a]?.[via] === true && reach[via]?.[b] === true) (reach[a] as boolean[])[b] = true;
    return (a, b) => reach[a]?.[b] === true;
  };
  const all = Array.from({ length: count }, (_, i) => i);
  const isAcyclic = (relation: Relation): boolean => {
    const reach = closure(relation);
    return all.every((i) => !reach(i, i));
  };
  /** No transaction missed a write of one that it knew. */
  const missesNothing = (known: Relation): boolean =>
    all.every((a) => all.every((b) => a === b || !known(a, b) || !any(rw)(b, a)));

  const isInOrder = happened.every((_, i) =>
    keys.every((key) => places(i, key).every((place, n, own) => n === 0 || place > (own[n - 1] as number))),
  );
  const committed = new Set(
    happened.flatMap((one) =>
      one.micros.flatMap(([f, key, value]) => (f === 'append' ? [`${key} ${String(value)}`] : [])),
    ),
  );
  const isOnce = [...versions.values()].every((list) => new Set(list).size === list.length);
  const dependencies = any(ww, seen);
  const isCommitted =
    isInOrder &&
    happened.every((one) =>
      readsOf(one).every(([key, list, place]) => {
        const last = list.at(-1);
        const writer = happened.find((other) => last !== undefined && appendsOf(other, key).includes(last));
        const isFinal = writer === undefined || writer === one || appendsOf(writer, key).at(-1) === last;
        const later = appendsOf({ ...one, micros: one.micros.slice(place) }, key);
        return (
          isFinal &&
          list.every((element) => committed.has(`${key} ${element}`)) &&
          !later.some((element) => list.includes(element))
        );
      }),
    );
  const isInternal = happened.every(isConsistentInside);
  const losesNothing = happened.every((one, i) =>
    readsOf(one).every(([key, list]) =>
      places(i, key).every((own) =>
        all.every((other) => other === i || !places(other, key).some((place) => place >= list.length && place < own)),
      ),
    ),
  );
  const isRead = isOnce && isCommitted;
  const isAtomic = isRead && isInternal && isAcyclic(any(dependencies, session));
  return [
    ['read-uncommitted', isOnce && isInOrder && isAcyclic(any(ww))],
    ['strong-session-read-uncommitted', isOnce && isInOrder && isAcyclic(any(ww, session))],
    ['strong-read-uncommitted', isOnce && isInOrder && isAcyclic(any(ww, realTime))],
    ['read-committed', isRead && isAcyclic(dependencies)],
    ['strong-session-read-committed', isRead && isAcyclic(any(dependencies, session))],
    ['strong-read-committed', isRead && isAcyclic(any(dependencies, realTime))],
    ['cursor-stability', isRead && isAcyclic(dependencies) && losesNothing],
    ['monotonic-atomic-view', isRead && isAcyclic(dependencies) && happened.every((one) => isMonotonic(one, happened))],
    ['read-atomic', isAtomic && missesNothing(any(session, seen))],
    ['TCC', isAtomic && missesNothing(closure(any(session, seen)))],
    ['update-atomic', isAtomic && missesNothing(any(session, seen, ww))],
    ['consistent-view', isRead && isAcyclic(dependencies) && missesNothing(closure(dependencies))],
    ['parallel-snapshot-isolation', isAtomic && missesNothing(closure(any(dependencies, session)))],
    ['repeatable-read', isRead && isAcyclic(any(dependencies, rw))],
  ];
}

/** After a read has shown an element of another transaction, each later read has all its elements of that key. */
function isMonotonic(reader: Transaction, all: readonly Transaction[]): boolean {
  const reads = readsOf(reader);
  return all.every((writer) => {
    const seen = reads.findIndex(([key, list]) => appendsOf(writer, key).some((element) => list.includes(element)));
    const later = writer === reader || seen < 0 ? [] : reads.slice(seen + 1);
    return later.every(([key, list]) => appendsOf(writer, key).every((element) => list.includes(element)));
  });
}

/** Each read returns what the last one did, or some version, with what the transaction appended since. */
function isConsistentInside({ outcome, micros }: Transaction): boolean {
  if (outcome !== 'ok') return true;
  const last = new Map<string, readonly number[]>();
  const own = new Map<string, readonly number[]>();
  return micros.every(([f, key, value]) => {
    if (f === 'append') {
      own.set(key, [...(own.get(key) ?? []), value]);
      return true;
    }
    const list = value ?? [];
    const since = own.get(key) ?? [];
    const before = last.get(key);
    last.set(key, list);
    own.set(key, []);
    if (before !== undefined) return String(list) === String([...before, ...since]);
    return since.length === 0 || String(list.slice(-since.length)) === String(since);
  });
}
