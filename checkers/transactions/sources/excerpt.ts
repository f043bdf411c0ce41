/**
 * The few transactions around the violations of a model that is quick to check. They often violate a weaker level too, and
 * the search for sources takes ten times as long as that check on a whole history.
 */

import { outcomes } from '../../../src/history/columns.ts';
import type { Relations } from '../../dependencies/relations.ts';
import type { ViolationExplanation } from '../../explanation/explained.ts';
import type { Init } from '../../models/init.ts';
import { isTransaction } from '../../models/micro-operations.ts';
import { rowHistory, type RowHistory } from './row-history.ts';

/**
 * The transactions of the explanations, and those that they read from. The latter get an unknown outcome, so that their own
 * reads need no sources. Each read must have only one write that it may have returned: then whatever level the excerpt
 * violates, the history violates too. Null if there is no such excerpt.
 */
export function excerptAround(
  { columns, nodeOf, start, from, node, row }: Relations,
  explanations: readonly ViolationExplanation[],
  init: Init,
): RowHistory | null {
  // A compare-and-set needs its source even if its outcome is unknown.
  if (!columns.names.every(isTransaction)) return null;
  const positions = new Set(explanations.flatMap(({ smallest }) => smallest?.positions ?? []));
  const suspects = new Set<number>();
  for (let at = 0; at < columns.count; at++) {
    if (positions.has(columns.invoked[at] as number) && (nodeOf[at] as number) >= 0) suspects.add(at);
  }
  const rows = new Set(suspects);
  const outcome = columns.outcome.slice();
  for (const suspect of suspects) {
    const reader = nodeOf[suspect] as number;
    for (const write of from.subarray(start[reader], start[reader + 1])) {
      if (write < 0) continue;
      const writer = row[node[write] as number] as number;
      rows.add(writer);
      if (!suspects.has(writer)) outcome[writer] = outcomes.info;
    }
  }
  const history = rowHistory(
    { ...columns, outcome },
    init,
    [...rows].sort((a, b) => a - b),
  );
  return 'kind' in history ? null : history;
}
