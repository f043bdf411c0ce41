/**
 * Explains why a history of list-append transactions violates a level: the few transactions that show it on their own,
 * and for each edge of the cycle the element that proves it.
 */

import { smallestHistoryOf } from '../explanation/sub-history.ts';
import type { ExplainedStep, ViolationExplanation } from '../explanation/explained.ts';
import { keyText } from '../models/micro-operations.ts';
import type { CycleStep, IsolationLevel } from './levels.ts';
import { links } from './assumptions.ts';
import type { WrongAssumption } from './list-assumptions.ts';
import type { Breach } from './list-levels.ts';
import type { ListGraph } from './list-graph.ts';
import { proofOf } from './list-proofs.ts';
import { describeTransaction, formatStep, headlineOf, nameOf, who, type Quoted } from './list-sentences.ts';
import { smallestOf } from './list-shrinking.ts';
import { lossOf } from './list-losses.ts';

/** The explanation of a longer cycle is cut off after this many steps. */
const stepsMax = 16;

/** `repeats`: how often the same anomaly was found. */
export function explainBreach(
  graph: ListGraph,
  level: IsolationLevel,
  breach: Breach,
  repeats: number,
): ViolationExplanation {
  const smallest = smallestOf(graph, level, breach);
  const shownGraph: Quoted =
    smallest === null ? graph : { ...smallest.graph, whole: { graph, pieces: smallest.pieces } };
  const explained = smallest?.breach ?? breach;
  const positionOf = (row: number): number => {
    const position = shownGraph.columns.invoked[row] ?? -1;
    return smallest === null ? position : (smallest.positions[position] ?? -1);
  };
  const loss = lossOf(shownGraph, explained);
  const core =
    loss?.rows.filter((row, i, all) => all.lastIndexOf(row) === i) ??
    [...new Set(transactionsOf(explained))].slice(0, stepsMax);
  const steps = explained.kind === 'reads' ? [] : explained.steps.slice(0, stepsMax);
  const keys = new Set(
    explained.kind === 'reads' ? [explained.finding.key] : steps.map((step) => proofOf(shownGraph, step)?.key),
  );
  const [key] = keys;
  return {
    model: level,
    pattern: explained.name,
    key: keys.size === 1 && key !== undefined ? keyText(shownGraph.lists.keys[key] ?? null) : null,
    headline: loss?.headline ?? headlineOf(shownGraph, explained),
    core: core.map(positionOf),
    operations: core.map((row) => `${who(shownGraph, row)} ${describeTransaction(shownGraph, row)}`),
    steps: steps.map((step): ExplainedStep => ({
      text: formatStep(shownGraph, step),
      arrow: { from: positionOf(step.from), to: positionOf(step.to), relation: relations[step.kind] },
      path: [],
      returned: null,
    })),
    legal: null,
    smallest: smallestHistoryOf(
      smallest === null ? null : { ...smallest, isShortened: true },
      !Number.isNaN(graph.columns.invokedAt[0]),
    ),
    repeats,
  };
}

/**
 * Explains why the version order of a key contradicts an assumption. That makes all levels fail; without the assumption
 * they would not.
 */
export function explainAssumption(graph: ListGraph, { because, finding }: WrongAssumption): ViolationExplanation {
  const explanation = explainBreach(graph, 'read-uncommitted', { kind: 'reads', name: finding.name, finding }, 1);
  const { core, operations } = explanation;
  const [from = 0, to = from] = core;
  const [one = '', other = ''] = operations;
  const name = nameOf(graph, finding.key);
  const text = `${one}, ${links[because]} ${other}`;
  const relation = because === 'sequential-keys' ? 'po' : because === 'order' ? 'vo' : 'rt';
  return {
    ...explanation,
    headline: `the versions of ${name} are not in the assumed order: ${text}`,
    steps: [{ text, arrow: { from, to, relation }, path: [], returned: null }],
  };
}

/** The rows of a violation's transactions. One that has missed a write comes last, and so gets the blame. */
function transactionsOf(breach: Breach): readonly number[] {
  if (breach.kind === 'reads')
    return breach.name === 'lost-update' ? breach.finding.rows.toReversed() : breach.finding.rows;
  const { steps } = breach;
  const at = steps.findIndex(({ kind }) => kind === 'rw' || kind === 'first');
  return [...steps.slice(at + 1), ...steps.slice(0, at + 1)].map(({ from }) => from);
}

const relations: Readonly<Record<CycleStep['kind'], ExplainedStep['arrow']['relation']>> = {
  ww: 'vo',
  wr: 'rf',
  rw: 'fr',
  session: 'po',
  'real-time': 'rt',
  first: 'vo',
  unread: 'vo',
};
