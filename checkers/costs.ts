/**
 * Checkers that measure a run's cost in messages and latency. Maelstrom's challenges are graded by these figures. They
 * never fail.
 */

import { isList, type Json } from '../src/core/json.ts';
import type { Pair } from '../src/history/pairs.ts';
import { count, duration, number } from '../src/history/format.ts';
import { idOf, isOk, type Id } from './data/data-checker.ts';
import { readsCompact, type Checker, type Verdict } from './verdict.ts';
import { callsOf, type CompactHistory } from '../src/history/compact-history.ts';
import { outcomes } from '../src/history/columns.ts';

export interface Traffic {
  /** The messages that nodes and services sent each other in the whole run, delivered or not. */
  readonly messages: number;
  /** Later operations are final reads, which repeat until nodes agree. Counting them would flatter a slow system. */
  readonly timeLimitS: number;
}

export interface MessagesVerdict extends Verdict {
  readonly messages: number;
  readonly operations: number;
  /** Null without operations. */
  readonly perOperation: number | null;
}

export function messageCount({ messages, timeLimitS }: Traffic): Checker<MessagesVerdict> {
  return {
    name: 'messages',
    description: 'counts the messages between nodes per operation, if Clew delivers them',
    check: readsCompact((history) => {
      const operations = history.callColumns().invokedAt.reduce((sum, ns) => sum + Number(ns <= timeLimitS * 1e9), 0);
      return { valid: true, messages, operations, perOperation: operations === 0 ? null : messages / operations };
    }),
    summary: ({ operations, perOperation }) =>
      perOperation === null
        ? `Nodes sent each other ${count(messages, 'message')}.`
        : `${perOperation.toFixed(2)} messages per operation: ${number(messages)} between nodes for ${count(operations, 'operation')}.`,
  };
}

/** In ms. */
export interface Quantiles {
  readonly median: number;
  readonly p95: number;
  readonly p99: number;
  readonly max: number;
}

export interface LatenciesVerdict extends Verdict {
  /** Response times of `ok` operations; null if there are none. */
  readonly answers: Quantiles | null;
  /** For the elements of a set, see `stableLatencies`; null if there are none. */
  readonly stable: Quantiles | null;
}

export function latencies(): Checker<LatenciesVerdict> {
  return {
    name: 'latencies',
    description: 'measures response times, and the time until every read contains a new element of a set',
    check: readsCompact((history) => {
      const { invokedAt, completedAt, outcome } = history.callColumns();
      const answers = completedAt
        .map((ns, row) => ns - (invokedAt[row] as number))
        .filter((_, row) => outcome[row] === outcomes.ok);
      return { valid: true, answers: quantilesOf(answers), stable: quantilesOf(stableLatencies(history)) };
    }),
    summary({ answers, stable }) {
      if (answers === null) return 'No operation was ok.';
      const spread = stable === null ? '' : `Stable latency, until every read has an element: ${toText(stable)}. `;
      return `${spread}Response time: ${toText(answers)}.`;
    },
  };
}

const endOf = ({ completion }: Pair): number => completion?.time ?? Infinity;

function quantilesOf(ns: ArrayLike<number>): Quantiles | null {
  if (ns.length === 0) return null;
  const sorted = Float64Array.from(ns).sort();
  const at = (share: number): number => (sorted[Math.min(ns.length - 1, Math.floor(share * ns.length))] ?? 0) / 1e6;
  return { median: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1) };
}

const toText = ({ median, p95, max }: Quantiles): string =>
  `median ${duration(median * 1e6)}, 95 % within ${duration(p95 * 1e6)}, at most ${duration(max * 1e6)}`;

const isAdd = (f: string): boolean => f === 'add' || f === 'broadcast';

const elementsIn = ({ completion }: Pair): readonly Json[] => {
  const value = completion?.value ?? null;
  return isList(value) ? value : [];
};

/**
 * For each element of the last read: the ns from the first completion that reveals it to the invocation of the last
 * read that lacks it, or 0 (`:stable-latencies` of `jepsen.checker/set-full`). The history must have only one set.
 */
function stableLatencies(history: CompactHistory): readonly number[] {
  if (!history.callColumns().names.some(isAdd)) return [];
  const known = new Map<Id, number>();
  for (const pair of callsOf(history)) {
    const { f, value } = pair.invocation;
    if (isAdd(f)) known.set(idOf(value), isOk(pair) ? endOf(pair) : Infinity);
  }
  const lastLacked = new Map<Id, number>();
  // Going backward, an element is tracked only while every later read contains it.
  let stable: ReadonlySet<Id> | null = null;
  let left: Set<Id> | null = null;
  for (let row = history.callCount - 1; row >= 0; row--) {
    const read = history.call(row);
    if (read.invocation.f !== 'read' || !isOk(read)) continue;
    const seen = new Set(
      elementsIn(read)
        .map(idOf)
        .filter((id) => known.has(id)),
    );
    for (const id of seen) known.set(id, Math.min(known.get(id) ?? Infinity, endOf(read)));
    stable ??= seen;
    left ??= new Set(seen);
    for (const id of left) if (!seen.has(id) && left.delete(id)) lastLacked.set(id, read.invocation.time);
  }
  return Array.from(stable ?? [], (id) => Math.max(0, (lastLacked.get(id) ?? 0) - (known.get(id) ?? 0)));
}
