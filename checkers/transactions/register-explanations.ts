/**
 * Explains why transactions on registers have no valid order at some level: a minimal set of transactions with only the
 * necessary reads and writes, and the cycle that they form.
 */

import { columnsOf } from '../../src/history/columns-builder.ts';
import type { HistoryColumns } from '../../src/history/columns.ts';
import { canonical, formatValue } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';
import type { Deadline } from '../budget.ts';
import { describeOperation } from '../dependencies/describe.ts';
import type { Relations } from '../dependencies/relations.ts';
import { shownAt } from '../dependencies/violations.ts';
import type { ExplainedStep, ViolationExplanation } from '../explanation/explained.ts';
import { describeAgain } from '../explanation/describe.ts';
import { minimise } from '../explanation/minimise.ts';
import {
  accessesOfPiece,
  accessesOfRow,
  historyOfPieces,
  piecesOf,
  smallestHistoryOf,
  type Piece,
  type SubHistory,
} from '../explanation/sub-history.ts';
import { keyText } from '../models/micro-operations.ts';
import { keyValueText } from '../models/model.ts';
import { describeCycle, type AnomalyName, type Order } from './levels.ts';
import { cycleName } from './list-levels.ts';
import { assumedCycle, describeAssumed, assumedOrders, writersOfBoth, type Assumptions } from './assumptions.ts';
import { argumentOf, type ArgumentStep } from './register-argument.ts';
import { decideLevels, rulesOf } from './register-levels.ts';
import type { RegisterLevel } from './levels.ts';
import { transactionAnalysis, type TransactionAnalysis } from './transactions.ts';
import { versionsOf, type Versions } from './versions.ts';
import { initOfKey, type Init } from '../models/init.ts';

/** `among`: rows of transactions that have no order at this level. */
export function explainNoOrder(
  relations: Relations,
  level: RegisterLevel,
  among: readonly number[],
  init: Init,
  time: Deadline,
  assumptions: Assumptions = {},
): ViolationExplanation {
  const { columns } = relations;
  const smallest = smallestOf(relations, level, among, init, time, assumptions);
  const shownRelations = smallest?.relations ?? relations;
  const versions = versionsOf(shownRelations);
  const assumed = smallest === null ? [] : assumedOrders(shownRelations, versions, assumptions);
  const cycle = assumedCycle(versions, assumed);
  const steps =
    smallest === null || cycle !== null ? null : argumentOf(shownRelations, versions, rulesOf(level), assumed);
  const positionOf = (row: number): number => {
    const position = shownRelations.columns.invoked[row] ?? -1;
    return smallest === null ? position : (smallest.positions[position] ?? -1);
  };
  const rowOf = (node: number): number => shownRelations.row[node] as number;
  const core =
    steps?.map(({ from }) => rowOf(from)) ??
    (smallest === null ? among.slice(0, coreMax) : Array.from(shownRelations.row));
  const inOrder = steps?.flatMap(({ version }) => version ?? []) ?? cycle?.map(({ before }) => before) ?? [];
  const keys = new Set(inOrder.map((version) => keyOf(shownRelations, versions, version)));
  const [key = null] = keys;
  const pattern = cycle !== null ? 'cyclic-versions' : steps === null ? 'NoTotalOrder' : nameOf(steps, keys);
  const { order, sees } = rulesOf(level);
  const size = smallest === null ? among.length : shownRelations.nodes;
  return {
    model: level,
    pattern,
    key: keys.size === 1 ? key : null,
    headline:
      cycle === null
        ? noOrderHeadline(size, order, sees === 'all', describeCycle(pattern, steps ?? []))
        : `no order of the versions of ${key ?? 'a key'} agrees with the assumptions`,
    core: [...new Set(core)].map(positionOf),
    operations: [...new Set(core)].map((row) => describeOperation(shownRelations.columns, row)),
    steps: [
      ...(steps ?? []).map((step) => explainedStep(shownRelations, versions, step, positionOf)),
      ...(cycle ?? []).map((step): ExplainedStep => {
        const [from = 0, to = from] = step.shownBy ?? writersOfBoth(versions, step);
        return {
          text: `${textOf(shownRelations, versions, step.before)} comes before ${textOf(shownRelations, versions, step.after)}: ${describeAssumed(shownRelations, step)}`,
          arrow: { from: positionOf(rowOf(from)), to: positionOf(rowOf(to)), relation: 'vo' },
          path: [],
          returned: null,
        };
      }),
    ],
    legal: null,
    smallest: smallestHistoryOf(smallest, !Number.isNaN(columns.invokedAt[0])),
    repeats: 1,
  };
}

