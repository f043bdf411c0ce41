/**
 * Builds the dependency graph (ww, wr, rw) of list-append transactions, as Elle does, and finds the anomalies of single
 * reads. A list shows its entire past, so the version order of a key is that of its longest read. Appends that were
 * never read follow in an unknown order.
 *
 * Nodes are rows of the history. Some auxiliary nodes stand for all writers of a key's unread appends, which keeps the
 * number of edges small. A transaction of unknown outcome counts only if one of its appends was read. Otherwise it may
 * not have happened, and if it did, nothing depends on it.
 */

import { NEVER, type HistoryColumns } from '../../src/history/columns.ts';
import { APPEND, NONE, UNKNOWN, type ListColumns, type ListVersions } from '../../src/history/list-columns.ts';
import type { ReadAnomaly } from './levels.ts';
import { listAppends, type ListAppends, type VersionsOfLists } from './list-appends.ts';

/** Kinds of edges, as bits. */
export const WW = 1;
export const WR = 2;
export const RW = 4;
/** An edge out of an auxiliary node. It continues the kind of the edge that led into that node. */
export const PASS = 8;
/** Set along with `RW` if the opposite order would lose an update. */
export const FIRST = 16;

export interface Edges {
  readonly from: Int32Array;
  readonly to: Int32Array;
  readonly kind: Uint8Array;
}

/** An anomaly that a read or an update shows without a cycle. */
export interface ReadFinding {
  readonly name: ReadAnomaly;
  /** How often it occurs. */
  readonly count: number;
  /** The transactions of its first occurrence, in the order in which the message names them. */
  readonly rows: readonly number[];
  readonly key: number;
  /** The element that shows it. */
  readonly element: number;
}

export interface ListGraph extends VersionsOfLists {
  readonly columns: HistoryColumns;
  readonly lists: ListColumns;
  /** The number of rows plus auxiliary nodes. */
  readonly nodes: number;
  readonly edges: Edges;
  readonly findings: readonly ReadFinding[];
  /** For each key with several writers of unread appends: those transactions. */
  readonly tails: readonly (readonly number[])[];
  /** How many of the appends that happened were never read, and how many keys were never read. */
  readonly unread: { readonly appends: number; readonly of: number; readonly keys: number };
}

export function listGraph(columns: HistoryColumns, lists: ListColumns): ListGraph {
  const { start, key, element, length, keys, others } = lists;
  const appended = listAppends(columns, lists);
  const { known, isOverwritten, isAmbiguous } = appended;
  const { happened, firstVersion, version, place, rowOf } = known;
  const found = findings(columns);
  const { nextOf, wrongAt, checkRead, checkOther } = wrongElements(lists, appended, found);
  const edges = edgeList(2 * key.length);
  const tail = tails();
  /**
   * The next arrays hold, by key, the state of the current transaction. An entry is valid only if `doneBy` names that
   * transaction.
   */
  const doneBy = new Int32Array(keys.length).fill(-1);
  /** Its last append, or -1; the version index of that append; and the number of its appends since its last read. */
  const own = new Int32Array(keys.length);
  const ownPlace = new Int32Array(keys.length);
  const ownCount = new Int32Array(keys.length);
  /** The lengths of its last and its shortest read; `UNKNOWN` before the first. */
  const lastRead = new Int32Array(keys.length);
  const leastRead = new Int32Array(keys.length);
  const isRead = new Uint8Array(keys.length);
  let appends = 0;
  let unreadAppends = 0;
  for (let row = 0; row < columns.count; row++) {
    if (happened[row] === 0) continue;
    const end = start[row + 1] as number;
    for (let m = start[row] as number; m < end; m++) {
      const k = key[m] as number;
      if (isAmbiguous[k] === 1) continue;
      if (doneBy[k] !== row) {
        doneBy[k] = row;
        own[k] = ownPlace[k] = -1;
        ownCount[k] = 0;
        lastRead[k] = leastRead[k] = UNKNOWN;
      }
      const read = length[m] as number;
      if (read === APPEND) append(row, m, k);
      else if (read !== UNKNOWN) returned(row, m, k, read);
    }
  }

  function append(row: number, m: number, k: number): void {
    appends++;
    const at = (place[m] as number) < 0 ? NEVER : (place[m] as number);
    // The appends appear in another order than their transaction made them, so that list was never written.
    if ((ownPlace[k] as number) > at) found.add('garbage-read', k, element[m] as number, [row]);
    own[k] = m;
    ownPlace[k] = at;
    ownCount[k] = (ownCount[k] as number) + 1;
    if (leastRead[k] !== UNKNOWN) checkUpdate(row, k, leastRead[k] as number, at);
    if (at === NEVER) {
      unreadAppends++;
      tail.write(k, row);
      return;
    }
    const after = nextOf(k, at + 1);
    if (after >= 0) edges.add(row, rowOf[after] as number, WW);
    else tail.last(k, row);
  }

  /** Handles a read of the first `read` elements. */
  function returned(row: number, m: number, k: number, read: number): void {
    isRead[k] = 1;
    const other = others.size === 0 ? undefined : others.get(m);
    if (other !== undefined) {
      checkOther(row, m, k, other);
      return;
    }
    if ((wrongAt[k] as number) < read) checkRead(row, k, read);
    const from = read === 0 ? -1 : (version[(firstVersion[k] as number) + read - 1] as number);
    const writer = from < 0 ? -1 : (rowOf[from] as number);
    // A read must return the transaction's previous read plus its own appends since.
    const isAsBefore = lastRead[k] === UNKNOWN || read === (lastRead[k] as number) + (ownCount[k] as number);
    if (writer === row && from > m) found.add('future-read', k, element[from] as number, [row]);
    else if (!isAsBefore || ((own[k] as number) >= 0 && from !== own[k])) found.add('internal', k, NONE, [row]);
    lastRead[k] = read;
    ownCount[k] = 0;
    leastRead[k] = leastRead[k] === UNKNOWN ? read : Math.min(leastRead[k] as number, read);
    if (writer >= 0 && writer !== row && happened[writer] === 1) {
      edges.add(writer, row, WR);
      if (isOverwritten[from] === 1) found.add('G1b', k, element[from] as number, [writer, row]);
    }
    const after = nextOf(k, read);
    if (after >= 0) edges.add(row, rowOf[after] as number, RW);
    else tail.read(k, row);
    if ((own[k] as number) >= 0) checkUpdate(row, k, read, ownPlace[k] as number);
  }

  /** Reports a lost update if another transaction wrote between the version that `row` read and its own. */
  function checkUpdate(row: number, k: number, read: number, at: number): void {
    const after = nextOf(k, read);
    if (after < 0 || rowOf[after] === row || (place[after] as number) > at) return;
    found.add('lost-update', k, element[after] as number, [row, rowOf[after] as number]);
  }

  const nodes = tail.join(columns.count, edges, (k, a, b) => found.add('lost-update', k, NONE, [a, b]));
  return {
    columns,
    lists,
    nodes,
    ...known,
    edges: edges.all(),
    findings: found.all(),
    tails: tail.several(),
    unread: { appends: unreadAppends, of: appends, keys: isRead.reduce((sum, one) => sum + 1 - one, 0) },
  };
}

