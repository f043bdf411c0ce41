/** Accounts for the workloads of a definition that has several, so that a test or a campaign names those that it left out. */

import { useCheck, type Check, type SkippedCheck } from '../../../checkers/checks.ts';
import type { Definition } from '../../definitions/definition.ts';
import { campaignWorkloads } from '../../workloads/index.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { SystemUnderTest } from './extensions.ts';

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

/** Says that a run of a campaign had its workload, where it might have had another. */
export const workloadChecks = ({ system, workload }: SystemUnderTest): readonly Check[] =>
  hasSeveralWorkloads(system) ? [useCheck('workload', workload.name, null)] : [];

/** For a test that has taken the first workload of the user's definition by default. */
export const omittedWorkloads = ({ workloads }: Definition, tested: Workload): readonly Check[] =>
  workloads
    .filter((name) => name !== tested.name)
    .map((name) => useCheck('workload', name, 'a test runs only the first; use --workload, or the command test-all'));

/** The name of a check that each workload has for itself. A campaign would otherwise add them up. */
export const nameInWorkload = (
  name: string,
  { system, workload }: Pick<SystemUnderTest, 'system' | 'workload'>,
): string => (system.workloads.length > 1 ? `${name} (${workload.name})` : name);
