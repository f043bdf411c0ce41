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

export interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly controller?: boolean }[];
  };
  readonly spec: {
    readonly containers: readonly { readonly name: string }[];
    readonly ephemeralContainers?: readonly object[];
    readonly volumes?: readonly { readonly name: string; readonly emptyDir?: object; readonly ephemeral?: object }[];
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

/** The container that the user has named, or else the one that `kubectl logs` would take. */
export const serverContainer = ({ metadata, spec }: Pod, named: string | undefined): string =>
  named ?? metadata.annotations?.['kubectl.kubernetes.io/default-container'] ?? spec.containers[0]?.name ?? '';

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
export const hasEnded = ({ status }: Pod): boolean => status.phase === 'Failed' || status.phase === 'Succeeded';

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

/** The volumes whose data is deleted with the pod. */
export const temporaryVolumes = ({ spec }: Pod): readonly string[] =>
  (spec.volumes ?? []).flatMap(({ name, emptyDir, ephemeral }) => ((emptyDir ?? ephemeral) === undefined ? [] : name));

/** Whether something will make another pod in its place. */
export const hasController = ({ metadata }: Pod): boolean =>
  metadata.ownerReferences?.some(({ controller }) => controller === true) === true;

/** Null if Clew's faults would stay within the pod. */
export function whyUnsafe({ spec }: Pod): string | null {
  if (spec.hostNetwork === true) return 'it has "hostNetwork", so a partition would change the firewall of its machine';
  return spec.hostPID === true ? 'it has "hostPID", so signals could reach the processes of its machine' : null;
}
