/** Renumbers the operations in a verdict's findings, for another form of the same history such as that of a report. */

import { renumberedLinearization, type Linearization } from '../../checkers/explanation/linearization.ts';
import { renumbered, type Finding } from '../../checkers/finding.ts';
import type { LinearizableVerdict, Undecided } from '../../checkers/linearizability/verdict.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import type { HistoryColumns } from '../history/columns.ts';
import { positionsOf } from '../history/history-of.ts';

export const withIndices = <
  Found extends Verdict & { readonly findings: readonly Finding[]; readonly linearizations?: readonly Linearization[] },
>(
  verdict: Found,
  at: (index: number) => number,
): Found => ({
  ...verdict,
  findings: verdict.findings.map((finding) => renumbered(finding, at)),
  ...(verdict.linearizations && {
    linearizations: verdict.linearizations.map((order) => renumberedLinearization(order, at)),
  }),
  ...(hasUndecidedParts(verdict) && { undecided: undecidedWithIndices(verdict.undecided, at) }),
});

/** Other checkers may have a field `undecided` too. */
const hasUndecidedParts = (verdict: Verdict): verdict is LinearizableVerdict =>
  'failures' in verdict && 'undecided' in verdict && Array.isArray(verdict.undecided);

const undecidedWithIndices = (parts: readonly Undecided[], at: (index: number) => number): readonly Undecided[] =>
  parts.map(({ operation, finding, ...part }) => ({
    ...part,
    ...(operation !== undefined && { operation: at(operation) }),
    ...(finding && { finding: renumbered(finding, at) }),
  }));

/** Maps a position to its index in the history that `historyOf` builds, which omits nemesis operations. */
export function indexOf(columns: HistoryColumns): (position: number) => number {
  const indices = new Map(Array.from(positionsOf(columns), (position, index) => [position, index]));
  return (position) => indices.get(position) ?? position;
}
