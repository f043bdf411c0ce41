/** Which faults the selected pods allow, and why not the others. */

import { realProcesses, type Capabilities } from '../faults.ts';
import type { Privilege } from './agent-containers.ts';
import { hasController, temporaryVolumes } from './pod-status.ts';
import { deletionRule } from './rights.ts';
import type { PodGroup, PodSelection } from './selection.ts';

export const noVolumes = 'Clew does not control the volumes of pods';
const onlyLosses = 'between pods, packets can only be lost or limited';

function privileged({ agent, kubectl }: PodGroup, ...needed: readonly Privilege[]): true | string {
  const lacking = needed.filter((privilege) => !agent.privileges.includes(privilege));
  return lacking.length === 0 || `the namespace ${kubectl.namespace} admits no container with ${lacking.join(' and ')}`;
}

function filtering(servers: PodGroup): true | string {
  const hasIpv6 = servers.pods.some(({ status }) => status.podIPs?.some(({ ip }) => ip.includes(':')));
  return hasIpv6 ? 'the pods have IPv6 addresses, and Clew cuts only IPv4' : privileged(servers, 'NET_ADMIN');
}

function deletion({ servers: { pods, missing }, isDeletionNamed }: PodSelection): true | string {
  if (missing.includes(deletionRule)) return 'you may not delete pods';
  const lone = pods.find((pod) => !hasController(pod));
  if (lone !== undefined) return `no controller would replace the pod ${lone.metadata.name}`;
  const [volume] = pods.flatMap(temporaryVolumes);
  if (volume === undefined || isDeletionNamed) return true;
  return `it would empty the volume "${volume}"; name it in --faults or "survives" if that is intended`;
}

export function podCapabilities(selection: PodSelection): Capabilities {
  const { servers, operator } = selection;
  const cut = filtering(servers);
  // A killed server stays down only behind the pod's firewall, since the kubelet restarts it when it likes.
  const kill = privileged(servers, 'NET_ADMIN', 'SYS_PTRACE');
  const traces = privileged(servers, 'SYS_PTRACE');
  return {
    ...realProcesses,
    cut,
    loss: cut,
    bandwidth: cut,
    delay: onlyLosses,
    duplicate: onlyLosses,
    reorder: onlyLosses,
    kill,
    shutdown: kill,
    pause: traces,
    clock: traces,
    power: noVolumes,
    disk: noVolumes,
    damage: noVolumes,
    anew: noVolumes,
    ownStarts: 'Kubernetes restarts the servers, at its own pace and with the same image',
    podDeletion: deletion(selection),
    apiServerCut: privileged(servers, 'NET_ADMIN'),
    operator: operator === null ? 'it needs --operator-selector' : privileged(operator, 'NET_ADMIN', 'SYS_PTRACE'),
  };
}
