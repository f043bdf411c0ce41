/**
 * Shrinks a violation in a long history to a few operations that violate the same model on their own. It starts from
 * the operations of the argument and those on its paths, and then removes every one that is not needed. Unneeded reads
 * and writes inside transactions are removed too. A read that stays keeps the write that it returned, so shrinking
 * never creates a false violation.
 */

import { columnsOf } from '../../src/history/columns-builder.ts';
import { NEVER, type HistoryColumns, outcomes } from '../../src/history/columns.ts';
import { causalOrder } from '../dependencies/causality.ts';
import type { Violation } from '../dependencies/patterns.ts';
import type { Relations } from '../dependencies/relations.ts';
import { paceMeter, type Deadline } from '../budget.ts';
import { decideModel, type Decided, type Question } from './decide.ts';
import { minimise } from './minimise.ts';
import { historyOfPieces, piecesOf, type Piece, type SubHistory } from './sub-history.ts';
import { unfold } from './unfold.ts';
import type { Init } from '../models/init.ts';

/** Some operations that violate the model by themselves. */
interface ViolatingHistory extends Omit<SubHistory, 'minimal'> {
  /** By row of the sub-history: its row in the full history. */
  readonly rows: readonly number[];
  readonly decided: Decided;
}

export interface SmallestViolation extends ViolatingHistory, SubHistory {
  /** How many reads and writes of its transactions are left out. */
  readonly leftOut: number;
}

/** Histories that stay larger than this explain nothing. */
const operationsMax = 400;
/** The share of the time left that one search may take. */
const searchShare = 0.25;

/**
 * Null if no small sub-history was found in time. `minimal` is true only if there was time to confirm that nothing more
 * can be removed.
 */
export function smallestHistory(
  question: Question,
  violation: Violation,
  relations: Relations,
  init: Init,
  { deadline, now }: Deadline,
  isWanted: (violation: Violation) => boolean = () => true,
): SmallestViolation | null {
  const { columns } = relations;
  const pace = paceMeter(now);
  const isTimeFor = (operations: number): boolean => now() + pace.estimate(operations) < deadline;

  /** Null where the pieces don't violate the model. */
  const attempt = (pieces: readonly Piece[]): ViolatingHistory | null | 'unknown' => {
    const rows = [...new Set(pieces.map(({ row }) => row))];
    if (!isTimeFor(rows.length)) return 'unknown';
    return pace.measured(rows.length, () => {
      const { operations, positions } = historyOfPieces(columns, rows, pieces);
      const part = columnsOf(operations);
      // One hard search must not take the time of all others.
      const until = now() + searchShare * (deadline - now());
      const decided = decideModel(question, part, init, { deadline: until, now });
      if (decided !== null && isCutShort(question, decided)) return 'unknown';
      if (decided?.verdict.valid !== false) return null;
      const violations = decided.verdict.violations.filter(isWanted);
      if (violations.length === 0 && decided.verdict.violations.length > 0) return null;
      return { rows, decided: { ...decided, verdict: { ...decided.verdict, violations } }, operations, positions };
    });
  };

  const dependencies = readsFrom(relations);
  const end = Math.max(...violation.core.map((row) => columns.completed[row] ?? NEVER));
  for (const rowsOf of [
    () => argumentOf(question, violation, relations),
    () => until(end, columns),
    () => until(NEVER, columns),
  ]) {
    const wanted = rowsOf();
    if (!isTimeFor(wanted.size)) return null;
    const rows = readsFromClosure(wanted, dependencies);
    const pieces = piecesOf(columns, rows);
    const whole = attempt(pieces.all);
    if (whole === null || whole === 'unknown') continue;
    let found = whole;
    const { items, minimal } = minimise({
      items: pieces.all,
      divisions: byOperation(pieces.all).length < pieces.all.length ? [byOperation, single] : [single],
      supported: pieces.supported,
      fails(fewer) {
        const smaller = attempt(fewer);
        if (smaller === null || smaller === 'unknown') return smaller ?? false;
        found = smaller;
        return true;
      },
      isOver: () => now() >= deadline,
    });
    if (found.rows.length > operationsMax) return null;
    return { ...found, minimal, leftOut: piecesOf(columns, found.rows).all.length - items.length };
  }
  return null;
}

