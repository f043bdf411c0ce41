/** Waits for the servers of a definition with `crashesAtOnce` or `restartGroup` to be ready again after their crashes. */

import type { Cluster } from './cluster.ts';
import { startTimeout } from './timeouts.ts';

const pollMs = 250;

/** Until then a node counts as crashed, so a further fault would be left out, or keep the operator waiting. */
export async function untilNodesAreBack(
  { clock, nodes, faults }: Cluster,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<void> {
  const hasExpired = startTimeout(clock, timeoutMs);
  while (nodes.some((node) => faults.isBack?.(node) === false) && !hasExpired() && signal?.aborted !== true)
    await clock.sleep(pollMs);
}
