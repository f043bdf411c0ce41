/** What a cluster of servers knows about their starts. */

import type { NodeId } from '../definitions/protocol.ts';
import type { Clock } from './clock.ts';
import type { FaultControl } from './faults.ts';
import { startTimeout } from './timeouts.ts';

export type StartState =
  | { readonly is: 'down' }
  /** `sinceMs` is on the cluster's clock. */
  | { readonly is: 'starting'; readonly sinceMs: number; readonly lastError: string | null }
  | { readonly is: 'ready'; readonly tookMs: number };

export interface ReadinessWait {
  readonly pauseMs?: number;
  /** Called before each attempt. */
  readonly hasEnded?: () => boolean;
  /** Called after each failed attempt. It may end the wait by throwing. */
  readonly onError?: (error: string) => void;
}

export interface NodeStarts {
  /** It sends nothing. */
  stateOf(node: NodeId): StartState;
  /** Calls the definition's `ready`, unless the node is starting and the cluster polls it already. */
  isReady(node: NodeId): Promise<boolean>;
  /** Resolves to false if the wait has ended before the node was ready. */
  untilReady(node: NodeId, wait: ReadinessWait): Promise<boolean>;
}

const pollMs = 250;

/** For a definition with `crashesAtOnce` or `restartGroup`. Until then a node counts as crashed, so a further fault would be left out, or keep the operator waiting. */
export async function untilNodesAreBack(
  { clock, nodes, faults }: { readonly clock: Clock; readonly nodes: readonly NodeId[]; readonly faults: FaultControl },
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<void> {
  const hasExpired = startTimeout(clock, timeoutMs);
  while (nodes.some((node) => faults.isBack?.(node) === false) && !hasExpired() && signal?.aborted !== true)
    await clock.sleep(pollMs);
}
