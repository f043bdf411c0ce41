/** The hints of hints.ts, for consistency checks. They have their own file because these checkers are slow to load. */

import { checkSpectrum, promising, type SpectrumVerdict } from '../../../checkers/spectrum/spectrum.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import { answer, budgetMs, initHint, readAtFirst, rowsMax, type ExplicitOptions } from './hints.ts';

/** A sentence if another initial value would change the verdict. */
export async function consistencyHints(
  columns: HistoryColumns,
  { promised, valid: found, of: kind }: SpectrumVerdict,
  said: ExplicitOptions,
): Promise<readonly string[]> {
  const mayHint = said.init === undefined && found === false && kind === 'operations';
  const first = mayHint && columns.count <= rowsMax ? readAtFirst(columns) : undefined;
  if (first === undefined || promised === null) return [];
  const options = { only: [promised], init: first, explains: false, timeBudgetMs: budgetMs };
  const valid = await answer(() => promising(checkSpectrum(columns, options), promised).valid);
  return valid === true ? [initHint(first)] : [];
}