/**
 * Explains why the operations of a small history have no valid order. Returns the cycle, and the rows of its reads in
 * completion order. Null if no cycle is found.
 */
export function whyNoOrder(
  relations: Relations,
  level: RegisterLevel,
  positionOf: (row: number) => number,
): { readonly steps: readonly ExplainedStep[]; readonly reads: readonly number[] } | null {
  if (relations.nodes > transactionsMax) return null;
  const versions = versionsOf(relations);
  const steps = argumentOf(relations, versions, rulesOf(level));
  if (steps === null) return null;
  const { columns, row } = relations;
  const readers = steps.flatMap(({ kind, from, to }) => (kind === 'rw' ? [from] : kind === 'wr' ? [to] : []));
  const rows = new Set(readers.map((node) => row[node] as number));
  return {
    steps: steps.map((step) => explainedStep(relations, versions, step, positionOf)),
    reads: [...rows].sort((a, b) => shownAt(columns, a) - shownAt(columns, b)),
  };
}

function explainedStep(
  relations: Relations,
  versions: Versions,
  step: ArgumentStep,
  positionOf: (row: number) => number,
): ExplainedStep {
  const [from = -1, to = -1] = [step.from, step.to].map((node) => positionOf(relations.row[node] as number));
  const arrow = { from, to, relation: arrows[step.kind] };
  return { text: formatStep(relations, versions, step), arrow, path: [], returned: null };
}

/** Histories that stay larger than this explain nothing. */
const transactionsMax = 64;
/** This many transactions are named if shrinking failed. */
const coreMax = 4;

export const arrows: Readonly<Record<ArgumentStep['kind'], ExplainedStep['arrow']['relation']>> = {
  wr: 'rf',
  rw: 'fr',
  ww: 'vo',
  session: 'po',
  'real-time': 'rt',
};

// Formatting.

/** `x = 1` */
const textOf = (relations: Relations, versions: Versions, version: number): string =>
  keyValueText(keyOf(relations, versions, version), formatValue(valueOf(relations, versions, version)));

const keyOf = ({ columns }: Relations, { keyStart }: Versions, version: number): string | null =>
  columns.keys[keyStart.findLastIndex((first) => first <= version)] ?? null;

/** The anomaly name of a cycle: see `anomalyKinds`. */
function nameOf(steps: readonly ArgumentStep[], keys: ReadonlySet<unknown>): AnomalyName {
  // Both transactions wrote the key, and they read the same version of it, or one read a version that the other
  // overwrote.
  if (steps.length === 2 && keys.size === 1 && steps.every(({ kind }) => kind === 'ww' || kind === 'rw'))
    return 'lost-update';
  return cycleName(steps);
}

/** `transactions` is null if their number is unknown. `isTotal`: the level needs an order of transactions, not of versions. */
export function noOrderHeadline(transactions: number | null, order: Order, isTotal: boolean, anomaly?: string): string {
  const along = order === 'none' ? '' : order === 'session' ? ' and the order of each client' : ' and real time';
  const who = `${transactions ?? 'the'} transactions`;
  const what = isTotal ? `${who} explains what they read` : `versions explains what ${who} read`;
  return `no order of ${what}${along}${anomaly === undefined ? '' : `: ${anomaly}`}`;
}

function formatStep(relations: Relations, versions: Versions, step: ArgumentStep): string {
  const { from, to, kind, version = -1, next = -1, otherwise, given } = step;
  const { columns, row } = relations;
  const who = (node: number): string => `process ${columns.process[row[node] as number] ?? '?'}`;
  const did = (node: number): string => describeOperation(columns, row[node] as number);
  const text = (v: number): string => textOf(relations, versions, v);
  // If the later writer depends directly on the earlier one, the message needs no "otherwise".
  const isDirect = otherwise?.every(({ kind: itsKind, isAssumed }) => isAssumed !== true || itsKind === 'ww') ?? true;
  const other = otherwise
    ?.filter(({ isAssumed }) => !isDirect || isAssumed !== true)
    .map((one) => formatStep(relations, versions, { ...one, otherwise: [] }));
  const why =
    given !== undefined
      ? ` (the later one, as assumed: ${describeAssumed(relations, given)})`
      : other === undefined || other.length === 0
        ? ''
        : ` (that came later, ${isDirect ? 'since' : 'because otherwise'} ${other.join('; ')})`;
  switch (kind) {
    case 'session':
      return `${did(from)}, and after that ${describeAgain(columns, row[from] as number, row[to] as number)}`;
    case 'real-time':
      return `${did(from)}, and that was complete before ${did(to)}`;
    case 'wr':
      return `${who(to)} read ${text(version)}, which ${who(from)} had written`;
    case 'rw':
      return `${who(from)} read ${text(version)}, which ${who(to)} replaced by ${text(next)}${why}`;
    case 'ww':
      return `${who(from)} wrote ${text(version)}, which ${who(to)} replaced by ${text(next)}${why}`;
  }
}