/** Finds elements that must not appear in a read: failed, never appended, or duplicated. */
function wrongElements(
  { element, keys, versions }: ListColumns,
  { known, isAmbiguous, appendOf }: ListAppends,
  found: ReturnType<typeof findings>,
) {
  const { happened, firstVersion, version, rowOf } = known;
  const isFailed = (append: number): boolean => happened[rowOf[append] as number] === 0;
  /** By version, plus one entry per key: the first version at or after it that happened, or -1. */
  const next = new Int32Array(version.length + keys.length).fill(-1);
  /** By key: the index of the first illegal element of each kind. */
  const failedAt = new Int32Array(keys.length).fill(NEVER);
  const garbageAt = new Int32Array(keys.length).fill(NEVER);
  const duplicateAt = new Int32Array(keys.length).fill(NEVER);
  /** The minimum of these. */
  const wrongAt = new Int32Array(keys.length).fill(NEVER);
  for (let k = 0; k < keys.length; k++) {
    const { elements } = versions[k] as ListVersions;
    const first = firstVersion[k] as number;
    if (isAmbiguous[k] === 1) continue;
    let after = -1;
    for (let i = elements.length - 1; i >= 0; i--) {
      const append = version[first + i] as number;
      if (append < 0) {
        if (appendOf(k, elements[i] as number) >= 0) duplicateAt[k] = i;
        else garbageAt[k] = i;
      } else if (isFailed(append)) {
        failedAt[k] = i;
        if (after >= 0)
          found.add('dirty-update', k, element[append] as number, [rowOf[append] as number, rowOf[after] as number]);
      } else {
        after = append;
      }
      next[first + k + i] = after;
    }
    wrongAt[k] = Math.min(failedAt[k] as number, garbageAt[k] as number, duplicateAt[k] as number);
  }

  /** Checks a read of the first `read` elements. */
  function checkRead(row: number, k: number, read: number): void {
    const { elements } = versions[k] as ListVersions;
    if ((failedAt[k] as number) < read) {
      const failed = version[(firstVersion[k] as number) + (failedAt[k] as number)] as number;
      found.add('G1a', k, element[failed] as number, [rowOf[failed] as number, row]);
    }
    if ((garbageAt[k] as number) < read)
      found.add('garbage-read', k, elements[garbageAt[k] as number] as number, [row]);
    if ((duplicateAt[k] as number) < read) {
      found.add('duplicate-elements', k, elements[duplicateAt[k] as number] as number, [row]);
    }
  }

  /**
   * Checks a read that is not a prefix of the longest one. If they differ only in failed appends, the orders are still
   * compatible.
   */
  function checkOther(row: number, m: number, k: number, { elements }: ListVersions): void {
    const happenedIn = (all: ArrayLike<number>): readonly number[] =>
      Array.from(all).filter((one) => appendOf(k, one) >= 0 && !isFailed(appendOf(k, one)));
    const [these, longest] = [happenedIn(elements), happenedIn((versions[k] as ListVersions).elements)];
    const failed = Array.from(elements, (one) => appendOf(k, one)).find((append) => append >= 0 && isFailed(append));
    if (these.some((one, i) => i < longest.length && longest[i] !== one))
      found.add('incompatible-order', k, element[m] as number, [row]);
    if (failed !== undefined) found.add('G1a', k, element[failed] as number, [rowOf[failed] as number, row]);
    if (elements.some((one) => appendOf(k, one) < 0)) found.add('garbage-read', k, element[m] as number, [row]);
  }

  /** The first version from the `i`-th on that happened, or -1. */
  const nextOf = (k: number, i: number): number => next[(firstVersion[k] as number) + k + i] as number;
  return { nextOf, wrongAt, checkRead, checkOther };
}

