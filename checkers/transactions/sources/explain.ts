/** Explains a level that the search for sources refuted: the few transactions that prove it, and their cycle. */

import { isList, formatValue, type Json } from '../../../src/core/json.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { HistoryColumns } from '../../../src/history/columns.ts';
import { count } from '../../../src/history/format.ts';
import type { Operation } from '../../../src/history/operation.ts';
import type { Budget } from '../../budget.ts';
import { describeOperation } from '../../dependencies/describe.ts';
import type { ExplainedStep, ViolationExplanation } from '../../explanation/explained.ts';
import { subHistory, type SmallestHistory } from '../../explanation/sub-history.ts';
import { describeCondition } from '../../../src/history/conditions.ts';
import { isTransaction } from '../../models/micro-operations.ts';
import { resultIndex, resultWith, rowsIn, type Change, type Statement } from '../../../src/history/statements.ts';
import { describeCycle, type IsolationLevel } from '../levels.ts';
import { cycleName } from '../list-levels.ts';
import { arrows, noOrderHeadline } from '../register-explanations.ts';
import type { WrongRead } from './build-problem.ts';
import { forbiddenCycle, type Edge } from './cycle.ts';
import { problemFor, type Answer } from './decide.ts';
import { agrees, Problem } from './problem.ts';
import type { RowHistory, Transaction } from './row-history.ts';
import { needsOnlyOrder, rulesFor } from './rules.ts';
import { historyOfPart, shrink, type Part, type Shrunk } from './shrink.ts';

type Refuted = Extract<Answer, { valid: false }>;
type Pattern = ViolationExplanation['pattern'];

/** Histories that stay larger than the first explain nothing, and those larger than the second get no cycle. */
const transactionsMax = 64;
const cycleMax = 24;
/** This many transactions are named if shrinking failed. */
const coreMax = 4;
/** The share of the time for shrinking. */
const shrinkShare = 0.85;

export function explainRefuted(
  columns: HistoryColumns,
  history: RowHistory,
  answer: Refuted,
  budget: Budget,
): ViolationExplanation {
  const { level } = answer;
  if ('wrong' in answer) return explainWrongRead(columns, history, level, answer.wrong);
  const { now, deadline } = budget;
  const rules = rulesFor(level);
  const whole = problemFor(history, rules) as Problem;
  const shrunk = shrink(whole, rules, answer, { ...budget, deadline: now() + shrinkShare * (deadline - now()) });
  const small = shrunk === null ? null : problemFor(historyOfPart(history, shrunk), rules);
  const common = { model: level, legal: null, repeats: 1, key: null, pattern: 'NoTotalOrder', steps: [] } as const;
  const headline = (size: number | null, what?: string): string =>
    noOrderHeadline(size, rules.order, needsOnlyOrder(rules), what);
  if (shrunk === null || !(small instanceof Problem) || small.transactions.length > transactionsMax) {
    const core = answer.near.slice(0, coreMax);
    const operations = core.map(({ row }) => describeOperation(columns, row));
    return {
      ...common,
      headline: headline(null),
      core: core.map(({ invoked }) => invoked),
      operations,
      smallest: null,
    };
  }
  const { transactions } = small;
  const { smallest, describe } = smallestOf(columns, history, shrunk);
  const cycle = transactions.length > cycleMax ? null : forbiddenCycle(small, rules, () => now() >= deadline);
  const core = cycle?.map(({ from }) => transactions[from] as Transaction) ?? transactions;
  const found = { ...common, core: core.map(({ invoked }) => invoked), operations: core.map(describe), smallest };
  const omitted = `${count(shrunk.omitted, 'other write')} that these reads may have returned, not shown here, would not help`;
  const withOmitted = (text: string): string => (shrunk.omitted === 0 ? text : `${text}; ${omitted}`);
  if (cycle === null) return { ...found, headline: withOmitted(headline(transactions.length)) };
  const keys = new Set(cycle.flatMap(({ version }) => small.keys[small.version.key[version ?? -1] ?? -1] ?? []));
  const [pattern, what] = anomalyOf(small, cycle, keys.size);
  const steps = cycle.map((edge): ExplainedStep => {
    const [from = -1, to = -1] = [edge.from, edge.to].map((t) => transactions[t]?.invoked);
    const text = `${describeEdge(small, edge, describe)}${describeAlternatives(small, edge)}`;
    return { text, arrow: { from, to, relation: arrows[edge.kind] }, path: [], returned: null };
  });
  const [key = null] = keys.size === 1 ? keys : [];
  return {
    ...found,
    pattern,
    key,
    steps,
    headline: withOmitted(headline(transactions.length, what)),
  };
}

const statementOf = ({ transactions, read }: Problem, r: number): Statement | undefined =>
  transactions[read.reader[r] ?? -1]?.statements[read.place[r] as number];