/** The value of a version. For an initial version, it is taken from a read. */
function valueOf(relations: Relations, versions: Versions, version: number): Json {
  const { columns, row, node } = relations;
  const by = versions.writer[version] as number;
  const [kind, who] = by < 0 ? ['r', node[versions.versionAt.indexOf(version)]] : ['w', by];
  const key = keyOf(relations, versions, version) ?? '';
  const accesses = who === undefined ? [] : accessesOfRow(columns, row[who] as number);
  return accesses.findLast(([f, itsKey]) => f === kind && keyText(itsKey) === key)?.[2] ?? null;
}

// Shrinking.

interface Smallest extends SubHistory {
  readonly relations: Relations;
  readonly leftOut: number;
}

type Failing = Omit<Smallest, 'minimal' | 'leftOut'>;

/** Drops reads of other transactions' writes. Without its writer, such a read would be wrong for another reason. */
function withoutOutsideReads(columns: HistoryColumns, all: readonly Piece[], init: Init): readonly Piece[] {
  const accessesOf = (piece: Piece) => accessesOfPiece(columns, piece);
  const written = new Set(
    all.flatMap(accessesOf).flatMap(([f, key, value]) => (f === 'w' ? [`${keyText(key)} ${canonical(value)}`] : [])),
  );
  return all.filter((piece) =>
    accessesOf(piece).every(
      ([f, key, value]) =>
        f === 'w' ||
        canonical(value) === canonical(initOfKey(init, keyText(key))) ||
        written.has(`${keyText(key)} ${canonical(value)}`),
    ),
  );
}

/** The history of these pieces if it has no order at this level, and false if it has one. */
function failureOf(
  columns: HistoryColumns,
  pieces: readonly Piece[],
  level: RegisterLevel,
  init: Init,
  time: Deadline,
  assumptions: Assumptions = {},
): Failing | false | 'unknown' {
  const part = historyOfPieces(columns, [...new Set(pieces.map(({ row }) => row))], pieces);
  const { relations, accesses, isWrong } = transactionAnalysis(columnsOf(part.operations), init);
  if (relations === null || accesses === null || isWrong) return false;
  const valid = decideLevels({ relations, accesses, assumptions }, [level], time).get(level)?.valid;
  return valid === false ? { ...part, relations } : valid === 'unknown' && valid;
}

/**
 * Whether a few transactions have no order even without all others. Then the whole history has none, since a valid order
 * stays valid for any subset without its reads from outside.
 */
export function failAlone(
  analysis: TransactionAnalysis,
  among: readonly number[],
  level: RegisterLevel,
  init: Init,
  time: Deadline,
): boolean {
  // An excerpt does not know which times were equal, or which of two equal writes a read has returned.
  if (among.length > transactionsMax || rulesOf(level).order === 'real-time' || analysis.ambiguity !== null)
    return false;
  const columns = analysis.describable()?.columns;
  if (columns === undefined) return false;
  const pieces = withoutOutsideReads(columns, piecesOf(columns, among).all, init);
  return typeof failureOf(columns, pieces, level, init, time) === 'object';
}

/**
 * Null if these transactions have a valid order once their reads of other transactions are dropped, or if time ran out.
 */
function smallestOf(
  { columns }: Relations,
  level: RegisterLevel,
  among: readonly number[],
  init: Init,
  { now, deadline }: Deadline,
  assumptions: Assumptions,
): Smallest | null {
  const { all, supported } = piecesOf(columns, among);
  const own = withoutOutsideReads(columns, all, init);
  const failing: Failing[] = [];
  const fails = (pieces: readonly Piece[]): boolean | 'unknown' => {
    const failure = failureOf(columns, pieces, level, init, { now, deadline }, assumptions);
    if (failure === false || failure === 'unknown') return failure;
    failing.push(failure);
    return true;
  };
  if (fails(own) !== true) return null;
  const byOperation = (pieces: readonly Piece[]) => [...Map.groupBy(pieces, ({ row }) => row).values()];
  const { items, minimal } = minimise({
    items: own,
    divisions: [byOperation, (pieces) => pieces.map((piece) => [piece])],
    supported,
    fails,
    isOver: () => now() >= deadline,
  });
  const rows = new Set(items.map(({ row }) => row));
  const leftOut = all.filter(({ row }) => rows.has(row)).length - items.length;
  const last = failing.at(-1);
  return last === undefined || last.relations.nodes > transactionsMax ? null : { ...last, minimal, leftOut };
}
