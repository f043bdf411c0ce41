/** Describes a trial that no sequential order explains. */

import type { Finding } from '../../../../checkers/finding.ts';
import { shorten } from '../../../../reports/format/values.ts';
import { fieldsOf, isFields, isList, type Json } from '../../../core/json.ts';
import { count } from '../../../history/format.ts';
import { callText, valueText } from '../../../workloads/service/call-text.ts';
import { parseInvocation } from '../../../workloads/service/calls.ts';
import { dataName } from '../../../core/data-operation.ts';
import { familyOf, type Response, type TrialCall } from './calls.ts';
import type { Violation } from './check-trial.ts';
import { isRead } from './orders.ts';
import type { AnyPromises } from '../../../definitions/operations/promises.ts';

/** The failures of a service without a model, the worst first. */
export const ranking: readonly `${Violation['check']}: ${Violation['kind']}`[] = [
  'races: wrong state',
  'races: wrong response',
  'atomicity: wrong state',
  'atomicity: refused but done',
  'atomicity: wrong response',
  'races: server error',
  'races: inconsistent read',
  'atomicity: inconsistent read',
];
/** Other failures, such as crashes, come after this many of those. */
const beforeOthers = 5;

/** Orders classes of failure: lower is worse. It is 0 for those of other checkers. */
export function rankOf(failure: string): number {
  const place = ranking.findIndex((start) => failure.startsWith(start));
  return place < 0 ? 0 : place - beforeOthers + Number(place >= beforeOthers);
}

const cellMax = 400;
const briefMax = 60;

function responseText(response: Response, max: number): string {
  if (response.kind === 'result') {
    const { $refs: _, ...shown } = fieldsOf(response.value);
    return shorten(valueText(isFields(response.value) ? shown : response.value), max);
  }
  if (!('status' in response))
    return response.kind === 'unsent' ? 'not sent: it needs a result that does not exist' : 'no response';
  return shorten(`${response.status} ${response.why}`.trim(), max);
}

type Operations = AnyPromises['operations'];

/** The name of an operation, and for a recorded request the fields that tell it from others to its route. */
function labelOf({ f }: TrialCall, operations: Operations, max: number): string {
  const distinction = operations[f]?.recorded?.distinction;
  return distinction === undefined ? f : `${f} {${shorten(distinction, max)}}`;
}

function sentText(call: TrialCall, operations: Operations, max: number): string {
  if (call.f === dataName) return 'the changed rows of the database';
  const { args } = parseInvocation(call.invocation.value);
  const label = labelOf(call, operations, max / 2);
  return shorten(args.length === 0 && call.f.includes(' ') ? label : callText(label, args), max);
}

const partText = (value: Json | undefined): string =>
  value === undefined
    ? 'missing'
    : isList(value)
      ? `a list of ${count(value.length, 'element')}`
      : shorten(valueText(value), briefMax);

/** Two long texts, such as pages, from the word in which they begin to differ. Words with digits may be ids or tokens. */
export function whereTheyDiffer(one: Json | undefined, other: Json | undefined): readonly (Json | undefined)[] {
  if (typeof one !== 'string' || typeof other !== 'string' || Math.min(one.length, other.length) <= briefMax)
    return [one, other];
  const [these = [], those = []] = [one, other].map((text) => text.split(/\s+|(?<=>)/).filter(Boolean));
  const isNoise = (word: string, i: number): boolean => /\d/.test(word) && /\d/.test(those[i] ?? '');
  const at = these.findIndex((word, i) => word !== those[i] && !isNoise(word, i));
  const from = at < 0 && these.length < those.length ? these.length : at;
  return from <= 0 ? [one, other] : [these, those].map((all) => `…${all.slice(from).join(' ')}`);
}

