/**
 * Which version each node of a server cluster starts with, for the fault `upgrade`. The cluster itself polls a node whose
 * version changes, so that a replay of the recorded faults makes the same calls as the run did.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import { fieldsOf, type Json } from '../../core/json.ts';
import type { NodeVersions, Version } from '../faults.ts';
import type { Site } from '../machines/software.ts';
import type { NodeStarts } from '../node-starts.ts';

const pollMs = { first: 10, max: 200 };

type Serving = Awaited<ReturnType<NodeVersions['serving']>>;

interface Change {
  readonly version: Version;
  /** How often the node had been started before. */
  readonly starts: number;
  readonly before: Promise<Serving>;
  after: Serving;
}

export function nodeVersions(
  site: () => Site,
  starts: NodeStarts,
  statusOf: (node: NodeId) => Promise<Json>,
): NodeVersions {
  const changes = new Map<NodeId, Change>();
  const poll = async (node: NodeId): Promise<Serving> => {
    if (!(await starts.isReady(node))) return null;
    try {
      const { version } = fieldsOf(await statusOf(node));
      return { version: typeof version === 'string' || typeof version === 'number' ? String(version) : null };
    } catch {
      return null;
    }
  };
  const hasRestarted = (node: NodeId, { starts }: Change): boolean => site().look(node).starts > starts;
  const pollUntilReady = async (node: NodeId, change: Change): Promise<void> => {
    const { clock, isOver } = site();
    let delayMs = pollMs.first;
    while (change.after === null && changes.get(node) === change && !isOver()) {
      await clock.sleep(delayMs);
      if (hasRestarted(node, change)) change.after = await poll(node);
      delayMs = Math.min(2 * delayMs, pollMs.max);
    }
  };
  return {
    of: (node) => changes.get(node)?.version ?? 'old',
    set(node, version) {
      const change = { version, starts: site().look(node).starts, before: poll(node), after: null };
      changes.set(node, change);
      void pollUntilReady(node, change);
    },
    async serving(node) {
      const change = changes.get(node);
      if (change === undefined) return { version: null };
      return hasRestarted(node, change) ? change.after : change.before;
    },
  };
}
