/** Which faults the selected pods allow, and why not the others. */

import { realProcesses, type Capabilities } from '../faults.ts';
import type { Privilege } from './agent-containers.ts';
import { addressesOf, hasController, isOfJob, restartPolicyOf, temporaryVolumes, type Pod } from './pod-status.ts';
import { deletionRule } from './rights.ts';
import type { Deletion, PodGroup, PodSelection } from './selection.ts';

export const noVolumes = 'Clew does not control the volumes of pods';
const onlyLosses = 'between pods, packets can only be lost or limited';

function privileged({ agent, kubectl }: PodGroup, ...needed: readonly Privilege[]): true | string {
  const lacking = needed.filter((privilege) => !agent.privileges.includes(privilege));
  return lacking.length === 0 || `the namespace ${kubectl.namespace} admits no container with ${lacking.join(' and ')}`;
}

function filtering(servers: PodGroup): true | string {
  const hasIpv6 = servers.pods.some(({ pod }) => addressesOf(pod).some((address) => address.includes(':')));
  return hasIpv6 ? 'the pods have IPv6 addresses, and Clew cuts only IPv4' : privileged(servers, 'NET_ADMIN');
}

/** Null if a controller replaces the pod, and its volumes either stay or are ones that the user has agreed to lose. */
function whyLost(pod: Pod, deletion: Deletion): string | null {
  if (!hasController(pod)) return `no controller would replace the pod ${pod.metadata.name}`;
  const [volume] = temporaryVolumes(pod);
  if (volume === undefined || deletion === 'named') return null;
  return `it would empty the volume "${volume}"; name delete-pod in --faults or "survives" if that is intended`;
}

const firstReason = (reasons: readonly (string | null)[]): true | string => reasons.find((why) => why !== null) ?? true;

function deleting({ servers: { pods, missing }, deletion }: PodSelection): true | string {
  if (missing.includes(deletionRule)) return 'you may not delete pods';
  return firstReason(pods.map(({ pod }) => whyLost(pod, deletion)));
}

/** The restart policies with which the kubelet starts the container again. A clean shutdown is no failure. */
const restartedBy = { kill: ['Always', 'OnFailure'], shutdown: ['Always'] };

function stopping(group: PodGroup, how: keyof typeof restartedBy, deletion: Deletion): true | string {
  // A killed server stays down only behind the pod's firewall, since the kubelet restarts it when it likes.
  const allowed = privileged(group, 'NET_ADMIN', 'SYS_PTRACE');
  if (allowed !== true) return allowed;
  return firstReason(
    group.pods.map(({ pod, container }) => {
      const { name } = pod.metadata;
      if (isOfJob(pod)) return `the Job of the pod ${name} would give up after a few exits`;
      const policy = restartPolicyOf(pod, container);
      if (restartedBy[how].includes(policy)) return null;
      // A controller replaces a pod only when all its containers have ended.
      const why = pod.spec.containers.length > 1 ? 'it would go on without its server' : whyLost(pod, deletion);
      return why === null ? null : `the pod ${name} has "restartPolicy: ${policy}", and ${why}`;
    }),
  );
}

export function podCapabilities(selection: PodSelection): Capabilities {
  const { servers, operator } = selection;
  const cut = filtering(servers);
  const kill = stopping(servers, 'kill', selection.deletion);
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
    shutdown: stopping(servers, 'shutdown', selection.deletion),
    pause: traces,
    clock: traces === true ? servers.clock : traces,
    power: noVolumes,
    disk: noVolumes,
    damage: noVolumes,
    anew: noVolumes,
    ownStarts: 'Kubernetes restarts the servers, at its own pace and with the same image',
    podDeletion: deleting(selection),
    apiServerCut: privileged(servers, 'NET_ADMIN'),
    operator: operator === null ? 'it needs --operator-selector' : stopping(operator, 'kill', selection.deletion),
  };
}
