/**
 * Reads schedules in the notation of textbooks and papers: `r1[x] w2[x] c2 a1`. The number names the transaction, and
 * the steps happened in the order in which they are written.
 *
 * | step | |
 * |---|---|
 * | `r1[x=40]`, `W2(x, 55)` | a read or a write with its value |
 * | `r1[x]`, `w2[x]` | without a value, a read returns the latest write that was not aborted by then |
 * | `w1(x1) r2(x1) r2(y0)` | Adya's notation: the digits name the transaction that wrote the version, 0 the initial one |
 * | `r1[P]`, `w2[y in P]` | a read of all rows that satisfy a predicate, and a write that makes a row satisfy it |
 * | `d2[x]` | a delete |
 * | `b1`, `c1`, `a1` | begin (optional), commit, abort |
 */

import type { Json } from '../operation.ts';
import { FAIL, INVOKE, OK } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { exactInteger } from './json-text.ts';
import { problemAt, quoted } from './problem.ts';
import { after, type ScanOptions, type Scanner } from './scanner.ts';
import { initialValueOf } from './session-table.ts';
import { historyLimits } from '../limits.ts';

const access = String.raw`([rwd])c?_?(\d{1,9})\s*[[(]([^\])\n]+)[\])]`;
const ending = String.raw`([bca])_?(\d{1,9})\b`;
/** Separators, comments, and the schedule's name (`H1:`, `S =`). */
const filler = String.raw`(?:[\s,;.…→]|->|(?:#|//|--).*|\b[HS]\w{0,9}\s*[:=])`;
const start = new RegExp(`^${filler}*(?:${ending}[\\s,;]*)*${access}`, 'iu');

/** Papers set the numbers as subscripts. */
const withDigits = (text: string): string => text.replaceAll(/[₀-₉]/g, (digit) => digit.normalize('NFKC'));

export const isSchedule = (head: string): boolean => start.test(withDigits(head.slice(0, 2000)));

interface Step {
  readonly kind: string;
  readonly transaction: number;
  readonly line: number;
  readonly item: string;
  /** Undefined if the schedule does not give it. */
  readonly value: Json | undefined;
  /** For `w2[y in P]`. */
  readonly predicate?: string;
}

export function textbook(historyBuilder: HistoryBuilder, { source, note }: ScanOptions, init: Json = null): Scanner {
  return {
    record: { name: 'a schedule', bytesMax: historyLimits.rowBytes },
    scan(bytes, from, to, last) {
      if (!last) return from;
      const steps = parse(withDigits(bytes.toString('utf8', from, to)), source);
      const versioned = withVersions(steps, init);
      if (versioned === null && steps.some(({ kind, value }) => kind === 'r' && value === undefined))
        note(`${source}: a read without a value was treated as a read of the latest write before it.`);
      take(historyBuilder, versioned ?? steps, init);
      return to;
    },
    place: () => ({ line: 1, column: 1 }),
  };
}

function parse(text: string, source: string): readonly Step[] {
  const token = new RegExp(`${access}|${ending}|${filler}`, 'iuy');
  const steps: Step[] = [];
  const ended = new Set<number>();
  let place = { line: 1, column: 1 };
  for (let at = 0; at < text.length; at = token.lastIndex) {
    const refuse = (expected: string): Error =>
      problemAt(source, place.line, place.column, { expected, found: quoted(text.slice(at, at + 20)) });
    const found = token.exec(text);
    if (found === null) throw refuse('a step such as r1[x], w2[x=5], c1 or a2');
    const [whole, f, by, inside = '', end, of] = found;
    const kind = (f ?? end)?.toLowerCase();
    if (kind !== undefined) {
      const transaction = Number(by ?? of);
      if (ended.has(transaction)) throw refuse(`no step of transaction ${transaction} after its end`);
      if (kind === 'c' || kind === 'a') ended.add(transaction);
      const what = f === undefined ? { item: '', value: undefined } : itemOf(inside.trim());
      if (what === null) throw refuse('an item with an optional value, such as x or x=5');
      const step = { kind, transaction, line: place.line, ...what };
      steps.push(kind === 'd' ? { ...step, kind: 'w', value: null } : step);
    }
    place = after(place, whole);
  }
  return steps;
}

