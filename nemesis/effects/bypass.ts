/** Pings and dropped packets show what happens on the direct links. Servers may have another way to each other. */

import type { Edge } from '../../src/cluster/faults.ts';
import type { Evidence, NemesisTarget } from '../fault.ts';

/** Makes the effect of a fault on `edges` unknown, if the servers' own traffic may have gone around it since `since`. */
export async function unlessBypassed(
  { bypass, clock }: NemesisTarget,
  edges: readonly Edge[],
  since: number,
  evidence: Evidence,
): Promise<Evidence> {
  if (bypass === undefined || evidence.effect !== 'observed' || edges.length === 0) return evidence;
  const detail = await bypass(edges, clock.now() - since);
  return detail === null ? evidence : { effect: 'unknown', detail };
}
