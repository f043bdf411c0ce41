/** Questions about a workload's calls, which the runner asks in place of looking at their names. */

import { MISMATCH } from '../history/operation.ts';
import { declarationOf, plainDeclarations } from './declarations.ts';
import type { Invocation } from './generator/generator.ts';
import type { Workload } from './workload.ts';

type Declaring = Pick<Workload, 'declaredOperations' | 'reads' | 'refusals'>;

/** The user's object may be frozen, and a copy would lose its private fields. */
const usersWorkloads = new WeakSet<object>();

export function markAsUsers(workload: Workload): Workload {
  usersWorkloads.add(workload);
  return workload;
}

export const isUsersWorkload = (workload: object): boolean => usersWorkloads.has(workload);

/** A user's workload that was not made by `defineWorkload`, and so may leave anything unsaid. */
export const isUndeclared = (workload: Declaring): boolean =>
  isUsersWorkload(workload) && workload.declaredOperations === undefined;

/** Whether the call changes nothing. */
export const isRead = (
  { declaredOperations = plainDeclarations, reads }: Declaring,
  call: Pick<Invocation, 'f' | 'key' | 'value'>,
): boolean => declarationOf(declaredOperations, call.f)?.kind === 'read' || reads?.isRead(call) === true;

/** Whether a working system responds to the operation with this error. */
export function isExpectedRefusal(workload: Declaring, f: string, error: string): boolean {
  const { declaredOperations, refusals } = workload;
  if (error === MISMATCH || declarationOf(declaredOperations, f)?.refusals?.includes(error) === true) return true;
  // It may mean "sold out".
  return refusals?.includes(error) ?? (isUndeclared(workload) && declarationOf(plainDeclarations, f) === undefined);
}

/** Whether a call may rely on earlier ones, so that only the generator can say which calls may be made. */
export const hasDependentCalls = (workload: Declaring): boolean =>
  isUsersWorkload(workload) && workload.reads === undefined;
