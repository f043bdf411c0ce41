/**
 * Restarts the roles in the order of their first start, as an operator would after an outage. The cluster does this
 * itself, so a replay of the recorded faults starts the nodes as the run did.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import { hasRoles, inEarlierRoles } from '../../definitions/roles.ts';
import { defaultRecoveryS, type ServerSystem } from '../../definitions/server.ts';
import type { FaultControl } from '../faults.ts';
import type { Site } from '../machines/software.ts';
import type { Starts } from './starts.ts';

/** The starts at the end of one fault are requested within this time, in any order. */
const pollMs = 100;

interface RoleOrderOptions {
  readonly system: ServerSystem;
  readonly site: () => Site;
  readonly starts: Starts;
}

/** A node waits for those of earlier roles that are starting, but not for one that a fault keeps down. */
export function inRoleOrder(control: FaultControl, { system, site, starts }: RoleOrderOptions): FaultControl {
  if (!hasRoles(system)) return control;
  const requested = new Set<NodeId>();
  const isAwaited = (node: NodeId): boolean => {
    const state = starts.stateOf(node);
    if (state.is !== 'starting') return requested.has(node);
    // It may wait for a quorum that is down, or for a later role.
    const limitMs = Math.max(1000 * (system.recoversWithinS ?? defaultRecoveryS), 2 * starts.firstTookMs(node));
    return site().clock.now() - state.sinceMs < limitMs;
  };
  return {
    ...control,
    get capabilities() {
      return control.capabilities;
    },
    async start(node) {
      const { clock, isOver } = site();
      const earlier = inEarlierRoles(system, node, control.nodes);
      requested.add(node);
      if (earlier.some((one) => starts.stateOf(one).is === 'down')) await clock.sleep(pollMs);
      while (earlier.some(isAwaited) && !isOver()) await clock.sleep(pollMs);
      await control.start(node).finally(() => requested.delete(node));
    },
  };
}
