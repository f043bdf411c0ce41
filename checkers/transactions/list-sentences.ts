/** The sentences that explain a violation among list-append transactions. */

import { formatValue, listOf } from '../../src/core/json.ts';
import { outcomes } from '../../src/history/columns.ts';
import { listTransaction } from '../../src/history/list-columns.ts';
import type { Json } from '../../src/history/operation.ts';
import { describeKey, describeList, describeLists } from '../dependencies/describe.ts';
import { anomalyKinds, type CycleStep } from './levels.ts';
import type { ListGraph } from './list-graph.ts';
import type { Breach } from './list-levels.ts';
import { proofOf, type Proof } from './list-proofs.ts';

export const who = ({ columns }: ListGraph, row: number): string => `process ${columns.process[row] ?? '?'}`;
const isOk = ({ columns }: ListGraph, row: number): boolean => columns.outcome[row] === outcomes.ok;
export const nameOf = ({ lists }: ListGraph, key: number): string => describeKey(lists.keys[key] ?? null);

/**
 * The graph of a shrunk history has shortened lists. Messages quote the reads of the full history, which really
 * happened.
 */
export interface Quoted extends ListGraph {
  /** `pieces[m]` is the micro-operation of the full history that corresponds to `m` of this one. */
  readonly whole?: { readonly graph: ListGraph; readonly pieces: readonly number[] };
}

/** A micro-operation as it appears in the full history. */
export function microOf(quoted: Quoted, m: number): Json {
  const { graph, pieces } = quoted.whole ?? { graph: quoted };
  const at = pieces?.[m] ?? m;
  const row = graph.rowOf[at] as number;
  return listOf(listTransaction(graph.lists, row, isOk(graph, row)))[at - (graph.lists.start[row] as number)] ?? null;
}

export function describeTransaction(graph: Quoted, row: number): string {
  const [from, to] = [graph.lists.start[row] as number, graph.lists.start[row + 1] as number];
  return describeLists(Array.from({ length: to - from }, (_, i) => microOf(graph, from + i)));
}

/** Negative numbers below -1 stand for elements that are no small integers. */
const formatElement = ({ lists }: ListGraph, element: number): string =>
  formatValue((element < -1 ? lists.texts[-2 - element] : element) ?? null);

const elementOf = (graph: ListGraph, append: number): string =>
  formatElement(graph, graph.lists.element[append] as number);

const readOf = (graph: Quoted, key: number, read: number): string =>
  `${nameOf(graph, key)} = ${describeList(listOf(listOf(microOf(graph, read))[2] ?? null))}`;

/** The anomalies that have a common name if they involve only two transactions. */
const skews: Readonly<Record<string, string>> = { 'G-single': 'read skew', 'G2-item': 'write skew' };

export function headlineOf(graph: Quoted, breach: Breach): string {
  const kind = anomalyKinds.find(({ name }) => breach.name === name || breach.name.startsWith(`${name}-`));
  const description = kind?.description ?? breach.name;
  if (breach.kind === 'reads') {
    const { rows, key, element } = breach.finding;
    const sentence = element === -1 ? null : describeRead(graph, breach.name, rows, formatElement(graph, element));
    if (sentence !== null) return sentence;
    const what =
      element === -1 ? nameOf(graph, key) : `${nameOf(graph, key)}, element ${formatElement(graph, element)}`;
    return `${[...new Set(rows.map((row) => who(graph, row)))].join(' and ')}: ${description} (${what})`;
  }
  const sentence =
    describeStaleRead(graph, breach.steps) ??
    describeOvertakenAppend(graph, breach.steps) ??
    describeSkew(graph, breach.steps, skews[kind?.name ?? '']) ??
    describeMissedAppend(graph, breach.steps) ??
    describePartialWrite(graph, breach.steps);
  if (sentence !== null) return sentence;
  const count = new Set(breach.steps.map(({ from }) => from)).size;
  const what = kind?.name === 'G0' ? 'the order of their appends' : 'what they read';
  return `no order of ${count} transactions explains ${what}${includedOrder(breach.name)}: ${description}`;
}

function includedOrder(anomaly: string): string {
  if (anomaly.endsWith('-process')) return ', the order of each client included';
  return anomaly.endsWith('-realtime') ? ', the order of time included' : '';
}

/** Describes an anomaly between exactly two transactions; null for others. */
function describeRead(graph: Quoted, name: string, rows: readonly number[], element: string): string | null {
  const [one, other, ...more] = rows;
  if (one === undefined || other === undefined || more.length > 0) return null;
  const text = (row: number): string => `${who(graph, row)} ${describeTransaction(graph, row)}`;
  if (name === 'lost-update')
    return `${text(one)}, though ${who(graph, other)} had appended ${element} in between (lost update)`;
  if (name === 'G1a')
    return `${text(other)}, though the transaction of ${who(graph, one)} that appended ${element} had failed (aborted read)`;
  if (name === 'G1b')
    return `${text(other)}, though the transaction of ${who(graph, one)} went on to append after ${element} (intermediate read)`;
  return null;
}

/** Null unless the cycle is a `skew` between the reads of two transactions. */
function describeSkew(graph: Quoted, steps: readonly CycleStep[], skew: string | undefined): string | null {
  if (steps.length !== 2 || skew === undefined || !steps.every(({ kind }) => kind === 'wr' || kind === 'rw'))
    return null;
  return `${steps.map((step) => describeEdge(graph, step)).join(', and ')} (${skew})`;
}