function itemOf(text: string): Pick<Step, 'item' | 'value' | 'predicate'> | null {
  const [, row, predicate] = /^(?:insert\s+)?(\S+)\s+(?:in|to|into)\s+(\S+)$/i.exec(text) ?? [];
  if (row !== undefined && predicate !== undefined) return { item: row, value: predicate, predicate };
  const [, item, value] = /^([\p{L}\d_.']+)(?:\s*(?::?=|[,:])\s*(-?[\p{L}\d_.]+))?$/u.exec(text) ?? [];
  if (item === undefined) return null;
  if (value === undefined) return { item, value };
  if (/^-?\d+$/.test(value)) return { item, value: exactInteger(value) };
  return { item, value: /^(?:null|nil)$/i.test(value) ? null : Number.isNaN(Number(value)) ? value : Number(value) };
}

/** The steps with versions as their values, if every write names its own transaction as in `w1(x1)`. Otherwise null. */
function withVersions(steps: readonly Step[], init: Json): readonly Step[] | null {
  const versionOf = ({ item }: Step) => /^(\p{L}+)_?(\d+|init)(?:\.\d+)?$/u.exec(item);
  const accesses = steps.filter(({ item }) => item !== '');
  const writes = accesses.filter(({ kind }) => kind === 'w');
  if (writes.length === 0 || accesses.some((step) => versionOf(step) === null)) return null;
  if (writes.some((step) => Number(versionOf(step)?.[2]) !== step.transaction)) return null;
  const written = new Set(writes.map(({ item }) => item));
  return steps.map((step) => {
    const [, item, writer] = versionOf(step) ?? [];
    if (item === undefined) return step;
    const isInitial = !written.has(step.item) && (writer === '0' || writer === 'init');
    return { ...step, item, value: isInitial ? initialValueOf(init, item) : step.item };
  });
}

/** The micro-operations of each transaction, and the values that were read before any write. */
function execute(steps: readonly Step[], init: Json) {
  const predicates = new Set(steps.map(({ predicate }) => predicate));
  const given = steps.map(({ item }) => [item, initialValueOf(init, item)] as const);
  const initial = new Map(given.filter(([item, value]) => item !== '' && value !== null));
  const written = new Set<string>();
  for (const { kind, item, value } of steps) {
    if (kind === 'w') written.add(item);
    else if (kind === 'r' && value !== undefined && !written.has(item) && !initial.has(item)) initial.set(item, value);
  }
  // A row that is deleted before anything creates it was there at first.
  for (const [item, own] of Map.groupBy(steps, (step) => step.item)) {
    const isDelete = ({ kind, value }: Step): boolean => kind === 'w' && value === null;
    const wasThere = own.some(isDelete) && own.slice(0, 1).some((first) => first.kind === 'r' || isDelete(first));
    if (wasThere && !initial.has(item)) initial.set(item, `${item}0`);
  }
  const micros = new Map<number, Json[][]>();
  const writes = new Map<string, { readonly transaction: number; readonly value: Json }[]>();
  const aborted = new Set<number>();
  const latest = (item: string): Json => {
    const write = writes.get(item)?.findLast(({ transaction }) => !aborted.has(transaction));
    return write === undefined ? (initial.get(item) ?? null) : write.value;
  };
  for (const { kind, transaction, item, value } of steps) {
    const own = micros.get(transaction) ?? [];
    micros.set(transaction, own);
    if (kind === 'a') aborted.add(transaction);
    else if (kind === 'w') {
      const earlier = writes.get(item) ?? [];
      writes.set(item, earlier);
      const again = own.filter(([f, key]) => f === 'w' && key === item).length;
      const version = value === undefined ? `${item}${transaction}${again === 0 ? '' : `.${again + 1}`}` : value;
      earlier.push({ transaction, value: version });
      own.push(['w', item, version]);
    } else if (kind === 'r' && predicates.has(item)) {
      const rows = [...writes.keys()].filter((key) => latest(key) === item).map((key) => [key, item] as const);
      own.push(['rp', ['=', item], Object.fromEntries(rows)]);
    } else if (kind === 'r') own.push(['r', item, value === undefined ? latest(item) : value]);
  }
  return { micros, initial: [...initial].filter(([, value]) => value !== null) };
}

function take(historyBuilder: HistoryBuilder, steps: readonly Step[], init: Json): void {
  const { micros, initial } = execute(steps, init);
  if (initial.length > 0) historyBuilder.init = Object.fromEntries(initial);
  const txn = historyBuilder.builder.name('txn');
  // Exercises on serializability leave out the commits.
  const hasCommits = steps.some(({ kind }) => kind === 'c');
  const lastOf = new Map(steps.map((step) => [step.transaction, step]));
  const begun = new Set<number>();
  for (const step of steps) {
    const { kind, transaction, line } = step;
    const own = micros.get(transaction) ?? [];
    if (own.length === 0) continue;
    historyBuilder.order.line = line;
    const add = (type: number): void => {
      const value =
        type === OK ? own : own.map(([f = null, key = null, held]) => [f, key, f === 'w' ? (held ?? null) : null]);
      historyBuilder.client(transaction, type, txn, -1, historyBuilder.value(value, type), NaN, -1, undefined);
    };
    if (!begun.has(transaction)) add(INVOKE);
    begun.add(transaction);
    if (kind === 'a') add(FAIL);
    else if (kind === 'c' || (!hasCommits && lastOf.get(transaction) === step)) add(OK);
  }
}