/** The name of a cycle, and what happened. */
function anomalyOf(problem: Problem, cycle: readonly Edge[], keys: number): readonly [Pattern, string | undefined] {
  // If a version order in the cycle is forced only by ruling out write skew, the history shows no more than that.
  const skew = cycle.find(({ otherwise }) => otherwise !== undefined && cycleName(otherwise).startsWith('G2-item'));
  if (skew?.otherwise !== undefined && !cycleName(cycle).startsWith('G2-item'))
    return anomalyOf(problem, skew.otherwise, keys);
  const name = cycleName(cycle);
  const [one, other] = cycle.map(({ read = -1 }) => statementOf(problem, read));
  if (cycle.length === 2 && keys === 1 && name === 'G-single' && one?.kind === 'select' && other?.kind === 'select') {
    return one.condition.text === other.condition.text
      ? ['phantom', 'a transaction repeated a predicate read and found other rows']
      : ['PMP', 'two predicate reads of a transaction saw different states (predicate-many-preceders)'];
  }
  const isOfPredicate = cycle.some(({ kind, read = -1 }) => kind === 'rw' && problem.isUnmatched(read));
  if (isOfPredicate && name.startsWith('G2-item')) {
    const what = 'transactions wrote rows that the predicate reads of the others missed (write skew on a predicate)';
    return [name.replace('G2-item', 'G2') as Pattern, what];
  }
  const isUpdate = !isOfPredicate && cycle.length === 2 && keys === 1 && name !== 'G0';
  const pattern = isUpdate && cycle.every(({ kind }) => kind === 'ww' || kind === 'rw') ? 'lost-update' : name;
  return [pattern, describeCycle(pattern, cycle)];
}

function describeEdge(
  problem: Problem,
  edge: Edge,
  describe: (transaction: Transaction) => string,
  isNested = false,
): string {
  const { kind, read = -1, version = -1, next = -1, otherwise = [] } = edge;
  const [from, to] = [edge.from, edge.to].map((t) => problem.transactions[t]) as [Transaction, Transaction];
  const [first, second] = [`process ${from.process}`, `process ${to.process}`];
  if (kind === 'session') return `${describe(from)}, and after that ${describe(to)}`;
  if (kind === 'real-time') return `${describe(from)}, and that was complete before ${describe(to)}`;
  const key = problem.keys[problem.version.key[version] as number] as string;
  const value = (v: number): string => `${key} = ${formatValue(problem.valueOf(v))}`;
  const isGone = (v: number): boolean => problem.valueOf(v) === null;
  const observed = read < 0 ? null : problem.observedBy(read);
  const saw =
    observed?.is === 'unmatched'
      ? `selected ${describeCondition(observed.condition)} and did not find ${key}`
      : `read ${value(version)}`;
  if (kind === 'ww' && observed !== null) return `${second} ${saw}, which ${first} had written, and then overwrote it`;
  if (kind === 'wr') {
    if (observed?.is !== 'unmatched')
      return `${second} ${saw}, which ${first} had ${isGone(version) ? 'deleted' : 'written'}`;
    return `${second} ${saw}, because ${first} had ${isGone(version) ? 'deleted it' : `written ${value(version)}`}`;
  }
  // The first edge of `otherwise` is the hypothesis. If it is ww, the others show the order directly.
  const isDirect = otherwise[0]?.kind === 'ww';
  const reasons = isNested
    ? []
    : otherwise.slice(isDirect ? 1 : 0).map((one) => describeEdge(problem, one, describe, true));
  const why =
    reasons.length === 0 ? '' : ` (that came later, ${isDirect ? 'since' : 'because otherwise'} ${reasons.join('; ')})`;
  if (observed?.is === 'unmatched')
    return `${first} ${saw}, so it came before ${second}, which wrote ${value(next)}${why}`;
  const did = kind === 'rw' ? saw : isGone(version) ? `deleted ${key}` : `wrote ${value(version)}`;
  return `${first} ${did}, which ${second} ${isGone(next) ? 'deleted' : `replaced by ${value(next)}`}${why}`;
}

function describeAlternatives(problem: Problem, { read }: Edge): string {
  const others = read === undefined ? 0 : problem.candidates(read).length - 1;
  return others === 0 ? '' : `. The read fits ${count(others, 'other version')} too, but no order explains that either`;
}