/** Null unless a transaction misses an append of one that completed before it was invoked. */
function describeStaleRead(graph: Quoted, steps: readonly CycleStep[]): string | null {
  const missed = steps.find(({ kind }) => kind === 'rw');
  const before = steps.find(({ kind }) => kind === 'real-time' || kind === 'session');
  if (steps.length !== 2 || missed === undefined || before === undefined) return null;
  const proof = proofOf(graph, missed);
  if (proof === null) return null;
  const writer = before.kind === 'session' ? 'it had itself' : `${who(graph, missed.to)} had`;
  return `${describeMiss(graph, missed.from, proof)}, which ${writer} appended before that transaction began (stale read)`;
}

/** Null unless reads place an append before that of a transaction which had completed earlier. */
function describeOvertakenAppend(graph: Quoted, steps: readonly CycleStep[]): string | null {
  const written = steps.find(({ kind }) => kind === 'ww');
  const isOrdered = steps.some(({ kind }) => kind === 'real-time' || kind === 'session');
  if (steps.length !== 2 || written === undefined || !isOrdered) return null;
  const proof = proofOf(graph, written);
  if (proof === null) return null;
  const [later, earlier] = [elementOf(graph, proof.first), elementOf(graph, proof.second)];
  const relation = (graph.place[proof.second] as number) < 0 ? 'without' : 'before';
  return `a read of ${nameOf(graph, proof.key)} has ${later} ${relation} ${earlier}, though ${who(graph, written.to)} had appended ${earlier} before the transaction that appended ${later} began`;
}

/** Null unless one read misses an append that a chain of other transactions places before it. */
function describeMissedAppend(graph: Quoted, steps: readonly CycleStep[]): string | null {
  const [missed, ...others] = steps.filter(({ kind }) => !['ww', 'wr', 'session', 'real-time'].includes(kind));
  if (missed?.kind !== 'rw' || others.length > 0 || steps.length < 3) return null;
  const proof = proofOf(graph, missed);
  if (proof === null) return null;
  const seen = steps.find((step) => step.kind === 'wr' && proofOf(graph, step)?.first === proof.second);
  const isEarlier = steps.some(
    ({ kind, from, to }) => (kind === 'session' || kind === 'real-time') && from === seen?.to && to === missed.from,
  );
  const miss = describeMiss(graph, missed.from, proof);
  return seen !== undefined && isEarlier
    ? `${miss}, which an earlier read by ${who(graph, seen.to)} already had`
    : `${miss}, although other transactions show that ${who(graph, missed.to)} had appended it before`;
}

/** Null unless reads have one append of a transaction, and lack another that should precede what they have. */
function describePartialWrite(graph: Quoted, steps: readonly CycleStep[]): string | null {
  if (steps.length !== 2 || !steps.every(({ kind }) => kind === 'ww' || kind === 'wr')) return null;
  const proofs = steps.flatMap((step) => {
    const proof = proofOf(graph, step);
    return proof === null ? [] : [{ ...step, ...proof }];
  });
  const unread = proofs.find(({ kind, second }) => kind === 'ww' && (graph.place[second] as number) < 0);
  const read = proofs.find((proof) => proof !== unread);
  if (unread === undefined || read === undefined) return null;
  return `only part of a transaction of ${who(graph, unread.to)} is visible: a read of ${nameOf(graph, read.key)} has its ${elementOf(graph, read.first)}, but a read of ${nameOf(graph, unread.key)} lacks its ${elementOf(graph, unread.second)} and has ${elementOf(graph, unread.first)} of a later transaction`;
}

const describeMiss = (graph: Quoted, reader: number, { key, first, second }: Proof): string =>
  `${who(graph, reader)} read ${readOf(graph, key, first)}, without ${elementOf(graph, second)}`;

/** Describes one edge. A read alone does not say which transaction precedes the other, so that is added. */
export function formatStep(graph: Quoted, step: CycleStep): string {
  const isOfRead = (step.kind === 'wr' || step.kind === 'rw') && proofOf(graph, step) !== null;
  return `${describeEdge(graph, step)}${isOfRead ? `: ${who(graph, step.from)} comes first` : ''}`;
}

/** What the two transactions of an edge did. */
function describeEdge(graph: Quoted, step: CycleStep): string {
  const { from, to, kind } = step;
  const [a, b] = [who(graph, from), who(graph, to)];
  const text = (row: number): string => describeTransaction(graph, row);
  if (kind === 'session') return `${a} ${text(from)}, and after that it ${text(to)}`;
  if (kind === 'real-time') return `${a} ${text(from)}, and that was complete before ${b} began: it ${text(to)}`;
  const proof = proofOf(graph, step);
  if (proof === null) return `${a} ${text(from)}, before ${b}: it ${text(to)}`;
  const { key, first, second } = proof;
  const name = nameOf(graph, key);
  const element = (append: number): string => elementOf(graph, append);
  switch (kind) {
    case 'wr':
      return `${b} read ${readOf(graph, key, second)}, with ${element(first)}, which ${a} had appended`;
    case 'rw':
      return `${describeMiss(graph, from, proof)}, which ${b} appended`;
    case 'ww':
      if ((graph.place[second] as number) < 0)
        return `a read of ${name} has ${element(first)}, which ${a} appended, but not ${element(second)}, which ${b} appended: ${a} comes first`;
      return `${a} appended ${element(first)} to ${name} before ${b} appended ${element(second)}, as reads show`;
    case 'first':
      return `${a} read ${readOf(graph, key, first)} and appended to it, and so did not see ${element(second)}, which ${b} appended`;
    case 'unread':
      return `${a} appended ${element(first)} to ${name} and ${b} ${element(second)}: no read shows which came first, and neither order is allowed`;
  }
}
