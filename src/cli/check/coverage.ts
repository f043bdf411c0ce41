/** Withholds or qualifies a valid verdict that covers too little of its history. */

import { outcomes, type HistoryColumns } from '../../history/columns.ts';
import { number } from '../../history/format.ts';
import { requireObservation } from '../../../checkers/observed.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import type { ModelChoice } from './model-choice.ts';

/** Warn if operations succeeded on less than this share of the keys. */
const shareMin = 0.1;

/** The warning to print above a valid verdict, if any. */
export function hardlyAnything({ count: rows, outcome, key, keys }: HistoryColumns): readonly string[] {
  const used = new Set<number>();
  for (let row = 0; row < rows; row++) if (outcome[row] === outcomes.ok) used.add(key[row] as number);
  // An operation without a key, such as a transaction of etcd, may have used any of them.
  if (used.has(-1) || used.size >= shareMin * keys.length) return [];
  return [
    `Operations succeeded on only ${number(used.size)} of ${number(keys.length)} keys: the other keys are untested.`,
  ];
}

/** `verdict`, unless it is valid although nothing was read, or the reader found responses that no model judges. */
export function requireCoverage<Evidence extends Verdict>(
  verdict: Evidence,
  { columns, unexplained = [] }: ColumnsRead,
  model?: ModelChoice,
): Evidence {
  const isOwnModel = model !== undefined && 'module' in model;
  if (verdict.valid !== true || unexplained.length === 0) return requireObservation(verdict, columns, isOwnModel);
  return { ...verdict, valid: 'unknown', reason: unexplained.join('; ') };
}
