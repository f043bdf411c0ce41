/**
 * Checkers for the order of operations (`jepsen.tests.causal-reverse`, `monotonic-cycle`, `adya`).
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `write`, `read` of `causal-reverse` | the value | all values as a list |
 * | `inc`, `read` of `monotonic` | | `{ key: value, … }`, or the value of its own key; values only grow |
 * | `insert` of `g2` | `[a, b]` under a key, or `[key, [a, b]]` | |
 */

import { fieldsOf, isList, formatValue, type Fields } from '../../src/core/json.ts';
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
  type DataKind,
  type Finding,
  type Id,
} from './data-checker.ts';
import { precedence, type Because } from './precedence.ts';
import type { Json } from '../../src/history/operation.ts';
import { acknowledgedUpdates, isCalled } from './results.ts';
import { ascending, numericOf, type Numeric } from '../../src/core/numeric.ts';
import type { DataSignatures } from './call-reader.ts';
import { listQuery, numbersBy, update } from './common-shapes.ts';
import * as shape from '../shapes.ts';

// Causal reverse: a read sees a write, but misses another write that completed before the first was invoked. Strict
// serializability forbids this.

function valuesIn({ completion }: Pair): readonly Json[] {
  const value = completion?.value ?? [];
  return isList(value) ? value : [value];
}

export const causalReverse: DataKind<'writes' | 'reads'> = {
  description: 'reads that see a write but miss another write that completed before it began',
  operations: ['write', 'read'],
  shapes: { write: update(), read: listQuery },
  ...acknowledgedUpdates(isCalled('write')),
  options: {},
  examine(operations) {
    const writes = operations.filter((pair) => pair.invocation.f === 'write' && !hasFailed(pair));
    const acknowledged = writes.filter(isOk).sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
    /** By value: its first write, and the last read so far that has returned it. */
    const written = new Map<Id, { readonly write: Pair; seenBy: Pair | null }>();
    for (const write of writes.toReversed()) written.set(idOf(write.invocation.value), { write, seenBy: null });
    const ofAcknowledged = acknowledged.map(({ invocation }) => written.get(idOf(invocation.value)));
    const unwritten: Json[] = [];
    const reads = operations.filter((pair) => pair.invocation.f === 'read' && isOk(pair));
    const findings = reads.flatMap((read): readonly Finding[] => {
      let latest: Pair | null = null;
      for (const value of valuesIn(read)) {
        const found = written.get(idOf(value));
        if (found === undefined) unwritten.push(value);
        else {
          found.seenBy = read;
          if (latest === null || indexOf(found.write) > indexOf(latest)) latest = found.write;
        }
      }
      if (latest === null) return [];
      // This loop takes about as many steps as the read has values: by then it has found a missing write, or there is none.
      for (let i = 0; i < acknowledged.length; i++) {
        const earlier = acknowledged[i] as Pair;
        if (acknowledgedAt(earlier) > indexOf(latest)) break;
        if (ofAcknowledged[i]?.seenBy === read) continue;
        const [with_, without] = [formatValue(latest.invocation.value), formatValue(earlier.invocation.value)];
        const reason = `${readerOf(read)} read ${with_} without ${without}, though the write of ${without} completed before the write of ${with_} began`;
        const others = [indexOf(earlier), indexOf(latest)];
        return [{ kind: 'causal-reverse', reason, operation: indexOf(read), others }];
      }
      return [];
    });
    const invoked = new Set(operations.map(({ invocation }) => idOf(invocation.value)));
    const unknown = unwritten.find((value) => !invoked.has(idOf(value)));
    const doubt = unknown === undefined ? null : `a read returned ${formatValue(unknown)}, which no client wrote`;
    return { findings, doubt, counts: { writes: acknowledged.length, reads: reads.length } };
  },
  tested: 'reads',
  untested: 'no read succeeded',
  summary: ({ writes, reads }) =>
    `${count(reads, 'read')} saw ${count(writes, 'acknowledged write')}, and none saw a write without the writes that precede it.`,
};

// Keys that only grow.

/** The result names the keys again. */
const observation = {
  argument: shape.anything,
  result: shape.wrapped(shape.orNull(shape.either(numbersBy('key'), shape.number)), 'values'),
};

/** What an operation saw or wrote. */
function numbersIn({ completion }: Pair): Fields {
  const value = completion?.value ?? null;
  if (numericOf(value) !== null) return { 'the value': value };
  return isList(value) ? Object.fromEntries(accesses(value, 'r') ?? []) : fieldsOf(value);
}

/** Why results that are single numbers may not be values of the key, or null. */
function doubtOnNumbers(seen: readonly Pair[]): string | null {
  const single = seen.filter(({ completion }) => numericOf(completion?.value) !== null);
  if (single.length > 0 && single.length < seen.length)
    return 'some results name their keys, and others are single numbers';
  const incs = single.filter(({ invocation }) => invocation.f === 'inc');
  const areEchoes =
    incs.length > 0 && incs.every(({ invocation, completion }) => invocation.value === completion?.value);
  const areAlike = incs.length > 1 && new Set(incs.map(({ completion }) => completion?.value)).size === 1;
  return areEchoes || areAlike ? 'the results of inc may be amounts or status codes: record { key: value }' : null;
}

