/** The steps of `doctor` that concern a Kubernetes cluster, and not the definition. */

import { podCapabilities } from '../../cluster/kubernetes/capabilities.ts';
import { roleFor } from '../../cluster/kubernetes/rights.ts';
import {
  describeSelection,
  MissingRights,
  type PodGroup,
  type PodSelection,
} from '../../cluster/kubernetes/selection.ts';
import { listed } from '../../history/format.ts';
import { passed, skipped, type Step } from './steps.ts';

/** Null for another error. */
export const stepOfMissingRights = (thrown: unknown): Step | null =>
  thrown instanceof MissingRights
    ? { name: 'rights', status: 'failed', detail: thrown.problem, listing: thrown.role }
    : null;

function checkRights({ kubectl: { namespace }, missing }: PodGroup): Step {
  const listing = roleFor(namespace);
  if (missing.length === 0) return { ...passed('rights', `in ${namespace} you have all of this Role`), listing };
  const lacking = listed(missing.map(({ purpose = '' }) => purpose));
  return { name: 'rights', status: 'warning', detail: `in ${namespace} you lack the rights for ${lacking}`, listing };
}

function checkPodSecurity({ kubectl: { namespace }, refusal }: PodGroup): Step {
  if (refusal === null) return passed('pod-security', `${namespace} admits an agent with NET_ADMIN and SYS_PTRACE`);
  const remedy = `for all faults, label the namespace pod-security.kubernetes.io/enforce=privileged`;
  return { name: 'pod-security', status: 'warning', detail: `${namespace} limits the agent: ${refusal}; ${remedy}` };
}

const faultCapabilities = {
  partition: 'cut',
  packet: 'loss',
  kill: 'kill',
  pause: 'pause',
  clock: 'clock',
  'delete-pod': 'podDeletion',
  'api-server': 'apiServerCut',
  operator: 'operator',
} as const;

function checkFaults(selection: PodSelection): readonly Step[] {
  const capabilities = podCapabilities(selection);
  const byAnswer = Map.groupBy(Object.entries(faultCapabilities), ([, needed]) => capabilities[needed]);
  return [...byAnswer].map(([answer, faults]) => {
    const names = listed(faults.map(([name]) => name));
    return answer === true ? passed('faults', `a test can have ${names}`) : skipped('faults', `${names}: ${answer}`);
  });
}

export function checkPods(selection: PodSelection): readonly Step[] {
  const { servers, operator } = selection;
  const isElsewhere = operator !== null && operator.kubectl.namespace !== servers.kubectl.namespace;
  const groups = isElsewhere ? [servers, operator] : [servers];
  return [
    passed('pods', describeSelection(selection)),
    ...groups.map(checkRights),
    ...groups.map(checkPodSecurity),
    ...checkFaults(selection),
  ];
}
