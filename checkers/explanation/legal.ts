/**
 * Computes the values that a read could have returned without violating the model. It uses the read's entire causal
 * past in the full history, not just the few operations that show the violation.
 *
 * For causal consistency (CC), the legal values are: the preceding writes of the key that no other preceding write
 * overwrote; the initial value, if no write precedes the read; and concurrent writes (Bouajjani, Enea, Guerraoui,
 * Hamza, POPL 2017, definition 1). The read's actual rf edge, and everything that follows from it, is ignored. A
 * concurrent write counts only if it did not fail and was invoked before the read completed, since the read can't have
 * seen any other.
 *
 * For the other models, a value is legal if the model holds for the union of the read's causal past, the write's causal
 * past, and the operations that show the violation.
 */

import { canonical, formatValue } from '../../src/core/json.ts';
import { columnsOf } from '../../src/history/columns-builder.ts';
import { outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import { historyOf } from '../../src/history/history-of.ts';
import type { Json, Operation } from '../../src/history/operation.ts';
import { accessCalls } from '../dependencies/accesses.ts';
import type { ConsistencyModel } from '../dependencies/patterns.ts';
import { keyName, type Relations, poNext } from '../dependencies/relations.ts';
import { keyText } from '../models/micro-operations.ts';
import { decideModel, type Question } from './decide.ts';
import { paceMeter, type Deadline } from '../budget.ts';
import { accessesOfRow } from './sub-history.ts';
import { initOfKey, type Init } from '../models/init.ts';
import { earliestStarts, precedes } from '../../src/history/ties.ts';

export interface Legal {
  /** The formatted values, the most recent first. The value that was actually returned is excluded. */
  readonly values: readonly string[];
  /** How many more there are; null if not all candidates were examined. */
  readonly others: number | null;
}

/** How many values are listed. */
const shownMax = 8;
/** How many candidates are tried if each needs a check of the model. */
const triedMax = 16;

/** These hold only where CC does. */
const strongerThanCC: readonly ConsistencyModel[] = ['CC', 'CCv', 'CM', 'sequential', 'causal'];

/** A write that the read might have returned. `node` is -1 for a write of unknown outcome that was never read. */
interface Candidate {
  readonly row: number;
  readonly node: number;
  readonly value: Json;
}

/**
 * The legal values of the read `row`. Null if it is not a read, if writes are ambiguous, if the model is violated even
 * without the read, or if time ran out. `shows` holds the rows that show the violation.
 */
export function legalValues(
  question: Question,
  relations: Relations,
  row: number,
  shows: readonly number[],
  init: Init,
  time: Deadline,
): Legal | null {
  const { columns, nodeOf, start, ambiguity } = relations;
  const node = nodeOf[row] ?? -1;
  const name = columns.names[columns.f[row] as number] ?? '';
  if (node < 0 || ambiguity !== null || accessCalls.of(name) !== 'read') return null;
  const read = start[node] as number;
  const past = pastOf(relations, [node], { read });
  const { writes, isWhole } = candidatesOf(relations, row, read, past);
  const returned = canonical(columns.values[columns.output[row] as number] ?? null);
  const isInitialLegal = !writes.some((write) => write.node >= 0 && past.has(write.node));
  const inCC = strongerThanCC.includes(question.model);
  const allowed = inCC ? causallyLegal(relations, node, read, past, writes) : writes;
  const initial = initOfKey(init, columns.keys[columns.key[row] as number] ?? null);
  const candidates = [...allowed, ...(inCC && !isInitialLegal ? [] : [{ row: -1, node: -1, value: initial }])];
  const values = new Map<string, Candidate>();
  for (const candidate of candidates) {
    const text = canonical(candidate.value);
    if (text !== returned && !values.has(text)) values.set(text, candidate);
  }
  const distinct = [...values.values()];
  if (question.model === 'CC') return listed(distinct, distinct.length, isWhole);
  const tried = tryEach(question, relations, row, past, shows, distinct, init, time);
  return tried === null ? null : listed(tried.legal, tried.legal.length, isWhole && tried.isWhole);
}

function listed(legal: readonly Candidate[], count: number, isWhole: boolean): Legal {
  const values = legal.slice(0, shownMax).map(({ value }) => formatValue(value));
  return { values, others: isWhole ? count - values.length : null };
}

/**
 * The writes of the read's key that precede it or were invoked before it completed, the latest first. Only an
 * operation's last write of the key counts.
 */
function candidatesOf(
  relations: Relations,
  row: number,
  read: number,
  past: Past,
): { readonly writes: readonly Candidate[]; readonly isWhole: boolean } {
  const { columns, accesses, key, isWrite, node, nodeOf, row: rowOf } = relations;
  const { completed, outcome, count } = columns;
  const starts = earliestStarts(columns);
  const end = completed[row] as number;
  const name = keyName(relations, read);
  const byRow = new Map<number, Candidate>();
  for (let access = 0; access < accesses; access++) {
    if (isWrite[access] === 0 || key[access] !== key[read]) continue;
    const writer = node[access] as number;
    const written = rowOf[writer] as number;
    if (written === row || (precedes(columns, row, written) && !past.has(writer))) continue;
    byRow.set(written, { row: written, node: writer, value: lastWritten(columns, written, name) });
  }
  let isWhole = true;
  for (let each = 0; each < count && (starts[each] as number) <= end; each++) {
    if (outcome[each] !== outcomes.info || precedes(columns, row, each) || (nodeOf[each] as number) >= 0) continue;
    for (const [f, named, value] of accessesOfRow(columns, each)) {
      if (keyText(named) !== (name ?? '')) continue;
      // The reads of such an operation would have to be valid too.
      if (f === 'r') isWhole = false;
      else byRow.set(each, { row: each, node: -1, value });
    }
  }
  return { writes: [...byRow.values()].sort((a, b) => b.row - a.row), isWhole };
}

/** The last value that an operation wrote to a key. */
function lastWritten(columns: HistoryColumns, row: number, key: string | null): Json {
  const write = accessesOfRow(columns, row).findLast(([f, itsKey]) => f === 'w' && keyText(itsKey) === (key ?? ''));
  return write?.[2] ?? null;
}

/** The candidates that CC allows, starting with those that precede the read. */
function causallyLegal(
  relations: Relations,
  node: number,
  read: number,
  past: Past,
  writes: readonly Candidate[],
): readonly Candidate[] {
  const { session } = relations;
  const before = writes.filter((write) => write.node >= 0 && past.has(write.node));
  const last = new Map<number, Candidate>();
  for (const write of before) {
    const who = session[write.node] as number;
    if (write.node > (last.get(who)?.node ?? -1)) last.set(who, write);
  }
  const overwritten = pastOf(
    relations,
    Array.from(last.values(), (write) => write.node),
    { read },
  );
  const future = futureOf(relations, node);
  const concurrent = writes.filter((write) => write.node < 0 || !(past.has(write.node) || future.has(write.node)));
  return [...before.filter((write) => !overwritten.has(write.node)), ...concurrent];
}

/** The candidates with which the model holds; null if it is violated even without the read. */
function tryEach(
  question: Question,
  relations: Relations,
  row: number,
  past: Past,
  shows: readonly number[],
  candidates: readonly Candidate[],
  init: Init,
  { deadline, now }: Deadline,
): { readonly legal: readonly Candidate[]; readonly isWhole: boolean } | null {
  const { columns, nodeOf, start } = relations;
  const read = start[nodeOf[row] as number] as number;
  const pace = paceMeter(now);
  /** Undefined where there is no time. */
  const holds = (rows: ReadonlySet<number>, value: Json): boolean | undefined => {
    if (now() + pace.estimate(rows.size) >= deadline) return undefined;
    return pace.measured(rows.size, () => {
      const changed = withAnswer(columns, rows, row, value);
      const valid = decideModel(question, columnsOf(changed), init, { deadline, now })?.verdict.valid;
      return valid === 'unknown' ? undefined : valid === true;
    });
  };
  const base = new Set([...past.rows(), ...shows]);
  base.delete(row);
  if (holds(base, null) !== true) return null;
  base.add(row);
  const legal: Candidate[] = [];
  for (const [i, candidate] of candidates.entries()) {
    const answer = i < triedMax ? holds(withPastOf(candidate), candidate.value) : undefined;
    if (answer === undefined) return i === 0 ? null : { legal, isWhole: false };
    if (answer) legal.push(candidate);
  }
  return { legal, isWhole: true };

  function withPastOf({ row: written, node }: Candidate): ReadonlySet<number> {
    if (written < 0) return base;
    const last = node >= 0 ? node : lastOfProcess(relations, written);
    const rows = last < 0 ? [] : pastOf(relations, [last], { read }, true).rows();
    return new Set([...base, ...rows, written]);
  }
}

/** The last node of the process of `row` before it, or -1. */
function lastOfProcess({ columns, nodeOf }: Relations, row: number): number {
  for (let before = row - 1; before >= 0; before--) {
    const isOwn = columns.process[before] === columns.process[row] && columns.outcome[before] !== outcomes.info;
    if (isOwn && (nodeOf[before] as number) >= 0) return nodeOf[before] as number;
  }
  return -1;
}

/** The operations of `rows`, as if the read `row` had returned `value`. */
function withAnswer(
  columns: HistoryColumns,
  rows: ReadonlySet<number>,
  row: number,
  value: Json,
): readonly Operation[] {
  const inOrder = [...rows].sort((a, b) => a - b);
  const history = historyOf(columns, inOrder);
  const index = rows.has(row) ? completionIndex(columns, inOrder, row) : -1;
  return history.map((operation) => (operation.index === index ? { ...operation, value } : operation));
}

/** Where in `historyOf(columns, rows)` the operation `row` completes. */
function completionIndex({ invoked, completed }: HistoryColumns, rows: readonly number[], row: number): number {
  const end = completed[row] as number;
  let index = 0;
  for (const each of rows) {
    if ((invoked[each] as number) < end) index++;
    if ((completed[each] as number) < end) index++;
  }
  return index;
}

// The causal past and future of an operation in po + rf, represented as a prefix or suffix of each session.

/** A downward-closed set of nodes: in each session, the nodes below `end`. */
interface Past {
  /** By session: the first node that does not belong to it. */
  readonly end: Int32Array;
  has(node: number): boolean;
  rows(): readonly number[];
}

/** A read whose rf edge is ignored. */
interface Unanswered {
  /** Access. */
  readonly read: number;
}

/** All predecessors of `nodes`, and with `inclusive` the nodes themselves. */
function pastOf(relations: Relations, nodes: Iterable<number>, { read }: Unanswered, inclusive = false): Past {
  const { sessions, first, session, parent, start, isWrite, from, node, row } = relations;
  const end = first.slice(0, sessions);
  /** Nodes whose session prefix still has to be added. */
  const open: number[] = [];
  const addUpTo = (last: number): void => {
    if (last >= 0 && last >= (end[session[last] as number] as number)) open.push(last);
  };
  const addReturned = (reader: number): void => {
    for (let access = start[reader] as number; access < (start[reader + 1] as number); access++) {
      const writer = from[access] as number;
      if (isWrite[access] === 0 && writer >= 0 && access !== read && node[writer] !== reader)
        addUpTo(node[writer] as number);
    }
  };
  const addBefore = (n: number): void => {
    const isFirst = n === first[session[n] as number];
    addUpTo(isFirst ? (parent[session[n] as number] as number) : n - 1);
  };
  for (const each of nodes) {
    if (inclusive) addUpTo(each);
    else {
      addReturned(each);
      addBefore(each);
    }
  }
  for (let last = open.pop(); last !== undefined; last = open.pop()) {
    const who = session[last] as number;
    const low = end[who] as number;
    if (last < low) continue;
    end[who] = last + 1;
    if (low === first[who]) addUpTo(parent[who] as number);
    for (let n = low; n <= last; n++) addReturned(n);
  }
  return {
    end,
    has: (n) => n < (end[session[n] as number] as number),
    rows() {
      const rows: number[] = [];
      for (let who = 0; who < sessions; who++) {
        for (let n = first[who] as number; n < (end[who] as number); n++) rows.push(row[n] as number);
      }
      return rows;
    },
  };
}

/**
 * The causal future of `node`. `begin` holds, by session, the first node that follows it, or the end of the session.
 */
function futureOf(relations: Relations, node: number): { has(node: number): boolean } {
  const { sessions, first, session, messageStart, messages } = relations;
  const begin = Int32Array.from({ length: sessions }, (_, who) => first[who + 1] as number);
  const open: number[] = [];
  const addFrom = (next: number): void => {
    if (next >= 0 && next < (begin[session[next] as number] as number)) open.push(next);
  };
  const addMessages = (n: number): void => {
    for (let m = messageStart[n] as number; m < (messageStart[n + 1] as number); m++) addFrom(messages[m] as number);
  };
  addMessages(node);
  addFrom(poNext(relations, node));
  for (let low = open.pop(); low !== undefined; low = open.pop()) {
    const who = session[low] as number;
    const high = begin[who] as number;
    if (low >= high) continue;
    begin[who] = low;
    for (let n = low; n < high; n++) addMessages(n);
  }
  return { has: (n) => n >= (begin[session[n] as number] as number) };
}
