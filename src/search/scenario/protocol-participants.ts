/** The cluster for a protocol's scenario, in which single messages and timers can be intercepted. */

import { faultKinds } from '../../../nemesis/index.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { simulatedCluster, type SimulatedCluster } from '../../sim/engine/cluster.ts';
import { scheduledCluster } from '../../sim/engine/scheduled.ts';
import type { MakeParticipants, ProtocolControl } from './participants.ts';
import { interposed } from './interposed.ts';
import { messageRules } from './message-rules.ts';
import { disksOf, type ScenarioOptions, type ScenarioSettings } from './scenario-options.ts';

const timeoutMs = 1000;

export function protocolParticipants(
  { system, mutant = null, settings = {}, disks = {}, still = false }: ScenarioOptions,
  { ids, seed, simulator }: ScenarioSettings,
): MakeParticipants {
  const found = disksOf(disks, ids);
  return ({ idiom, onStep, onFate }) => {
    const protocol: ProtocolControl = {
      rules: messageRules({ summarise: (message) => idiom.message(message), happened: onFate }),
      candidates: null,
    };
    const inside = interposed(system, mutant, {
      copies: protocol.rules.copies,
      delays: (node, timer) => timer === idiom.electionTimer && protocol.candidates?.has(node) === false,
    });
    const cluster: SimulatedCluster = (still ? scheduledCluster : simulatedCluster)({
      deployment: { system: inside.system, module: '', mutant: null, settings },
      runId: 'scenario',
      nodes: ids,
      seed,
      directory: null,
      simulator,
      disks: found,
      onStep,
    });
    const up = new Set<NodeId>();
    cluster.onEvent(({ node, kind }) => {
      if (kind === 'start') up.add(node);
      else if (kind === 'exit') up.delete(node);
    });
    const isUp = (node: NodeId): boolean => up.has(node);
    return {
      cluster,
      isUp,
      serves: isUp,
      timeoutMs,
      faultKinds,
      protocol,
      crashText: ({ name, detail }) => (typeof detail === 'string' ? detail : name),
      look: (node) => idiom.look({ ...inside.inside(node), disk: cluster.state.disk(node) }),
    };
  };
}
