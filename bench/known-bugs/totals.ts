/** Judges the total of each table against earlier measurements. A single miss is mostly chance. */

import { judgeTotal, type Total, type TotalVerdict } from '../lib/statistics.ts';
import type { Case } from './cases.ts';
import { verdictOf } from './results.ts';
import { sectionOf, type Results } from './tables.ts';

/**
 * By section: the totals that were measured at these commits. They go by signatures, so they include the cases in doubt.
 * Add a row for each new measurement with the default budgets, whatever it finds.
 */
export const earlierTotals: Readonly<Record<string, readonly (Total & { readonly commit: string })[]>> = {
  Libraries: [
    { commit: 'b920da9f', found: 32, of: 37 },
    { commit: '7b783f8c', found: 34, of: 37 },
    { commit: 'f8b0fd2d', found: 34, of: 37 },
  ],
  'Replicated systems': [
    { commit: 'b920da9f', found: 14, of: 16 },
    { commit: '7b783f8c', found: 14, of: 16 },
    { commit: 'f8b0fd2d', found: 13, of: 16 },
    { commit: '8a379f12', found: 16, of: 16 },
  ],
  'Replicated systems, set aside': [
    { commit: 'b920da9f', found: 4, of: 8 },
    { commit: 'f8b0fd2d', found: 4, of: 8 },
    { commit: '8a379f12', found: 5, of: 8 },
  ],
  "The rest of etcd's list": [{ commit: 'f5e70649', found: 9, of: 12 }],
  'With faults on request': [{ commit: 'f5e70649', found: 4, of: 5 }],
};

/** Null unless each available case of the section has a result: the rate of all says little about a chosen few. */
export function judgeSection(section: string, cases: readonly Case[], results: Results): TotalVerdict | null {
  const members = cases.filter((one) => sectionOf(one) === section && one.unavailable === undefined);
  const measured = members.flatMap(({ name }) => results.get(name) ?? []);
  const earlier = earlierTotals[section];
  if (earlier === undefined || measured.length < members.length) return null;
  const found = measured.filter((result) => verdictOf(result) === 'found').length;
  return judgeTotal({ found, of: members.length }, earlier);
}
