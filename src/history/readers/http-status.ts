/** What the HTTP status of a response says about its operation. */

import type { Json } from '../operation.ts';
import { plainName } from './field-reader.ts';

export const httpStatusNames = ['status', 'statuscode', 'httpstatus', 'httpstatuscode', 'httpcode', 'responsecode'];

export type HttpOutcome = 'ok' | 'not-found' | 'precondition-failed' | 'refused' | 'unknown';

/** For `404` or `"404 Not Found"`. Undefined for other values, and for statuses such as 304, whose meaning depends on the request. */
export function httpOutcome(value: Json): HttpOutcome | undefined {
  const status = typeof value === 'string' ? Number(/^(\d{3})(?: [a-z -]+)?$/i.exec(value.trim())?.[1]) : value;
  if (typeof status !== 'number' || !Number.isInteger(status)) return undefined;
  if ([200, 201, 204].includes(status)) return 'ok';
  if (status === 404) return 'not-found';
  if (status === 412) return 'precondition-failed';
  // The server has only queued the request, or one side has given up on it.
  if ([202, 408, 499].includes(status) || (status >= 500 && status < 600)) return 'unknown';
  return status >= 400 && status < 500 ? 'refused' : undefined;
}

/** Whether the field only confirms that the operation succeeded. */
export const isHttpSuccess = (name: string, value: Json): boolean =>
  httpOutcome(value) === 'ok' && httpStatusNames.includes(plainName(name));
