/** Finds transactions that were visible without a commit or before it, and commits of fenced producers. */

import { findingOf, indexOf, processOf, type Finding } from '../data-checker.ts';
import { cycleFinding } from '../orders.ts';
import { precedence, type Because } from '../precedence.ts';
import type { MessageTable } from './message-table.ts';
import { SEND } from './messages.ts';

/** The row that sent what this access has received; -1 for a send. */
const sourceOf = (table: MessageTable, access: number): number =>
  table.kindOf(access) === SEND ? -1 : table.senderOf(table.messageOf(access));

/** Polls of uncommitted messages: those of a failed transaction (G1a), or of the poller's own transaction. */
export function uncommittedReads(table: MessageTable): readonly Finding[] {
  const findings: Finding[] = [];
  for (let access = 0; access < table.accessCount; access++) {
    const row = table.rowOf(access);
    const source = sourceOf(table, access);
    if (source < 0 || (source !== row && !(table.hasFailed(source) && table.isOk(row)))) continue;
    const message = table.messageOf(access);
    const [pair, sender] = [table.pairAt(row), table.pairAt(source)];
    const polled = `${processOf(pair)} polled ${table.textOf(message)} from partition ${table.keyOf(message)}`;
    const failure =
      sender.invocation.f === 'txn' ? 'had sent it in a transaction that was aborted' : 'had failed to send it';
    findings.push(
      source === row
        ? findingOf('precommitted-read', `${polled}, which the same transaction had sent and not committed yet`, pair)
        : findingOf('G1a', `${polled}, though ${processOf(sender)} ${failure}`, pair, sender),
    );
  }
  return findings;
}

export const fencedCommits = (table: MessageTable): readonly Finding[] =>
  table.fencedRows
    .filter((row) => table.isOk(row))
    .map((row) => {
      const reason = `${processOf(table.pairAt(row))} committed a transaction, though a newer producer had taken over its transactional id`;
      return findingOf('fenced-commit', reason, table.pairAt(row));
    });

/**
 * Transactions that polled each other's messages in a cycle, or polled from a transaction that was invoked later (G1c,
 * with real time).
 */
export function cycles(table: MessageTable): readonly Finding[] {
  const rows = rowsWithCycle(table).toSorted((a, b) => a - b);
  const nodes = new Map(rows.map((row, node) => [row, node]));
  const order = precedence(rows.map((row) => table.pairAt(row)));
  order.realTime();
  const wasPolled: Because = (from, to) => `${processOf(to)} polled what ${processOf(from)} had sent`;
  for (const [row, node] of nodes)
    for (let access = table.startOf(row); access < table.endOf(row); access++) {
      const from = nodes.get(sourceOf(table, access));
      if (from !== undefined && from !== node) order.before(from, node, wasPolled);
    }
  const cycle = order.cycle();
  return cycle === null ? [] : [cycleFinding('G1c', cycle)];
}

const UNVISITED = 0;
const ON_PATH = 1;
const DONE = 2;

/**
 * Some rows among which there is a cycle; none if the history has none. This search needs no edges for real time: that is
 * an interval order, so any cycle can be shortened to at most one such edge. It remains to find a transaction that depends,
 * through polls alone, on itself or on one that was invoked after it had completed.
 */
function rowsWithCycle(table: MessageTable): readonly number[] {
  const states = new Uint8Array(table.rowCount);
  /** By row: its next access to follow, the last row that it depends on, and the sender through which it does. */
  const cursors = new Int32Array(table.rowCount);
  const latest = new Int32Array(table.rowCount);
  const through = new Int32Array(table.rowCount).fill(-1);
  const path: number[] = [];
  const enter = (row: number): void => {
    states[row] = ON_PATH;
    cursors[row] = table.startOf(row);
    latest[row] = row;
    path.push(row);
  };
  for (let root = 0; root < table.rowCount; root++) {
    if (states[root] === UNVISITED && !table.hasFailed(root)) enter(root);
    while (path.length > 0) {
      const row = path[path.length - 1] as number;
      const access = cursors[row] as number;
      if (access === table.endOf(row)) {
        states[row] = DONE;
        path.pop();
        continue;
      }
      const source = sourceOf(table, access);
      const isDependency = source >= 0 && source !== row && !table.hasFailed(source);
      if (isDependency && states[source] === ON_PATH) return path.slice(path.indexOf(source));
      if (isDependency && states[source] === UNVISITED) {
        enter(source);
        continue;
      }
      cursors[row] = access + 1;
      const last = isDependency ? (latest[source] as number) : -1;
      if (last <= (latest[row] as number)) continue;
      latest[row] = last;
      through[row] = source;
      if (indexOf(table.pairAt(last)) > (table.pairAt(row).completion?.index ?? Infinity))
        return chainFrom(row, through);
    }
  }
  return [];
}

function chainFrom(first: number, next: Int32Array): readonly number[] {
  const chain: number[] = [];
  for (let row = first; row >= 0; row = next[row] as number) chain.push(row);
  return chain;
}
