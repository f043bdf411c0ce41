/**
 * The messages of a history in flat arrays, since an object for each would not fit the memory budget of a long run.
 * Four things are numbered from 0: a row is an operation, in the order of invocation; a partition is a key; a message is
 * a value in a partition; and an access is one send or receipt of a message. -1 means none.
 */

import { doubled } from '../../../src/core/arrays.ts';
import { formatValue, listOf, type Json } from '../../../src/core/json.ts';
import type { Pair } from '../../../src/history/pairs.ts';
import { idOf, nameOf, type Id } from '../data-checker.ts';
import { isTransaction, SEND, stepsOf, visitMessages, type MessageVisitor } from './messages.ts';

const OK = 1;
const FAILED = 2;
const POLLS = 4;

export class MessageTable {
  readonly operations: readonly Pair[];
  /** The name of each partition. */
  readonly keys: string[] = [];
  /** By row: the partitions that were revoked from or assigned to its consumer meanwhile. */
  readonly rebalances = new Map<number, readonly number[]>();
  /** The rows with a step `consume`, and those with a step `fence`. */
  readonly consumingRows: number[] = [];
  readonly fencedRows: number[] = [];
  accessCount = 0;

  readonly #partitionsByKey = new Map<Json, number>();
  /** By partition. */
  readonly #messagesById: Map<Id, number>[] = [];
  // By row.
  readonly #flags: Uint8Array;
  readonly #starts: Int32Array;
  // By access.
  #kinds: Int32Array;
  #rows: Int32Array;
  #messages: Int32Array;
  #offsets: Float64Array;
  // By message.
  readonly #values: Json[] = [];
  #partitions: Int32Array;
  #senders: Int32Array;
  #pollers: Int32Array;

  constructor(operations: readonly Pair[]) {
    const size = operations.length + 1;
    this.operations = operations;
    this.#flags = new Uint8Array(size);
    this.#starts = new Int32Array(size);
    this.#kinds = new Int32Array(2 * size);
    this.#rows = new Int32Array(2 * size);
    this.#messages = new Int32Array(2 * size);
    this.#offsets = new Float64Array(2 * size);
    this.#partitions = new Int32Array(size);
    this.#senders = new Int32Array(size);
    this.#pollers = new Int32Array(size);
    let row = 0;
    const visit: MessageVisitor = (kind, key, offset, value) =>
      this.#addAccess(row, kind, this.#numberOf(this.partitionNamed(key), value), offset);
    for (; row < operations.length; row++) {
      this.#addRow(row, visit);
      this.#starts[row + 1] = this.accessCount;
    }
  }

