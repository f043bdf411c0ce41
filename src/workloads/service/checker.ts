/**
 * Checks that the responses of a service's own operations could have come from its model, the class in the definition's
 * `promise`. By default this is linearizability; `views.ts` has the weaker guarantees.
 */

import type { Finding } from '../../../checkers/finding.ts';
import { notChecked, type DescribedChecker, type Verdict } from '../../../checkers/verdict.ts';
import type { AnyPromises } from '../../../systems/operations/promises.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { History } from '../../history/operation.ts';
import { count } from '../../history/format.ts';
import { callsByKey } from './client-calls.ts';
import { decisionOf, rehearsalOf, searchOf, type Decision, type Lessons, type Rehearsal } from './decision.ts';
import { findingOf, type Judges } from './evidence.ts';
import { rateLimitWarning } from './rate-limits.ts';
import { playing, type Turns } from './turns.ts';
import { objectOf } from './usable.ts';
import { withOnlyIds, viewsOf, type View } from './views.ts';

export interface ModelVerdict extends Verdict {
  readonly findings: readonly Finding[];
  /** How many calls took part in the check. */
  readonly operations: number;
}

export function modelChecker(promises: AnyPromises, budgetMs: number): DescribedChecker<ModelVerdict> {
  const { promise: Class, operations } = promises as Partial<AnyPromises> & AnyPromises;
  const init = typeof Class === 'function' ? objectOf(Class, Object.keys(operations)) : null;
  return {
    name: 'promise',
    description: 'responses that the model (the "promise" class) could not have returned in any sequential order',
    summary: ({ operations: calls }) => `${count(calls, 'call')} matched the model.`,
    check: (history) =>
      init === null
        ? { valid: true, findings: [], operations: 0 }
        : {
            ...verdictOf(init, promises, history, budgetMs),
            ...omitUndefined({ warning: rateLimitWarning(promises, history) }),
          },
  };
}

/** The initial time slice of each search. */
const turnMs = 20;
const findingsMax = 10;
/** The share of the time budget for explaining a violation. */
const shareOfEvidence = 0.25;
const evidenceMsMax = 3000;

/** The limit on memoised calls, over all undecided objects: about 2 GB. */
const rememberedMax = 1_000_000;

interface Open {
  readonly decision: Decision;
  readonly rehearsal: Rehearsal;
}

function verdictOf(init: object, promises: AnyPromises, history: History, budgetMs: number): ModelVerdict {
  const deadline = performance.now() + budgetMs;
  const lessons: Lessons = { changing: new Set(), steady: new Map() };
  const isWeaker = promises.holds !== undefined && promises.holds !== 'one at a time';
  const changes = isWeaker ? changingIn(history, rehearsalOf(init, lessons).loose()) : () => true;
  const views = viewsOf(history, promises, changes);
  const operations = views.reduce((sum, { calls }) => sum + calls.length, 0);
  if (!views.some(({ calls }) => calls.some(({ response }) => response !== undefined)))
    return { ...notChecked('no call got a response that the model judges'), findings: [], operations };
  const waiting = new Map<View, Open>();
  for (const view of views) {
    const rehearsal = rehearsalOf(init, lessons);
    waiting.set(view, { rehearsal, decision: decisionOf(rehearsal, view.calls, lessons) });
  }
  const { failed, isFull } = decideAll(waiting, deadline);
  if (failed.length > 0) {
    const isUpdate = isWeaker ? changes : changingIn(history, rehearsalOf(init, lessons).loose());
    const findings = failed.slice(0, findingsMax).map(({ view, until }, _, { length }) => {
      const ms = Math.min(evidenceMsMax, budgetMs * shareOfEvidence) / length;
      return findingOf(view, until, judgesOf(rehearsalOf(init, lessons), lessons, ms), isUpdate);
    });
    return { valid: false, reason: findings[0]?.reason ?? '', findings, operations };
  }
  const [open] = waiting.keys();
  if (open === undefined) return { valid: true, findings: [], operations };
  const where = open.key === null ? '' : ` of ${open.key}`;
  const limit = isFull ? 'within the memory limit' : `in ${budgetMs / 1000} s`;
  const reason = `whether the ${open.calls.length} calls${where} have a valid order could not be decided ${limit}`;
  return { valid: 'unknown', reason, findings: [], operations };
}

interface Failed {
  readonly view: View;
  /** The calls that completed before this index have a valid order. */
  readonly until: number;
}

/** Runs the searches round-robin, doubling the time slice each round, and removes the decided ones from `waiting`. */
function decideAll(waiting: Map<View, Open>, deadline: number) {
  const failed: Failed[] = [];
  let remembered = 0;
  const isFull = (more = 0): boolean => remembered + more > rememberedMax;
  for (let ms = turnMs; waiting.size > 0 && !isFull() && performance.now() < deadline; ms *= 2) {
    for (const [view, { decision, rehearsal }] of waiting) {
      const until = Math.min(deadline, performance.now() + ms);
      remembered -= rehearsal.size();
      const answer = decision.advance(() => isFull(rehearsal.size()) || performance.now() >= until);
      remembered += rehearsal.size();
      if (answer === 'none') failed.push({ view, until: decision.explainedUntil() });
      if (answer !== 'stopped') {
        waiting.delete(view);
        remembered -= rehearsal.size();
      }
      if (isFull() || performance.now() >= deadline) break;
    }
  }
  return { failed: failed.sort((a, b) => a.until - b.until), isFull: isFull() };
}

/** Finds the operations that change the model's state, by replaying all calls sequentially. */
function changingIn(history: History, turns: Turns): (f: string) => boolean {
  const all = new Set<string>();
  playing(turns, () => {
    for (const calls of callsByKey(history).values()) {
      let state = turns.init;
      for (const call of calls) {
        const [turn] = turns.of(state, withOnlyIds(call));
        if (turn?.changes === true) all.add(call.f);
        state = turn?.state ?? state;
      }
    }
  });
  return (f) => all.has(f);
}

/** The searches for explaining a violation, with a total budget of `ms`. */
function judgesOf(rehearsal: Rehearsal, lessons: Lessons, ms: number): Judges {
  const end = performance.now() + ms;
  const stopAfter = (stepsMax: number): (() => boolean) => {
    let steps = 0;
    return () => ++steps > stepsMax || (steps % 8 === 0 && performance.now() >= end);
  };
  return {
    stopAfter,
    search: (calls) => searchOf(rehearsal.exact(), calls, lessons),
    hasOrder(calls, stepsMax) {
      const answer = decisionOf(rehearsal, calls, lessons).advance(stopAfter(stepsMax));
      return answer === 'stopped' ? null : answer === 'found';
    },
  };
}
