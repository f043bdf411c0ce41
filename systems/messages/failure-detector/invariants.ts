/** The failure detector's invariants, checked after every event. */

import type { Invariant, NodeId } from '../../../src/definitions/protocol.ts';
import type { DetectorState } from './failure-detector.ts';

/**
 * The network is fast again at the end of a run, which hides a detector that never adapts. So this counts false
 * suspicions as they happen: for silences within `mostMs`, only a bounded number can occur before the timeout is long
 * enough.
 */
const mistakesEnd: Invariant<DetectorState> = {
  name: 'mistakes-end',
  promise:
    'a peer that is never silent for longer than the maximum delay is suspected only a bounded number of times (Chandra and Toueg 1996, section 7, on growing timeouts)',
  otherwise: 'clients are repeatedly directed away from a healthy node',
  watch(nodes) {
    const seen = new Map<
      NodeId,
      { readonly state: DetectorState; readonly suspected: Set<NodeId>; mistakes: Map<NodeId, number> }
    >();
    return {
      onEvent(id) {
        const state = nodes.node(id);
        if (state?.settings.detector !== 'growing') return null;
        let known = seen.get(id);
        // A restarted node begins with short timeouts again.
        if (known?.state !== state) seen.set(id, (known = { state, suspected: new Set(), mistakes: new Map() }));
        const { timeoutMs, mostMs } = state.settings;
        for (const [node, { isSuspected, silences }] of state.peers) {
          if (isSuspected) known.suspected.add(node);
          else if (known.suspected.delete(node) && (silences.at(-1) ?? Infinity) <= mostMs) {
            const mistakes = (known.mistakes.get(node) ?? 0) + 1;
            known.mistakes.set(node, mistakes);
            if (mistakes > Math.ceil(mostMs / timeoutMs))
              return {
                reason: `${id} has suspected ${node} ${mistakes} times for silences of less than ${mostMs} ms`,
                nodes: [node],
                topics: [node],
              };
          }
        }
        return null;
      },
    };
  },
};

const silentSuspected: Invariant<DetectorState> = {
  name: 'silent-suspected',
  promise:
    'a peer that has been silent for longer than the maximum delay is suspected (Chandra and Toueg 1996, strong completeness)',
  otherwise: 'clients are sent to a node that is down',
  watch(nodes) {
    const looked = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const state = nodes.node(id);
        const looks = state?.looks() ?? 0;
        // Between two checks, for example after a pause, the node need not have noticed yet.
        if (state === null || looks === looked.get(id)) return null;
        looked.set(id, looks);
        const { mostMs } = state.settings;
        for (const [node, { isSuspected, lastHeartbeatAt }] of state.peers) {
          const silentMs = state.now() - lastHeartbeatAt;
          if (!isSuspected && silentMs > mostMs) {
            return {
              reason: `${id} does not suspect ${node}, which has been silent for ${Math.floor(silentMs)} ms`,
              nodes: [node],
              topics: [node],
            };
          }
        }
        return null;
      },
    };
  },
};

export const invariants: readonly Invariant<DetectorState>[] = [mistakesEnd, silentSuspected];
