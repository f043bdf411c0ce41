/** Confirms isolation levels on packed transactions (`packed-transactions.ts`), without making JSON values of them. */

import type { HistoryColumns } from '../../src/history/columns.ts';
import type { Budget } from '../budget.ts';
import { relate } from '../dependencies/relate.ts';
import type { RegisterLevel } from './levels.ts';
import { misreads } from './misreads.ts';
import { columnsOfPacked } from './packed-columns.ts';
import { decideLevels } from './register-levels.ts';
import { transactionAccesses } from './transaction-accesses.ts';

/**
 * Whether an order of the transactions was found and replayed for each level. False proves nothing: a violation needs
 * an explanation, and repeated values another search, so the caller then checks the unpacked history.
 */
export function holdsPacked(columns: HistoryColumns, levels: readonly RegisterLevel[], budget: Budget): boolean {
  const transactions = columnsOfPacked(columns);
  if (transactions === null) return false;
  const reduced = transactionAccesses(transactions);
  const { accesses } = reduced;
  const relations = relate(accesses);
  const { causes, ambiguity } = misreads(reduced, relations);
  if (relations.ambiguity !== null || ambiguity !== null) return false;
  if (causes.length + relations.thinAir.length + relations.aborted.length > 0) return false;
  const answers = decideLevels({ accesses, relations }, levels, budget);
  return levels.every((level) => answers.get(level)?.valid === true);
}
