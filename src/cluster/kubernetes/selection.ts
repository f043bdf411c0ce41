/** Finds the pods that the user has selected, and what Clew may do to them. */

import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { findTool } from '../tools.ts';
import { addContainers, agentContainer, agentPrivileges, type PodAccess, type Privilege } from './agent-containers.ts';
import { currentContext, isRefusal, Kubectl } from './kubectl.ts';
import type { NamedPods } from './named-pods.ts';
import {
  defaultContainerAnnotation,
  isOfJob,
  isUsable,
  runningId,
  serverContainer,
  statusOf,
  whyUnsafe,
  type Pod,
} from './pod-status.ts';
import { clockCapability } from './processors.ts';
import { missingRules, roleFor, type Rule } from './rights.ts';
import { listPods } from './watch.ts';

export interface SelectedPod {
  /** As it was when Clew looked. */
  readonly pod: Pod;
  /** The container of the server. */
  readonly container: string;
}

/** The pods of one selector. */
export interface PodGroup extends PodAccess {
  readonly selector: string;
  /** In the order of their names. */
  readonly pods: readonly SelectedPod[];
  /** The rights that the user lacks. The group is usable without them. */
  readonly missing: readonly Rule[];
  /** Why the cluster does not admit an agent with all privileges; null if it does. */
  readonly refusal: string | null;
}

export interface FoundPods {
  readonly named: NamedPods;
  /** `clock` is true if their processors have clock faults, or else the reason. */
  readonly servers: PodGroup & { readonly clock: true | string };
  readonly operator: PodGroup | null;
}

/** What the user has said about `delete-pod`. One who has named it accepts the loss of temporary volumes. */
export type Deletion = 'named' | 'implied' | 'excluded';

export interface PodSelection extends FoundPods {
  readonly deletion: Deletion;
}

/** A user has to be given rights before Clew can do anything. */
export class MissingRights extends UsageError {
  readonly problem: string;
  /** As YAML. */
  readonly role: string;
  constructor(problem: string, role: string) {
    super(`${problem}. This Role has all that Clew uses:\n\n${role}`);
    this.problem = problem;
    this.role = role;
  }
}

const containersOf = ({ spec }: Pod): readonly string[] => spec.containers.map(({ name }) => name);

function whyUntestable(pod: Pod, container: string): string | null {
  const names = containersOf(pod);
  if (pod.spec.initContainers?.some(({ name }) => name === container) === true)
    return `"${container}" is an init container or a native sidecar, and the server has to be one of ${names.join(', ')}`;
  if (!names.includes(container)) return `it has no container "${container}", only ${names.join(', ')}`;
  if (runningId(pod, container) !== null) return whyUnsafe(pod);
  const state = statusOf(pod, container)?.state?.waiting?.reason ?? pod.status.phase ?? 'unknown';
  return `its container "${container}" does not run (${state}); wait until it does`;
}

/** How the user selects a group. `howToName` says how to name the container. */
interface Selector {
  readonly selector: string;
  readonly container: string | undefined;
  readonly howToName: string;
}

async function podsOf(
  kubectl: Kubectl,
  { selector, container: named, howToName }: Selector,
): Promise<readonly SelectedPod[]> {
  const usable = (await listPods(kubectl, selector)).filter(isUsable);
  // The pod of a backup often has the labels of the servers.
  const pods = (usable.every(isOfJob) ? usable : usable.filter((pod) => !isOfJob(pod))).toSorted((a, b) =>
    a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }),
  );
  if (pods.length === 0)
    throw new UsageError(
      `no pod in the namespace ${kubectl.namespace} matches ${selector}, or there is no such namespace`,
    );
  return pods.map((pod) => {
    const { name } = pod.metadata;
    const container = serverContainer(pod, named);
    if (container === null)
      throw new UsageError(`the pod ${name} has the containers ${containersOf(pod).join(', ')}: ${howToName}`);
    const problem = whyUntestable(pod, container);
    if (problem !== null) throw new UsageError(`the pod ${name} can't be tested: ${problem}`);
    return { pod, container };
  });
}