/** The part as a history that can be checked again, and a function that describes its transactions. */
function smallestOf(
  columns: HistoryColumns,
  { initRows }: RowHistory,
  { pieces, keys, minimal }: Part & Pick<Shrunk, 'minimal'>,
) {
  const byRow = Map.groupBy(pieces, ({ transaction }) => transaction.row);
  const isNeeded = (row: number): boolean =>
    [columns.input, columns.output].some((at) =>
      rowsIn(columns.values[at[row] as number] ?? null)?.some(([key]) => keys.has(key)),
    );
  const rows = [...initRows.filter(isNeeded), ...byRow.keys()];
  const { operations: whole, positions } = subHistory(columns, rows);
  const rowAt = new Map(rows.flatMap((row) => [columns.invoked[row], columns.completed[row]].map((at) => [at, row])));
  const projected = (rows: Json): Json => resultWith(rows, (key) => keys.has(key));
  const operations = whole.map((operation, i): Operation => {
    const { f, value } = operation;
    const own = byRow.get(rowAt.get(positions[i]) ?? -1);
    if (own === undefined) return { ...operation, value: projected(value) };
    if (!isTransaction(f) || !isList(value)) return operation;
    const micros = own.map(({ transaction, place }) => {
      const micro = value[place] ?? null;
      if (transaction.statements[place]?.kind !== 'select' || !isList(micro)) return micro;
      return micro.map((part, at) => (at === resultIndex(micro) ? projected(part) : part));
    });
    return { ...operation, value: micros };
  });
  const size = [...byRow.values()].reduce((sum, [one]) => sum + (one?.transaction.statements.length ?? 0), 0);
  const hasTimes = !Number.isNaN(columns.invokedAt[0]);
  const smallest: SmallestHistory = { operations, positions, minimal, leftOut: size - pieces.length, hasTimes };
  const small = columnsOf(operations);
  return { smallest, describe: ({ row }: Transaction): string => describeOperation(small, rows.indexOf(row)) };
}

// Reads that are wrong in every order.

function explainWrongRead(
  columns: HistoryColumns,
  history: RowHistory,
  level: IsolationLevel,
  wrong: WrongRead,
): ViolationExplanation {
  const { transaction, place, key, observed, because } = wrong;
  const writesOf = (one: Transaction) =>
    one.statements.flatMap((statement, at) =>
      statement.kind !== 'select' && statement.kind !== 'read' && statement.key === key && statement.isApplied !== false
        ? [{ transaction: one, place: at, value: statement.value }]
        : [],
    );
  const isFitting = (one: Transaction): boolean => writesOf(one).some(({ value }) => agrees(observed, value));
  // A delete without a result counts as a read of an absent row only because a later read still found the row.
  const isUndone = isOpenDelete(transaction.statements[place]);
  const hasWriter = (because === 'no source' && !isUndone) || (because === 'own' && observed.is === 'value');
  const writer = hasWriter ? history.transactions.find((one) => one !== transaction && isFitting(one)) : undefined;
  const [pattern, clause] = ((): readonly [Pattern, string] => {
    if (because === 'unasked') return ['garbage-read', 'which does not satisfy the condition of its predicate read'];
    if (because === 'twice') return ['duplicate-elements', 'twice in one result'];
    if (because === 'own' || isUndone) return ['internal', 'which contradicts its own earlier write'];
    if (writer?.outcome === 'fail') return ['G1a', 'which only a write of a failed transaction explains'];
    if (
      writer !== undefined &&
      observed.is === 'value' &&
      observed.value === null &&
      writesOf(writer).at(-1)?.value === null
    )
      return ['garbage-read', 'which only a delete explains that left the row in place'];
    if (writer !== undefined) return ['G1b', 'which only a write that its transaction went on to overwrite explains'];
    if (isFitting(transaction)) return ['future-read', 'which only its own later write explains'];
    if (observed.is === 'unmatched')
      return ['predicate-read-miss', 'although every version of that row satisfies the condition'];
    return ['garbage-read', 'which no write explains'];
  })();
  const saw = isUndone ? `deleted ${key} and then still found it` : describeObservation(key, observed);
  const core = writer === undefined ? [transaction] : [writer, transaction];
  const pieces = core.flatMap((one) => {
    const places = new Set([...writesOf(one).map((write) => write.place), ...(one === transaction ? [place] : [])]);
    if (one === writer || isUndone) for (const at of afterOpenDelete(one, key)) places.add(at);
    return Array.from(places, (at) => ({ transaction: one, place: at }));
  });
  pieces.sort((a, b) => a.transaction.row - b.transaction.row || a.place - b.place);
  const { smallest, describe } = smallestOf(columns, history, { pieces, keys: new Set([key]), minimal: true });
  const headline = `process ${transaction.process} ${saw}, ${clause}`;
  const operations = core.map(describe);
  return {
    model: level,
    pattern,
    key,
    headline,
    core: core.map(({ invoked }) => invoked),
    operations,
    steps: [],
    legal: null,
    smallest,
    repeats: 1,
  };
}

function describeObservation(key: string, observed: WrongRead['observed']): string {
  if (observed.is === 'unmatched') return `selected ${describeCondition(observed.condition)} and did not find ${key}`;
  return observed.is === 'present' ? `found that ${key} exists` : `read ${key} = ${formatValue(observed.value)}`;
}

const isOpenDelete = (statement: Statement | undefined): statement is Change =>
  statement?.kind === 'delete' && statement.isApplied === null && statement.found === undefined;

/** The statements on the key after a delete without a result. They show whether it removed the row. */
function afterOpenDelete({ statements }: Transaction, key: string): readonly number[] {
  const first = statements.findIndex((one) => isOpenDelete(one) && one.key === key);
  return statements.flatMap((one, at) =>
    first >= 0 && at > first && (one.kind === 'select' || one.key === key) ? at : [],
  );
}
