/** Accounts for the workloads of a server that has several, so that a campaign names those that it left out. */

import type { Check, SkippedCheck } from '../../../../checkers/checks.ts';
import type { Definition } from '../../../../systems/definition.ts';
import type { Subject } from '../../../runner/resolve/extensions.ts';
import { campaignWorkloads } from '../../../workloads/index.ts';

const hasSeveralWorkloads = ({ systemKind, workloads }: Definition): boolean =>
  systemKind === 'servers' && workloads.length > 1;

export function expectedWorkloads(system: Definition): readonly SkippedCheck[] {
  const drawn = campaignWorkloads(system).map(({ name }) => name);
  return (hasSeveralWorkloads(system) ? system.workloads : []).map((name) => ({
    kind: 'workload',
    name,
    isRequired: false,
    reason: drawn.includes(name) ? 'not drawn by these seeds' : 'not drawn by default; name it with --workload',
  }));
}

/** Says that a run had its workload, where it might have had another. */
export const workloadChecks = ({ system, workload }: Subject): readonly Check[] =>
  hasSeveralWorkloads(system) ? [{ kind: 'workload', name: workload.name, isRequired: false, status: 'passed' }] : [];
