/** Finds committed messages that were never polled, although a later one was polled or the partition was drained. */

import { firstWhere } from '../../../src/core/arrays.ts';
import { drainKeys, isOfDrain } from '../../../src/history/drain-keys.ts';
import type { Process } from '../../../src/history/operation.ts';
import type { Pair } from '../../../src/history/pairs.ts';
import { findingOf, processOf, type Finding } from '../data-checker.ts';
import type { Writes } from '../loss.ts';
import type { Logs } from './logs.ts';
import type { MessageTable } from './message-table.ts';
import { SEND } from './messages.ts';

export interface Drain {
  /** Whether the history has final polls, successful or not. */
  readonly hasBegun: boolean;
  /** Whether consumers polled this partition until no message was left. */
  readonly isDrained: (partition: number) => boolean;
}

/**
 * Clew marks the poll with which its drain gives up. Jepsen's final polls seek to the beginning after the last send, and
 * go on until all messages have arrived or the time is up. They have drained a partition if a poll of it was empty, and
 * no later poll of any consumer returned a new message.
 */
export function drainOf(table: MessageTable): Drain {
  let lastSend = -1;
  let lastNewMessage = -1;
  for (let message = 0; message < table.messageCount; message++) {
    lastSend = Math.max(lastSend, table.senderOf(message));
    lastNewMessage = Math.max(lastNewMessage, table.pollerOf(message));
  }
  const assignments = new Map<Process, readonly number[]>();
  const drained = new Set<number>();
  let hasBegun = false;
  let sendsEndAt = -1;
  for (let row = 0; row < table.rowCount; row++) {
    const { invocation, completion } = table.pairAt(row);
    const { process, f, key, value, index } = invocation;
    const isEmptyPoll = table.isOk(row) && table.hasPolled(row) && table.startOf(row) === table.endOf(row);
    if (isEmptyPoll && key === drainKeys.last) return { hasBegun: true, isDrained: () => true };
    hasBegun ||= isOfDrain(invocation);
    if (row <= lastSend) {
      if (table.isOk(row)) sendsEndAt = Math.max(sendsEndAt, completion?.index ?? -1);
    } else if (f === 'assign' || f === 'subscribe') {
      hasBegun ||= key === drainKeys.seek;
      assignments.set(process, key === drainKeys.seek && table.isOk(row) ? table.partitionsNamed(value) : []);
    } else if (isEmptyPoll && row > lastNewMessage && index > sendsEndAt)
      for (const partition of assignments.get(process) ?? []) drained.add(partition);
  }
  return { hasBegun, isDrained: (partition) => drained.has(partition) };
}

export interface LostWrites {
  readonly findings: readonly Finding[];
  readonly writes: Writes & { readonly unread: readonly Pair[] };
}

export function lostWrites(table: MessageTable, logs: Logs, isDrained: Drain['isDrained']): LostWrites {
  const polledFrom = polledEntryFinder(table, logs);
  const lossOf = (send: number): Finding | null => {
    const message = table.messageOf(send);
    const pair = table.pairOf(send);
    const offset = logs.offsetsOf(message).at(-1);
    const reached = polledFrom(table.partitionOf(send), offset ?? offsetOfLaterSend(table, logs, send));
    if (reached === undefined && !isDrained(table.partitionOf(send))) return null;
    const sent = `${processOf(pair)} sent ${table.textOf(message)} to partition ${table.keyOf(message)}`;
    const other = table.polledSendOf(table.rowOf(send));
    const torn =
      other < 0 || pair.invocation.f !== 'txn'
        ? ''
        : `; the transaction is torn, since its message ${table.textOf(other)} was polled from partition ${table.keyOf(other)}`;
    if (reached === undefined) return findingOf('unseen', `${sent}, and no consumer ever polled it${torn}`, pair);
    const poller = table.pairAt(table.pollerOf(table.messageOf(reached)));
    const reason = `${sent}${offset === undefined ? '' : ` (offset ${offset})`}, and no consumer polled it, though ${processOf(poller)} was at offset ${table.offsetOf(reached)}${torn}`;
    return findingOf('lost-write', reason, poller, pair);
  };

  const findings: Finding[] = [];
  const writes = { acknowledged: [] as Pair[], missing: [] as Pair[], unread: [] as Pair[] };
  for (let row = 0; row < table.rowCount; row++) {
    if (!table.isCommitted(row)) continue;
    for (let access = table.startOf(row); access < table.endOf(row); access++) {
      if (table.kindOf(access) !== SEND) continue;
      if (table.isOk(row)) writes.acknowledged.push(table.pairAt(row));
      if (table.isPolled(table.messageOf(access))) continue;
      const loss = lossOf(access);
      if (loss !== null) findings.push(loss);
      if (table.isOk(row)) (loss === null ? writes.unread : writes.missing).push(table.pairAt(row));
    }
  }
  return { findings, writes };
}

/** Returns a function that finds the first polled entry at or after an offset. A duplicate counts only at its lowest offset. */
function polledEntryFinder(table: MessageTable, logs: Logs): (partition: number, offset: number) => number | undefined {
  const byPartition: (readonly number[] | undefined)[] = [];
  const isPolled = (entry: number): boolean =>
    table.isPolled(table.messageOf(entry)) && logs.offsetsOf(table.messageOf(entry))[0] === table.offsetOf(entry);
  return (partition, offset) => {
    const entries = (byPartition[partition] ??= logs.entries[partition]?.filter(isPolled) ?? []);
    return entries[firstWhere(0, entries.length, (i) => table.offsetOf(entries[i] as number) >= offset)];
  };
}

/**
 * A message without an offset still precedes what its transaction sent later to the same partition. Returns the offset of
 * the first such message that was polled, or infinity.
 */
function offsetOfLaterSend(table: MessageTable, logs: Logs, send: number): number {
  for (let later = send + 1; later < table.endOf(table.rowOf(send)); later++) {
    const isToSamePartition = table.kindOf(later) === SEND && table.partitionOf(later) === table.partitionOf(send);
    if (isToSamePartition && table.isPolled(table.messageOf(later)))
      return logs.offsetsOf(table.messageOf(later))[0] ?? Infinity;
  }
  return Infinity;
}
