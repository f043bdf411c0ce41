/** Finds a client that fails the read of a missing key. The checkers skip failed reads, so they can't see a key vanish. */

import { resultOn, type Check } from '../../../checkers/checks.ts';
import { NEVER, outcomes } from '../../history/columns.ts';
import { errorKind, inOneLine } from '../../history/error-kind.ts';
import { isUsersWorkload } from '../../workloads/declared.ts';
import { isModulePath } from '../resolve/module-path.ts';
import type { FinishedRun } from './finished-run.ts';

/** One failure may be chance. */
const missingReadsMin = 2;

const subject = { kind: 'operation', name: 'read (of a missing key)', isRequired: true } as const;

export function refusedReadChecks({ plan, supports, underTest, history }: FinishedRun): readonly Check[] {
  // The user's checkers get the failed calls too.
  if (!supports.runPrograms || !isModulePath(plan.system) || isUsersWorkload(underTest.workload)) return [];
  const { names, f, key, keys, outcome, invoked, completed, errors } = history.callColumns();
  const read = names.indexOf('read');
  /** By key, where its first update began, and where the first was acknowledged. */
  const [updatedFrom, acknowledgedAt] = [new Map<number, number>(), new Map<number, number>()];
  const reads: number[] = [];
  for (let row = 0; row < history.callCount; row++) {
    const own = key[row] as number;
    if (completed[row] === NEVER || f[row] !== read) {
      if (f[row] !== read && !updatedFrom.has(own)) updatedFrom.set(own, invoked[row] as number);
      if (outcome[row] === outcomes.ok && !acknowledgedAt.has(own)) acknowledgedAt.set(own, completed[row] as number);
    } else if (own >= 0) reads.push(row);
  }
  const isOk = (row: number | undefined): boolean => row !== undefined && outcome[row] === outcomes.ok;
  const isOfMissingKey = (row: number): boolean =>
    (completed[row] as number) < (updatedFrom.get(key[row] as number) ?? Infinity);
  const answered = reads.filter((row) => isOfMissingKey(row) && isOk(row)).length;
  if (answered > 0) return [{ ...subject, ...resultOn(answered, 'read', '') }];

  const kindOf = (row: number): string => errorKind(errors.get(row) ?? '', keys[key[row] as number]);
  // An outage fails the reads before and after it too.
  const isolated = [...Map.groupBy(reads, (row) => history.at(invoked[row] as number)?.node).values()].flatMap((rows) =>
    rows.filter((row, i) => errors.has(row) && !isOk(row) && (isOk(rows[i - 1]) || isOk(rows[i + 1]))),
  );
  const ofMissing = Map.groupBy(isolated.filter(isOfMissingKey), kindOf);
  const hidden = isolated.find(
    (row) =>
      (invoked[row] as number) > (acknowledgedAt.get(key[row] as number) ?? Infinity) &&
      (ofMissing.get(kindOf(row))?.length ?? 0) >= missingReadsMin,
  );
  if (hidden === undefined) return [];
  const reason = `no such read succeeded, and the read in line ${(invoked[hidden] as number) + 1} of a key that had been written got the same error (${inOneLine(errors.get(hidden) ?? '')}), which no checker sees; let "read" return null for a missing key`;
  return [{ ...subject, status: 'not-checked', reason }];
}
