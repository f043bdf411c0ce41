/** Compares isolation levels on small random histories with their definitions. */

import { expect } from 'vitest';
import { decideLevels } from '../../../checkers/transactions/register-levels.ts';
import { registerLevels, type RegisterLevel } from '../../../checkers/transactions/levels.ts';
import { transactionAnalysis } from '../../../checkers/transactions/transactions.ts';
import type { Valid } from '../../../checkers/verdict.ts';
import { random, type Random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { History, Json, Operation } from '../../../src/history/operation.ts';
import { formatOperation } from '../../../src/history/writer.ts';
import { isIsolated } from './isolation-definitions.ts';
import { randomTransactions } from './trial.ts';

const unlimited = { now: () => 0, deadline: Infinity };

/** The verdicts for a history of transactions; unknown where two writes can't be told apart and nothing is wrong. */
export function levelsOf(history: History): ReadonlyMap<RegisterLevel, Valid> {
  const { accesses, relations, isWrong, isIncomplete } = transactionAnalysis(columnsOf(history));
  if (accesses === null || relations === null) throw new Error('no transactions');
  if (isWrong) return new Map(registerLevels.map((level) => [level, false]));
  const answers = decideLevels({ accesses, relations }, registerLevels, unlimited);
  return new Map(
    Array.from(answers, ([level, { valid }]) => [level, valid === true && isIncomplete ? 'unknown' : valid]),
  );
}

export interface Statistics {
  readonly levels: Readonly<Record<RegisterLevel, { valid: number; invalid: number; unknown: number }>>;
  /** By level: how many histories have it, and not the one before, which is the next stronger. */
  readonly only: Readonly<Record<(typeof ladder)[number], number>>;
}

const ladder = [
  'serializable',
  'snapshot-isolation',
  'parallel-snapshot-isolation',
  'consistent-view',
  'cursor-stability',
] as const;

/** Throws for the first history on which a verdict is not that of the definition. */
export function judgeIsolation(count: number, purpose: string): Statistics {
  const levels = Object.fromEntries(registerLevels.map((level) => [level, { valid: 0, invalid: 0, unknown: 0 }]));
  const only = Object.fromEntries(ladder.map((level) => [level, 0])) as Record<(typeof ladder)[number], number>;
  const statistics: Statistics = { levels: levels as Statistics['levels'], only };
  for (let seed = 0; seed < count; seed++) {
    const of = random(seed, purpose);
    const kinds = [() => sideBySide(randomTransactions(of), of), () => ofSnapshots(of), () => ofPasts(of)] as const;
    const history = (kinds[seed % 3] ?? kinds[0])();
    try {
      const answers = levelsOf(history);
      for (const [level, valid] of answers) {
        statistics.levels[level][valid === 'unknown' ? 'unknown' : valid ? 'valid' : 'invalid']++;
        if (valid !== 'unknown') expect(`${level} ${valid}`).toBe(`${level} ${isIsolated(level, history)}`);
      }
      ladder.forEach((level, i) => {
        const stronger = ladder[i - 1];
        if (answers.get(level) !== true) return;
        if (stronger === undefined || answers.get(stronger) === false) only[level]++;
      });
    } catch (thrown) {
      throw new Error(`seed ${seed}\n${history.map(formatOperation).join('')}`, { cause: thrown });
    }
  }
  return statistics;
}

/** The same operations, but those of different processes take their time and overlap. */
function sideBySide(history: History, of: Random): History {
  const patience = of.pick([0, 1, 3]);
  const free = new Map<unknown, number>();
  const timed = history.map((operation, i) => {
    const at =
      Math.max(i, free.get(operation.process) ?? 0) + (operation.type === 'invoke' ? 0 : of.int(1 + 3 * patience));
    free.set(operation.process, at + 0.1);
    return { operation, at };
  });
  return timed
    .sort((a, b) => a.at - b.at)
    .map(({ operation }, index): Operation => ({ ...operation, index, time: index * 1e6 }));
}

/**
 * Transactions that read snapshots, of any age up to a limit, and write what others write at the same time or not: what
 * databases with several versions of each row do, some of them right.
 */
export function ofSnapshots(of: Random): History {
  const keys = ['x', 'y', 'z'].slice(0, 2 + of.int(2));
  const [age, careful, clients] = [of.int(4), of.next(), 2 + of.int(3)];
  const states: ReadonlyMap<string, number>[] = [new Map()];
  const history: Operation[] = [];
  for (let i = 0; i < 3 + of.int(3); i++) {
    const at = Math.max(0, states.length - 1 - of.int(age + 1));
    const [snapshot, last] = [states[at] ?? new Map<string, number>(), states.at(-1) ?? new Map<string, number>()];
    const own = new Map<string, number>();
    const micros = of.shuffle(keys).flatMap((key, k) => {
      const reads = ['r', key, snapshot.get(key) ?? null] as const;
      const isChanged = snapshot.get(key) !== last.get(key);
      if (of.next() < 0.5 || (isChanged && of.next() < careful)) return [reads];
      own.set(key, 10 * i + k + 1);
      const writes = ['w', key, 10 * i + k + 1] as const;
      return of.next() < 0.5 ? [reads, writes] : [writes];
    });
    const type = of.next() < 0.1 ? 'info' : 'ok';
    if (type === 'ok' || of.next() < 0.5) states.push(new Map([...last, ...own]));
    const process = type === 'info' ? 100 + i : of.int(clients);
    const asked = micros.map(([f, key, value]) => [f, key, f === 'r' ? null : value] as const);
    const index = history.length;
    history.push({ index, process, type: 'invoke', f: 'txn', value: asked, time: 0 });
    history.push({ index: index + 1, process, type, f: 'txn', value: type === 'ok' ? micros : asked, time: 0 });
  }
  return sideBySide(history, of);
}

/**
 * Transactions of a store at two places, which pass on sooner or later what was written. Some pass it on without what it
 * rests on, forget what a client did at the other place, or let two replace the same version.
 */
export function ofPasts(of: Random): History {
  const keys = ['x', 'y', 'z'].slice(0, 2 + of.int(2));
  const [forgetful, careless, isSessionless] = [of.pick([0, 0, 0.3]), of.pick([0, 0, 0.5]), of.int(3) === 0];
  const delay = of.pick([0.5, 0.9]);
  const pasts: ReadonlySet<number>[] = [];
  const written: ReadonlyMap<string, number>[] = [];
  const history: Operation[] = [];
  for (let i = 0; i < 4 + of.int(2); i++) {
    const process = isSessionless ? of.int(3) : 2 * of.int(2) + (i % 2);
    const writes = of.shuffle(keys).slice(0, i < 2 ? 1 : of.pick([0, 0, 1, 2]));
    const own = new Map(writes.map((key, k) => [key, 10 * i + k + 1]));
    const direct = written.flatMap((other, at) => {
      const isReplaced = of.next() >= careless && [...own.keys()].some((key) => other.has(key));
      const isHere = (i - at) % 2 === 0;
      return isReplaced || isHere || of.next() >= delay ? [at] : [];
    });
    const past = new Set(direct.flatMap((at) => [at, ...(of.next() < forgetful ? [] : (pasts[at] ?? []))]));
    const micros = of.shuffle(keys).flatMap((key) => {
      const last = written.findLast((other, at) => past.has(at) && other.has(key));
      const reads = ['r', key, last?.get(key) ?? null] as const;
      const writes = own.has(key) ? [['w', key, own.get(key) ?? null] as const] : [];
      return writes.length === 0 || of.next() < 0.5 ? [reads, ...writes] : writes;
    });
    pasts.push(past);
    written.push(own);
    const asked = micros.map(([f, key, value]) => [f, key, f === 'r' ? null : value] as const);
    const index = history.length;
    history.push({ index, process, type: 'invoke', f: 'txn', value: asked, time: 0 });
    history.push({ index: index + 1, process, type: 'ok', f: 'txn', value: micros, time: 0 });
  }
  return sideBySide(history, of);
}

/**
 * Transactions of a store that takes one after the other (`isSnapshot`: that gives them snapshots, and refuses what would
 * lose an update), at some moment between their beginning and their end.
 */
export function ofStore(of: Random, transactions: number, clients: number, keys: number, isSnapshot: boolean): History {
  interface Running {
    readonly process: number;
    readonly micros: readonly (readonly [f: 'r' | 'w', key: string, value: Json])[];
    readonly snapshot: ReadonlyMap<string, number>;
    answer: Json;
  }
  let state: ReadonlyMap<string, number> = new Map();
  let value = 0;
  const history: Operation[] = [];
  const running = new Map<number, Running>();
  const say = (process: number, type: 'invoke' | 'ok' | 'fail', said: Json): void => {
    history.push({ index: history.length, process, type, f: 'txn', value: said, time: history.length * 1e6 });
  };
  while (history.length < 2 * transactions) {
    const process = of.int(clients);
    const one = running.get(process);
    if (one === undefined) {
      const micros = of.shuffle(Array.from({ length: keys }, (_, i) => `k${i}`)).slice(0, 1 + of.int(4));
      const asked = micros.map((key) =>
        of.next() < 0.5 ? (['r', key, null] as const) : (['w', key, ++value] as const),
      );
      running.set(process, { process, micros: asked, snapshot: state, answer: null });
      say(process, 'invoke', asked);
    } else if (one.answer === null) {
      const seen = isSnapshot ? one.snapshot : state;
      const own = one.micros.flatMap(([f, key, held]) => (f === 'w' ? [[key, held as number] as const] : []));
      const isLost = own.some(([key]) => seen.get(key) !== state.get(key));
      if (!isLost) state = new Map([...state, ...own]);
      one.answer = isLost
        ? 'lost'
        : one.micros.map(([f, key, held]) => [f, key, f === 'r' ? (seen.get(key) ?? null) : held]);
    } else {
      running.delete(process);
      if (one.answer === 'lost') say(process, 'fail', one.micros);
      else say(process, 'ok', one.answer);
    }
  }
  return history;
}

/**
 * Transactions of a store at several places, each of which has its own snapshot and learns of the others' commits later, in
 * their order. One that would overwrite what its place does not know of reads instead.
 */
export function ofPlaces(of: Random, transactions: number, places: number, keys: number, delay: number): History {
  const states = Array.from({ length: places }, () => new Map<string, number>());
  const latest = new Map<string, number>();
  const sent: { readonly at: number; readonly to: number; readonly written: ReadonlyMap<string, number> }[] = [];
  const history: Operation[] = [];
  let value = 0;
  for (let i = 0; i < transactions; i++) {
    while (sent[0] !== undefined && sent[0].at <= i) {
      const { to, written } = sent.shift() as (typeof sent)[number];
      for (const [key, held] of written) states[to]?.set(key, held);
    }
    const process = of.int(3 * places);
    const state = states[process % places] as Map<string, number>;
    const written = new Map<string, number>();
    const chosen = of.shuffle(Array.from({ length: keys }, (_, k) => `k${k}`)).slice(0, 1 + of.int(4));
    const micros = chosen.map((key) => {
      if (of.next() < 0.5 || state.get(key) !== latest.get(key)) return ['r', key, state.get(key) ?? null] as const;
      written.set(key, ++value);
      return ['w', key, value] as const;
    });
    for (const [key, held] of written) {
      state.set(key, held);
      latest.set(key, held);
    }
    for (let to = 0; to < places; to++) if (to !== process % places) sent.push({ at: i + delay, to, written });
    const asked = micros.map(([f, key, held]) => [f, key, f === 'r' ? null : held] as const);
    history.push({ index: 2 * i, process, type: 'invoke', f: 'txn', value: asked, time: 2 * i });
    history.push({ index: 2 * i + 1, process, type: 'ok', f: 'txn', value: micros, time: 2 * i + 1 });
  }
  return history;
}
