/** Measures a kill or a pause that the user's commands make, by the calls of the node's clients. A command may succeed and do nothing. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { NemesisTarget } from '../fault.ts';

/** A server may go on for a moment after a signal. */
const graceMs = 300;
/** How long the start of the fault waits for a call to show its effect. */
const waitMs = 1000;
const pollMs = 50;
/** A node that has served nothing for this long may be a standby, whose failures show nothing. */
const servingWithinMs = 2000;

/** `unknown`: the node's calls can't tell. */
export type Service = 'stopped' | 'goes on' | 'unknown';

/** Call it before the commands. The result resolves, after them, to a function that says what the node has done since. */
export function watchService(
  target: NemesisTarget,
  nodes: readonly NodeId[],
): () => Promise<(node: NodeId) => Service> {
  const { clock, callsAt } = target;
  if (callsAt === undefined) return () => Promise.resolve(() => 'unknown');
  const beganMs = clock.now();
  const serving = nodes.filter((node) => callsAt(node).servedMs >= beganMs - servingWithinMs);
  return async () => {
    const sinceMs = clock.now();
    const serviceOf = (node: NodeId): Service => {
      const { invokedMs, servedMs, failedMs } = callsAt(node);
      if (!serving.includes(node)) return 'unknown';
      if (failedMs >= beganMs) return 'stopped';
      if (servedMs >= sinceMs + graceMs) return 'goes on';
      // At a paused node, the last call hangs.
      return invokedMs > servedMs && clock.now() >= Math.max(sinceMs + waitMs, invokedMs + graceMs)
        ? 'stopped'
        : 'unknown';
    };
    while (clock.now() < sinceMs + waitMs && serving.some((node) => serviceOf(node) === 'unknown'))
      await clock.sleep(pollMs);
    return serviceOf;
  };
}
