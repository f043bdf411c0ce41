// @module-tag long

import { describe, expect, it } from 'vitest';
import { isolation } from '../../../checkers/spectrum/isolation.ts';
import { consistency } from '../../../checkers/spectrum/spectrum.ts';
import type { Checker } from '../../../checkers/verdict.ts';
import { random } from '../../../src/core/random.ts';
import type { Json, Operation } from '../../../src/history/operation.ts';

type Lists = ReadonlyMap<string, readonly number[]>;

const clients = 5;
const keysInUse = 6;
const appendsOfKey = 30;

/**
 * Transactions read two keys and append to another, all at once when they end. From number `staleFrom` on they read what was
 * there when they began, and updates are lost.
 */
function* operations(transactions: number, staleFrom: number): Generator<Operation> {
  const draw = random(4, 'watched lists');
  const lists = new Map<string, readonly number[]>();
  const open = new Map<number, { readonly keys: readonly string[]; readonly element: number; readonly seen: Lists }>();
  let index = 0;
  let begun = 0;
  const told = (process: number, type: Operation['type'], value: Json): Operation => {
    return { index, process, type, f: 'txn', value, time: index++ * 1e6 };
  };
  while (begun < transactions) {
    const process = draw.int(clients);
    const running = open.get(process);
    if (running === undefined) {
      const element = ++begun;
      const first = keysInUse * Math.floor(element / (keysInUse * appendsOfKey));
      const keys = [0, 1, 2].map(() => `k${first + draw.int(keysInUse)}`);
      open.set(process, { keys, element, seen: begun < staleFrom ? lists : new Map(lists) });
      yield told(process, 'invoke', [
        ...keys.slice(1).map((key): Json => ['r', key, null]),
        ['append', keys[0] ?? '', element],
      ]);
      continue;
    }
    const { keys, element, seen } = running;
    const [appended = '', ...read] = keys;
    open.delete(process);
    yield told(process, 'ok', [
      ...read.map((key): Json => ['r', key, seen.get(key) ?? []]),
      ['append', appended, element],
    ]);
    lists.set(appended, [...(lists.get(appended) ?? []), element]);
  }
}

/** How many transactions there were when a violation was found, and why; null for none. Every 50 take a second. */
function found(checker: Checker, transactions: number, staleFrom = Infinity): readonly [number, string] | null {
  let now = 0;
  const watcher = checker.watch?.(() => now);
  for (const operation of operations(transactions, staleFrom)) {
    watcher?.record(operation);
    if (operation.index % 100 !== 99) continue;
    now += 1000;
    const why = watcher?.violation() ?? null;
    if (why !== null) return [operation.index / 2, why];
  }
  return null;
}

describe('transactions on lists, while a run goes on', () => {
  it('are found to violate their level soon after they do, however long the valid prefix is', () => {
    for (const staleFrom of [1000, 21_000]) {
      const [at, why] = found(isolation('strict-serializable'), 1.5 * staleFrom, staleFrom) ?? [0, ''];
      expect(at).toBeGreaterThan(staleFrom);
      expect(at).toBeLessThan(staleFrom + 1200);
      expect(why).toMatch(/lost-update/);
    }
  });

  it('are never reported if they are valid', () => {
    expect(found(isolation('strict-serializable'), 14_000)).toBeNull();
  });

  it('are checked against the guaranteed level, and no stronger one', () => {
    expect(found(consistency('serializable'), 3000, 1000)?.[1]).toMatch(/lost-update/);
    expect(found(consistency('read-committed'), 3000, 1000)).toBeNull();
    expect(consistency(null).watch).toBeUndefined();
  });
});
