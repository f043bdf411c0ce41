/** Explains a violation by the append that it has lost. The graph shows only a cycle then, or two reads that disagree. */

import { equal, formatValue, listOf, type Json } from '../../src/core/json.ts';
import { outcomes } from '../../src/history/columns.ts';
import { APPEND } from '../../src/history/list-columns.ts';
import { describeList } from '../dependencies/describe.ts';
import type { CycleStep } from './levels.ts';
import type { Breach } from './list-levels.ts';
import { proofOf } from './list-proofs.ts';
import { microOf, nameOf, who, type Quoted } from './list-sentences.ts';
import { precedes } from '../../src/history/ties.ts';

export interface ListLoss {
  readonly headline: string;
  /** The transactions that it names, the reader last. */
  readonly rows: readonly number[];
}

const rowOf = (graph: Quoted, micro: number): number => graph.rowOf[micro] as number;
const valueOf = (graph: Quoted, micro: number): Json => listOf(microOf(graph, micro))[2] ?? null;
const isCommitted = (graph: Quoted, micro: number): boolean =>
  graph.columns.outcome[rowOf(graph, micro)] === outcomes.ok;

/** The micro-operations of committed transactions on a key. */
const committedOn = (graph: Quoted, key: number): readonly number[] =>
  [...graph.lists.key.keys()].filter((micro) => graph.lists.key[micro] === key && isCommitted(graph, micro));

/** Null unless the append was acknowledged before the read began, and the read lacks it. `place` is where it belongs. */
function missing(graph: Quoted, append: number, read: number, place = Infinity): ListLoss | null {
  const { columns, lists } = graph;
  const [writer, reader] = [rowOf(graph, append), rowOf(graph, read)];
  if (columns.isUntimed === true || !isCommitted(graph, append)) return null;
  if (!precedes(columns, writer, reader)) return null;
  const [element, list] = [valueOf(graph, append), listOf(valueOf(graph, read))];
  if (list.some((one) => equal(one, element))) return null;
  const key = nameOf(graph, lists.key[append] as number);
  return {
    headline: `${who(graph, writer)} appended ${formatValue(element)} to ${key}, and that was acknowledged, but it is missing from a later read: ${who(graph, reader)} read ${describeUpTo(list, place)}`,
    rows: [writer, reader],
  };
}

/** Of a long list, the part around `place`. */
function describeUpTo(list: readonly Json[], place: number): string {
  const text = describeList(list.slice(0, place + 2));
  return list.length > place + 2 ? `${text.slice(0, -1)}, …]` : text;
}

function ofDisagreement(graph: Quoted, key: number, row: number): ListLoss | null {
  const { length, others, versions } = graph.lists;
  const micros = committedOn(graph, key);
  const odd = micros.find((micro) => others.has(micro) && rowOf(graph, micro) === row);
  const longest = micros.find((micro) => !others.has(micro) && length[micro] === versions[key]?.elements.length);
  if (odd === undefined || longest === undefined) return null;
  const [first, second] = [Math.min(odd, longest), Math.max(odd, longest)];
  const [a, b] = [listOf(valueOf(graph, first)), listOf(valueOf(graph, second))];
  const place = a.findIndex((element, i) => i < b.length && !equal(element, b[i] ?? null));
  if (place < 0) return null;
  const [ofFirst = [], ofSecond = []] = [a, b].map((list) =>
    micros.filter((micro) => length[micro] === APPEND && equal(valueOf(graph, micro), list[place] ?? null)),
  );
  const [loss] = [
    ...ofFirst.flatMap((append) => missing(graph, append, second, place) ?? []),
    ...ofSecond.flatMap((append) => missing(graph, append, first, place) ?? []),
  ];
  return (
    loss ?? {
      headline: `two reads of ${nameOf(graph, key)} disagree on the order of its versions: ${who(graph, rowOf(graph, first))} read ${describeUpTo(a, place)}, and ${who(graph, rowOf(graph, second))} read ${describeUpTo(b, place)}`,
      rows: [...ofFirst, ...ofSecond, first, second].map((micro) => rowOf(graph, micro)),
    }
  );
}

/** An append that no read has is ordered after all others, which contradicts real time if it came before one of them. */
function ofCycle(graph: Quoted, steps: readonly CycleStep[]): ListLoss | null {
  const [edge, ...more] = steps.filter(({ kind }) => kind !== 'real-time' && kind !== 'session');
  const proof = edge?.kind === 'ww' && more.length === 0 ? proofOf(graph, edge) : null;
  if (proof === null || (graph.place[proof.second] as number) >= 0) return null;
  const read = committedOn(graph, proof.key).findLast(
    (micro) => (graph.lists.length[micro] as number) > (graph.place[proof.first] as number),
  );
  const loss = read === undefined ? null : missing(graph, proof.second, read);
  return loss && { ...loss, rows: [rowOf(graph, proof.first), ...loss.rows] };
}

/** Null for other violations. */
export function lossOf(graph: Quoted, breach: Breach): ListLoss | null {
  if (breach.kind !== 'reads') return ofCycle(graph, breach.steps);
  const { key, rows } = breach.finding;
  return breach.name === 'incompatible-order' ? ofDisagreement(graph, key, rows[0] ?? -1) : null;
}
