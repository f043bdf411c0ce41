/**
 * Checkers for the order of operations (`jepsen.tests.causal-reverse`, `monotonic-cycle`, `adya`).
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `write`, `read` of `causal-reverse` | the value | all values as a list |
 * | `inc`, `read` of `monotonic` | | `{ key: value, … }`; values only grow |
 * | `insert` of `g2` | `[a, b]` under a key, or `[key, [a, b]]` | |
 */

import { addTo } from '../../src/core/arrays.ts';
import { canonical, isList, formatValue } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { count } from '../../src/history/format.ts';
import {
  accesses,
  acknowledgedAt,
  hasFailed,
  idOf,
  indexOf,
  isOk,
  processOf,
  readerOf,
  resultObjection,
  type DataKind,
  type Finding,
  type Id,
} from './data-checker.ts';
import { precedence, type Because } from './precedence.ts';
import type { Json } from '../../src/history/operation.ts';

// Causal reverse: a read sees a write, but misses another write that completed before the first was invoked. Strict
// serializability forbids this.

function valuesIn({ completion }: Pair): readonly Json[] {
  const value = completion?.value ?? [];
  return isList(value) ? value : [value];
}

export const causalReverse: DataKind<'writes' | 'reads'> = {
  description: 'reads that see a write but miss another write that completed before it began',
  operations: ['write', 'read'],
  options: {},
  examine(operations) {
    const writes = operations.filter((pair) => pair.invocation.f === 'write' && !hasFailed(pair));
    const acknowledged = writes.filter(isOk).sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
    const writeOf = new Map<Id, Pair>();
    for (const write of writes.toReversed()) writeOf.set(idOf(write.invocation.value), write);
    const reads = operations.filter((pair) => pair.invocation.f === 'read' && isOk(pair));
    const findings = reads.flatMap((read): readonly Finding[] => {
      const seen = new Set(valuesIn(read).map(idOf));
      let latest: Pair | null = null;
      for (const id of seen) {
        const write = writeOf.get(id);
        if (write !== undefined && (latest === null || indexOf(write) > indexOf(latest))) latest = write;
      }
      if (latest === null) return [];
      // This loop takes at most about `seen.size` steps: by then it has found a missing write, or there is none.
      for (const earlier of acknowledged) {
        if (acknowledgedAt(earlier) > indexOf(latest)) break;
        if (seen.has(idOf(earlier.invocation.value))) continue;
        const [with_, without] = [formatValue(latest.invocation.value), formatValue(earlier.invocation.value)];
        const reason = `${readerOf(read)} read ${with_} without ${without}, though the write of ${without} completed before the write of ${with_} began`;
        const others = [indexOf(earlier), indexOf(latest)];
        return [{ kind: 'causal-reverse', reason, operation: indexOf(read), others }];
      }
      return [];
    });
    const invoked = new Set(operations.map(({ invocation }) => idOf(invocation.value)));
    const isUnknown = (value: Json): boolean => !invoked.has(idOf(value));
    const unknown = reads.map((read) => valuesIn(read).find(isUnknown)).find((value) => value !== undefined);
    const doubt = unknown === undefined ? null : `a read returned ${formatValue(unknown)}, which no client wrote`;
    return { findings, doubt, counts: { writes: acknowledged.length, reads: reads.length } };
  },
  tested: 'reads',
  untested: 'nothing was read',
  summary: ({ writes, reads }) =>
    `${count(reads, 'read')} saw ${count(writes, 'acknowledged write')}, and none saw a write without the writes that precede it.`,
};

// Keys that only grow.

/** Null for a value of another shape. */
function entriesIn(value: Json): readonly (readonly [string, Json])[] | null {
  if (typeof value !== 'object') return null;
  const entries = isList(value) && value.length > 0 ? accesses(value, 'r') : Object.entries(value ?? {});
  return entries && [...entries];
}

const hasNumbers = (value: Json): boolean =>
  entriesIn(value)?.every(([, held]) => held === null || typeof held === 'number') === true;

/** Keys and numbers that an operation saw or wrote. */
function numbersIn({ completion }: Pair): ReadonlyMap<string, number> {
  const entries = entriesIn(completion?.value ?? null) ?? [];
  return new Map(entries.filter((entry): entry is [string, number] => typeof entry[1] === 'number'));
}

