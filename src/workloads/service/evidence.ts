/**
 * Explains why a set of calls has no valid order, in three steps:
 * 1. `firstWrong` finds the earliest response that no order of the preceding calls allows.
 * 2. `needed` shrinks the preceding calls to the few that contradict it.
 * 3. `possibleOf` lists what the model could have returned instead.
 */

import { isRefusal } from '../../definitions/operations/promises.ts';
import type { Finding, Possible } from '../../../checkers/finding.ts';
import { removals } from '../../core/delta-debugging.ts';
import { callText } from './call-text.ts';
import type { ClientCall } from './client-calls.ts';
import { idsAnywhere, type Id } from './ids.ts';
import { describeResponse, noAnswer } from './describe.ts';
import type { OrderSearch } from './order.ts';
import { withOnlyIds, unknown, type View } from './views.ts';

export interface EvidenceSearches {
  /** Whether the model allows some order of these calls; null if that takes more than `stepsMax` steps. */
  hasOrder(calls: readonly ClientCall[], stepsMax: number): boolean | null;
  search(calls: readonly ClientCall[]): OrderSearch;
  /** Returns a function to call at each step; it returns true when the budget is used up. */
  stopAfter(stepsMax: number): () => boolean;
}

/** Budgets count steps rather than time, so that a history gets the same explanation on every machine. */
const stepsMax = { firstWrong: 20_000, possible: 5000, needed: 500 };

/** Builds the finding for `calls`, which have no valid order. Those that completed before index `until` do have one. */
export function findingOf(
  { key, calls, user, hasOnlyFinalReads }: View,
  until: number,
  searches: EvidenceSearches,
  isUpdate: (f: string) => boolean,
): Finding {
  const { wrong, before } = firstWrong(calls, until, searches);
  const possible = possibleOf(wrong, before, searches);
  const found = needed(wrong, before, searches);
  // With many calls, shrinking runs out of steps and keeps calls that may be irrelevant.
  const isVague = !found.isMinimal && found.calls.length > listedMax;
  const others = (isVague ? aboutSameIds(wrong, before, searches) : null) ?? found.calls;
  return {
    kind: 'wrong answer',
    ...(hasOnlyFinalReads === true && !isUpdate(wrong.f) && { needsFinalState: true }),
    about: suspectOf(wrong, others, isUpdate),
    reason: reasonOf(wrong, others, possible, user, found.isMinimal),
    operation: wrong.at,
    others: [...new Set(others.map(({ at }) => at))].filter((at) => at !== wrong.at).sort((a, b) => a - b),
    key,
    possible,
  };
}

/**
 * The operation to name the failure after: the last update among the calls that contradict each other. Many reads may
 * show one lost update, and naming each of them would split one bug into many classes.
 */
function suspectOf(wrong: ClientCall, others: readonly ClientCall[], isUpdate: (f: string) => boolean): string {
  const calls = [...others.toSorted((a, b) => a.from - b.from), wrong];
  return (calls.findLast(({ f, response }) => isUpdate(f) && !isRefusal(response)) ?? wrong).f;
}

/** The reason lists at most this many other calls; the report's timeline shows the rest. */
const listedMax = 3;

/** `book("A1", "ben") returned 'b7', though book("A1", "anna") returned 'a4'; expected a refusal (taken)` */
function reasonOf(
  wrong: ClientCall,
  others: readonly ClientCall[],
  possible: Possible,
  user: string | null,
  isMinimal: boolean,
): string {
  const apart = (text: string): string => (text === toText(wrong) ? `another ${text}` : text);
  const answers = [...new Set(others.toSorted((a, b) => a.from - b.from).map(toText))].map(apart);
  const [last = '', ...before] = answers.toReversed();
  const proof = before.length === 0 ? last : `${before.reverse().join(', ')} and ${last}`;
  const though =
    answers.length === 0
      ? ''
      : answers.length <= listedMax
        ? `, though ${others.every(({ to }) => to < wrong.from) ? 'before that ' : ''}${proof}`
        : isMinimal
          ? `, which ${new Set(others.map(({ at }) => at)).size} other responses rule out`
          : ', which no order of the other calls explains';
  const even = user === null ? '' : `, even if ${user} need not see what others did`;
  const { values } = possible;
  const right =
    values.length === 0 ? '' : `${though === '' && even === '' ? ',' : ';'} expected ${values.join(' or ')}`;
  return `${toText(wrong)}${though}${even}${right}`;
}