/** The most privileges that a dry run admits. */
async function admittedPrivileges(kubectl: Kubectl, pod: Pod, image: string) {
  const choices: readonly (readonly Privilege[])[] = [agentPrivileges, ['NET_ADMIN'], ['SYS_PTRACE'], []];
  const refusals: string[] = [];
  for (const privileges of choices) {
    try {
      await addContainers(kubectl, pod, [agentContainer({ image, privileges })], { isDryRun: true });
      return { privileges, refusal: refusals[0] ?? null };
    } catch (thrown) {
      if (!isRefusal(thrown))
        throw new RunError(`can't find out whether ${kubectl.namespace} admits Clew's agent: ${messageOf(thrown)}`);
      refusals.push(messageOf(thrown).replace(/^.*?is forbidden: /, ''));
    }
  }
  throw new UsageError(`the namespace ${kubectl.namespace} admits no agent of Clew: ${refusals.at(-1) ?? ''}`);
}

async function groupOf(kubectl: Kubectl, image: string, selector: Selector): Promise<PodGroup> {
  const missing = await missingRules(kubectl).catch((thrown: unknown) => {
    throw new RunError(`can't reach Kubernetes: ${messageOf(thrown)}`);
  });
  const required = missing.filter(({ purpose }) => purpose === undefined);
  if (required.length > 0) {
    const names = required.map(({ verbs, resource }) => `${verbs.join(', ')} ${resource}`).join('; ');
    throw new MissingRights(`in the namespace ${kubectl.namespace} you may not ${names}`, roleFor(kubectl.namespace));
  }
  const pods = await podsOf(kubectl, selector);
  const { privileges, refusal } = await admittedPrivileges(kubectl, (pods[0] as SelectedPod).pod, image);
  return { kubectl, selector: selector.selector, pods, missing, refusal, agent: { image, privileges } };
}

/** Throws a UsageError for pods that can't be tested, and a RunError if the cluster does not respond. */
export async function selectPods(named: NamedPods): Promise<FoundPods> {
  if (findTool('kubectl') === null) throw new UsageError('--cluster kubernetes needs the program "kubectl"');
  const { namespace, selector, container, agentImage, operatorSelector, operatorNamespace = namespace } = named;
  const context = named.context ?? (await currentContext());
  const servers = await groupOf(new Kubectl(context, namespace), agentImage, {
    selector,
    container,
    howToName: 'name that of the server with --container',
  });
  const operator =
    operatorSelector === undefined
      ? null
      : await groupOf(new Kubectl(context, operatorNamespace), agentImage, {
          selector: operatorSelector,
          container: undefined,
          howToName: `name that of the operator in the pod's annotation ${defaultContainerAnnotation}`,
        });
  const both = operator?.pods.find((one) => servers.pods.some(({ pod }) => pod.metadata.uid === one.pod.metadata.uid));
  if (both !== undefined)
    throw new UsageError(`--selector and --operator-selector both match the pod ${both.pod.metadata.name}`);
  const clock = await clockCapability(
    servers,
    servers.pods.map(({ pod }) => pod),
  );
  return { named: { ...named, ...(context !== null && { context }) }, servers: { ...servers, clock }, operator };
}

const namesOf = ({ pods }: PodGroup): readonly string[] =>
  pods.map(({ pod: { metadata, spec }, container }) =>
    spec.containers.length > 1 ? `${container} in ${metadata.name}` : metadata.name,
  );

/** Names everything that Clew is about to touch. */
export function describeSelection({ servers, operator }: FoundPods): string {
  const { context, namespace } = servers.kubectl;
  const nodes = namesOf(servers).map((name, i) => `n${i + 1} is ${name}`);
  const ofOperator =
    operator === null ? '' : `; the operator is ${namesOf(operator).join(', ')} in ${operator.kubectl.namespace}`;
  return `context ${context ?? 'of this pod'}, namespace ${namespace}: ${nodes.join(', ')}${ofOperator}`;
}
