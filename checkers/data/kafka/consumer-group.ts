/**
 * Checks exactly-once consumption. A transaction commits the group's offsets together with its messages. So the committed
 * transactions together consume each partition from its beginning, without a repetition or a gap.
 */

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
  return [...repetitions, ...skips(table, logs, { consumers, uncertain })];
}

function skips(table: MessageTable, logs: Logs, { consumers, uncertain }: Consumption): readonly Finding[] {
  // A client that was killed in its transaction has not reported what it consumed, which may be anything.
  const unreported = table.consumingRows.find(
    (row) =>
      !table.hasFailed(row) &&
      stepsOf(table.pairAt(row))
        .map(listOf)
        .some(([name, result = null]) => name === 'consume' && result === null),
  );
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
