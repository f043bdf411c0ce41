/** How Clew calls each method of a user's client, and what its result means. Nothing else looks at a method's name. */

import type { Json } from '../../definitions/protocol.ts';
import { describeValue } from '../../core/inputs/describe.ts';
import { isMissingAwait, nonDataIn, tagOf } from '../../core/inputs/values.ts';
import { isList } from '../../core/json.ts';
import { dataTypeOf } from '../../history/data-types.ts';

export interface Method {
  readonly result:
    /** The history has whatever it returns. */
    | 'recorded'
    /** Plain data, or nothing for a missing value. */
    | 'data'
    /** The same for the state of a key, which later updates have to change. */
    | 'state'
    /** Plain data or null, but not undefined. */
    | 'token'
    /** It may be an object of a driver, which says only that the call has succeeded. */
    | 'acknowledgement'
    /** It says only whether the call has succeeded. */
    | 'boolean';
  /** The result must not be missing. This says what is expected. */
  readonly required?: string;
  /** The result `false` is a refusal with this error. */
  readonly falseMeans?: string;
  /** Each call may be refused, so a result that does not say whether it was gets the server blamed. */
  readonly needsBoolean?: true;
  /** The result `false` is probably meant as a failure, so its outcome is unknown. */
  readonly doubtsFalse?: true;
  /** The operation's value is the list of the arguments after the key. */
  readonly spreadsValue?: true;
}

/** The methods of a `ServerClient`, as its type describes them. */
const clientMethods = new Map<string, Method>([
  ['read', { result: 'state' }],
  ['final', { result: 'state' }],
  ['dequeue', { result: 'data' }],
  ['generate', { result: 'data', required: 'an id' }],
  ['txn', { result: 'data', required: 'the operations, with what was read' }],
  ['write', { result: 'acknowledgement', doubtsFalse: true }],
  ['append', { result: 'acknowledgement' }],
  ['add', { result: 'acknowledgement' }],
  ['broadcast', { result: 'acknowledgement' }],
  ['increment', { result: 'acknowledgement' }],
  ['enqueue', { result: 'acknowledgement' }],
  ['cas', { result: 'boolean', falseMeans: 'mismatch', needsBoolean: true, spreadsValue: true }],
  ['transfer', { result: 'boolean', falseMeans: 'not enough' }],
  ['resumeSession', { result: 'acknowledgement' }],
  ['sessionToken', { result: 'token' }],
]);

/** The method behind an operation of a bundled workload, or of one without declarations. */
export const clientMethod = (name: string): Method => clientMethods.get(name) ?? { result: 'recorded' };

export const isKnownMethod = (name: string): boolean => clientMethods.has(name);

/** An operation of `defineWorkload` has no meaning for Clew, so its result is recorded. */
export function declaredMethod(name: string, owner: 'definition' | 'workload'): Method {
  if (owner === 'workload') return { result: 'data' };
  // The definition's methods also serve bundled workloads. So `cas` keeps its arguments and its refusal, and `write` may return a driver's object.
  const { required: _required, ...ofClient } = clientMethod(name);
  return ofClient.result === 'acknowledgement' ? ofClient : { ...ofClient, result: 'recorded' };
}

/** The arguments for a method of the definition's client. */
export function argumentsOf(method: Method, key: string, value: Json, hasDataTypes: boolean): readonly Json[] {
  // Transactions and transfers have no key.
  if (key === '') return [value];
  const isSpread = method.spreadsValue === true || (hasDataTypes && isList(value) && dataTypeOf(key) !== undefined);
  return isSpread ? [key, ...(value as readonly Json[])] : [key, value];
}

/** 1 is the number of changed rows. */
const isBoolean = (answer: unknown): boolean => typeof answer === 'boolean' || answer === 1;

/** What is wrong with a result, as a clause that follows "returned"; null if nothing is. */
export function mistakeIn({ result, required, falseMeans, needsBoolean }: Method, answer: unknown): string | null {
  if (result === 'boolean' && needsBoolean === true && !isBoolean(answer) && tagOf(answer) !== 'Response')
    return `${describeValue(answer)}, expected true or false`;
  // Drivers often return the number of changed rows, and any result but `false` would count as a success.
  if (falseMeans !== undefined && answer === 0) return '0, expected true or false';
  // The server would get the blame for a session without its token.
  if (result === 'token' && answer === undefined) return `undefined, expected a token or null: ${isMissingAwait}`;
  if (required !== undefined && (answer === undefined || answer === null || Number.isNaN(answer)))
    return `${String(answer)}, expected ${required}: ${isMissingAwait}`;
  if (result === 'data' || result === 'state' || result === 'token') return nonDataIn(answer);
  return answer instanceof Error ? 'an error: throw it' : null;
}

/**
 * Describes a result that does not say whether the call took effect, as a clause that follows "returned"; null for any other.
 * Taken for a success, it would get the server blamed for a lost update.
 */
export function unclearOutcome({ result, doubtsFalse }: Method, answer: unknown): string | null {
  if (
    tagOf(answer) === 'Response' &&
    !(answer as Response).ok &&
    (result === 'acknowledgement' || result === 'boolean')
  )
    return `a response with the status ${(answer as Response).status}`;
  return answer === false && doubtsFalse === true ? 'false' : null;
}

/** Describes a result that a client may intend, but that does not reach the history as it is; null for any other. */
export function doubtAbout({ result }: Method, answer: unknown): string | null {
  if (result === 'boolean') return isBoolean(answer) ? null : `${describeValue(answer)}, which counts as true`;
  if (result === 'acknowledgement') return null;
  if (typeof answer === 'number' && !Number.isFinite(answer)) return `${answer}, which is recorded as null`;
  return result === 'recorded' ? nonDataIn(answer) : null;
}

/** Whether the history gets the operation's argument in place of this result. */
export function lacksResult({ result }: Method, answer: unknown): boolean {
  if (answer === undefined) return true;
  if (result === 'boolean') return answer === true;
  return result === 'acknowledgement' && nonDataIn(answer) !== null;
}
