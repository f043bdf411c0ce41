/** Lists the operations of the user's workload or service that a run did not get to, and those that the client lacks. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import type { Operation } from '../../../history/operation.ts';
import { isUsersWorkload } from '../../../workloads/declared.ts';
import { ownWorkload } from '../../../workloads/service/workload.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { isModulePath } from '../../resolve/module-path.ts';
import { nameInWorkload } from '../../resolve/workload-checks.ts';
import type { FinishedRun } from '../finished-run.ts';

/** The operations of a service that another of its workloads calls are left to the check of that workload. */
function operationsOfService({ underTest: { system, workload } }: FinishedRun): readonly string[] {
  const isLeftToOther = workload !== ownWorkload(system) && system.workloads.includes('promise');
  return isLeftToOther ? [] : Object.keys(system.promises?.operations ?? {});
}

export const declaredOperations = (run: FinishedRun): readonly string[] => [
  ...(run.underTest.workload.ownClient?.operations ?? []),
  ...operationsOfService(run),
];

const ownReads = ({ ownClient, declaredOperations: declared }: Workload): readonly string[] =>
  (ownClient?.operations ?? []).filter((f) => declared?.[f]?.kind === 'read');

/** With fewer, it may be chance that none has found anything. */
const emptyReadsMin = 20;

/** The user's reads that found nothing in any call, as when no key is used twice. No stale or lost value could show in them. */
function readsOfNothing({ underTest: { workload }, history }: FinishedRun): readonly string[] {
  const own = workload.ownClient?.operations ?? [];
  const reads = ownReads(workload);
  // A workload that only reads has nothing to find.
  const counts = new Map(reads.length === own.length ? [] : reads.map((f) => [f, 0]));
  for (let index = 0; index < history.length && counts.size > 0; index++) {
    const { type, f, value } = history.at(index) as Operation;
    const count = counts.get(f);
    if (type !== 'ok' || count === undefined) continue;
    if (value === null) counts.set(f, count + 1);
    else counts.delete(f);
  }
  return [...counts].flatMap(([f, count]) => (count >= emptyReadsMin ? f : []));
}

export function operationChecks(run: FinishedRun): readonly Check[] {
  const { plan, underTest, history, load } = run;
  if (!isModulePath(plan.system) && !isUsersWorkload(underTest.workload)) return [];
  // A system without such maintenance lacks nothing.
  const lacking = [...load.withoutMethod].filter((f) => f !== underTest.workload.maintenance?.f);
  const operations = new Set([...declaredOperations(run), ...lacking]);
  if (operations.size === 0) return [];
  // The checker `stats` reports an operation whose calls all fail.
  const called = history.callColumns().names;
  const empty = readsOfNothing(run);
  const whyUnused = (f: string): string | null => {
    if (empty.includes(f)) return 'no call returned a value';
    if (called.includes(f)) return null;
    return load.withoutMethod.has(f) ? 'the client has no such method' : 'never called';
  };
  // If no read finds anything, no checker sees the data.
  const isBlind =
    underTest.workload.extended === undefined && ownReads(underTest.workload).every((f) => empty.includes(f));
  return [...operations].map((f) => ({
    ...useCheck('operation', nameInWorkload(f, underTest), whyUnused(f)),
    isRequired: isBlind && empty.includes(f),
  }));
}