interface EdgeList {
  add(from: number, to: number, kind: number): void;
  all(): Edges;
}

function edgeList(room: number): EdgeList {
  let from = new Int32Array(room);
  let to = new Int32Array(room);
  let kind = new Uint8Array(room);
  let count = 0;
  return {
    add(a, b, label) {
      if (a === b) return;
      if (count === from.length) {
        const size = 2 * count + 16;
        const old = { from, to, kind };
        [from, to, kind] = [new Int32Array(size), new Int32Array(size), new Uint8Array(size)];
        from.set(old.from);
        to.set(old.to);
        kind.set(old.kind);
      }
      from[count] = a;
      to[count] = b;
      kind[count++] = label;
    },
    all: () => ({ from: from.subarray(0, count), to: to.subarray(0, count), kind: kind.subarray(0, count) }),
  };
}

/**
 * Collects, for each key, the transactions at the end of its version order: the writer of the last version that was
 * read, the readers of that version, and the writers of unread appends.
 */
function tails() {
  const lasts = new Map<number, number>();
  const readers = new Map<number, number[]>();
  const writers = new Map<number, number[]>();
  const note = (rows: Map<number, number[]>, k: number, row: number): void => {
    const known = rows.get(k);
    if (known === undefined) rows.set(k, [row]);
    else if (known.at(-1) !== row) known.push(row);
  };
  return {
    last: (k: number, row: number): void => void lasts.set(k, row),
    read: (k: number, row: number): void => note(readers, k, row),
    write: (k: number, row: number): void => note(writers, k, row),
    several: () => [...writers.values()].filter((rows) => rows.length > 1),
    /** Adds their edges, numbering new auxiliary nodes from `nodes` on. Returns the new number of nodes. */
    join(nodes: number, edges: EdgeList, lostUpdate: (k: number, a: number, b: number) => void): number {
      let next = nodes;
      for (const [k, unread] of writers) {
        const last = lasts.get(k);
        if (last !== undefined) for (const writer of unread) edges.add(last, writer, WW);
        const isWriter = new Set(unread);
        const read = readers.get(k) ?? [];
        const updaters = read.filter((row) => isWriter.has(row));
        const plain = read.filter((row) => !isWriter.has(row));
        // An updater (it read the last version and appended) must be the first of the writers. So two updaters already
        // contradict each other, and need few edges.
        const [first, second] = updaters;
        if (first !== undefined) for (const writer of unread) edges.add(first, writer, RW | FIRST);
        if (first !== undefined && second !== undefined) {
          lostUpdate(k, first, second);
          updaters.forEach((row, i) => edges.add(row, updaters[(i + 1) % updaters.length] as number, RW | FIRST));
        }
        if (plain.length > 1 && unread.length > 1) {
          for (const reader of plain) edges.add(reader, next, RW);
          for (const writer of unread) edges.add(next, writer, PASS);
          next++;
        } else for (const reader of plain) for (const writer of unread) edges.add(reader, writer, RW);
      }
      return next;
    },
  };
}

/** Collects anomalies: the count and the earliest occurrence of each kind. */
function findings({ invoked, completed }: HistoryColumns) {
  const all = new Map<
    ReadAnomaly,
    { count: number; at: number; rows: readonly number[]; key: number; element: number }
  >();
  const shownAt = (row: number): number =>
    (completed[row] as number) === NEVER ? (invoked[row] as number) : (completed[row] as number);
  return {
    add(name: ReadAnomaly, key: number, element: number, rows: readonly number[]): void {
      const at = Math.max(...rows.map(shownAt));
      const known = all.get(name);
      if (known === undefined) all.set(name, { count: 1, at, rows, key, element });
      else {
        known.count++;
        if (at < known.at) Object.assign(known, { at, rows, key, element });
      }
    },
    all: (): readonly ReadFinding[] => Array.from(all, ([name, { at: _at, ...finding }]) => ({ name, ...finding })),
  };
}
