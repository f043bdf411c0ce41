/**
 * The versions of each register, with their writers and readers. A version is a transaction's final write of a key. The
 * version order is unknown.
 *
 * The versions of key k are the range [`keyStart[k]`, `keyStart[k + 1]`). The first is the initial value, which has no
 * writer. The readers of version v start at `reader[readerStart[v]]`.
 */

import { NEVER, outcomes } from '../../src/history/columns.ts';
import { groupsOf } from '../dependencies/groups.ts';
import { INITIAL, type Relations } from '../dependencies/relations.ts';
import type { OrderRules } from './levels.ts';
import { earliestStarts } from '../../src/history/ties.ts';

export interface Versions {
  readonly keys: number;
  readonly keyStart: Int32Array;
  /** By version: the node that wrote it, -1 for initial values. */
  readonly writer: Int32Array;
  /** By version, plus one entry: its first index in `reader`. */
  readonly readerStart: Int32Array;
  /** Nodes. One that read a version twice is there twice. */
  readonly reader: Int32Array;
  /** By access: the version that it read or installed, or -1. */
  readonly versionAt: Int32Array;
  /**
   * By version, over its writer and readers: `seen` is the first `ok` completion, and `wanted` is the last invocation.
   */
  readonly seen: Int32Array;
  readonly wanted: Int32Array;
}

export function versionsOf(relations: Relations): Versions {
  const { accesses, keys, isWrite, key, node, from } = relations;
  // The writes of a node are sorted by key, and the last of each key installs a version.
  const isFinal = (access: number): boolean =>
    isWrite[access] === 1 && (node[access + 1] !== node[access] || key[access + 1] !== key[access]);
  const keyStart = new Int32Array(keys + 1);
  for (let access = 0; access < accesses; access++) {
    if (isFinal(access)) keyStart[(key[access] as number) + 1] = (keyStart[(key[access] as number) + 1] as number) + 1;
  }
  for (let k = 0; k < keys; k++) keyStart[k + 1] = (keyStart[k + 1] as number) + (keyStart[k] as number) + 1;
  const count = keyStart[keys] as number;
  const writer = new Int32Array(count).fill(-1);
  const versionAt = new Int32Array(accesses).fill(-1);
  const next = keyStart.slice(0, keys);
  for (let access = 0; access < accesses; access++) {
    if (!isFinal(access)) continue;
    const version = (next[key[access] as number] as number) + 1;
    next[key[access] as number] = version;
    writer[version] = node[access] as number;
    versionAt[access] = version;
  }

  for (let access = 0; access < accesses; access++) {
    const source = from[access] as number;
    if (isWrite[access] === 1 || source < INITIAL) continue;
    const version = source === INITIAL ? (keyStart[key[access] as number] as number) : (versionAt[source] as number);
    versionAt[access] = version;
  }
  const { start: readerStart, items: reader } = groupsOf(count, (put) => {
    for (let access = 0; access < accesses; access++) {
      const version = versionAt[access] as number;
      if (isWrite[access] === 0 && version >= 0) put(version, node[access] as number);
    }
  });

  const seen = new Int32Array(count).fill(NEVER);
  const wanted = new Int32Array(count).fill(-1);
  const starts = earliestStarts(relations.columns);
  const note = (v: number, n: number): void => {
    seen[v] = Math.min(seen[v] as number, endOf(relations, n));
    wanted[v] = Math.max(wanted[v] as number, starts[relations.row[n] as number] as number);
  };
  for (let v = 0; v < count; v++) {
    if ((writer[v] as number) >= 0) note(v, writer[v] as number);
    for (let r = readerStart[v] as number; r < (readerStart[v + 1] as number); r++) note(v, reader[r] as number);
  }
  return { keys, keyStart, writer, readerStart, reader, versionAt, seen, wanted };
}

/**
 * Keeps only the readers that must precede the next version, and so get an rw edge. That is all of them for `all`, none
 * for `known`, and those that also write the key for `overwritten`.
 */
export function heldByReaders(relations: Relations, versions: Versions, sees: OrderRules['sees']): Versions {
  if (sees === 'all') return versions;
  const { start, isWrite, key } = relations;
  const { keys, keyStart, readerStart, reader } = versions;
  const isUpdate = (n: number, k: number): boolean => {
    let access = (start[n + 1] as number) - 1;
    while (access >= (start[n] as number) && isWrite[access] === 1 && key[access] !== k) access--;
    return access >= (start[n] as number) && isWrite[access] === 1;
  };
  const kept: number[] = [];
  const keptStart = new Int32Array(readerStart.length);
  for (let k = 0; k < keys; k++) {
    for (let version = keyStart[k] as number; version < (keyStart[k + 1] as number); version++) {
      const readers = sees === 'known' ? [] : reader.subarray(readerStart[version], readerStart[version + 1]);
      for (const n of readers) if (isUpdate(n, k)) kept.push(n);
      keptStart[version + 1] = kept.length;
    }
  }
  return { ...versions, readerStart: keptStart, reader: Int32Array.from(kept) };
}

/**
 * The position of a transaction's `ok` completion; `NEVER` for an unknown outcome, which may take effect at any time.
 */
export function endOf({ columns, row }: Relations, n: number): number {
  const operation = row[n] as number;
  return columns.outcome[operation] === outcomes.ok ? (columns.completed[operation] as number) : NEVER;
}
