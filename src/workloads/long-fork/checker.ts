/**
 * Long forks: two writes that two readers see in opposite orders (`jepsen.tests.long-fork`). Parallel snapshot isolation allows them,
 * snapshot isolation does not. A `txn`, `read` or `write` is `[["r", key, null], …]` or `[["w", key, value]]`.
 */

import { addTo } from '../../core/arrays.ts';
import {
  accesses,
  hasOnly,
  nameOf,
  hasFailed,
  indexOf,
  isOk,
  readerOf,
  resultObjection,
  type DataKind,
  type Finding,
} from '../../../checkers/data/data-checker.ts';
import type { Json } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import { uninterpreted, updateDoubt } from '../../../checkers/data/results.ts';
import { listOf } from '../../core/json.ts';

interface GroupRead {
  readonly read: Pair;
  readonly values: ReadonlyMap<string, Json>;
  /** How many keys had a value. */
  readonly size: number;
}

/**
 * Each key is written once, so one of two reads of the same keys must have seen all that the other saw. Sorted by how much they saw,
 * it is enough to compare neighbours.
 */
export const longForkKind: DataKind<'writes' | 'reads'> = {
  description: 'pairs of writes that two readers saw in opposite orders',
  operations: ['txn', 'read', 'write'],
  meaningOfFalse: ({ invocation }) => (hasOnly(invocation.value, 'w') ? 'fail' : undefined),
  doubt: (pair) => (hasOnly(pair.invocation.value, 'w') ? updateDoubt(pair) : readDoubt(pair)),
  options: {},
  objection: (pair) =>
    !hasOnly(pair.invocation.value, 'w')
      ? resultObjection(pair, '[["r", key, value], …] unless it only writes', (value) => hasOnly(value, 'r'))
      : null,
  examine(operations) {
    const written = new Set<string>();
    const groups = new Map<string, Pair[]>();
    let doubt: string | null = null;
    let writes = 0;
    for (const pair of operations) {
      const result = isOk(pair) ? (pair.completion?.value ?? null) : null;
      if (hasOnly(result, 'r')) addTo(groups, groupOf(result.map((read) => nameOf(read[1] ?? null))), pair);
      for (const key of hasFailed(pair) ? [] : (accesses(pair.invocation.value, 'w')?.keys() ?? [])) {
        if (written.has(key)) doubt ??= `key ${key} was written twice, and the order of its values is not known`;
        written.add(key);
        writes++;
      }
    }
    const all = [...groups.values()];
    const findings = all.flatMap((reads) => forksIn(reads.map(groupReadOf).sort((a, b) => a.size - b.size)));
    return {
      findings: doubt === null ? findings : [],
      doubt,
      counts: { writes, reads: all.reduce((sum, { length }) => sum + length, 0) },
    };
  },
  tested: 'reads',
  untested: 'no transaction only read',
  summary: ({ writes, reads }) => `${count(reads, 'read')} saw ${count(writes, 'write')} in one order.`,
};

function readDoubt(pair: Pair): string | null {
  const results = listOf(pair.completion?.value);
  const keyOf = (read: Json | undefined): string => nameOf(listOf(read)[1] ?? null);
  const isAnswered = (read: Json, i: number): boolean =>
    listOf(read)[1] === listOf(results[i])[1] || results.some((result) => keyOf(result) === keyOf(read));
  return listOf(pair.invocation.value).every(isAnswered) ? null : `${uninterpreted(pair)}: it lacks a requested key`;
}

function groupOf(keys: readonly string[]): string {
  const isSorted = keys.every((key, i) => i === 0 || (keys[i - 1] as string) < key);
  return (isSorted ? keys : [...new Set(keys)].sort()).join('\n');
}

function groupReadOf(read: Pair): GroupRead {
  const values = accesses(read.completion?.value ?? null, 'r') ?? new Map<string, Json>();
  let size = 0;
  for (const value of values.values()) if (value !== null) size++;
  return { read, values, size };
}

function onlyIn(a: GroupRead, b: GroupRead): string | undefined {
  for (const [key, value] of a.values) if (value !== null && (b.values.get(key) ?? null) === null) return key;
  return undefined;
}

function forksIn(reads: readonly GroupRead[]): readonly Finding[] {
  const findings: Finding[] = [];
  for (const [i, less] of reads.entries()) {
    const more = reads[i + 1];
    if (more === undefined) break;
    const first = onlyIn(less, more);
    const second = first === undefined ? undefined : onlyIn(more, less);
    if (first === undefined || second === undefined) continue;
    const reason =
      `${readerOf(less.read)} saw the write of ${first} and not that of ${second}, ` +
      `${readerOf(more.read)} that of ${second} and not that of ${first}`;
    findings.push({ kind: 'long-fork', reason, operation: indexOf(more.read), others: [indexOf(less.read)] });
  }
  return findings;
}
