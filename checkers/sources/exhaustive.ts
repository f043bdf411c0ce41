/**
 * Decides a short history of registers directly from the definitions of the models. Unlike the fast checkers, it takes
 * a partial session order, as overlapping calls have. Operations are rows, and a set of them is a bit mask.
 */

import { canonical, listOf } from '../../src/core/json.ts';
import { outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import type { Deadline } from '../budget.ts';
import { accessCalls } from '../dependencies/accesses.ts';
import { operationSentence } from '../dependencies/describe.ts';
import { overlapsOf } from '../dependencies/overlaps.ts';
import { INITIAL } from '../dependencies/relations.ts';
import type { Question } from '../explanation/decide.ts';
import { initOfKey, type Init } from '../models/init.ts';
import { operationReader } from '../models/model.ts';
import type { Verdict } from '../verdict.ts';

const rowsMax = 16;

/** By row: the set of its predecessors. */
type Relation = readonly number[];

interface Execution {
  readonly po: Relation;
  /** By row: the writes of its key that have happened, itself included. */
  readonly writes: Relation;
  /** By read: the write that it returned, or `INITIAL`. */
  readonly sources: ReadonlyMap<number, number>;
}

const bit = (row: number): number => (row < 0 ? 0 : 1 << row);
const has = (set: number | undefined, row: number): boolean => ((set ?? 0) & bit(row)) !== 0;
const union = (...all: [Relation, ...Relation[]]): Relation =>
  all[0].map((_, row) => all.reduce((set, one) => set | (one[row] as number), 0));
const compose = (...all: Relation[]): Relation =>
  all.reduce((a, b) => b.map((set) => a.reduce((sum, before, row) => (has(set, row) ? sum | before : sum), 0)));
const closure = (relation: Relation): Relation =>
  relation.reduce((all, _, via) => all.map((set) => (has(set, via) ? set | (all[via] as number) : set)), relation);
const isAcyclic = (relation: Relation): boolean => !closure(relation).some(has);

/** Null if the history is too long, or the time is up. All operations have to be reads, writes, deletes or cas. */
export function decideExhaustively(
  question: Question,
  columns: HistoryColumns,
  init: Init,
  time: Deadline,
): Verdict | null {
  const { count, key, outcome, process } = columns;
  if (count > rowsMax) return null;
  const rows = [...key.keys()];
  const setOf = (isIn: (row: number) => boolean): number => rows.filter(isIn).reduce((set, row) => set | bit(row), 0);
  const effects = rows.map((row) => effectOf(columns, row));
  const certain = setOf((row) => outcome[row] === outcomes.ok || outcome[row] === outcomes.mismatch);
  const overlaps = overlapsOf(columns);
  const isBefore = (a: number, b: number): boolean =>
    (process[a] === process[b] && a < b) || overlaps?.isOrdered(a, b) === true;
  const po = closure(rows.map((b) => certain & setOf((a) => isBefore(a, b))));
  const writes = rows.map((b) => setOf((a) => key[a] === key[b] && effects[a]?.written !== undefined));
  const candidates = effects.map(({ accepts }, read) => {
    const initial = canonical(initOfKey(init, columns.keys[key[read] as number] ?? null));
    return [INITIAL, ...rows.filter((row) => has(writes[read], row))].filter((row) =>
      accepts?.(effects[row]?.written ?? initial),
    );
  });

  const isLate = (): boolean => time.now() > time.deadline;
  const canExplain = (reads: readonly number[], sources: ReadonlyMap<number, number> = new Map()): boolean => {
    const happened = [...sources.values()].reduce((set, row) => set | bit(row), certain);
    if (isLate() || !holds(question, { po, sources, writes: writes.map((set) => set & happened) })) return false;
    const read = reads.find((row) => has(happened, row) && !sources.has(row));
    if (read === undefined) return true;
    return (candidates[read] ?? []).some((source) => canExplain(reads, new Map(sources).set(read, source)));
  };
  // The variants of the session guarantees say nothing about a value that nobody wrote.
  const isChecked = (row: number): boolean =>
    question.mode === undefined || outcome[row] === outcomes.mismatch || candidates[row]?.length !== 0;
  let reads = rows.filter((row) => effects[row]?.accepts !== undefined && isChecked(row));
  if (canExplain(reads)) return { valid: true };
  if (isLate()) return null;
  for (const read of reads.toReversed()) {
    const others = reads.filter((row) => row !== read);
    if (!canExplain(others) && !isLate()) reads = others;
  }
  const sentences = reads.map((row) => operationSentence(columns, row));
  return {
    valid: false,
    reason: `not ${question.model}: no order of the writes explains that ${sentences.join(', and ')}`,
  };
}

/** Which values an operation may have found, and what it writes, as canonical JSON. */
function effectOf(columns: HistoryColumns, row: number): { accepts?: (value: string) => boolean; written?: string } {
  const { f, input, output, outcome } = operationReader(columns)(row);
  const call = accessCalls.of(f);
  const [from, to] = listOf(input).map((value) => canonical(value));
  if (call === 'cas' && columns.outcome[row] === outcomes.mismatch) return { accepts: (value) => value !== from };
  if (outcome === 'fail') return {};
  if (call === 'read') return outcome === 'ok' ? { accepts: (value) => value === canonical(output) } : {};
  if (call === 'cas') return { accepts: (value) => value === from, written: to as string };
  return { written: canonical(call === 'delete' ? null : input) };
}

function holds({ model, mode, together = [] }: Question, execution: Execution): boolean {
  const { po, writes, sources } = execution;
  const rf = po.map((_, row) => bit(sources.get(row) ?? INITIAL));
  const co = closure(union(po, rf));
  if (mode !== 'strict' && model !== 'PRAM' && !isAcyclic(co)) return false;
  if (model === 'sequential') return hasOrder(execution, po, ~0);
  if (model === 'CM' || model === 'PRAM')
    return [...sources.keys()].every((read) =>
      hasOrder(execution, model === 'CM' ? co : po, (po[read] as number) | bit(read)),
    );

  const paths: Record<string, Relation[]> = { RYW: [po], MR: [rf, po], MW: [po, rf, po], WFR: [rf, po, rf, po] };
  const visibleIn = (name: string): Relation => compose(...(paths[name] ?? [co]));
  const visible = union(visibleIn(model), ...together.map(visibleIn));
  /** The versions that have to be older than a write, since a read of that write had to see them. */
  const older = po.map(() => 0);
  for (const [read, source] of sources) {
    const others = (visible[read] as number) & (writes[read] as number) & ~bit(source);
    if (others === 0) continue;
    if (source === INITIAL) return false;
    if (mode !== 'strict' && co.some((past, write) => has(others, write) && has(past, source))) return false;
    older[source] = (older[source] as number) | others;
  }
  if (model === 'CC' || mode === 'graded') return true;
  if (model === 'CCv') return isAcyclic(union(older, co));
  if (mode === 'strict' && model !== 'MW') return isAcyclic(older);
  const known = mode === 'strict' ? po : union(po, rf, compose(rf, po));
  return isAcyclic(
    union(
      older,
      known.map((set, row) => set & (writes[row] as number)),
    ),
  );
}

/** Whether some total order that extends `before` lets each of `reads` return the last write of its key. */
function hasOrder({ writes, sources }: Execution, before: Relation, reads: number): boolean {
  const checked = [...sources].filter(([read]) => has(reads, read));
  const tried = new Set<number>();
  const canFinish = (left: number): boolean => {
    if (left === 0) return true;
    if (tried.has(left)) return false;
    tried.add(left);
    // A read waits for its source, and a write for the reads of the value that it replaces.
    const mustWait = (row: number): boolean =>
      checked.some(([read, source]) =>
        read === row ? has(left, source) : has(writes[read], row) && has(left, read) && !has(left, source),
      );
    return before.some(
      (past, row) => has(left, row) && (past & left) === 0 && !mustWait(row) && canFinish(left ^ bit(row)),
    );
  };
  return canFinish(bit(before.length) - 1);
}
