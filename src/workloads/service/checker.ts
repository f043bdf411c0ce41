/**
 * Checks that the responses of a service's own operations could have come from its model, the class in the definition's
 * `promise`. By default this is linearizability; `views.ts` has the weaker guarantees.
 */

import { listedFindings, type Finding } from '../../../checkers/finding.ts';
import { passOn, notChecked, type DescribedChecker, type Verdict } from '../../../checkers/verdict.ts';
import type { AnyPromises } from '../../definitions/operations/promises.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { History } from '../../history/operation.ts';
import { count } from '../../history/format.ts';
import { callsByKey } from './client-calls.ts';
import { decisionOf, modelTables, searchOf, type Decision, type ModelFacts, type ModelTables } from './decision.ts';
import { findingOf, type EvidenceSearches } from './evidence.ts';
import { rateLimitWarning } from './rate-limits.ts';
import { inModelEnvironment, type TransitionTable } from './transitions.ts';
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
        ? { ...passOn(0, 'call'), findings: [], operations: 0 }
        : {
            ...verdictOf(init, promises, history, budgetMs),
            ...omitUndefined({ warning: rateLimitWarning(promises, history) }),
          },
  };
}

/** The initial time slice of each search. */
const firstSliceMs = 20;
const findingsMax = 10;
/** The share of the time budget for explaining a violation. */
const shareOfEvidence = 0.25;
const evidenceMsMax = 3000;

/** The limit on memoised calls, over all undecided objects: about 2 GB. */
const memoisedMax = 1_000_000;

/** The search for one view, with its own memoised transitions. */
interface PendingSearch {
  readonly decision: Decision;
  readonly tables: ModelTables;
}

function verdictOf(init: object, promises: AnyPromises, history: History, budgetMs: number): ModelVerdict {
  const deadline = performance.now() + budgetMs;
  const facts: ModelFacts = { changing: new Set(), determinismChecks: new Map() };
  const isWeaker = promises.holds !== undefined && promises.holds !== 'one at a time';
  const updates = () => findUpdates(history, modelTables(init, facts).relaxed());
  // Linearizability treats all calls alike, so it needs the updates only to explain a violation.
  const knownUpdates = isWeaker ? updates() : null;
  const views = viewsOf(history, promises, knownUpdates ?? (() => true));
  const operations = views.reduce((sum, { calls }) => sum + calls.length, 0);
  if (!views.some(({ calls }) => calls.some(({ response }) => response !== undefined)))
    return { ...notChecked('no call got a response that the model judges'), findings: [], operations };
  const pending = new Map<View, PendingSearch>();
  for (const view of views) {
    const tables = modelTables(init, facts);
    pending.set(view, { tables, decision: decisionOf(tables, view.calls, facts) });
  }
  const { failed, isFull } = decideAll(pending, deadline);
  if (failed.length > 0) {
    const isUpdate = knownUpdates ?? updates();
    const msEach = Math.min(evidenceMsMax, budgetMs * shareOfEvidence) / Math.min(failed.length, findingsMax);
    // Only its evidence gives a violation its class, so all of them are explained.
    const findings = failed.map(({ view, until }) =>
      findingOf(view, until, evidenceSearches(modelTables(init, facts), facts, msEach), isUpdate),
    );
    return {
      valid: false,
      reason: findings[0]?.reason ?? '',
      findings: listedFindings(findings, findingsMax),
      operations,
    };
  }
  const [undecided] = pending.keys();
  if (undecided === undefined) return { valid: true, findings: [], operations };
  const where = undecided.key === null ? '' : ` of ${undecided.key}`;
  const limit = isFull ? 'within the memory limit' : `in ${budgetMs / 1000} s`;
  const reason = `whether the ${undecided.calls.length} calls${where} have a valid order could not be decided ${limit}`;
  return { valid: 'unknown', reason, findings: [], operations };
}

interface FailedView {
  readonly view: View;
  /** The calls that completed before this index have a valid order. */
  readonly until: number;
}

/** Runs the searches round-robin, doubling the time slice each round, and removes the decided ones from `pending`. */
function decideAll(pending: Map<View, PendingSearch>, deadline: number) {
  const failed: FailedView[] = [];
  let memoised = 0;
  const isFull = (more = 0): boolean => memoised + more > memoisedMax;
  for (let ms = firstSliceMs; pending.size > 0 && !isFull() && performance.now() < deadline; ms *= 2) {
    for (const [view, { decision, tables }] of pending) {
      const until = Math.min(deadline, performance.now() + ms);
      memoised -= tables.size();
      const answer = decision.advance(() => isFull(tables.size()) || performance.now() >= until);
      memoised += tables.size();
      if (answer === 'none') failed.push({ view, until: decision.explainedUntil() });
      if (answer !== 'stopped') {
        pending.delete(view);
        memoised -= tables.size();
      }
      if (isFull() || performance.now() >= deadline) break;
    }
  }
  return { failed: failed.sort((a, b) => a.until - b.until), isFull: isFull() };
}

/** Finds the operations that change the model's state, by replaying all calls sequentially. */
function findUpdates(history: History, table: TransitionTable): (f: string) => boolean {
  const all = new Set<string>();
  inModelEnvironment(table, () => {
    for (const calls of callsByKey(history).values()) {
      let state = table.init;
      for (const call of calls) {
        const [transition] = table.of(state, withOnlyIds(call));
        if (transition?.changes === true) all.add(call.f);
        state = transition?.state ?? state;
      }
    }
  });
  return (f) => all.has(f);
}

/** The searches for explaining a violation, with a total budget of `ms`. */
function evidenceSearches(tables: ModelTables, facts: ModelFacts, ms: number): EvidenceSearches {
  const end = performance.now() + ms;
  const stopAfter = (stepsMax: number): (() => boolean) => {
    let steps = 0;
    return () => ++steps > stepsMax || (steps % 8 === 0 && performance.now() >= end);
  };
  return {
    stopAfter,
    search: (calls) => searchOf(tables.exact(), calls, facts),
    hasOrder(calls, stepsMax) {
      const answer = decisionOf(tables, calls, facts).advance(stopAfter(stepsMax));
      return answer === 'stopped' ? null : answer === 'found';
    },
  };
}
