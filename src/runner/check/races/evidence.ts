/** Decides whether a run without a violation has tested enough to pass. */

import { stripVTControlCharacters } from 'node:util';
import type { AnyOperation, AnyPromises } from '../../../definitions/operations/promises.ts';
import { shorten } from '../../../../reports/format/values.ts';
import { secretsOf } from '../../../definitions/operations/secrets.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { wordsOf } from '../../../cluster/node-log.ts';
import { fieldsOf, jsonText, listOf } from '../../../core/json.ts';
import type { Compared } from '../../../store/compared.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { dataName } from '../../../core/data-operation.ts';
import type { Response, Trial } from './calls.ts';
import { isRead } from './orders.ts';

/** With a larger share of undecided trials, the run has no verdict. */
const undecidedShare = 0.25;

const andMore = ({ length }: readonly unknown[]): string => (length > 1 ? ` (and ${length - 1} more)` : '');

const statusOf = (response: Response | undefined): string =>
  response === undefined
    ? 'was never sent'
    : response.kind === 'result'
      ? `got ${Number(fieldsOf(response.value)['status'])}`
      : `got ${shorten('status' in response ? `${response.status} ${response.why}`.trim() : response.why, 160)}`;

export const isExpectedRefusal = ({ recorded }: AnyOperation): boolean => (recorded?.status ?? 0) >= 400;

/** How a response in the plain replay of a recording differs; null if it does not. A refusal may rest on data that is missing. */
export function replayDifference(operation: AnyOperation, response: Response | undefined): string | null {
  const { recorded } = operation;
  if (recorded === undefined || isExpectedRefusal(operation)) return null;
  const { status, body } = fieldsOf(response?.kind === 'result' ? response.value : null);
  if (status !== recorded.status) return `${statusOf(response)}, but ${recorded.status} in the recording`;
  const [error] = recorded.isGraphqlSuccess === true ? listOf(fieldsOf(body)['errors']) : [];
  return error === undefined ? null : `got the error ${shorten(jsonText(error), 160)}, but none in the recording`;
}

const warningsOfRecordings = ({ operations }: AnyPromises): readonly string[] => [
  ...new Set(Object.values(operations).flatMap(({ recorded }) => recorded?.warnings ?? [])),
];

const replayAdvice = {
  data: 'If the recording relies on data, create it in "prepare" or "setup". "skip" leaves the request out.',
  login:
    'Record the sign-up and the login too: users and tokens that tests put directly into the database are missing here. From a browser, export the HAR "with sensitive data", or it lacks the header Authorization.',
};

const lineMax = 300;

/** The run has ended at this request, so the end of the log is about it. */
function requestAndLog(
  promises: AnyPromises,
  { recorded }: AnyOperation,
  logs: readonly NodeEvent[],
): readonly string[] {
  const { hide } = secretsOf(promises);
  const { line = '', body = null } = recorded?.request ?? {};
  return [
    `The recorded request: ${hide(line)}${body === null ? '' : ` ${jsonText(hide(body))}`}`,
    logs.length === 0 ? 'The service has printed nothing.' : "The end of the service's log:",
    ...logs.map((event) => `  ${event.node}: ${hide(stripVTControlCharacters(wordsOf(event)))}`),
  ].map((text) => shorten(text, lineMax));
}

/** The first trial of a run makes the requests of a recording in their order. */
function replayProblem(promises: AnyPromises, [first]: readonly Trial[], logs: readonly NodeEvent[] = []) {
  for (const [name, operation] of Object.entries(promises.operations)) {
    const response = first?.calls.find(({ f }) => f === name)?.response;
    const difference = replayDifference(operation, response);
    if (difference === null) continue;
    const isDenied = response?.kind === 'refused' && (response.status === 401 || response.status === 403);
    const advice = [
      ...warningsOfRecordings(promises).map((warning) => `Note that ${warning}.`),
      ...(isDenied ? [replayAdvice.login] : []),
      replayAdvice.data,
    ];
    return {
      reason: `a plain replay of the recording differs: ${name} ${difference}`,
      advice: [advice.join(' '), ...requestAndLog(promises, operation, logs)].join('\n'),
    };
  }
  return null;
}

/** Why a run may miss bugs although it has a verdict. */
export function warningsAbout({ course }: RunPlan, promises: AnyPromises, trials: readonly Trial[]): readonly string[] {
  if (course.kind !== 'drawn' || replayProblem(promises, trials) !== null) return [];
  const hasRead = trials.some(({ calls }) =>
    calls.some((call) => isRead(call) || promises.operations[call.f]?.atTheEnd === true),
  );
  const noRead =
    'no operation is a read, so only the responses of updates show the state: add a GET, or mark a POST with "reads" or "readOnly"';
  return [...warningsOfRecordings(promises), ...(hasRead ? [] : [noRead])];
}

export function missingEvidence(
  { course }: RunPlan,
  promises: AnyPromises,
  trials: readonly Trial[],
  { trials: checked, undecided, ignored }: Compared,
  logs: readonly NodeEvent[],
): { readonly reason: string; readonly advice: string } | null {
  if (course.kind === 'drawn') {
    const replay = replayProblem(promises, trials, logs);
    if (replay !== null) return replay;
    const calls = trials.flatMap((trial) => trial.calls);
    const never = Object.keys(promises.operations).filter(
      (name) =>
        !isExpectedRefusal(promises.operations[name] as AnyOperation) &&
        !calls.some(({ f, response }) => f === name && response.kind === 'result'),
    );
    // An operation that others need is tried most often.
    const triesOf = (name: string): number => calls.filter(({ f }) => f === name).length;
    const [name] = never.toSorted((a, b) => triesOf(b) - triesOf(a));
    if (name !== undefined) {
      const reason = `${name} never succeeded${andMore(never)}: it ${statusOf(calls.find(({ f }) => f === name)?.response)}`;
      const isUnknownPath = calls.every(({ response }) => response.kind === 'refused' && response.status === 404);
      const advice = isUnknownPath
        ? 'All calls got 404: check their paths, or the option "base" of fromOpenApi.'
        : 'Give it valid arguments and the calls that it needs, or leave it out. fromOpenApi has "values" and "skip" for that.';
      return { reason, advice };
    }
    if (checked === 0) return { reason: 'no calls overlapped or met a fault', advice: 'Use at least two clients.' };
  }
  const whole = Object.keys(ignored).filter((path) => ignored[path] === 'everything' && !path.startsWith(dataName));
  if (whole[0] !== undefined) {
    const reason = `all of ${whole[0]}${andMore(whole)} is ignored, because it varies even one call at a time`;
    return { reason, advice: 'Let the call return only the parts that depend on the calls before it.' };
  }
  const causes = Object.entries(undecided).toSorted(([, a], [, b]) => b - a);
  const open = causes.reduce((sum, [, times]) => sum + times, 0);
  if (open <= undecidedShare * checked) return null;
  return {
    reason: `${open} of ${checked} trials are undecided, mostly because ${causes[0]?.[0] ?? ''}`,
    advice: 'Turn off rate limits and random behaviour of the service for the test.',
  };
}
