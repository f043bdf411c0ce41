/** Settles what a reader had to leave open, because it depends on the model or checker that gets the history. */

import { placeOf } from '../core/arrays.ts';
import type { HistoryColumns } from './columns.ts';
import type { Side } from './readers/unread.ts';

export interface Vocabulary {
  knows(f: string): boolean;
  /** Whether it validates this argument or result, so that it can't mistake a wrapper for the data. */
  validates(f: string, side: Side): boolean;
}

/** Rows and positions stay the same. */
export function forCheck(given: HistoryColumns, vocabulary: Vocabulary): HistoryColumns {
  if (given.unread === undefined && given.renamed === undefined) return given;
  const { unread = [], renamed, ...columns } = given;
  // The `remove` of a stack deletes no key, and an objection has to name what is in the file.
  const nameOf = (f: string): string => {
    const written = renamed?.get(f);
    return written !== undefined && !vocabulary.knows(f) ? written : f;
  };
  const names: string[] = [];
  const numbers = columns.names.map((f) => placeOf(names, nameOf(f)));
  const left = unread.filter(
    ({ keptIn }) => keptIn === undefined || !vocabulary.validates(nameOf(keptIn.f), keptIn.side),
  );
  return { ...columns, names, f: columns.f.map((f) => numbers[f] as number), ...(left.length > 0 && { unread: left }) };
}
