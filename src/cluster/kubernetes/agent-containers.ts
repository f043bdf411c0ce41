/** Adds ephemeral containers for Clew's agents to a pod, and connects to them. */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, RunError } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { bundleCall, type Bundle } from '../protocol-host/bundle.ts';
import { startSession, type Session } from '../ssh/session.ts';
import type { PodOrders } from './agent.ts';
import type { Kubectl } from './kubectl.ts';
import { runningId, statusOf, type Pod } from './pod-status.ts';

/** The Linux capabilities that faults need: one for the firewall, and one to stop and to kill process 1. */
export const agentPrivileges = ['NET_ADMIN', 'SYS_PTRACE'] as const;
export type Privilege = (typeof agentPrivileges)[number];

export interface AgentSettings {
  readonly image: string;
  /** Those that the namespace admits. */
  readonly privileges: readonly Privilege[];
}

export interface PodAccess {
  readonly kubectl: Kubectl;
  readonly agent: AgentSettings;
}

/** Clew sends a line before the agent. A container to which it never attaches must not hold up the pod's deletion. */
const awaitClew = `trap exit TERM; exec 3<&0; timeout 120 sh -c 'read line' <&3 & wait $! && exec sh`;

/** What the Pod Security level `restricted` demands. */
const unprivileged = {
  runAsUser: 65_534,
  runAsNonRoot: true,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};

/** With a `target`, it sees the processes of that container. */
export const agentContainer = ({ image, privileges }: AgentSettings, target?: string) => ({
  name: `clew-${randomUUID().slice(0, 8)}`,
  image,
  imagePullPolicy: 'IfNotPresent',
  command: ['sh', '-c', awaitClew],
  stdin: true,
  // The agent's input then ends with Clew's connection, and its guard heals the pod.
  stdinOnce: true,
  securityContext:
    privileges.length === 0 ? unprivileged : { runAsUser: 0, runAsNonRoot: false, capabilities: { add: privileges } },
  ...omitUndefined({ targetContainerName: target }),
});

const conflictsMax = 10;

/** Fails if another pod has the name by now. A dry run only asks whether the cluster admits the containers. */
export async function addContainers(
  kubectl: Kubectl,
  { metadata: { name, uid } }: Pod,
  containers: readonly { readonly name: string }[],
  { isDryRun = false } = {},
): Promise<void> {
  const path = kubectl.path(`pods/${name}/ephemeralcontainers`, isDryRun ? { dryRun: 'All' } : {});
  for (let conflicts = 0; ; conflicts++) {
    const pod = await kubectl.get<Pod>(`pods/${name}`);
    const present = pod.spec.ephemeralContainers ?? [];
    // An earlier try has succeeded, and its response was lost.
    if (present.some((one) => one.name === containers[0]?.name)) return;
    const ephemeralContainers = [...present, ...containers];
    const changed = { ...pod, metadata: { ...pod.metadata, uid }, spec: { ...pod.spec, ephemeralContainers } };
    try {
      await kubectl.run(['replace', '--raw', path, '-f', '-'], JSON.stringify(changed));
      return;
    } catch (thrown) {
      if (conflicts === conflictsMax || !messageOf(thrown).includes('the object has been modified')) throw thrown;
    }
  }
}

/** Enough to pull the agent's image. */
const startsWithinMs = 180_000;
const imageProblems = [
  'ErrImagePull',
  'ImagePullBackOff',
  'ErrImageNeverPull',
  'InvalidImageName',
  'RunContainerError',
];

/** Asks for the pod's status until the container runs. False as soon as there is no status. Throws if it won't start. */
export async function untilRunning(
  container: string,
  latest: () => Promise<Pod | null>,
  pollMs: number,
): Promise<boolean> {
  const deadline = performance.now() + startsWithinMs;
  for (let pod = await latest(); pod !== null; pod = await latest()) {
    if (runningId(pod, container) !== null) return true;
    const { waiting, terminated } = statusOf(pod, container)?.state ?? {};
    const isHopeless = imageProblems.includes(waiting?.reason ?? '') || terminated !== undefined;
    if (isHopeless || performance.now() > deadline)
      throw new RunError(waiting?.message ?? `its container has ${terminated ? 'exited at once' : 'not started'}`);
    await sleep(pollMs);
  }
  return false;
}

type Remote<Orders> = {
  readonly [Name in keyof Orders]: Orders[Name] extends (...args: infer Args) => infer Result
    ? (...args: Args) => Promise<Awaited<Result>>
    : never;
};

export type PodAgent = Session & { readonly orders: Remote<PodOrders> };

let bundling: Promise<Bundle> | null = null;

/** The container has to be running. */
export async function attachAgent(
  kubectl: Kubectl,
  pod: string,
  container: string,
  onLost: (error: RunError) => void,
): Promise<PodAgent> {
  bundling ??= bundleCall('pod-agent', modulePath(import.meta.url, './agent'), 'runPodAgent(process.argv.slice(2))');
  const shell = kubectl.argv('attach', pod, `--container=${container}`, '--stdin', '--quiet');
  return (await startSession({
    name: `the pod ${pod}`,
    shell,
    node: 'node',
    agent: await bundling,
    onLost,
  })) as PodAgent;
}

/** Starts an agent for one piece of work, while no watch follows the pod. Resolves when its guard has finished. */
export async function withAgent<Result>(
  { kubectl, agent: settings }: PodAccess,
  pod: Pod,
  target: string | undefined,
  work: (agent: PodAgent) => Promise<Result>,
): Promise<Result> {
  const { name } = pod.metadata;
  const container = agentContainer(settings, target);
  await addContainers(kubectl, pod, [container]);
  await untilRunning(container.name, () => kubectl.get<Pod>(`pods/${name}`), 500);
  const agent = await attachAgent(kubectl, name, container.name, () => undefined);
  return work(agent).finally(() => agent.end());
}
