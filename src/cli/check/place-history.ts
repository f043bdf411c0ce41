/** Checks a history against the consistency models, with the options of the command line. */

import type { SpectrumModel } from '../../../checkers/spectrum/lattice.ts';
import {
  checkSpectrum,
  promising,
  type SpectrumOptions,
  type SpectrumVerdict,
} from '../../../checkers/spectrum/spectrum.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import { wholeHistoryOf } from '../../history/history-of.ts';
import type { History } from '../../history/operation.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import { initialModel, type ModelChoice } from './model-choice.ts';
import { withinBudget } from './with-timeout.ts';

export interface PlaceOptions extends Pick<
  SpectrumOptions,
  'init' | 'only' | 'explains' | 'allowed' | 'assumptions' | 'timeBudgetMs' | 'memoryBudgetBytes'
> {
  /** The data type for linearizability. Default: inferred from the history. */
  readonly model?: ModelChoice;
  /** The model that must hold. Null: only report which models hold. */
  readonly atLeast: SpectrumModel | null;
}

/** In larger histories, the responses of nodes are compared only on request, because that takes much memory. */
const nodesBytesMax = 200_000_000;

/** Throws OverBudget if the checkers have to be stopped from outside, and Interrupted at Ctrl-C. */
export async function placeHistory(
  { columns, bytes }: Pick<ColumnsRead, 'columns' | 'bytes'>,
  options: PlaceOptions,
): Promise<SpectrumVerdict> {
  const { model, atLeast, ...rest } = options;
  const dataType = model && (await initialModel({ ...omitUndefined({ init: rest.init }), ...model }, columns));
  return withinBudget(() => {
    const history = rest.only === undefined && bytes > nodesBytesMax ? undefined : historyWithNodes(columns);
    const more = omitUndefined({ model: dataType, history });
    return promising(checkSpectrum(columns, { ...rest, ...more, also: atLeast }), atLeast);
  }, rest.timeBudgetMs ?? Infinity);
}

/** Undefined if the history does not record which node responded. */
function historyWithNodes(columns: HistoryColumns): History | undefined {
  const { nodes = [] } = columns.run ?? {};
  return nodes.length === 0 ? undefined : wholeHistoryOf(columns).history;
}
