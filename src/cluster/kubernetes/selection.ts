/** Finds the pods that the user has selected, and what Clew may do to them. It changes nothing in the cluster. */

import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { findTool } from '../tools.ts';
import { addContainers, agentContainer, agentPrivileges, type Privilege } from './agent-containers.ts';
import type { PodAccess } from './followed-pod.ts';
import { currentContext, Kubectl } from './kubectl.ts';
import type { NamedPods } from './named-pods.ts';
import { isUsable } from './pod-set.ts';
import { runningId, serverContainer, statusOf, whyUnsafe, type Pod } from './pod-status.ts';
import { missingRules, roleFor, type Rule } from './rights.ts';
import { listPods } from './watch.ts';

/** The pods of one selector. */
export interface PodGroup extends PodAccess {
  readonly selector: string;
  /** As they were when Clew looked, in the order of their names. */
  readonly pods: readonly Pod[];
  /** The rights that the user lacks. The group is usable without them. */
  readonly missing: readonly Rule[];
  /** Why the cluster does not admit an agent with all privileges; null if it does. */
  readonly refusal: string | null;
}

export interface PodSelection {
  readonly named: NamedPods;
  readonly servers: PodGroup;
  readonly operator: PodGroup | null;
  /** The user has asked for deletions, and so accepts the loss of temporary volumes. */
  readonly isDeletionNamed: boolean;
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

function whyUntestable(pod: Pod, container: string): string | null {
  const names = pod.spec.containers.map(({ name }) => name);
  if (!names.includes(container)) return `it has no container "${container}", only ${names.join(', ')}`;
  if (runningId(pod, container) !== null) return whyUnsafe(pod);
  const state = statusOf(pod, container)?.state?.waiting?.reason ?? pod.status.phase ?? 'unknown';
  return `its container "${container}" does not run (${state}); wait until it does`;
}

async function podsOf(kubectl: Kubectl, selector: string, container: string | undefined): Promise<readonly Pod[]> {
  const pods = (await listPods(kubectl, selector))
    .filter(isUsable)
    .toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }));
  if (pods.length === 0)
    throw new UsageError(
      `no pod in the namespace ${kubectl.namespace} matches ${selector}, or there is no such namespace`,
    );
  for (const pod of pods) {
    const problem = whyUntestable(pod, serverContainer(pod, container));
    if (problem !== null) throw new UsageError(`the pod ${pod.metadata.name} can't be tested: ${problem}`);
  }
  return pods;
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
      refusals.push(messageOf(thrown).replace(/^.*?is forbidden: /, ''));
    }
  }
  throw new UsageError(`the namespace ${kubectl.namespace} admits no agent of Clew: ${refusals.at(-1) ?? ''}`);
}

async function groupOf(kubectl: Kubectl, selector: string, image: string, container?: string): Promise<PodGroup> {
  const missing = await missingRules(kubectl).catch((thrown: unknown) => {
    throw new RunError(`can't reach Kubernetes: ${messageOf(thrown)}`);
  });
  const required = missing.filter(({ purpose }) => purpose === undefined);
  if (required.length > 0) {
    const names = required.map(({ verbs, resource }) => `${verbs.join(', ')} ${resource}`).join('; ');
    throw new MissingRights(`in the namespace ${kubectl.namespace} you may not ${names}`, roleFor(kubectl.namespace));
  }
  const pods = await podsOf(kubectl, selector, container);
  const { privileges, refusal } = await admittedPrivileges(kubectl, pods[0] as Pod, image);
  return { kubectl, selector, container, pods, missing, refusal, agent: { image, privileges } };
}

/** Throws a UsageError for pods that can't be tested, and a RunError if the cluster does not respond. */
export async function selectPods(named: NamedPods, isDeletionNamed: boolean): Promise<PodSelection> {
  if (findTool('kubectl') === null) throw new UsageError('--cluster kubernetes needs the program "kubectl"');
  const { namespace, selector, container, agentImage, operatorSelector, operatorNamespace = namespace } = named;
  const context = named.context ?? (await currentContext());
  const servers = await groupOf(new Kubectl(context, namespace), selector, agentImage, container);
  const operator =
    operatorSelector === undefined
      ? null
      : await groupOf(new Kubectl(context, operatorNamespace), operatorSelector, agentImage);
  const both = operator?.pods.find(({ metadata }) => servers.pods.some((pod) => pod.metadata.uid === metadata.uid));
  if (both !== undefined)
    throw new UsageError(`--selector and --operator-selector both match the pod ${both.metadata.name}`);
  return { named: { ...named, ...(context !== null && { context }) }, servers, operator, isDeletionNamed };
}

const namesOf = ({ pods }: PodGroup): readonly string[] => pods.map(({ metadata }) => metadata.name);

/** Names everything that Clew is about to touch. */
export function describeSelection({ servers, operator }: PodSelection): string {
  const { context, namespace } = servers.kubectl;
  const nodes = namesOf(servers).map((name, i) => `n${i + 1} is ${name}`);
  const ofOperator =
    operator === null ? '' : `; the operator is ${namesOf(operator).join(', ')} in ${operator.kubectl.namespace}`;
  return `context ${context ?? 'of this pod'}, namespace ${namespace}: ${nodes.join(', ')}${ofOperator}`;
}
