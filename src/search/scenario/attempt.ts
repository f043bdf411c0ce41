/** Sends one client request, either to a fixed node or following redirects, and determines its outcome. */

import type { Json, NodeId, Request } from '../../definitions/protocol.ts';
import { NoAnswer, type Connection } from '../../cluster/cluster.ts';
import type { ScenarioContext } from './context.ts';

/**
 * How a call of a scripted test has ended. `acknowledged`: it happened. `refused`: it definitely did not, by this
 * request. `unknown`: it may have, or may yet.
 */
export type Outcome =
  | { readonly kind: 'acknowledged'; readonly value: Json; readonly node: NodeId }
  | { readonly kind: 'refused'; readonly error: string }
  | { readonly kind: 'unknown'; readonly error: string };

/** An outcome with the system's raw response, which may have no value. */
export type SystemOutcome =
  | Exclude<Outcome, { readonly kind: 'acknowledged' }>
  | { readonly kind: 'acknowledged'; readonly value: Json | undefined; readonly node: NodeId };

export interface Route {
  /** The only node to try. Null: start at `first`, and follow redirects or try the next node. */
  readonly only: NodeId | null;
  readonly first: NodeId;
  readonly timeoutMs: number;
}

/** The pause after a round in which no node served the request. */
const backoffMs = 40;

export async function attempt(
  context: ScenarioContext,
  connect: (node: NodeId) => Connection,
  request: Request,
  { only, first, timeoutMs }: Route,
): Promise<SystemOutcome> {
  const { clock } = context.cluster;
  const deadline = clock.now() + timeoutMs;
  const after = (node: NodeId): NodeId => context.ids[(context.ids.indexOf(node) + 1) % context.ids.length] ?? first;
  let target = only ?? first;
  let why = 'no node answered';
  for (let attempts = 1; ; attempts++) {
    const leftMs = deadline - clock.now();
    if (leftMs < 1) return { kind: 'refused', error: why };
    let next = after(target);
    try {
      const response = await connect(target).request(request, leftMs);
      switch (response.type) {
        case 'ok':
          return { kind: 'acknowledged', value: response.value, node: target };
        case 'fail':
          return { kind: 'refused', error: response.error };
        case 'info':
          return { kind: 'unknown', error: response.error };
        case 'redirect':
          why = response.leader === null ? `${target} knows no leader` : `${target} says to ask ${response.leader}`;
          if (response.leader !== null && response.leader !== target) next = response.leader;
      }
    } catch (thrown) {
      if (!(thrown instanceof NoAnswer)) throw thrown;
      if (thrown.sent) return { kind: 'unknown', error: thrown.message };
      why = `${target}: ${thrown.message}`;
    }
    if (only !== null) return { kind: 'refused', error: why };
    target = next;
    if (attempts % context.ids.length === 0) await clock.sleep(backoffMs);
  }
}
