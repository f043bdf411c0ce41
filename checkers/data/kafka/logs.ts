/** Reconstructs the partitions from committed sends and from polls, and finds contradictions in them. */

import { findingOf, processOf, type Finding } from '../data-checker.ts';
import type { MessageTable } from './message-table.ts';
import { SEND } from './messages.ts';

/** An entry is the first access that showed a message at an offset. */
export class Logs {
  /** By partition: its entries, in the order of their offsets. */
  readonly entries: readonly (readonly number[])[];
  /** For a message that has several offsets: its entries after the first, by offset. */
  readonly duplicates = new Map<number, Map<number, number>>();

  readonly #table: MessageTable;
  /** By message. */
  readonly #firstEntries: Int32Array;
  /** By entry. */
  readonly #ranks: Int32Array;

  constructor(table: MessageTable) {
    this.#table = table;
    this.#firstEntries = new Int32Array(table.messageCount).fill(-1);
    this.#ranks = new Int32Array(table.accessCount);
    const entries = table.keys.map((): number[] => []);
    for (let row = 0; row < table.rowCount; row++) {
      const isCommitted = table.isCommitted(row);
      for (let access = table.startOf(row); access < table.endOf(row); access++) {
        const offset = table.offsetOf(access);
        if (Number.isNaN(offset) || (!isCommitted && table.kindOf(access) === SEND)) continue;
        if (this.#entryOf(access) >= 0) continue;
        const message = table.messageOf(access);
        if (this.firstEntryOf(message) < 0) this.#firstEntries[message] = access;
        else
          this.duplicates.set(message, (this.duplicates.get(message) ?? new Map<number, number>()).set(offset, access));
        entries[table.partitionOf(access)]?.push(access);
      }
    }
    for (const log of entries) this.#rank(log.sort((a, b) => table.offsetOf(a) - table.offsetOf(b)));
    this.entries = entries;
  }

  #rank(log: readonly number[]): void {
    let rank = -1;
    let offset = NaN;
    for (const entry of log) {
      if (this.#table.offsetOf(entry) !== offset) rank++;
      offset = this.#table.offsetOf(entry);
      this.#ranks[entry] = rank;
    }
  }

  #entryOf(access: number): number {
    const message = this.#table.messageOf(access);
    const offset = this.#table.offsetOf(access);
    const first = this.firstEntryOf(message);
    if (first < 0 || Number.isNaN(offset) || this.#table.offsetOf(first) === offset) return first;
    return this.duplicates.get(message)?.get(offset) ?? -1;
  }

  firstEntryOf(message: number): number {
    return this.#firstEntries[message] as number;
  }

  /** In ascending order. */
  offsetsOf(message: number): readonly number[] {
    const first = this.firstEntryOf(message);
    if (first < 0) return [];
    return [this.#table.offsetOf(first), ...(this.duplicates.get(message)?.keys() ?? [])].sort((a, b) => a - b);
  }

  /**
   * How many known offsets of the partition precede that of the access; -1 if its offset is unknown. Offsets themselves
   * have gaps, because Kafka uses some for records that clients never see.
   */
  rankOf(access: number): number {
    const entry = this.#entryOf(access);
    return entry < 0 ? -1 : (this.#ranks[entry] as number);
  }
}

/** Two values at one offset, one value at two, and polled messages that nobody sent. */
export function contradictions(table: MessageTable, logs: Logs): readonly Finding[] {
  const findings: Finding[] = [];
  for (const log of logs.entries) {
    // Messages before a partition's first sent one may be older than the history.
    let hasBegun = false;
    for (let from = 0, to = 0; from < log.length; from = to) {
      const entry = log[from] as number;
      for (; to < log.length && table.offsetOf(log[to] as number) === table.offsetOf(entry); to++)
        hasBegun ||= table.senderOf(table.messageOf(log[to] as number)) >= 0;
      if (to > from + 1) findings.push(inconsistentOffset(table, entry, log[from + 1] as number));
      else if (hasBegun && table.senderOf(table.messageOf(entry)) < 0) findings.push(unexpectedMessage(table, entry));
    }
  }
  for (const [message, others] of logs.duplicates) {
    const first = logs.firstEntryOf(message);
    const [second = first] = others.values();
    const reason = `${table.textOf(message)} is in partition ${table.keyOf(message)} twice, at the offsets ${table.offsetOf(first)} and ${table.offsetOf(second)}`;
    findings.push(findingOf('duplicate', reason, table.pairOf(second), table.pairOf(first)));
  }
  return findings;
}

function inconsistentOffset(table: MessageTable, first: number, second: number): Finding {
  const views = [first, second].map(
    (entry) => `${table.textOf(table.messageOf(entry))} for ${processOf(table.pairOf(entry))}`,
  );
  const reason = `offset ${table.offsetOf(first)} of partition ${table.keyOf(table.messageOf(first))} is ${views.join(' and ')}`;
  return findingOf('inconsistent-offsets', reason, table.pairOf(second), table.pairOf(first));
}

function unexpectedMessage(table: MessageTable, entry: number): Finding {
  const message = table.messageOf(entry);
  const reason = `${processOf(table.pairOf(entry))} polled ${table.textOf(message)} from partition ${table.keyOf(message)} (offset ${table.offsetOf(entry)}), which no client had sent`;
  return findingOf('unexpected', reason, table.pairOf(entry));
}
