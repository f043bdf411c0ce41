/**
 * Collects the transactions of a file of sessions in typed arrays, and then adds them to the history. Such a file lists one
 * session after the other, so nothing can be added before its end. Benchmarks have millions of reads and writes in it.
 */

import { doubled, placeIn } from '../../core/arrays.ts';
import { isFields } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import { isPackable, NULL } from '../packed-transactions.ts';
import { keyText } from '../statements.ts';
import { FAIL, INVOKE, OK } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';

/** What `--init` says about a key. These formats have no objects as values, so an object has a value for each key. */
export const initialValueOf = (init: Json, key: string): Json => (isFields(init) ? (init[key] ?? null) : init);

/** Keys and values are stored as codes: a small integer is its own code, null is `NULL`, and the others count down from -2. */
export class SessionTable {
  /** By session: its transactions. */
  readonly #sessions: number[][] = [];
  /** By transaction: its line from 1, and its first and last micro-operation, or -1. */
  #line = new Int32Array(64);
  #first = new Int32Array(64);
  #last = new Int32Array(64);
  #transactions = 0;
  readonly #aborted = new Set<number>();
  /** By micro-operation. `next` is the next one of its transaction, or -1: the lines of two transactions may alternate. */
  #isWrite = new Uint8Array(64);
  #key = new Int32Array(64);
  #value = new Int32Array(64);
  #next = new Int32Array(64);
  #micros = 0;
  readonly #others: Json[] = [];
  readonly #otherNumbers = new Map<Json, number>();

  /** Returns its number. */
  addSession(): number {
    return this.#sessions.push([]) - 1;
  }

  /** Returns its number. */
  addTransaction(session: number, line: number, isAborted: boolean): number {
    const transaction = this.#transactions++;
    if (transaction === this.#line.length)
      [this.#line, this.#first, this.#last] = [doubled(this.#line), doubled(this.#first), doubled(this.#last)];
    this.#line[transaction] = line;
    this.#first[transaction] = this.#last[transaction] = -1;
    if (isAborted) this.#aborted.add(transaction);
    this.#sessions[session]?.push(transaction);
    return transaction;
  }

  /** `key` and `value` are codes. */
  addMicro(transaction: number, isWrite: boolean, key: number, value: number): void {
    const micro = this.#micros++;
    if (micro === this.#key.length) this.#grow();
    this.#isWrite[micro] = isWrite ? 1 : 0;
    this.#key[micro] = key;
    this.#value[micro] = value;
    this.#next[micro] = -1;
    const last = this.#last[transaction] as number;
    if (last < 0) this.#first[transaction] = micro;
    else this.#next[last] = micro;
    this.#last[transaction] = micro;
  }

  codeOf(value: Json): number {
    if (isPackable(value)) return value ?? NULL;
    return -2 - placeIn(this.#otherNumbers, this.#others, value, value);
  }

  /**
   * These tools initialise every key to 0, so a read of 0 that was never written becomes a read of null, unless `init` gives
   * the key a value. Returns whether there was such a read.
   */
  dropInitialZeros(init: Json): boolean {
    const written = new Set<number>();
    const reads: number[] = [];
    for (let micro = 0; micro < this.#micros; micro++) {
      if (this.#value[micro] !== 0) continue;
      if (this.#isWrite[micro] === 1) written.add(this.#key[micro] as number);
      else reads.push(micro);
    }
    const initial = reads.filter((micro) => {
      const key = this.#key[micro] as number;
      return !written.has(key) && (init === null || initialValueOf(init, keyText(this.#decoded(key))) === null);
    });
    for (const micro of initial) this.#value[micro] = NULL;
    return initial.length > 0;
  }

  /** Adds the transactions, keeping the order within each session. The interleaving of sessions is arbitrary. */
  addTo(historyBuilder: HistoryBuilder): void {
    historyBuilder.hasNoTimes();
    const { builder, order, packer } = historyBuilder;
    const txn = builder.name('txn');
    builder.reserve(this.#transactions);
    packer?.reserve(this.#transactions, this.#micros);
    const add = (process: number, type: number, transaction: number, packed: number | undefined): void => {
      order.line = this.#line[transaction] as number;
      const value = packed ?? historyBuilder.value(this.#valueOf(transaction, type === OK), type);
      historyBuilder.client(process, type, txn, -1, value, NaN, -1, undefined);
    };
    let open = [...this.#sessions.keys()];
    for (let turn = 0; open.length > 0; turn++) {
      open = open.filter((session) => turn < (this.#sessions[session] as number[]).length);
      const transactions = open.map((session) => (this.#sessions[session] as number[])[turn] as number);
      const packed = transactions.map((transaction) => this.#packed(transaction, packer));
      transactions.forEach((transaction, i) => add(open[i] as number, INVOKE, transaction, packed[i]));
      transactions.forEach((transaction, i) =>
        add(open[i] as number, this.#aborted.has(transaction) ? FAIL : OK, transaction, packed[i]),
      );
    }
  }

  /** One packed transaction for both the invocation and the completion; undefined if it can't be packed. */
  #packed(transaction: number, packer: HistoryBuilder['packer']): number | undefined {
    if (packer === undefined || this.#first[transaction] === -1) return undefined;
    const hasResults = !this.#aborted.has(transaction);
    packer.begin();
    for (let micro = this.#first[transaction] as number; micro >= 0; micro = this.#next[micro] as number) {
      const isWrite = this.#isWrite[micro] === 1;
      const key = this.#decoded(this.#key[micro] as number);
      const value = isWrite || hasResults ? (this.#value[micro] as number) : NULL;
      if (value < NULL || (typeof key !== 'number' && typeof key !== 'string')) return undefined;
      packer.push(isWrite, key, value);
    }
    return packer.finish();
  }

  #valueOf(transaction: number, hasResults: boolean): Json {
    const micros: Json[] = [];
    for (let micro = this.#first[transaction] as number; micro >= 0; micro = this.#next[micro] as number) {
      const isWrite = this.#isWrite[micro] === 1;
      const value = isWrite || hasResults ? this.#decoded(this.#value[micro] as number) : null;
      micros.push([isWrite ? 'w' : 'r', this.#decoded(this.#key[micro] as number), value]);
    }
    return micros;
  }

  #decoded(code: number): Json {
    return code >= 0 ? code : code === NULL ? null : (this.#others[-2 - code] as Json);
  }

  #grow(): void {
    const isWrite = new Uint8Array(2 * this.#isWrite.length);
    isWrite.set(this.#isWrite);
    this.#isWrite = isWrite;
    [this.#key, this.#value, this.#next] = [doubled(this.#key), doubled(this.#value), doubled(this.#next)];
  }
}
