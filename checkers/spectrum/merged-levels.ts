/** The results of the levels that allow lists to merge concurrent appends (`merged-lists.ts`). */

import { describeList } from '../dependencies/describe.ts';
import { formatValue, listOf } from '../../src/core/json.ts';
import { APPEND } from '../../src/history/list-columns.ts';
import type { ViolationExplanation } from '../explanation/explained.ts';
import { keyText } from '../models/micro-operations.ts';
import type { ListGraph } from '../transactions/list-graph.ts';
import { describeTransaction, microOf, nameOf, who } from '../transactions/list-sentences.ts';
import {
  mergedLists,
  mergingLevels,
  type MergedAnswer,
  type MergedRead,
  type MergingLevel,
} from '../transactions/merged-lists.ts';
import type { Verdict } from '../verdict.ts';
import { describeOverBudget } from './place-by-sources.ts';

export interface MergedResult extends Pick<Verdict, 'valid' | 'reason'> {
  readonly model: MergingLevel;
  readonly explanations?: readonly ViolationExplanation[];
}

interface MergedOptions {
  readonly bytesMax: number;
  readonly explains: boolean;
  /** The result of a level that no read violates. */
  readonly holds: Pick<Verdict, 'valid' | 'reason'>;
}

/** Empty unless two reads disagree on the versions of a key, and nothing else is wrong with any single read. */
export function mergedResults(graph: ListGraph, { bytesMax, explains, holds }: MergedOptions): readonly MergedResult[] {
  const decide = graph.findings.some(({ name }) => name === 'incompatible-order') ? mergedLists(graph, bytesMax) : null;
  if (decide === null) return [];
  return mergingLevels.map((model): MergedResult => {
    const answer = decide(model);
    if (answer.kind === 'cycle' || answer.kind === 'missed') {
      const explanation = explain(graph, model, answer);
      const reason = `${explanation.headline} (${explanation.pattern})`;
      return { model, valid: false, reason, ...(explains && { explanations: [explanation] }) };
    }
    return answer.kind === 'valid'
      ? { model, ...holds }
      : { model, valid: 'unknown', reason: describeOverBudget('--memory-budget') };
  });
}

/** The explanation of a longer cycle is cut off after this many transactions. */
const coreMax = 16;

function explain(
  graph: ListGraph,
  model: MergingLevel,
  answer: Extract<MergedAnswer, { kind: 'cycle' | 'missed' }>,
): ViolationExplanation {
  const reads = answer.kind === 'cycle' ? answer.reads.toSorted((a, b) => a.row - b.row) : [answer.read];
  const readers = reads.map(({ row }) => row);
  const others = answer.kind === 'cycle' ? answer.rows : [answer.writer];
  const core = [...new Set([...others.filter((row) => !readers.includes(row)), ...readers])].slice(-coreMax);
  const [key, ...otherKeys] = new Set(reads.map((read) => read.key));
  return {
    model,
    pattern: answer.kind === 'missed' ? 'G-single' : reads.length > 0 ? 'incompatible-order' : 'G1c',
    key: key === undefined || otherKeys.length > 0 ? null : keyText(graph.lists.keys[key] ?? null),
    headline: answer.kind === 'missed' ? describeMiss(graph, answer.read, answer.writer) : describeCycle(graph, reads),
    core: core.map((row) => graph.columns.invoked[row] as number),
    operations: core.map((row) => `${who(graph, row)} ${describeTransaction(graph, row)}`),
    steps: [],
    legal: null,
    smallest: null,
    repeats: 1,
  };
}

const describeRead = (graph: ListGraph, { row, key, micro }: MergedRead): string =>
  `${who(graph, row)} read ${nameOf(graph, key)} = ${describeList(listOf(listOf(microOf(graph, micro))[2] ?? null))}`;

function describeMiss(graph: ListGraph, read: MergedRead, writer: number): string {
  const { start, key, length } = graph.lists;
  let append = start[writer] as number;
  while (key[append] !== read.key || length[append] !== APPEND) append++;
  const element = formatValue(listOf(microOf(graph, append))[2] ?? null);
  return `${describeRead(graph, read)} without ${element}, although the transaction of ${who(graph, writer)} that appended it was visible to it`;
}

function describeCycle(graph: ListGraph, reads: readonly MergedRead[]): string {
  if (reads.length === 0) return 'transactions read appends that depend on their own';
  const described = reads.slice(0, 3).map((read) => describeRead(graph, read));
  return `no order of the appends agrees with what the transactions saw: ${described.join(', and ')}`;
}