/** `left() returned 1, but 0 one at a time`. */
function differenceText(
  { nearest: { order, execution, at, differences } }: Violation,
  nameOf: (call: TrialCall) => string,
): string {
  const call = order[at] as TrialCall;
  const expected = execution.responses[at] as Response;
  const [first] = differences;
  if (expected.kind === 'unsent') return `${nameOf(call)} used a result that does not exist one at a time`;
  if (first === undefined) {
    const text = (response: Response): string =>
      response.kind === 'result' ? 'succeeded' : `got ${responseText(response, briefMax)}`;
    return `${nameOf(call)} ${text(call.response)}, but one at a time it ${text(expected)}`;
  }
  const part = first.path.slice(familyOf(call.f).length).replace(/^\./, '').trim();
  const [actual, sequential] = whereTheyDiffer(first.one, first.other);
  const returned =
    call.f === dataName
      ? `${part} in the database was ${partText(actual)}`
      : `${nameOf(call)} returned ${partText(actual)}${part === '' ? '' : ` as ${part}`}`;
  return first.one === first.other
    ? `${returned}, which does not fit the ids of other responses`
    : `${returned}, but ${partText(sequential)} one at a time`;
}

/** The operation that most likely has the bug. */
function culpritOf({ trial, kind, nearest }: Violation): TrialCall {
  const wrong = nearest.order[nearest.at] as TrialCall;
  const racing = trial.calls.filter(({ isRacing }) => isRacing);
  const withKind = (...kinds: readonly Response['kind'][]) =>
    racing.find(({ response }) => kinds.includes(response.kind));
  if (kind === 'server error') return withKind('error') ?? wrong;
  if (kind === 'refused but done') return withKind('refused', 'rejected') ?? wrong;
  if (kind === 'inconsistent read') return racing.find(isRead) ?? wrong;
  return racing.find((call) => !isRead(call)) ?? wrong;
}

export const classOfViolation = (violation: Violation): string =>
  `${violation.check}: ${violation.kind} (${familyOf(culpritOf(violation).f)})`;

const meanings: Readonly<Record<Violation['kind'], string>> = {
  'wrong state': 'Later calls show a state that no sequential order of these calls leaves.',
  'refused but done': 'A call was refused, but later calls show its effect.',
  'wrong response': 'Later calls fit a sequential order, but no order gives these responses.',
  'server error': 'The state fits a sequential order, but a call got a 5xx status that it does not get there.',
  'inconsistent read': 'The updates fit a sequential order, but a read saw a state that does not occur between them.',
};

export function findingOf(violation: Violation, { operations }: AnyPromises): Finding {
  // The arguments of a request are only ids.
  const nameOf = (call: TrialCall): string =>
    call.f.includes(' ') ? labelOf(call, operations, briefMax / 2) : sentText(call, operations, briefMax);
  const { trial, kind, check, nearest } = violation;
  const { order, execution, at, differing } = nearest;
  const wrong = order[at] as TrialCall;
  const racing = trial.calls.filter(({ isRacing }) => isRacing);
  const rivals = racing.filter((call) => call !== wrong).map(nameOf);
  const [first = 'the calls before it', ...others] = rivals;
  const all = others.length === 1 && others[0] === first ? `two calls of ${first}` : rivals.join(' and ') || first;
  const withFault = wrong.isRacing
    ? 'during a fault'
    : racing.length === 0
      ? 'after a fault'
      : `after a fault during ${all}`;
  const when = check === 'atomicity' ? withFault : wrong.isRacing ? `overlapping ${all}` : `after ${all} overlapped`;
  const row = (call: TrialCall, response: Response) => ({
    number: trial.calls.indexOf(call) + 1,
    call: sentText(call, operations, cellMax),
    response: responseText(response, cellMax),
    isRacing: call.isRacing,
    differs: differing.has(call),
  });
  return {
    kind,
    about: familyOf(culpritOf(violation).f),
    reason: `${when}, ${differenceText(violation, nameOf)}`,
    operation: wrong.invocation.index,
    others: racing.filter((call) => call !== wrong).map(({ invocation }) => invocation.index),
    around: trial.calls.map(({ invocation }) => invocation.index),
    known: `${meanings[kind]} Clew made the same calls one at a time, in each order that their timing allows.`,
    sideBySide: {
      concurrent: trial.calls.map((call) => row(call, call.response)),
      // The arguments of a request have the ids of the concurrent run, which the sequential one does not know.
      sequential: order.map((call, i) => ({
        ...row(call, execution.responses[i] as Response),
        ...(call.f.includes(' ') && { call: labelOf(call, operations, cellMax / 2) }),
      })),
    },
  };
}
