/**
 * Derives the edges that read committed and read atomic force: t2 precedes t1 if t3 read a key from t1, t2 also writes
 * that key, and the model's premise holds. For read committed, the premise is that t3 had read from t2 before. For read
 * atomic, it is that t2 is earlier in the session of t3, or that t3 read from it.
 *
 * For each t3 and each t2 that it read from, the keys that t2 writes and t3 reads are intersected by scanning the
 * shorter list. That takes O(n ** 1.5) steps in total (Moeldrup and Pavlogiannis, "AWDIT", PLDI 2025, section 3).
 * Implied edges are omitted: among a session's earlier writes the last is enough, and among several reads of a key the
 * next.
 *
 * The accesses of a node are its reads in order, followed by its writes sorted by key. An entry of an array by key or
 * node is valid only if the matching `…Of` array names the current node.
 */

import type { CausalOrder } from '../dependencies/causality.ts';
import type { Conflicts } from '../causal/conflicts.ts';
import { keyWriters } from '../dependencies/key-writers.ts';
import { INITIAL, isPoBefore, type Relations } from '../dependencies/relations.ts';
import { triples } from '../dependencies/triples.ts';

/** `staleReads` stays empty, because stale reads show up as cycles. */
export function readCommittedConflicts({ relations, topological }: CausalOrder): Conflicts {
  const { keys, start, key, from, node } = relations;
  const writes = writesOf(relations);
  const found = finder(relations);
  const isFirst = firstReads(relations, writes.start);
  /** By key: the first read after the current one. */
  const next = new Int32Array(keys);
  const nextOf = new Int32Array(keys).fill(-1);
  for (const reader of topological.order) {
    const end = writes.start[reader] as number;
    for (let read = end - 1; read >= (start[reader] as number); read--) {
      const k = key[read] as number;
      const writer = from[read] as number;
      if (writer < INITIAL) continue;
      if (writer >= 0) {
        if (nextOf[k] === reader) found.mustPrecede(writer, next[k] as number);
        if (isFirst[read] === 1) {
          writes.sharedWith(node[writer] as number, read + 1, end, (write, later) => {
            const itsKey = key[write] as number;
            const after = itsKey !== k && nextOf[itsKey] === reader ? (next[itsKey] as number) : -1;
            if (after >= 0 && (later < 0 || later === after)) found.mustPrecede(write, after);
          });
        }
      }
      next[k] = read;
      nextOf[k] = reader;
    }
  }
  return found.conflicts();
}

/** `staleReads` stays empty, because stale reads show up as cycles. */
export function readAtomicConflicts({ relations, topological }: CausalOrder): Conflicts {
  const { keys, start, key, from, node } = relations;
  const writes = writesOf(relations);
  const { ownBefore } = keyWriters(relations);
  const found = finder(relations);
  const isFirst = firstReads(relations, writes.start);
  /** By key: the first read of it. */
  const firstRead = new Int32Array(keys);
  const firstReadOf = new Int32Array(keys).fill(-1);
  for (const reader of topological.order) {
    const begin = start[reader] as number;
    const end = writes.start[reader] as number;
    for (let read = begin; read < end; read++) {
      const k = key[read] as number;
      const writer = from[read] as number;
      if (writer < INITIAL) continue;
      if (firstReadOf[k] === reader) {
        // The opposite direction is found below.
        const other = from[firstRead[k] as number] as number;
        if (other >= 0) found.mustPrecede(other, read);
        continue;
      }
      firstRead[k] = read;
      firstReadOf[k] = reader;
      if ((ownBefore[read] as number) >= 0) found.mustPrecede(ownBefore[read] as number, read);
    }
    for (let read = begin; read < end; read++) {
      const writer = from[read] as number;
      if (isFirst[read] === 0 || writer < 0) continue;
      writes.sharedWith(node[writer] as number, begin, end, (write, other) => {
        const itsKey = key[write] as number;
        const reads = firstReadOf[itsKey] === reader ? (firstRead[itsKey] as number) : -1;
        if (reads >= 0 && (other < 0 || other === reads)) found.mustPrecede(write, reads);
      });
    }
  }
  return found.conflicts();
}

/** Collects the derived edges. */
function finder(relations: Relations) {
  const { node, from } = relations;
  const staleReads = triples();
  const initialReads = triples();
  const edges = triples();
  const missed = new Set<number>();
  return {
    /** Records that the transaction of `write` precedes the one from which `read`, of the same key, read. */
    mustPrecede(write: number, read: number): void {
      const returned = from[read] as number;
      if (returned === INITIAL) {
        if (!missed.has(read)) initialReads.push(INITIAL, write, read);
        missed.add(read);
        return;
      }
      const [before, after] = [node[write] as number, node[returned] as number];
      if (before !== after && !isPoBefore(relations, before, after)) edges.push(write, returned, read);
    },
    conflicts: (): Conflicts => ({ staleReads, initialReads, edges }),
  };
}

/** By access: 1 for a node's first read from each other node. */
function firstReads({ nodes, accesses, start, node, from }: Relations, writeStart: Int32Array): Uint8Array {
  const isFirst = new Uint8Array(accesses);
  const seenBy = new Int32Array(nodes).fill(-1);
  for (let reader = 0; reader < nodes; reader++) {
    for (let read = start[reader] as number; read < (writeStart[reader] as number); read++) {
      const writer = from[read] as number;
      if (writer < 0 || seenBy[node[writer] as number] === reader) continue;
      seenBy[node[writer] as number] = reader;
      isFirst[read] = 1;
    }
  }
  return isFirst;
}

/** An index of the writes of each node. */
function writesOf({ nodes, start, isWrite, key }: Relations) {
  /** By node: its first write, or the end of its accesses. */
  const writeStart = new Int32Array(nodes);
  for (let n = 0; n < nodes; n++) {
    let access = start[n] as number;
    while (access < (start[n + 1] as number) && isWrite[access] === 0) access++;
    writeStart[n] = access;
  }
  const lastWrite = (n: number, k: number): number => {
    let low = writeStart[n] as number;
    const base = low;
    let high = start[n + 1] as number;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((key[middle] as number) <= k) low = middle + 1;
      else high = middle;
    }
    return low > base && key[low - 1] === k ? low - 1 : -1;
  };
  return {
    start: writeStart,
    /**
     * Visits the writes of `writer` that may share a key with the reads in [`begin`, `end`). It takes the shorter way:
     * all its writes (with `read` = -1), or for each of those reads its last write of that key.
     */
    sharedWith(writer: number, begin: number, end: number, visit: (write: number, read: number) => void): void {
      const first = writeStart[writer] as number;
      const writesEnd = start[writer + 1] as number;
      if (writesEnd - first <= end - begin) {
        for (let write = first; write < writesEnd; write++) visit(write, -1);
        return;
      }
      for (let read = begin; read < end; read++) {
        const write = lastWrite(writer, key[read] as number);
        if (write >= 0) visit(write, read);
      }
    },
  };
}
