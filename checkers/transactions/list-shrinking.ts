/**
 * Reduces a history of list-append transactions to the few micro-operations that show a violation on their own.
 *
 * An append can be removed from a history, along with its element in every read. That keeps a valid history valid. So a
 * smaller history that is still invalid explains why the full one is.
 */

import { canonical } from '../../src/core/json.ts';
import { columnsOf } from '../../src/history/columns-builder.ts';
import { ABSENT } from '../../src/history/columns.ts';
import { listColumnsOf } from '../../src/history/list-builder.ts';
import { APPEND } from '../../src/history/list-columns.ts';
import type { Json } from '../../src/history/operation.ts';
import { subHistory, type SubHistory } from '../explanation/sub-history.ts';
import type { IsolationLevel } from './levels.ts';
import { Evidence } from './list-evidence.ts';
import { listGraph, type ListGraph } from './list-graph.ts';
import { listLevels, type Breach } from './list-levels.ts';

/** Larger sets of micro-operations are not minimised. */
const piecesMax = 120;

interface Smallest extends SubHistory {
  readonly leftOut: number;
  /** Its micro-operations, by their numbers in the full history, in ascending order. */
  readonly pieces: readonly number[];
  readonly graph: ListGraph;
  readonly breach: Breach;
}

/** Null if the transactions of the violation don't violate the level on their own. */
export function smallestOf(graph: ListGraph, level: IsolationLevel, breach: Breach): Smallest | null {
  const evidence = new Evidence(graph);
  if (breach.kind === 'cycle') for (const step of breach.steps) evidence.addEdge(step);
  else evidence.addReads(breach.finding.rows, breach.finding.key);
  const smallest = smallestAmong(graph, level, evidence.pieces());
  if (smallest !== null || breach.kind !== 'cycle') return smallest;
  evidence.addTransactions(breach.steps.map(({ from }) => from));
  return smallestAmong(graph, level, evidence.pieces());
}

function smallestAmong(whole: ListGraph, level: IsolationLevel, pieces: readonly number[]): Smallest | null {
  // Use the micro-operations in `lists`, which may differ from the invocation values in the columns.
  const none = new Int32Array(whole.columns.count).fill(ABSENT);
  const graph = { ...whole, columns: { ...whole.columns, input: none, output: none } };
  const appends = appendsTo(graph, pieces);
  const breachOf = (chosen: readonly number[]): Smallest | null => {
    const part = partOf(graph, chosen, appends);
    const columns = columnsOf(part.operations);
    const partGraph = listGraph(columns, listColumnsOf(columns));
    const found = listLevels(partGraph, { only: level }).breaches.get(level) ?? null;
    return found === null ? null : { ...part, minimal: false, pieces: chosen, graph: partGraph, breach: found };
  };
  let kept = pieces;
  let best = breachOf(kept);
  if (best === null || kept.length > piecesMax) return best;
  for (const piece of pieces.toReversed()) {
    const rest = kept.filter((one) => one !== piece);
    const smaller = breachOf(rest);
    if (smaller !== null) [kept, best] = [rest, smaller];
  }
  const own = best.breach.name === 'internal' ? appendsBetweenReads(graph, kept) : [];
  const complete = own.length === 0 ? null : breachOf([...new Set([...kept, ...own])].sort((a, b) => a - b));
  return { ...(complete?.breach.name === 'internal' ? complete : best), minimal: true };
}

/**
 * A transaction's appends to a key between two of its reads among `pieces`. The reads disagree without them too, but
 * they are often the cause: after its own write, InnoDB shows a transaction the latest version of a row.
 */
function appendsBetweenReads(
  { lists: { key, length }, rowOf }: ListGraph,
  pieces: readonly number[],
): readonly number[] {
  const reads = pieces.filter((m) => length[m] !== APPEND);
  return reads.flatMap((first) => {
    const last = reads.findLast((m) => rowOf[m] === rowOf[first] && key[m] === key[first]) ?? first;
    const between = Array.from({ length: last - first }, (_, i) => first + i);
    return between.filter((m) => length[m] === APPEND && key[m] === key[first]);
  });
}

/** By key, and by the text of each element: its append. */
type Appends = ReadonlyMap<number, ReadonlyMap<string, number>>;

/** The appends to the keys that the pieces use. */
function appendsTo({ lists }: ListGraph, pieces: readonly number[]): Appends {
  const { key, length, element, texts } = lists;
  const appends = new Map(pieces.map((m) => [key[m] as number, new Map<string, number>()]));
  for (let m = 0; m < key.length; m++) {
    if (length[m] !== APPEND) continue;
    const appended = element[m] as number;
    appends.get(key[m] as number)?.set(canonical((appended < -1 ? texts[-2 - appended] : appended) ?? null), m);
  }
  return appends;
}

/**
 * Builds a history from some micro-operations. Its reads keep only the elements of its appends, and those that were
 * never appended.
 */
function partOf(
  { columns, lists, rowOf }: ListGraph,
  pieces: readonly number[],
  appends: Appends,
): Pick<Smallest, 'operations' | 'positions' | 'leftOut'> {
  const byRow = Map.groupBy(pieces, (m) => rowOf[m] as number);
  const rows = [...byRow.keys()].sort((a, b) => a - b);
  const { operations, positions } = subHistory({ ...columns, lists }, rows);
  const kept = new Set(pieces);
  const rowAt = new Map(
    rows.flatMap((row) => [[columns.invoked[row], row] as const, [columns.completed[row], row] as const]),
  );
  let leftOut = 0;
  const reduced = operations.map((operation, i) => {
    const row = rowAt.get(positions[i]) as number;
    const micros = operation.value as readonly (readonly [string, Json, Json])[];
    const value = (byRow.get(row) ?? []).map((m): Json => {
      const [f, key, held] = micros[m - (lists.start[row] as number)] as readonly [string, Json, Json];
      if (f === 'append' || held === null) return [f, key, held];
      const own = appends.get(lists.key[m] as number);
      const isKept = (element: Json): boolean => {
        const append = own?.get(canonical(element));
        return append === undefined || kept.has(append);
      };
      return [f, key, (held as readonly Json[]).filter(isKept)];
    });
    if (operation.type === 'invoke') leftOut += micros.length - value.length;
    return { ...operation, value };
  });
  return { operations: reduced, positions, leftOut };
}
