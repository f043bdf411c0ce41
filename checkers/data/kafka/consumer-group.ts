/**
 * Checks exactly-once consumption. A transaction commits the group's offsets together with its messages. So the committed
 * transactions together consume each partition from its beginning to its end, without a repetition or a gap.
 */

import { drainKeys, isOfDrain } from '../../../src/history/drain-keys.ts';
import { count, listed } from '../../../src/history/format.ts';
import { findingOf, indexOf, listOf, processOf, type Finding } from '../data-checker.ts';
import type { Logs } from './logs.ts';
import type { MessageTable } from './message-table.ts';
import { CONSUME, stepsOf } from './messages.ts';

interface Consumption {
  /** By message: the first committed row that consumed it. */
  readonly consumers: Int32Array;
  /** The messages that a transaction with an unknown outcome has consumed. */
  readonly uncertain: ReadonlySet<number>;
}

export function groupViolations(table: MessageTable, logs: Logs): readonly Finding[] {
  if (table.consumingRows.length === 0) return [];
  const repetitions: Finding[] = [];
  const consumers = new Int32Array(table.messageCount).fill(-1);
  const uncertain = new Set<number>();
  for (const row of table.consumingRows) {
    if (table.hasFailed(row)) continue;
    const isCommitted = table.isCommitted(row);
    for (let access = table.startOf(row); access < table.endOf(row); access++) {
      if (table.kindOf(access) !== CONSUME) continue;
      const message = table.messageOf(access);
      const earlier = consumers[message] as number;
      if (!isCommitted) uncertain.add(message);
      else if (earlier < 0) consumers[message] = row;
      // A message that is in the log twice has a finding already.
      else if (earlier !== row && !logs.duplicates.has(message)) {
        const [first, second] = [table.pairAt(earlier), table.pairAt(row)];
        const reason = `the consumer group consumed ${table.textOf(message)} from partition ${table.keyOf(message)} twice, in committed transactions of ${processOf(first)} and ${processOf(second)}`;
        repetitions.push(findingOf('group-duplicate', reason, second, first));
      }
    }
  }
  const consumption = { consumers, uncertain };
  return [...repetitions, ...skips(table, logs, consumption), ...stalls(table, logs, consumption)];
}

/** A client that was killed in its transaction has not reported what it consumed, which may be anything. */
const isUnreported = (table: MessageTable, row: number): boolean =>
  !table.hasFailed(row) &&
  stepsOf(table.pairAt(row))
    .map(listOf)
    .some(([name, result = null]) => name === 'consume' && result === null);

/** The acknowledged messages that the group has certainly not consumed. */
export function groupBacklog(table: MessageTable): readonly number[] {
  const consumed = new Uint8Array(table.messageCount);
  let unreportedUntil = -1;
  for (const row of table.consumingRows) {
    if (table.hasFailed(row)) continue;
    if (isUnreported(table, row))
      unreportedUntil = Math.max(unreportedUntil, table.pairAt(row).completion?.index ?? Infinity);
    for (let access = table.startOf(row); access < table.endOf(row); access++)
      if (table.kindOf(access) === CONSUME) consumed[table.messageOf(access)] = 1;
  }
  return [...consumed.keys()].filter((message) => {
    const sender = table.senderOf(message);
    return (
      consumed[message] === 0 && sender >= 0 && table.isOk(sender) && indexOf(table.pairAt(sender)) > unreportedUntil
    );
  });
}

/** Clew marks the transactions with which the drain of the group gives up. */
function stalls(table: MessageTable, logs: Logs, { consumers }: Consumption): readonly Finding[] {
  const last = table.pairAt(table.consumingRows.at(-1) as number);
  if (last.invocation.key !== drainKeys.last) return [];
  // Otherwise the broker serves no consumer at all, which says nothing about its group.
  const lastPoll = table.operations.findLast(({ invocation }) => invocation.f !== 'txn' && isOfDrain(invocation));
  if (lastPoll?.completion?.type !== 'ok') return [];
  const backlog = new Set(groupBacklog(table));
  // Skipped and lost messages have findings of their own.
  const waiting = logs.entries.flatMap((log) => {
    const messages = Array.from(log, (entry) => table.messageOf(entry));
    const end = messages.slice(messages.findLastIndex((message) => (consumers[message] as number) >= 0) + 1);
    return end.filter((message) => backlog.has(message) && table.isPolled(message));
  });
  const [first] = waiting;
  if (first === undefined) return [];
  const partitions = listed([...new Set(waiting.map((message) => table.keyOf(message)))].sort());
  const error = last.completion?.error === undefined ? '' : `; the last error was: ${last.completion.error}`;
  const reason = `the consumer group has stopped: it never consumed ${count(waiting.length, 'acknowledged message')} of ${partitions}, though its members polled after healing until "recoversWithinS" and "settlesWithinS" had passed${error}`;
  return [{ ...findingOf('group-stall', reason, last, table.pairAt(table.senderOf(first))), needsFinalState: true }];
}

function skips(table: MessageTable, logs: Logs, { consumers, uncertain }: Consumption): readonly Finding[] {
  const unreported = table.consumingRows.find((row) => isUnreported(table, row));
  const checkedUntil = unreported === undefined ? Infinity : indexOf(table.pairAt(unreported));
  const findings: Finding[] = [];
  for (const log of logs.entries) {
    let skipped = -1;
    for (const entry of log) {
      const message = table.messageOf(entry);
      const [consumer, sender] = [consumers[message] as number, table.senderOf(message)];
      if (consumer < 0) {
        // Lost, aborted and invented messages have findings of their own.
        const isDue = table.isPolled(message) && sender >= 0 && !table.hasFailed(sender);
        if (skipped < 0 && isDue && !uncertain.has(message)) skipped = message;
        continue;
      }
      const pair = table.pairAt(consumer);
      if (skipped >= 0 && (pair.completion?.index ?? Infinity) < checkedUntil) {
        const reason = `the consumer group skipped ${table.textOf(skipped)} in partition ${table.keyOf(message)}: no committed transaction consumed it, though ${processOf(pair)} consumed the later message ${table.textOf(message)}`;
        findings.push(findingOf('group-skip', reason, pair, table.pairAt(table.senderOf(skipped))));
      }
      skipped = -1;
    }
  }
  return findings;
}