/** Whether a larger budget might give a verdict. It would not for ambiguous writes, or for a graded guarantee on a causal cycle. */
const isCutShort = ({ mode }: Question, { verdict, relations }: Decided): boolean =>
  verdict.valid === 'unknown' &&
  verdict.ambiguity === undefined &&
  !(mode === 'graded' && causalOrder(relations).cyclic);

/** The rows that the argument names, and those on the causal paths between them. */
function argumentOf(
  { model }: Question,
  { core, among = [], arrows, process }: Violation,
  relations: Relations,
): ReadonlySet<number> {
  const rows = new Set([...core, ...among]);
  for (const { arrow, path, returned } of unfold(relations, { model, process }, arrows)) {
    if (arrow.because !== undefined) rows.add(arrow.because);
    for (const { from, to } of [arrow, ...path, ...(returned === null ? [] : [returned])]) rows.add(from).add(to);
  }
  return rows;
}

/** Everything that began before position `end`. */
function until(end: number, { count, invoked }: HistoryColumns): ReadonlySet<number> {
  const rows = new Set<number>();
  for (let row = 0; row < count && (invoked[row] as number) < end; row++) rows.add(row);
  return rows;
}

// The dependencies that shrinking must preserve. A read keeps the write that it returned, and a write of unknown
// outcome keeps a read that observed it. Without them, the smaller history would fail for another reason.

interface ReadsFrom {
  /** The rows of the writes that a row read. */
  writersOf(row: number): readonly number[];
  /**
   * For a row of unknown outcome: the first row that read its write, without which it would be ignored. Otherwise -1.
   */
  witnessOf(row: number): number;
}

function readsFrom(relations: Relations): ReadsFrom {
  const { columns, accesses, start, isWrite, from, node, nodeOf, row } = relations;
  const rowOf = (access: number): number => row[node[access] as number] as number;
  // A failed write did not happen, but without it the read would be a ThinAirRead.
  const failed = new Map(relations.aborted.map(({ read, writer }) => [rowOf(read), writer]));
  const witnesses = new Map<number, number>();
  for (let access = 0; access < accesses; access++) {
    const writer = from[access] as number;
    if (isWrite[access] === 1 || writer < 0 || columns.outcome[rowOf(writer)] !== outcomes.info) continue;
    const [written, reader] = [rowOf(writer), rowOf(access)];
    if (written !== reader) witnesses.set(written, Math.min(reader, witnesses.get(written) ?? reader));
  }
  return {
    writersOf(of) {
      const aborted = failed.get(of);
      const reader = nodeOf[of] ?? -1;
      const writers = aborted === undefined ? [] : [aborted];
      if (reader < 0) return writers;
      for (let access = start[reader] as number; access < (start[reader + 1] as number); access++) {
        const writer = from[access] as number;
        if (isWrite[access] === 0 && writer >= 0 && node[writer] !== reader) writers.push(rowOf(writer));
      }
      return writers;
    },
    witnessOf: (of) => witnesses.get(of) ?? -1,
  };
}

/** The rows with all that they depend on by `readsFrom`, in increasing order. */
function readsFromClosure(rows: Iterable<number>, { writersOf, witnessOf }: ReadsFrom): readonly number[] {
  const all = new Set(rows);
  for (const row of all) {
    for (const writer of writersOf(row)) all.add(writer);
    const witness = witnessOf(row);
    if (witness >= 0) all.add(witness);
  }
  return [...all].sort((a, b) => a - b);
}

/** Groups pieces by operation, because entire operations are removed first. */
const byOperation = (pieces: readonly Piece[]): readonly (readonly Piece[])[] => [
  ...Map.groupBy(pieces, ({ row }) => row).values(),
];

const single = (pieces: readonly Piece[]): readonly (readonly Piece[])[] => pieces.map((piece) => [piece]);
