/** Finds out before a test whether the processors of the pods' machines have clock faults. */

import { withAgent, type PodAccess } from './agent-containers.ts';
import type { Kubectl } from './kubectl.ts';
import type { Pod } from './pod-status.ts';

interface Machine {
  readonly status: { readonly nodeInfo: { readonly architecture: string } };
}

async function reportedBy(kubectl: Kubectl, name: string): Promise<string> {
  const machine = JSON.parse(await kubectl.run(['get', '--raw', `/api/v1/nodes/${name}`])) as Machine;
  return machine.status.nodeInfo.architecture;
}

/** A Role can't allow to read a machine, so an agent may have to look. Null if it does not start, which the run will report. */
const architectureOf = (access: PodAccess, pod: Pod): Promise<string | null> =>
  reportedBy(access.kubectl, pod.spec.nodeName ?? '')
    .catch(() => withAgent(access, pod, undefined, ({ orders }) => orders.architecture()))
    .catch(() => null);

export async function clockCapability(access: PodAccess, pods: readonly Pod[]): Promise<true | string> {
  // Without that privilege there is no clock fault on any processor.
  if (!access.agent.privileges.includes('SYS_PTRACE')) return true;
  const oneOfEachMachine = [...new Map(pods.toReversed().map((pod) => [pod.spec.nodeName, pod])).values()];
  const reasons = await Promise.all(
    oneOfEachMachine.map(async (pod) => {
      const architecture = await architectureOf(access, pod);
      if (architecture === null || architecture === 'amd64') return [];
      return `clocks of servers can be set on x86-64 only, and the pod ${pod.metadata.name} runs on ${architecture}`;
    }),
  );
  return reasons.flat()[0] ?? true;
}
