/** What `--cluster kubernetes` means for the options of a test. Its pods come only from the user, never from a stored run. */

import type { FaultKind } from '../../../nemesis/fault.ts';
import { apiServer, deletePod, operator } from '../../../nemesis/faults/pods.ts';
import type { Definition } from '../../definitions/definition.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import type { NamedPods } from '../../cluster/kubernetes/named-pods.ts';
import type { FoundPods, PodSelection } from '../../cluster/kubernetes/selection.ts';
import { UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { baseName } from '../../history/nemesis-record.ts';
import type { TestOptions } from './test-options.ts';

/** A restart takes seconds, and from the second one on the kubelet adds 10, 20 and 40 s. */
export const podDefaults = { faultIntervalS: 20, timeLimitS: 240 } as const;

const flags = {
  context: '--context',
  namespace: '--namespace',
  selector: '--selector',
  container: '--container',
  agentImage: '--agent-image',
  operatorSelector: '--operator-selector',
  operatorNamespace: '--operator-namespace',
} as const satisfies Record<keyof NamedPods, string>;

export const podOptionNames = Object.keys(flags) as readonly (keyof NamedPods)[];

/** The options that select pods, without the others. */
export const podOptionsIn = (options: Partial<NamedPods>): Partial<NamedPods> =>
  omitUndefined(Object.fromEntries(podOptionNames.map((name) => [name, options[name]])));

/** Checks that the options fit the cluster. Undefined for another cluster. */
export function namedPods(kind: ClusterKind | 'auto', options: Partial<NamedPods>): NamedPods | undefined {
  const given = podOptionsIn(options);
  const [first] = podOptionNames.filter((name) => name in given);
  if (kind !== 'kubernetes') {
    if (first === undefined) return undefined;
    throw new UsageError(`${flags[first]} goes with --cluster kubernetes`);
  }
  // An empty selector would match every pod.
  const empty = podOptionNames.find((name) => given[name]?.trim() === '');
  if (empty !== undefined) throw new UsageError(`${flags[empty]} is empty`);
  const { namespace, selector, agentImage, operatorSelector, operatorNamespace } = given;
  if (namespace === undefined || selector === undefined)
    throw new UsageError(
      'the cluster kubernetes needs --namespace and --selector: Clew touches only pods that you name',
    );
  if (agentImage === undefined)
    throw new UsageError('the cluster kubernetes needs --agent-image: build it from packaging/agent in the package');
  if (operatorNamespace !== undefined && operatorSelector === undefined)
    throw new UsageError('--operator-namespace goes with --operator-selector');
  const wrong = [namespace, operatorNamespace ?? namespace].find((name) => !/^[a-z0-9][a-z0-9-]*$/.test(name));
  if (wrong !== undefined) throw new UsageError(`${JSON.stringify(wrong)} is not the name of a namespace`);
  return { ...given, namespace, selector, agentImage };
}

/** The description names all that Clew is about to touch. */
export async function resolvePods(named: NamedPods) {
  const { selectPods, describeSelection } = await import('../../cluster/kubernetes/selection.ts');
  const pods = await selectPods(named);
  return { pods, description: describeSelection(pods) };
}

/** `named` are the faults that the user has asked for; null stands for those that the definition survives. */
export function withDeletion(
  pods: FoundPods,
  { survives, excludedFaults = [] }: Definition,
  named: readonly FaultKind[] | null,
): PodSelection {
  const isExcluded = excludedFaults.includes(deletePod.name);
  const isNamed =
    named?.some(({ needs }) => needs.includes('podDeletion')) ??
    (survives.map(baseName).includes(deletePod.name) && !isExcluded);
  return { ...pods, deletion: isNamed ? 'named' : isExcluded ? 'excluded' : 'implied' };
}

/** The system with the faults of pods. It survives those that resemble the faults that it declares. */
export function onPods<System extends Definition>(system: System, hasOperator: boolean): System {
  const { survives, excludedFaults = [] } = system;
  const has = (name: string): boolean => survives.includes(name) && !excludedFaults.includes(name);
  const implied = [
    ...(has('kill') ? [deletePod.name] : []),
    ...(has('partition') ? [apiServer.name] : []),
    ...(hasOperator ? [operator.name] : []),
  ].filter((name) => !survives.includes(name) && !excludedFaults.includes(name));
  return { ...system, hasPods: true, survives: [...survives, ...implied] };
}

/** Scenarios would restart servers faster than the kubelet does, so the faults are timed. */
export function withPodDefaults(
  options: TestOptions,
  { servers: { pods } }: FoundPods,
  hasScript: boolean,
): TestOptions {
  if (options.nodes !== undefined && options.nodes !== pods.length)
    throw new UsageError(`--nodes does not apply: the selector matches ${pods.length} pods, and each is a node`);
  return { ...(hasScript ? {} : podDefaults), ...options, nodes: pods.length };
}
