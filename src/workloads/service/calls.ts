/**
 * How calls of a service's own operations appear in histories. `f` is the operation, and `key` the object that it
 * concerns, such as one show in a booking service. An `ok` carries a result or a refusal, a `fail` did not happen, and
 * the outcome of an `info` is unknown.
 */

import type { Json } from '../../definitions/protocol.ts';
import type { CallResponse } from '../../definitions/operations/client.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { fieldsOf, type Json as AnyJson } from '../../core/json.ts';
import type { Process } from '../../history/operation.ts';

/** The value of an invocation. */
export type CallInvocation = {
  /** The number of the call, by which later calls refer to its result. */
  readonly n: number;
  readonly args: readonly Json[];
  /** The caller. It stays the same when the client continues as a new process after an `info`. */
  readonly user: string;
  /** The arguments as generated, if some of them referred to earlier results. */
  readonly drawn?: readonly Json[];
  /** For final reads after all faults: the number of the round. */
  readonly round?: number;
};

export const parseInvocation = (value: AnyJson): CallInvocation => {
  const { n = 0, args = [], user = '', drawn, round } = fieldsOf(value);
  return omitUndefined({ n, args, user, drawn, round }) as unknown as CallInvocation;
};

/** Whether an invocation with this value is such a call. */
export function isOwnCall(value: AnyJson): boolean {
  const { n, args, user } = fieldsOf(value);
  return typeof n === 'number' && typeof user === 'string' && Array.isArray(args);
}

/** Parses the value of an `ok` completion. */
export const parseResponse = (value: AnyJson): CallResponse => fieldsOf(value) as unknown as CallResponse;

/** The user behind a process. After an operation without a response, the user continues as another process. */
export const userOf = (process: Process, concurrency: number): string => `user${(Number(process) % concurrency) + 1}`;

/** The error of a call that got a status but no result is `503 busy`, perhaps after the name of a node. */
export function statusIn(error: string): { readonly status: number; readonly why: string } | null {
  const [, digits, why = ''] = /^(?:[\w.-]+: )?([45]\d\d)(?: ([^]*))?$/.exec(error) ?? [];
  return digits === undefined ? null : { status: Number(digits), why };
}
