/** Fits a history and a model to each other, before the history is split into parts. */

import type { HistoryColumns } from '../../src/history/columns.ts';
import type { Json } from '../../src/history/operation.ts';
import { withEmptied } from '../models/emptied.ts';
import { fitted } from '../models/fitted.ts';
import { withLeases } from '../models/leases.ts';
import { withResultsInterpreted } from '../models/results.ts';
import { complete, type CompleteModel, type OwnModel } from '../models/model.ts';
import { prepareModel } from '../models/own-model.ts';

export interface Preparation {
  /** With its defaults, and specialised for the operations of the history. */
  readonly model: CompleteModel<unknown>;
  /** With results in the model's form. For `kv`, also with the changes that no client made, such as the expiry of leases. */
  readonly columns: HistoryColumns;
}

/** Each thread of a parallel check calls it with the same arguments, and must get the same rows. */
export function prepareCheck<State>(written: OwnModel<State>, given: HistoryColumns): Preparation {
  const model = prepareModel(written);
  const read = withResultsInterpreted(model, given);
  const columns = model.family === 'kv' ? withEmptied(model.init as Json, withLeases(read)) : read;
  return { model: complete(fitted(model, columns)) as CompleteModel<unknown>, columns };
}
