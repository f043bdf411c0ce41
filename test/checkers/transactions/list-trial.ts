/** Compares isolation levels on small random histories of lists with their definitions. */

import { expect } from 'vitest';
import { implied, transactionLattice } from '../../../checkers/spectrum/lattice.ts';
import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import type { IsolationLevel } from '../../../checkers/transactions/levels.ts';
import { random, type Random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import { listColumnsOf } from '../../../src/history/list-builder.ts';
import type { History, Json, Operation } from '../../../src/history/operation.ts';
import { formatOperation } from '../../../src/history/writer.ts';
import { definedLevels, longestReads, type Micro, type Transaction } from './list-definitions.ts';

/** How often each level held, and did not. */
export type Statistics = ReadonlyMap<IsolationLevel, { valid: number; invalid: number }>;

/** Throws for the first history on which a level is not what the definition says, or the lattice is contradicted. */
export function judgeLists(count: number, purpose: string, draw = randomLists): Statistics {
  const tally = new Map(transactionLattice.map(({ model }) => [model, { valid: 0, invalid: 0 }]));
  for (let seed = 0; seed < count; seed++) {
    const transactions = draw(random(seed, purpose));
    const columns = columnsOf(historyOf(transactions));
    // Some have no append, and look like registers.
    const { models } = checkSpectrum(
      { ...columns, lists: listColumnsOf(columns) },
      { explains: false, also: 'monotonic-atomic-view' },
    );
    const found = new Map(models.map(({ model, valid }) => [model, valid]));
    for (const [level, holds] of definedLevels(transactions)) {
      const side = tally.get(level);
      if (side !== undefined) side[holds ? 'valid' : 'invalid']++;
      if (found.get(level) === holds) continue;
      const lines = historyOf(transactions).map(formatOperation).join('');
      expect.fail(`history ${seed}: ${level} is ${String(holds)}, found ${String(found.get(level))}\n${lines}`);
    }
    // Only the causal levels allow reads that are not prefixes of each other.
    for (const { model } of longestReads(transactions) === null ? [] : transactionLattice) {
      if (found.get(model) !== true) continue;
      // Asked without `expect`, which would take most of the time.
      const missing = Array.from(implied(transactionLattice, model)).find((weaker) => found.get(weaker) !== true);
      if (missing !== undefined) expect.fail(`history ${seed}: ${model} holds, and ${missing} does not`);
    }
  }
  return tally;
}

/** At most five transactions: a serial execution of which some reads are older or newer than they should be. */
export function randomLists(chance: Random): readonly Transaction[] {
  const keys = ['x', 'y', 'z'].slice(0, 1 + chance.int(3));
  const lists = new Map<string, number[]>(keys.map((key) => [key, []]));
  const count = 2 + chance.int(4);
  const drift = chance.pick([0, 0.1, 0.25, 0.5]);
  const overlap = chance.pick([0, 2, 6]);
  const made: Transaction[] = [];
  let element = 0;
  /** By process: when its last transaction was complete. */
  const free = new Map<number, number>();
  for (let i = 0; i < count; i++) {
    const isKnown = chance.next() < 0.85;
    const outcome = isKnown ? 'ok' : chance.pick(['info', 'fail'] as const);
    const isDone = outcome === 'ok' || (outcome === 'info' && chance.next() < 0.6) || chance.next() < 0.1;
    const own = new Map<string, number[]>();
    const micros = Array.from({ length: 1 + chance.int(3) }, (): Micro => {
      const key = chance.pick(keys);
      if (chance.next() < 0.5) {
        own.set(key, [...(own.get(key) ?? []), ++element]);
        return ['append', key, element];
      }
      return ['r', key, [...(lists.get(key) ?? []), ...(own.get(key) ?? [])]];
    });
    if (isDone) for (const [key, elements] of own) lists.get(key)?.push(...elements);
    const middle = 4 * i;
    const process = chance.int(3);
    const invoked = Math.max((free.get(process) ?? -1) + 0.01, middle - chance.int(overlap + 1) - chance.next());
    const completed = Math.max(invoked, middle) + 0.02 + chance.int(overlap + 1) + chance.next();
    free.set(process, completed);
    made.push({ process, outcome, invoked, completed, micros });
  }
  // Some stores wrote two elements the other way round.
  for (const list of lists.values()) {
    const at = chance.int(2 * list.length + 1);
    const [a, b] = [list[at], list[at + 1]];
    if (a !== undefined && b !== undefined) list.splice(at, 2, b, a);
  }
  const drifted = made.map((one): Transaction => {
    const micros = one.micros.map((micro): Micro => {
      const [f, key, value] = micro;
      if (f === 'append') return micro;
      const all = lists.get(key) ?? [];
      const by = chance.next() < drift ? chance.int(5) - 2 : 0;
      const length = Math.max(0, (value ?? []).length + by);
      const list = all.slice(0, length);
      if (chance.next() < 0.05 && list.length > 1) list.reverse();
      return ['r', key, list];
    });
    return { ...one, micros, completed: one.outcome === 'ok' ? one.completed : Infinity };
  });
  return drifted.toSorted((a, b) => a.invoked - b.invoked);
}

/** Six transactions of a store that merges appends. Each sees some of the earlier ones, and mostly those of its session. */
export function mergingLists(chance: Random): readonly Transaction[] {
  const made: Transaction[] = [];
  let element = 0;
  for (let i = 0; i < 6; i++) {
    const process = chance.int(4);
    const visible = made.filter((other) => chance.next() < (other.process === process ? 0.95 : 0.5));
    const appended = (chance.next() < 0.1 ? visible.toReversed() : visible).flatMap(({ micros }) => micros);
    const micros = Array.from({ length: 1 + chance.int(2) }, (): Micro => {
      const key = chance.pick(['x', 'x', 'y']);
      if (chance.next() < (i < 3 ? 0.2 : 0.8))
        return ['r', key, appended.flatMap(([f, other, value]) => (f === 'append' && other === key ? value : []))];
      appended.push(['append', key, ++element]);
      return ['append', key, element];
    });
    const outcome = chance.next() < 0.9 ? 'ok' : 'info';
    made.push({ process, outcome, invoked: i, completed: outcome === 'ok' ? i + 0.5 : Infinity, micros });
  }
  return made;
}

export function historyOf(transactions: readonly Transaction[]): History {
  const events = transactions.flatMap((one): (Omit<Operation, 'index' | 'time'> & { at: number })[] => {
    const asked = one.micros.map(([f, key, value]): Json => [f, key, f === 'append' ? value : null]);
    const invocation = { process: one.process, type: 'invoke', f: 'txn', value: asked, at: one.invoked } as const;
    const value = one.outcome === 'ok' ? (one.micros as Json) : asked;
    // A client goes on once it has heard that it failed, or given up.
    const at = one.completed === Infinity ? one.invoked + 0.005 : one.completed;
    return [invocation, { process: one.process, type: one.outcome, f: 'txn', value, at }];
  });
  return events
    .toSorted((a, b) => a.at - b.at)
    .map(({ at: _at, ...operation }, index) => ({ ...operation, index, time: index }));
}
