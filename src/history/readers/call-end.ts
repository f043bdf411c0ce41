/** Derives the outcome of another tool's operation from all the status, success and error fields of its record. */

import { jsonText } from '../../core/json.ts';
import { MISMATCH, type Json } from '../operation.ts';
import { FAIL, INFO, OK } from './event-types.ts';
import { isEmpty, plainName, type FieldReader } from './field-reader.ts';
import { httpOutcome, httpStatusNames, type HttpOutcome } from './http-status.ts';
import type { Success } from './unread.ts';
import { errorNames, outcomeNamed } from './canonical-names.ts';

export interface CallEnd {
  readonly type: typeof OK | typeof FAIL | typeof INFO;
  readonly error?: string;
  /** The key does not exist. */
  readonly isMissing?: boolean;
  /** It failed with an HTTP status that is a result for some operations. */
  readonly refusal?: 'not-found' | 'precondition-failed';
  /** A dedicated success field. Programs that never set it write false. */
  readonly success?: Success;
}

export const statusNames = ['status', 'outcome', 'state', 'type'];
export const successNames = ['ok', 'success', 'succeeded', 'applied', 'acknowledged', 'committed'];
const unknownNames = ['unknown', 'timeout', 'timedout', 'maybe'];
const missing = ['errnokey', 'nokey', 'notfound', 'keynotfound', 'nosuchkey'];
const different = ['errversion', 'versionmismatch', 'mismatch', 'conditionfailed', 'casfailed'];

export const isMismatch = (text: string): boolean => different.includes(plainName(text));

export const isBoolean = (value: Json): boolean | undefined => (typeof value === 'boolean' ? value : undefined);

const wordOf = (value: Json): 'ok' | 'fail' | 'info' | undefined =>
  typeof value !== 'string' ? undefined : ['value', 'nil', 'none'].includes(value) ? 'ok' : outcomeNamed(value);

/**
 * `parts` are the response and the record around it. A success field that is false means a failed comparison, as for a
 * compare-and-set.
 */
export function endOf(parts: readonly FieldReader[], isOpen: boolean, ignores: (name: string) => boolean): CallEnd {
  let end: CallEnd = { type: OK };
  for (const part of parts) {
    if (part.known(isBoolean, unknownNames) === true) end = { type: INFO };
    const word = part.known(wordOf, statusNames);
    if (word !== undefined && word !== 'ok') end = { type: word === 'fail' ? FAIL : INFO };
    const name = part.spelling(successNames);
    const value = part.known(isBoolean, successNames);
    if (name !== undefined && value !== undefined) {
      end = { ...(value || ignores(name) ? end : { type: FAIL, error: MISMATCH }), success: { name, value } };
    }
    const error = part.value(errorNames) ?? null;
    if (isEmpty(error) || wordOf(error) === 'ok') continue;
    const text = typeof error === 'string' ? error : jsonText(error);
    if (missing.includes(plainName(text))) end = { ...end, type: OK, isMissing: true };
    else if (isMismatch(text)) end = { type: FAIL, error: MISMATCH };
    else end = { type: INFO, error: text };
  }
  const status = httpStatusOf(parts, ignores);
  return isOpen ? { ...end, type: INFO, isMissing: false } : withStatus(end, status);
}

function httpStatusOf(parts: readonly FieldReader[], ignores: (name: string) => boolean): HttpOutcome | undefined {
  let status: HttpOutcome | undefined;
  for (const part of parts) {
    if (!part.has(httpStatusNames)) continue;
    const names = httpStatusNames.some(ignores) ? httpStatusNames.filter((name) => !ignores(name)) : httpStatusNames;
    const own = part.known(httpOutcome, names);
    status ??= own;
  }
  return status;
}

/** An error beside a status of failure only spells it out. Beside 200 it may say that the response was cut off. */
function withStatus(end: CallEnd, status: HttpOutcome = 'ok'): CallEnd {
  if (status === 'ok') return end;
  if (status === 'unknown') return { type: INFO };
  if (status === 'refused') return { type: FAIL, error: 'refused' };
  return { type: FAIL, error: status, refusal: status };
}

/** Whether a response is a bare acknowledgement. */
export const isDone = (answer: Json): boolean => isEmpty(answer) || answer === true || wordOf(answer) === 'ok';
