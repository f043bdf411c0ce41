/** The checks that read the nodes' logs. A log that was captured counts even if it is empty. */

import { resultOn, type Check } from '../../../checkers/checks.ts';
import { isChecked } from '../resolve/claims.ts';
import { isModulePath } from '../resolve/module-path.ts';
import type { FinishedRun } from './finished-run.ts';

export function logChecks({ plan, cluster, underTest: { system }, watchers, end }: FinishedRun): readonly Check[] {
  // The declarations list these fields as unused on an existing cluster.
  if (system.systemKind !== 'servers' || cluster.kind === 'existing') return [];
  const { forbiddenLogs = [], logStatus = [] } = system;
  const checkOf = (name: string, ...result: Parameters<typeof resultOn>): Check => ({
    kind: 'claim',
    name,
    isRequired: isModulePath(plan.system),
    ...resultOn(...result),
  });
  const files = cluster.logFilesRead?.() ?? null;
  // Of the broken invariants, only forbidden lines have a subclass. The checker `invariants` reports them.
  const hasMatch = watchers.failures.broken.some(({ subclass }) => subclass !== undefined);
  const isSearched = forbiddenLogs.length > 0 && !hasMatch && plan.without?.includes('invariants') !== true;
  const hasStatus =
    logStatus.length > 0 && (isChecked(system, 'monotonic-terms') || isChecked(system, 'monotonic-commits'));
  return [
    ...(isSearched ? [checkOf('forbiddenLogs', plan.nodes.length + (files ?? 0), 'log', 'there is no node')] : []),
    ...(files === null
      ? []
      : [checkOf('logFiles', files, 'file', 'no node has such a file to search for "forbiddenLogs"')]),
    ...(hasStatus && end.isComplete
      ? [
          checkOf(
            'logStatus',
            watchers.replication.loggedCounters(),
            'logged number',
            'it matches no line that a node has printed',
          ),
        ]
      : []),
  ];
}