const toText = ({ f, args, response }: ClientCall): string =>
  `${callText(f, args)} ${response === undefined ? 'was called' : describeResponse(response)}`;

/** The earliest response after which no valid order exists, and the calls invoked before it. */
function firstWrong(calls: readonly ClientCall[], until: number, { hasOrder }: EvidenceSearches) {
  const ended = calls.filter(({ to }) => to >= until && to < Infinity).sort((a, b) => a.to - b.to);
  for (const wrong of ended) {
    const before = calls
      .filter((call) => call !== wrong && call.from < wrong.to)
      .map((call) => (call.to < wrong.to ? call : unknown(call)));
    const answer = hasOrder([...before, wrong], stepsMax.firstWrong);
    if (answer === null) break;
    if (!answer) return { wrong, before };
  }
  const [wrong] = ended as [ClientCall];
  return { wrong, before: calls.filter((call) => call !== wrong) };
}

/**
 * Shrinks `before` to the calls needed to contradict `wrong`, by delta debugging. A removed call becomes optional: it
 * may or may not have happened.
 */
function needed(wrong: ClientCall, before: readonly ClientCall[], { hasOrder }: EvidenceSearches) {
  let left: readonly ClientCall[] = before.filter(({ to }) => to < Infinity);
  let isMinimal = true;
  for (const { rest, size, accept } of removals(left)) {
    const relaxed = before.map((call) => (rest.includes(call) ? call : withOnlyIds(call)));
    const isAllowed = hasOrder([...relaxed, wrong], stepsMax.needed);
    if (isAllowed === null && size === 1) isMinimal = false;
    if (isAllowed !== false) continue;
    left = rest;
    accept();
  }
  return { calls: left, isMinimal };
}

/**
 * The call that returned an id among the arguments of `wrong`, and the few later calls with that id that contradict `wrong`. Null if `wrong`
 * names no id, or if these calls alone allow its response.
 */
function aboutSameIds(
  wrong: ClientCall,
  before: readonly ClientCall[],
  { hasOrder }: EvidenceSearches,
): readonly ClientCall[] | null {
  const returned = ({ response }: ClientCall) =>
    idsAnywhere(response !== undefined && 'answer' in response ? response.answer : null);
  const makers = new Map<Id, ClientCall>();
  for (const id of idsAnywhere(wrong.args)) {
    const first = before.find((call) => returned(call).has(id) || idsAnywhere(call.args).has(id));
    if (first !== undefined && !idsAnywhere(first.args).has(id)) makers.set(id, first);
  }
  const made = [...new Set(makers.values())];
  let users = before.filter((call) => [...idsAnywhere(call.args)].some((id) => makers.has(id)) && !made.includes(call));
  const contradict = (calls: readonly ClientCall[]): boolean =>
    hasOrder([...made, ...calls, wrong], stepsMax.needed) === false;
  if (made.length === 0 || !contradict(users)) return null;
  for (const call of users) {
    const relaxed = users.map((one) => (one === call ? withOnlyIds(one) : one));
    if (contradict(relaxed)) users = relaxed;
  }
  return [...made, ...users.filter(({ to }) => to < Infinity)];
}

const shownMax = 3;

function possibleOf(
  wrong: ClientCall,
  before: readonly ClientCall[],
  { search, stopAfter }: EvidenceSearches,
): Possible {
  const stop = stopAfter(stepsMax.possible);
  const found = new Set<string>();
  const any = search([...before, { ...wrong, response: undefined, needsAnswer: true }]);
  while (found.size <= shownMax && any.advance(stop) === 'found') {
    const answer = any.answer() ?? noAnswer;
    found.add(answer === noAnswer && isRefusal(wrong.response) ? 'success' : answer);
    any.resume();
  }
  const values = [...found].slice(0, shownMax);
  if (values.length === 0) return { what: 'No valid response was found', values, more: '' };
  return { what: 'Expected', values, more: found.size > shownMax ? 'or others' : '' };
}
