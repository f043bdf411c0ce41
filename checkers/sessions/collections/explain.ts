/** Puts a violation on sets or lists into words, with a step for each edge. */

import { formatValue } from '../../../src/core/json.ts';
import type { HistoryColumns } from '../../../src/history/columns.ts';
import type { Pattern } from '../../dependencies/patterns.ts';
import type { ExplainedStep, ViolationExplanation } from '../../explanation/explained.ts';
import { appendList } from '../../models/append-list.ts';
import { complete, operationReader } from '../../models/model.ts';
import { set } from '../../models/set.ts';
import type { Guarantee } from '../lists.ts';
import { patterns } from '../sessions.ts';
import type { Collections, CollectionType, CollectionViolation, Edge } from './history.ts';

export type CollectionModel = Guarantee | 'CC' | 'CCv' | 'sequential';

/** `process 3 added 7 to x`. */
export function describeRow(columns: HistoryColumns, type: CollectionType, row: number): string {
  const operation = operationReader(columns)(row);
  const { describeOperation } = type === 'set' ? complete(set) : complete(appendList);
  return `process ${operation.process} ${describeOperation(operation)}`;
}

/** Of a longer argument, only the last steps are listed. */
const stepsMax = 64;

export function explainViolation(
  history: Collections,
  model: CollectionModel,
  violation: CollectionViolation,
): ViolationExplanation {
  const { columns, type } = history;
  const edges = 'edges' in violation ? violation.edges.slice(-stepsMax) : [];
  const named = new Set(edges.flatMap((edge) => [edge.from, edge.to, witnessOf(history, edge)]));
  const last = 'read' in violation ? violation.read : Math.max(...[...named].filter((row) => !history.isUpdate(row)));
  const core = [...[...named].filter((row) => row !== last), last];
  return {
    model,
    pattern: patternOf(model, violation),
    key: columns.keys[columns.key[last] as number] ?? null,
    headline: `${describeRow(columns, type, last)}, ${problemOf(history, model, violation)}`,
    core: core.map((row) => columns.invoked[row] as number),
    operations: core.map((row) => describeRow(columns, type, row)),
    steps: edges.map((edge) => stepOf(history, edge)),
    legal: null,
    smallest: null,
    repeats: 1,
  };
}

function patternOf(model: CollectionModel, violation: CollectionViolation): Pattern {
  if (model === 'sequential') return 'NoTotalOrder';
  if (model === 'CCv') return 'CyclicCF';
  if (model !== 'CC') return patterns[model];
  if (violation.kind === 'chain') return 'WriteCORead';
  return violation.kind === 'cycle' ? 'CyclicCO' : 'ThinAirRead';
}

function problemOf({ columns, valueOf }: Collections, model: CollectionModel, violation: CollectionViolation): string {
  if (violation.kind === 'cycle') {
    if (model === 'CC') return 'which depends on an update that comes after this read';
    return `and no order of all ${model === 'CCv' ? 'appends' : 'operations'} explains this together with the other reads`;
  }
  const element = formatValue(valueOf(violation.element));
  if (violation.kind !== 'chain')
    return `which has ${element}${violation.kind === 'duplicate' ? ' twice' : ', although no update has added that'}`;
  const { edges, dependent } = violation;
  if (dependent !== undefined)
    return `which has ${formatValue(valueOf(dependent))} too early: that append depends on ${element}`;
  const lacks = `which lacks ${element}, although it`;
  const seen = edges.findLast(({ relation }) => relation === 'rf')?.from ?? violation.element;
  if (seen === violation.element)
    return `${lacks} had ${edges[0]?.from === seen && edges.length === 1 ? 'added' : 'read'} ${element} before`;
  return `${lacks} has seen ${formatValue(valueOf(seen))} of process ${columns.process[seen]}, which depends on ${element}`;
}

/** The read that shows a `cf` edge, and the head of any other edge. */
function witnessOf({ columns: { key }, reads, indexIn }: Collections, { from, to, relation }: Edge): number {
  const showsOrder = (read: number): boolean =>
    key[read] === key[to] && indexIn(read, from) >= 0 && indexIn(read, from) < indexIn(read, to);
  return relation === 'cf' ? (reads.find(showsOrder) as number) : to;
}

function stepOf(history: Collections, edge: Edge): ExplainedStep {
  const { columns, type, valueOf } = history;
  const { from, to, relation } = edge;
  const describe = (row: number): string => describeRow(columns, type, row);
  const elementOf = (row: number): string => formatValue(valueOf(row));
  const texts = {
    po: `${describe(from)}, and later ${describe(to)}`,
    rf: `${describe(from)}, and process ${columns.process[to]} read that element`,
    fr: `${describe(from)}, which lacks ${elementOf(to)}`,
    cf: `${describe(witnessOf(history, edge))}, which has ${elementOf(from)} before ${elementOf(to)}`,
  };
  const arrow = { from: columns.invoked[from] as number, to: columns.invoked[to] as number, relation };
  return { text: texts[relation], arrow, path: [], returned: null };
}
