/** Says which rows of the table of loads a run has played. */

import type { Verdict } from '../../../checkers/verdict.ts';
import { loadRowNames, type LoadRow } from '../../../nemesis/scenarios/loads.ts';
import { count, listed } from '../../history/format.ts';
import type { FinishedRun } from './finished-run.ts';

const descriptions: Readonly<Record<LoadRow, (calls: number) => string>> = {
  denseBurst: (calls) => `${count(calls, 'update')} in a burst`,
  firstReads: (calls) => `${count(calls, 'read')} that waited for a node`,
};

/** Null if the run had only its steady rate. */
export function loadsVerdict({ load: { rows } }: FinishedRun): Verdict | null {
  const said = loadRowNames.flatMap((row) => (rows.has(row) ? descriptions[row](rows.get(row) ?? 0) : []));
  return said.length === 0 ? null : { valid: true, summary: `Besides the steady rate: ${listed(said)}.` };
}
