/**
 * h_f, the history of a process: a snapshot, and the transactions since the snapshot before. It is in memory and on disk, where the
 * transaction with counter c is at position c - 1 of the log `history`.
 *
 * Two histories that have a transaction in common are the same up to it.
 */

import { invariant, type DiskImage } from '../../../src/definitions/protocol.ts';
import type { Durable } from '../../parts/durable.ts';
import type { Part, Snapshot, Transaction, Zxid } from './messages.ts';

const log = 'history';
const initial: Snapshot = { zxid: [0, 0], state: null };

export class History {
  readonly #disk: Durable;
  #snapshot = initial;
  /** The number of transactions that are only in the snapshot. */
  #forgotten = 0;
  #transactions: Transaction[] = [];

  constructor(disk: Durable) {
    this.#disk = disk;
  }

  /** A crash may have come between writing a snapshot and updating the transactions to match it. */
  recover({ values, logs }: DiskImage): void {
    const { first = 0, records = [] } = logs.get(log) ?? {};
    this.#snapshot = (values.get('snapshot') ?? initial) as Snapshot;
    this.#forgotten = first;
    this.#transactions = [...records] as Transaction[];
    const [, covered] = this.#snapshot.zxid;
    invariant(first <= covered, () => ({
      reason: `the history begins after ${first}, but its snapshot ends at ${covered}`,
      slots: [first, covered],
      topics: ['snapshot'],
    }));
    if (!this.#has(this.#snapshot.zxid)) this.#beginAfter(covered);
  }

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  get forgotten(): number {
    return this.#forgotten;
  }

  get length(): number {
    return this.#forgotten + this.#transactions.length;
  }

  /** The zxid of the last transaction. */
  get last(): Zxid {
    const last = this.#transactions.at(-1);
    return last === undefined ? this.#snapshot.zxid : [last.epoch, this.length];
  }

  at(counter: number): Transaction | undefined {
    return this.#transactions[counter - this.#forgotten - 1];
  }

  #has([epoch, counter]: Zxid): boolean {
    return counter <= this.#forgotten || this.at(counter)?.epoch === epoch;
  }

  /** At most `most` transactions after the first `after`. They must not be compacted. */
  slice(after: number, most = Infinity): readonly Transaction[] {
    const from = after - this.#forgotten;
    return this.#transactions.slice(from, from + most);
  }

  /** The suffix after the first `counter` transactions; if part of it is compacted, the snapshot and all after it. */
  after(counter: number): Part {
    const snapshot = counter < this.#forgotten ? this.#snapshot : null;
    const after = snapshot === null ? Math.min(counter, this.length) : snapshot.zxid[1];
    return { snapshot, after, transactions: this.slice(after) };
  }

  append(transaction: Transaction): void {
    this.#transactions.push(transaction);
    this.#disk.append(log, transaction);
  }

  /**
   * Replaces the end of this history by `part`. Transactions that both have are not rewritten on disk: others may count
   * on them, and a crash may come between any two writes.
   */
  adopt({ snapshot, after, transactions }: Part): void {
    if (snapshot !== null) this.#install(snapshot);
    const isOther = (i: number): boolean => !this.#has([transactions[i]?.epoch ?? 0, after + i + 1]);
    let same = 0;
    while (same < transactions.length && !isOther(same)) same++;
    this.#cut(after + same);
    for (const transaction of transactions.slice(same)) this.append(transaction);
  }

  /** Drops the transactions after the first `length`. */
  #cut(length: number): void {
    if (length >= this.length) return;
    this.#transactions.length = length - this.#forgotten;
    this.#disk.truncate(log, length);
  }

  /** Stores a local snapshot. Transactions since the previous one are kept for followers that lag a little. */
  take(snapshot: Snapshot): void {
    const [, before] = this.#snapshot.zxid;
    this.#snapshot = snapshot;
    this.#disk.put('snapshot', snapshot);
    this.#forget(before);
  }

  #install(snapshot: Snapshot): void {
    const [, counter] = snapshot.zxid;
    if (counter <= this.#snapshot.zxid[1]) return;
    const isBehind = !this.#has(snapshot.zxid);
    this.#snapshot = snapshot;
    this.storeInstalled(snapshot);
    if (isBehind) this.#beginAfter(counter);
    else this.#forget(counter);
  }

  protected storeInstalled(snapshot: Snapshot): void {
    this.#disk.put('snapshot', snapshot);
  }

  #forget(upTo: number): void {
    this.#transactions.splice(0, upTo - this.#forgotten);
    this.#forgotten = upTo;
    this.#disk.trim(log, upTo);
  }

  /** Drops all transactions; the next one gets `counter` + 1. */
  #beginAfter(counter: number): void {
    if (counter < this.length) this.#disk.truncate(log, counter);
    this.#disk.trim(log, counter);
    this.#transactions = [];
    this.#forgotten = counter;
  }
}
