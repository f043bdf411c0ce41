/** Finds consumers that move backward or skip messages, and producers whose messages are not in send order. */

import { drainKeys } from '../../../src/history/drain-keys.ts';
import { count } from '../../../src/history/format.ts';
import type { Process } from '../../../src/history/operation.ts';
import { findingOf, processOf, type Finding } from '../data-checker.ts';
import type { Logs } from './logs.ts';
import type { MessageTable } from './message-table.ts';
import { POLL, SEND } from './messages.ts';

/** By partition: the latest access. */
type Positions = Map<number, number>;

interface Client {
  readonly sent: Positions;
  readonly polled: Positions;
  isSubscribed: boolean;
}

export function orderViolations(table: MessageTable, logs: Logs): readonly Finding[] {
  const findings: Finding[] = [];
  const clients = new Map<Process, Client>();
  const advance = (positions: Positions, access: number, initial?: Positions): void => {
    const partition = table.partitionOf(access);
    const before = positions.get(partition) ?? initial?.get(partition);
    positions.set(partition, access);
    const finding = before === undefined ? null : compare(table, logs, before, access);
    if (finding !== null) findings.push(finding);
  };
  for (let row = 0; row < table.rowCount; row++) {
    const { process, f } = table.pairAt(row).invocation;
    let client = clients.get(process);
    if (client === undefined)
      clients.set(process, (client = { sent: new Map(), polled: new Map(), isSubscribed: false }));
    if ((f === 'assign' || f === 'subscribe') && !table.hasFailed(row)) reassign(table, row, client);
    if (client.isSubscribed && client.polled.size > 0) client.polled.clear();
    // A consumer whose transaction did not commit resumes from its previous position.
    const polled = table.isOk(row) ? client.polled : new Map<number, number>();
    let consumed: Positions | undefined;
    for (let access = table.startOf(row); access < table.endOf(row); access++) {
      const kind = table.kindOf(access);
      if (kind === SEND) {
        if (!table.hasFailed(row)) advance(client.sent, access);
      } else if (kind !== POLL) advance((consumed ??= new Map<number, number>()), access);
      else if (table.rebalances.get(row)?.includes(table.partitionOf(access)) === true)
        polled.set(table.partitionOf(access), access);
      else advance(polled, access, client.polled);
    }
  }
  return findings;
}

function reassign(table: MessageTable, row: number, client: Client): void {
  const { f, key, value } = table.pairAt(row).invocation;
  if (f === 'subscribe') client.isSubscribed = true;
  else if (table.isOk(row)) client.isSubscribed = false;
  if (key === drainKeys.seek) client.polled.clear();
  // A partition that stays assigned keeps its position.
  const kept = new Set(table.partitionsNamed(value));
  for (const positions of [client.polled, client.sent])
    for (const partition of positions.keys()) if (!kept.has(partition)) positions.delete(partition);
}

/** Compares two successive sends, or two successive receipts, of one client in one partition. */
function compare(table: MessageTable, logs: Logs, before: number, access: number): Finding | null {
  const from = logs.rankOf(before);
  const to = logs.rankOf(access);
  const isSend = table.kindOf(access) === SEND;
  if (from < 0 || to < 0 || to === from + 1 || (isSend && to > from)) return null;
  const pair = table.pairOf(access);
  const message = table.messageOf(access);
  const steps = `${processOf(pair)} ${isSend ? 'sent' : 'polled'} ${table.textOf(table.messageOf(before))} and then ${table.textOf(message)}`;
  const why =
    to > from
      ? `and skipped ${count(to - from - 1, 'message')} between them`
      : 'which does not come after it in the log';
  const kind = to > from ? 'poll-skip' : `nonmonotonic-${isSend ? 'send' : 'poll'}`;
  const reason = `partition ${table.keyOf(message)}: ${steps}, ${why}`;
  return table.pairOf(before) === pair
    ? findingOf(`int-${kind}`, reason, pair)
    : findingOf(kind, reason, pair, table.pairOf(before));
}