export const monotonic: DataKind<'operations', { realtime: boolean }> = {
  description: 'operations on monotonic keys that have no valid order: one key grew between them while another shrank',
  operations: ['inc', 'read'],
  options: { realtime: true },
  objection: (pair) => resultObjection(pair, 'numbers by key', hasNumbers),
  examine(operations, { realtime }) {
    const seen = operations.filter(isOk).flatMap((operation) => {
      const numbers = numbersIn(operation);
      return numbers.size === 0 ? [] : [{ operation, numbers }];
    });
    const order = precedence(seen.map(({ operation }) => operation));
    if (realtime) order.realTime();
    const byKey = new Map<string, Map<number, number[]>>();
    for (const [index, { numbers }] of seen.entries()) {
      for (const [key, number] of numbers) {
        const values = byKey.get(key) ?? new Map<number, number[]>();
        byKey.set(key, values);
        addTo(values, number, index);
      }
    }
    for (const [key, values] of byKey) {
      const grew: Because = (from, to) =>
        `${key} grew from ${numbersIn(from).get(key) ?? 0} to ${numbersIn(to).get(key) ?? 0}`;
      let passed = -1;
      for (const [, indices] of [...values].sort(([a], [b]) => a - b)) {
        const next = order.moment();
        if (passed >= 0) order.before(passed, next, grew);
        for (const index of indices) {
          if (passed >= 0) order.before(passed, index, grew);
          order.before(index, next, grew);
        }
        passed = next;
      }
    }
    const cycle = order.cycle();
    return { findings: cycle === null ? [] : [cycleFinding('cycle', cycle)], counts: { operations: seen.length } };
  },
  tested: 'operations',
  untested: 'no operation returned values by key',
  summary: ({ operations }) => `${count(operations, 'operation')} have an order in which every key only grows.`,
};

/**
 * Two transactions each check with a predicate whether the other has inserted a row, and insert one only if not. If
 * both insert, neither saw the other: an anti-dependency cycle with predicates (G2 in Adya's thesis, section 3.2.3).
 */
export const g2: DataKind<'inserts'> = {
  description: 'pairs of transactions that each should have seen what the other inserted (write skew with predicates)',
  operations: ['insert'],
  options: {},
  objection: ({ invocation: { key, value } }) =>
    key !== undefined || isList(value) ? null : `insert takes [key, [a, b]], not ${formatValue(value)}`,
  examine(operations) {
    const inserted = new Map<string, Pair>();
    const findings: Finding[] = [];
    let inserts = 0;
    for (const pair of operations) {
      if (pair.invocation.f !== 'insert' || !isOk(pair)) continue;
      inserts++;
      const { key, value } = pair.invocation;
      // With a key there is one pair of transactions here.
      const row =
        key === undefined && value !== null && typeof value === 'object' && isList(value) ? (value[0] ?? null) : null;
      const first = inserted.get(canonical(row));
      if (first === undefined) inserted.set(canonical(row), pair);
      else {
        const where = key === undefined ? ` for ${formatValue(row)}` : '';
        const reason = `${processOf(first)} and ${processOf(pair)} both inserted a row${where}, though each first checks for the row of the other`;
        findings.push({ kind: 'G2', reason, operation: indexOf(pair), others: [indexOf(first)] });
      }
    }
    return { findings, counts: { inserts } };
  },
  tested: 'inserts',
  untested: 'nothing was inserted',
  summary: ({ inserts }) => `${count(inserts, 'row')} inserted, never two for one key.`,
};

/** The finding for a cycle of operations in which each must precede the next. */
export function cycleFinding(
  kind: string,
  cycle: NonNullable<ReturnType<ReturnType<typeof precedence>['cycle']>>,
): Finding {
  const operations = cycle.map(({ operation }) => operation).sort((a, b) => indexOf(a) - indexOf(b));
  const steps = cycle.map(({ operation, because }, i) => {
    const next = cycle[(i + 1) % cycle.length]?.operation ?? operation;
    return `${processOf(operation)} before ${processOf(next)}, since ${because}`;
  });
  const [last, ...others] = operations.map(indexOf).reverse();
  return { kind, reason: `no valid order exists: ${steps.join('; ')}`, operation: last ?? 0, others: others.reverse() };
}
