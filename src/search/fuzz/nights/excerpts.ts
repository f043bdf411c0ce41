/**
 * Cuts a failing run into short plans with one violation each. A frequent known bug fails nearly every whole run at an
 * earlier commit too, which says nothing about the other violations of that run.
 */

import { hasDependentCalls } from '../../../workloads/declared.ts';
import { checkOf, isOfClass, leadingWith } from '../../../store/failures.ts';
import { findingsIn } from '../../../runner/check/final-state.ts';
import { withoutFinalState } from '../../../runner/plan/rules.ts';
import { systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { isListed } from '../../shrink/edits.ts';
import { evidenceOf, focusedPlans } from '../../shrink/focus.ts';
import { simulate } from '../execute/simulate.ts';
import { threadCpuMs, withOpenEnd } from '../shrink/shrink-listed.ts';

const violationsMax = 16;

/**
 * Each excerpt has failed with this class. There are none if the checker names no calls, as for a crash, or if only the
 * final state shows the failure. `budgetMs` is CPU time.
 */
export async function excerptsOf(
  plan: RunPlan,
  failure: string,
  budgetMs: number,
  signal: AbortSignal,
): Promise<readonly RunPlan[]> {
  const endMs = threadCpuMs() + budgetMs;
  const hasTime = (): boolean => threadCpuMs() < endMs && !signal.aborted;
  if (!hasTime()) return [];
  const underTest = await systemUnderTestOf(plan);
  // An excerpt leaves out calls.
  if (hasDependentCalls(underTest.workload)) return [];
  const run = (one: RunPlan) => simulate(one, underTest, { signal, replicas: 'skip' });
  const outcome = await run(plan);
  const listed = withoutFinalState(withOpenEnd({ ...outcome.listed(), progress: null }, underTest, failure));
  const verdict = leadingWith(failure, outcome.verdicts)[checkOf(failure)];
  if (verdict === undefined || !isListed(listed)) return [];
  const findings = findingsIn(verdict).filter(({ needsFinalState }) => needsFinalState !== true);
  const excerpts: RunPlan[] = [];
  for (const finding of findings.slice(0, violationsMax)) {
    const alone = { ...verdict, findings: [finding] };
    for (const candidate of focusedPlans(listed, evidenceOf(listed, outcome, alone, underTest.workload.reads))) {
      if (!hasTime()) return excerpts;
      const result = await run(candidate).catch(() => null);
      const found = result?.failures.find((one) => isOfClass(one, failure));
      if (found === undefined) continue;
      excerpts.push({ ...candidate, found: { failure, reason: found.reason } });
      break;
    }
  }
  return excerpts;
}
