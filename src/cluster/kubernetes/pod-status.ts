/** The fields of a pod that Clew reads, and what they say about its containers. */

import { constants } from 'node:os';

interface ContainerState {
  readonly running?: object;
  readonly waiting?: { readonly reason?: string; readonly message?: string };
  readonly terminated?: { readonly containerID?: string; readonly exitCode: number; readonly reason?: string };
}

interface ContainerStatus {
  readonly name: string;
  readonly containerID?: string;
  readonly ready?: boolean;
  readonly restartCount?: number;
  readonly state?: ContainerState;
  readonly lastState?: ContainerState;
}

/** A port is a number or a name. */
type Probe = Readonly<Partial<Record<'httpGet' | 'tcpSocket' | 'grpc', { readonly port: number | string }>>>;

interface Container {
  readonly name: string;
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[];
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly startupProbe?: Probe;
  /** It replaces that of the pod. `Always` makes an init container a sidecar. */
  readonly restartPolicy?: string;
}

interface Volume {
  readonly name: string;
  readonly emptyDir?: object;
  readonly ephemeral?: object;
  readonly csi?: { readonly readOnly?: boolean };
}

export interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly labels?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly {
      readonly kind: string;
      readonly name: string;
      readonly controller?: boolean;
    }[];
  };
  readonly spec: {
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly ephemeralContainers?: readonly Container[];
    readonly volumes?: readonly Volume[];
    readonly restartPolicy?: string;
    readonly nodeName?: string;
    readonly hostNetwork?: boolean;
    readonly hostPID?: boolean;
    readonly shareProcessNamespace?: boolean;
  };
  readonly status: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly podIPs?: readonly { readonly ip: string }[];
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly ephemeralContainerStatuses?: readonly ContainerStatus[];
  };
}

export const defaultContainerAnnotation = 'kubectl.kubernetes.io/default-container';

/** The container that the user or the pod names, or else its only one. A mesh may put its proxy first, so order says nothing. */
export function serverContainer({ metadata, spec }: Pod, named: string | undefined): string | null {
  const only = spec.containers.length === 1 ? spec.containers[0]?.name : undefined;
  return named ?? only ?? metadata.annotations?.[defaultContainerAnnotation] ?? null;
}

export const statusOf = ({ status }: Pod, container: string): ContainerStatus | undefined =>
  [...(status.containerStatuses ?? []), ...(status.ephemeralContainerStatuses ?? [])].find(
    ({ name }) => name === container,
  );

/** Differs after each restart. Null while the container does not run. */
export function runningId(pod: Pod, container: string): string | null {
  const status = statusOf(pod, container);
  return status?.state?.running === undefined ? null : (status.containerID ?? null);
}

export const isTerminating = ({ metadata }: Pod): boolean => metadata.deletionTimestamp !== undefined;

/** Such a pod, as after an eviction, stays in the list without ever running again. */
const hasEnded = ({ status }: Pod): boolean => status.phase === 'Failed' || status.phase === 'Succeeded';

export const isUsable = (pod: Pod): boolean => !isTerminating(pod) && !hasEnded(pod);

/** As `code 1` or `SIGKILL`. The status of a deleted pod may never say. */
export function exitOf(pod: Pod, container: string, id: string): string {
  const { state, lastState } = statusOf(pod, container) ?? {};
  const exit = [state?.terminated, lastState?.terminated].find((one) => one?.containerID === id);
  if (exit === undefined) return 'SIGTERM';
  const [signal] = Object.entries(constants.signals).find(([, number]) => 128 + number === exit.exitCode) ?? [];
  return signal ?? `code ${exit.exitCode}`;
}

/** The kubelet will restart the container after a delay, which doubles with each exit, from 10 s up to 5 min. */
export function isBackingOff(pod: Pod, container: string): boolean {
  const { state, lastState } = statusOf(pod, container) ?? {};
  const hasExited =
    state?.terminated !== undefined || (state?.waiting !== undefined && lastState?.terminated !== undefined);
  return hasExited && !isTerminating(pod) && !hasEnded(pod);
}

/** The volumes whose data is deleted with the pod. A read-only one has only copies, such as secrets. */
export const temporaryVolumes = ({ spec }: Pod): readonly string[] =>
  (spec.volumes ?? []).flatMap(({ name, emptyDir, ephemeral, csi }) =>
    (emptyDir ?? ephemeral) !== undefined || (csi !== undefined && csi.readOnly !== true) ? name : [],
  );

const controllerOf = ({ metadata }: Pod) => metadata.ownerReferences?.find(({ controller }) => controller === true);

export const isOfJob = (pod: Pod): boolean => controllerOf(pod)?.kind === 'Job';

/** Whether something will make another pod in its place. A Job gives up after a few failures. */
export const hasController = (pod: Pod): boolean => controllerOf(pod) !== undefined && !isOfJob(pod);

/** The same for all pods that can replace each other. Each rollout of a Deployment has another ReplicaSet. */
export function ownerOf(pod: Pod): string {
  const { kind, name } = controllerOf(pod) ?? { kind: 'Pod', name: pod.metadata.name };
  const suffix = `-${pod.metadata.labels?.['pod-template-hash'] ?? ''}`;
  return kind === 'ReplicaSet' && name.endsWith(suffix)
    ? `Deployment/${name.slice(0, -suffix.length)}`
    : `${kind}/${name}`;
}

export const restartPolicyOf = ({ spec }: Pod, container: string): string =>
  spec.containers.find(({ name }) => name === container)?.restartPolicy ?? spec.restartPolicy ?? 'Always';

/** The variables with which the container's spec names an API server of its own. */
export function apiServerOf({ spec }: Pod, container: string): Readonly<Record<string, string>> {
  const { env = [] } = spec.containers.find(({ name }) => name === container) ?? {};
  return Object.fromEntries(
    env.flatMap(({ name, value }) =>
      name.startsWith('KUBERNETES_SERVICE_') && value !== undefined ? [[name, value]] : [],
    ),
  );
}

/** The ports to which the kubelet connects. */
export const probedPorts = ({ spec }: Pod): readonly number[] =>
  [...spec.containers, ...(spec.initContainers ?? [])].flatMap(
    ({ ports = [], livenessProbe, readinessProbe, startupProbe }) =>
      [livenessProbe, readinessProbe, startupProbe].flatMap((probe) => {
        const { port } = probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc ?? {};
        return (typeof port === 'string' ? ports.find(({ name }) => name === port)?.containerPort : port) ?? [];
      }),
  );

export const addressesOf = ({ status }: Pod): readonly string[] => status.podIPs?.map(({ ip }) => ip) ?? [];

/** Null if Clew's faults would stay within the pod. */
export function whyUnsafe({ spec }: Pod): string | null {
  if (spec.hostNetwork === true) return 'it has "hostNetwork", so a partition would change the firewall of its machine';
  return spec.hostPID === true ? 'it has "hostPID", so signals could reach the processes of its machine' : null;
}
