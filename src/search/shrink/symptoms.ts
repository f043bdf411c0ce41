/**
 * Tells apart the failures of one class that say only that servers are stuck. Different causes mostly give clients
 * different errors, or make the nodes repeat different lines.
 */

import { withoutMarkup } from '../../definitions/operations/error-pages.ts';
import { causeOfLogLine, generalized } from '../../core/cause.ts';
import { pairs } from '../../history/pairs.ts';
import type { Outcome } from '../../runner/execute/outcome.ts';
import type { LoggedLine } from '../../runner/watch/last-lines.ts';
import type { RunPlan } from '../../store/plan.ts';

type StuckRun = Pick<Outcome, 'history'> & Partial<Pick<Outcome, 'lastLines'>>;

/** Reads and updates often get different errors, and only one may name the cause. */
const errorsMax = 2;
/** A rarer error may be chance. It is a share of the most frequent one. */
const shareMin = 0.2;
/** Lines have no such share: in a loop, the one that names the cause may come once for many retries. */
const repeatsMin = 3;

/** The errors of the calls in the second half of the liveness phase. */
function lateErrors({ progress }: RunPlan, { history }: StuckRun): readonly string[] {
  if (progress === null) return [];
  return pairs(history).flatMap(({ invocation, completion }) => {
    const lateMs = invocation.time / 1e6 - progress.fromMs - progress.settleMs;
    if (lateMs < 0 || lateMs > progress.settleMs || completion?.error === undefined) return [];
    return [`error: ${generalized(withoutMarkup(completion.error))}`];
  });
}

const symptomOf = ({ text }: LoggedLine): string => `line: ${causeOfLogLine(text, /^/)}`;

/** Each distinct text with its count, the most frequent first. */
const counted = (all: readonly string[]): readonly (readonly [string, number])[] =>
  [...Map.groupBy(all, (one) => one)].map(([one, { length }]) => [one, length] as const).sort(([, a], [, b]) => b - a);

/** What a smaller run has to show too. Lines count if a node has repeated them within the last `withinMs`. */
export function lastingSymptoms(plan: RunPlan, run: StuckRun, withinMs: number): readonly string[] {
  const errors = counted(lateErrors(plan, run)).slice(0, errorsMax);
  const frequent = errors.filter(([, times]) => times >= shareMin * (errors[0]?.[1] ?? 0));
  const recent = (run.lastLines?.() ?? []).filter(({ ageMs }) => ageMs <= withinMs);
  const repeated = [...Map.groupBy(recent, ({ node }) => node).values()]
    .flatMap((lines) => counted(lines.map(symptomOf)))
    .filter(([, times]) => times >= repeatsMin);
  return [...new Set([...frequent, ...repeated].map(([one]) => one))];
}

/** The errors and the last lines that the run has shown at least once. */
export function shownSymptoms(plan: RunPlan, run: StuckRun): ReadonlySet<string> {
  return new Set([...lateErrors(plan, run), ...(run.lastLines?.() ?? []).map(symptomOf)]);
}