export const monotonic: DataKind<'operations', { realtime: boolean }> = {
  description: 'operations on monotonic keys that have no valid order: one key grew between them while another shrank',
  operations: ['inc', 'read'],
  options: { realtime: true },
  shapes: { inc: observation, read: observation },
  examine(operations, { realtime }) {
    const seen: Pair[] = [];
    /** By key: the operations that saw it, as indices in `seen`, and what each of them saw. */
    const byKey = new Map<string, { readonly indices: number[]; readonly numbers: Numeric[] }>();
    for (const operation of operations.filter(isOk)) {
      const [values, index] = [numbersIn(operation), seen.length];
      for (const key of Object.keys(values)) {
        const number = numericOf(values[key]);
        if (number === null) continue;
        const ofKey = byKey.getOrInsertComputed(key, () => ({ indices: [], numbers: [] }));
        ofKey.indices.push(index);
        ofKey.numbers.push(number);
        seen[index] = operation;
      }
    }
    const doubt = doubtOnNumbers(seen);
    if (doubt !== null) return { findings: [], counts: { operations: 0 }, doubt };
    const order = precedence(seen);
    if (realtime) order.realTime();
    else {
      // Single values can always be sorted, so only the order of each process can contradict them.
      const last = new Map<unknown, number>();
      for (const [index, { invocation, completion }] of seen.entries()) {
        if (numericOf(completion?.value) === null) continue;
        const before = last.get(invocation.process);
        if (before !== undefined) order.before(before, index, () => 'one process made them in this order');
        last.set(invocation.process, index);
      }
    }
    for (const [key, { indices, numbers }] of byKey) {
      const grew: Because = (from, to) =>
        `${key} grew from ${formatValue(numbersIn(from)[key] ?? 0)} to ${formatValue(numbersIn(to)[key] ?? 0)}`;
      let [passed, next, current]: [number, number, Numeric] = [-1, -1, NaN];
      for (const i of numbers
        .map((_, at) => at)
        .sort((a, b) => ascending(numbers[a] as Numeric, numbers[b] as Numeric))) {
        if (numbers[i] !== current) {
          [passed, next, current] = [next, order.moment(), numbers[i] as Numeric];
          if (passed >= 0) order.before(passed, next, grew);
        }
        if (passed >= 0) order.before(passed, indices[i] as number, grew);
        order.before(indices[i] as number, next, grew);
      }
    }
    const cycle = order.cycle();
    // Reads of single numbers alone may be those of any register, so they are no reason to pass.
    const isRelated = operations.some(
      ({ invocation, completion }) =>
        invocation.f === 'inc' || (completion?.type === 'ok' && typeof (completion.value ?? 0) === 'object'),
    );
    return {
      findings: cycle === null ? [] : [cycleFinding('cycle', cycle)],
      counts: { operations: isRelated ? seen.length : 0 },
    };
  },
  tested: 'operations',
  untested: 'no operation returned values by key',
  summary: ({ operations }) => `${count(operations, 'operation')} have an order in which every key only grows.`,
};

const g2Shapes = {
  // A list with null is `[a, b]` without its key.
  insert: update(
    shape.satisfying('[key, [a, b]]', (value) => isList(value) && value.length > 0 && !value.includes(null)),
  ),
  'insert with a key': update(),
} satisfies DataSignatures;

/**
 * Two transactions each check with a predicate whether the other has inserted a row, and insert one only if not. If
 * both insert, neither saw the other: an anti-dependency cycle with predicates (G2 in Adya's thesis, section 3.2.3).
 */
export const g2: DataKind<'inserts'> = {
  description: 'pairs of transactions that each should have seen what the other inserted (write skew with predicates)',
  operations: ['insert'],
  ...acknowledgedUpdates(isCalled('insert')),
  options: {},
  shapes: g2Shapes,
  signatureOf: ({ invocation: { f, key } }) =>
    f === 'insert' ? g2Shapes[key === undefined ? 'insert' : 'insert with a key'] : undefined,
  examine(operations) {
    const inserted = new Map<Id, Pair>();
    const findings: Finding[] = [];
    let inserts = 0;
    for (const pair of operations) {
      if (pair.invocation.f !== 'insert' || !isOk(pair)) continue;
      inserts++;
      const { key, value } = pair.invocation;
      // With a key there is one pair of transactions here.
      const row =
        key === undefined && value !== null && typeof value === 'object' && isList(value) ? (value[0] ?? null) : null;
      const first = inserted.get(idOf(row));
      if (first === undefined) inserted.set(idOf(row), pair);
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