  #addRow(row: number, visit: MessageVisitor): void {
    const pair = this.pairAt(row);
    const type = pair.completion?.type;
    const outcome = type === 'ok' ? OK : type === 'fail' ? FAILED : 0;
    this.#flags[row] = outcome;
    if (!isTransaction(pair)) return;
    for (const step of stepsOf(pair)) {
      visitMessages(step, visit);
      const name = listOf(step)[0];
      if (name === 'send') continue;
      if (name === 'poll') this.#flags[row] = outcome | POLLS;
      else if (name === 'consume' && this.consumingRows.at(-1) !== row) this.consumingRows.push(row);
      else if (name === 'fence') this.fencedRows.push(row);
      else if (name === 'rebalance')
        this.rebalances.set(row, [...(this.rebalances.get(row) ?? []), ...this.partitionsNamed(listOf(step)[1])]);
    }
  }

  #numberOf(partition: number, value: Json): number {
    const messages = this.#messagesById[partition] as Map<Id, number>;
    const id = idOf(value);
    const known = messages.get(id);
    if (known !== undefined) return known;
    const message = this.#values.push(value) - 1;
    messages.set(id, message);
    if (message === this.#partitions.length) {
      this.#partitions = doubled(this.#partitions);
      this.#senders = doubled(this.#senders);
      this.#pollers = doubled(this.#pollers);
    }
    this.#partitions[message] = partition;
    this.#senders[message] = this.#pollers[message] = -1;
    return message;
  }

  #addAccess(row: number, kind: number, message: number, offset: number): void {
    const access = this.accessCount++;
    if (access === this.#rows.length) {
      this.#kinds = doubled(this.#kinds);
      this.#rows = doubled(this.#rows);
      this.#messages = doubled(this.#messages);
      const offsets = new Float64Array(2 * access);
      offsets.set(this.#offsets);
      this.#offsets = offsets;
    }
    this.#kinds[access] = kind;
    this.#rows[access] = row;
    this.#messages[access] = message;
    this.#offsets[access] = offset;
    if (kind === SEND) this.#senders[message] = row;
    else if (this.isOk(row) && !this.isPolled(message)) this.#pollers[message] = row;
  }

  /** A send may have the key 1 where a poll has "1". Adds the partition if it is new. */
  partitionNamed(key: Json): number {
    let partition = this.#partitionsByKey.get(key);
    if (partition !== undefined) return partition;
    if (typeof key === 'string') {
      partition = this.keys.push(key) - 1;
      this.#messagesById.push(new Map());
    } else partition = this.partitionNamed(nameOf(key));
    if (typeof key !== 'object') this.#partitionsByKey.set(key, partition);
    return partition;
  }

  partitionsNamed(keys: Json | undefined): readonly number[] {
    return listOf(keys).map((key) => this.partitionNamed(key));
  }

  get rowCount(): number {
    return this.operations.length;
  }

  pairAt(row: number): Pair {
    return this.operations[row] as Pair;
  }

  isOk(row: number): boolean {
    return ((this.#flags[row] as number) & OK) !== 0;
  }

  hasFailed(row: number): boolean {
    return ((this.#flags[row] as number) & FAILED) !== 0;
  }

  /** Whether it has a step `poll`, even one that returned nothing. */
  hasPolled(row: number): boolean {
    return ((this.#flags[row] as number) & POLLS) !== 0;
  }

  /** Whether it was acknowledged, or has an unknown outcome and one of its messages was polled. */
  isCommitted(row: number): boolean {
    return this.isOk(row) || (!this.hasFailed(row) && this.polledSendOf(row) >= 0);
  }

  /** The first message that the row has sent and that was polled. */
  polledSendOf(row: number): number {
    for (let access = this.startOf(row); access < this.endOf(row); access++)
      if (this.kindOf(access) === SEND && this.isPolled(this.messageOf(access))) return this.messageOf(access);
    return -1;
  }

  /** The accesses of a row are those from `startOf` up to, but not including, `endOf`. */
  startOf(row: number): number {
    return this.#starts[row] as number;
  }

  endOf(row: number): number {
    return this.#starts[row + 1] as number;
  }

  kindOf(access: number): number {
    return this.#kinds[access] as number;
  }

  rowOf(access: number): number {
    return this.#rows[access] as number;
  }

  pairOf(access: number): Pair {
    return this.pairAt(this.rowOf(access));
  }

  messageOf(access: number): number {
    return this.#messages[access] as number;
  }

  partitionOf(access: number): number {
    return this.#partitions[this.messageOf(access)] as number;
  }

  /** NaN if the operation did not report it. */
  offsetOf(access: number): number {
    return this.#offsets[access] as number;
  }

  get messageCount(): number {
    return this.#values.length;
  }

  keyOf(message: number): string {
    return this.keys[this.#partitions[message] as number] as string;
  }

  /** Its value, for a sentence. */
  textOf(message: number): string {
    return formatValue(this.#values[message] ?? null);
  }

  senderOf(message: number): number {
    return this.#senders[message] as number;
  }

  /** The first acknowledged row that polled or consumed it. */
  pollerOf(message: number): number {
    return this.#pollers[message] as number;
  }

  isPolled(message: number): boolean {
    return this.pollerOf(message) >= 0;
  }
}
