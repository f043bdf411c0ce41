/**
 * Recognises errors that come with a status below 400. Sites render their form again or redirect, htmx shows only
 * responses with a 2xx status, and GraphQL has a field for errors. After a fault, these mean what a 5xx means.
 */

import type { AnyPromises } from '../../../definitions/operations/promises.ts';
import { fieldsOf, isFields, type Json } from '../../../core/json.ts';
import { referencesOf } from '../../../workloads/service/references.ts';
import type { Response, Trial, TrialCall } from './calls.ts';
import type { Attempt } from './orders.ts';

/** Pages in other languages mostly have one of these in the name of a CSS class. */
const errorWords = /error|exception|fail(?:ed|ure)|danger|unavailable|went wrong|try again/gi;

/** The whole heading has to match: "Error log" is an ordinary page. */
const errorHeading =
  /<(?:title|h[1-3])\b[^>]*>[\s\d:-]*(?:(?:internal |server )*error|something went wrong)[\s\d.!()]*</i;

/** The body of a request's result, or its redirect. Other operations return the body itself. */
function contentOf(response: Response | undefined): Json {
  if (response?.kind !== 'result') return null;
  const { status, body, location } = fieldsOf(response.value);
  return (typeof status === 'number' ? (body ?? location) : undefined) ?? response.value;
}

const isFilled = (value: Json | undefined): boolean =>
  typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : Boolean(value);

/** Only the top level of an object counts: a field further down, such as the error of a job, is data. */
function errorSigns(response: Response | undefined): number {
  const content = contentOf(response);
  if (typeof content === 'string') return content.match(errorWords)?.length ?? 0;
  if (!isFields(content)) return 0;
  const { error, errors, err, success, ok, status } = content;
  return Number([error, errors, err].some(isFilled) || success === false || ok === false || status === 'error');
}

/** Whether it is an error whatever the call returns one at a time, which may be another error. */
function isPlainError(response: Response): boolean {
  const content = contentOf(response);
  return typeof content === 'string' ? errorHeading.test(content) : errorSigns(response) > 0;
}

function isPageOrRedirect(response: Response): boolean {
  const content = contentOf(response);
  const isRedirect = response.kind === 'result' && 'location' in fieldsOf(response.value);
  return typeof content === 'string' && (isRedirect || /^\s*<[!a-z]/i.test(content));
}

/** The default for a definition without `isError`. */
function looksLikeError(call: TrialCall, { hasFault }: Trial, attempts: readonly Attempt[]): boolean {
  const made = attempts.filter(({ order }) => order.includes(call));
  const differing = made.filter((attempt) => attempt.differing.has(call));
  if (differing.length > 0 && isPlainError(call.response)) return true;
  const expected = differing.map(({ order, execution }) => execution.responses[order.indexOf(call)]);
  if (expected.some((one) => one?.kind === 'result' && errorSigns(one) < errorSigns(call.response))) return true;
  // A page that some order gives is a claim of success. The pages of later calls show the state, so they need a sign.
  const fitsNoOrder = made.length > 0 && differing.length === made.length;
  return hasFault && call.isRacing && fitsNoOrder && isPageOrRedirect(call.response);
}

/**
 * Marks the calls that report an error, given the orders that have failed to explain the trial. Null if there is none.
 * It also marks the calls that use their results: an error lacks the id or cookie that those needed.
 */
export function withReportedErrors(trial: Trial, attempts: readonly Attempt[], { isError }: AnyPromises): Trial | null {
  const reportsError = (call: TrialCall): boolean => {
    if (!call.isAfterFault || call.isInDoubt === true) return false;
    if (isError === undefined) return looksLikeError(call, trial, attempts);
    return call.response.kind === 'result' && isError(call.response.value, call.f);
  };
  const failed = new Set<number | undefined>();
  const calls = trial.calls.map((call): TrialCall => {
    if (!reportsError(call) && !referencesOf(call).some((n) => failed.has(n))) return call;
    failed.add(call.n);
    return { ...call, isInDoubt: true };
  });
  return failed.size === 0 ? null : { ...trial, calls };
}
