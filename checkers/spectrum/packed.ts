/** The shortcut for long histories of packed transactions: most have the level that is asked for. */

import type { HistoryColumns } from '../../src/history/columns.ts';
import { unpacked } from '../../src/history/packed-transactions.ts';
import { registerLevels, type RegisterLevel } from '../transactions/levels.ts';
import { holdsPacked } from '../transactions/packed-levels.ts';
import { modelFor, type SpectrumModel } from './lattice.ts';

interface Options {
  readonly only?: readonly SpectrumModel[] | undefined;
  readonly init?: unknown;
  readonly assumptions?: object | undefined;
  readonly timeBudgetMs: number;
  readonly memoryBudgetBytes: number;
  readonly now?: (() => number) | undefined;
}

/** The share of the time for the shortcut. */
const share = 0.75;

/** `transactionAnalysis` decides these on packed transactions, and unpacks them only to describe a violation. */
const polynomialLevels: readonly SpectrumModel[] = [
  'read-committed',
  'strong-session-read-committed',
  'monotonic-atomic-view',
  'read-atomic',
  'TCC',
];

/**
 * Either all requested levels, as `held`, or none, with the history and the time that is left for it. That history is
 * unpacked, unless the requested levels don't need that.
 */
export function afterPacked(
  columns: HistoryColumns,
  { only = [], init = null, assumptions = {}, now = () => performance.now(), ...budgets }: Options,
): { readonly columns: HistoryColumns; readonly held: readonly RegisterLevel[]; readonly timeBudgetMs: number } {
  const { timeBudgetMs, memoryBudgetBytes: bytesMax } = budgets;
  if (columns.packed === undefined) return { columns, held: [], timeBudgetMs };
  const began = now();
  const levels = only.flatMap((model) => registerLevels.filter((level) => level === modelFor(model, 'transactions')));
  const isPlain = only.length > 0 && init === null && Object.keys(assumptions).length === 0;
  if (isPlain && only.every((model) => polynomialLevels.includes(modelFor(model, 'transactions'))))
    return { columns, held: [], timeBudgetMs };
  const applies = isPlain && levels.length === only.length;
  if (applies && holdsPacked(columns, levels, { now, deadline: began + share * timeBudgetMs, bytesMax }))
    return { columns, held: levels, timeBudgetMs };
  return { columns: unpacked(columns), held: [], timeBudgetMs: Math.max(1, timeBudgetMs - (now() - began)) };
}
