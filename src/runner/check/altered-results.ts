/** Tries the user's checkers and models on wrong histories. The pass of one that objects to none says nothing about the data. */

import { neverChecked, type Check, type CheckResult } from '../../../checkers/checks.ts';
import { checkWith, takesCompact, type Checker, type Valid } from '../../../checkers/verdict.ts';
import { isBug } from '../../cluster/servers/answers.ts';
import { isRefusal } from '../../definitions/operations/promises.ts';
import { fieldsOf } from '../../core/json.ts';
import type { History } from '../../history/operation.ts';
import { isExpectedRefusal, isRead, isUsersWorkload } from '../../workloads/declared.ts';
import { ownWorkload } from '../../workloads/service/workload.ts';
import { requirementsOf } from '../resolve/requirements.ts';
import { ownPartsOf } from '../resolve/own-parts.ts';
import type { FinishedRun } from './finished-run.ts';
import type { Verdicts } from './results.ts';
import { troubledHistories, wrongHistories, type Alterable, type WrongHistory } from './wrong-histories.ts';

type RunParts = Pick<FinishedRun, 'plan' | 'underTest' | 'requirements' | 'history'>;

/** No further history is tried on a checker after this time. A checker of the user's can't be interrupted, so it may take longer. */
const defaultBudgetMs = 5000;
/** A model judges any prefix of a history, so it needs no objects for all operations of a long run. */
const prefixLength = 20_000;

const trialMark = ' (altered results';

/** A check of its own, since only some runs of a campaign make the trial, and the others must not hide its result. */
const trialName = (checker: string, { system, workload }: FinishedRun['underTest']): string =>
  `${checker}${trialMark}${system.workloads.length > 1 ? `, ${workload.name}` : ''})`;

export const isTrial = ({ kind, name }: Pick<Check, 'kind' | 'name'>): boolean =>
  kind === 'checker' && name.includes(trialMark);

/** Whether these checks say that each of the user's checkers has objected to a wrong history. */
export const haveAllObjected = (checks: readonly Check[]): boolean =>
  checks.some(isTrial) && neverChecked(checks.filter(isTrial)).length === 0;

function alterableIn({ system, workload }: FinishedRun['underTest']): Alterable {
  if (workload === ownWorkload(system)) return ofService;
  return {
    includes: () => true,
    isRead: ({ invocation }) => isRead(workload, invocation),
    isRefusal: ({ completion: { type, f, error = '' } }) => type === 'fail' && isExpectedRefusal(workload, f, error),
    resultOf: (value) => value,
    valueWith: (_value, result) => result,
  };
}

/** The invocations of a service's calls have Clew's own fields, so only the responses change. */
const ofService: Alterable = {
  includes: ({ completion: { type, value } }) =>
    type === 'fail' || (type === 'ok' && ('answer' in fieldsOf(value) || isRefusal(value))),
  isRead: () => true,
  isRefusal: ({ completion: { type, value } }) => type === 'fail' || isRefusal(value),
  resultOf: (value) => fieldsOf(value)['answer'] ?? null,
  valueWith: (value, answer) => ({ ...fieldsOf(value), answer }),
};

/** A failed assertion is an objection. A TypeError only shows that the checker does not expect such a value. */
function verdictOn(checker: Checker, history: History): Valid {
  try {
    const { valid, isChecked } = checkWith(checker, history);
    return isChecked === false ? true : valid;
  } catch (thrown) {
    return isBug(thrown) ? 'unknown' : false;
  }
}

/**
 * Adds the trial of each checker that has passed without evidence of its own, and removes the pass of one that objects
 * to nothing. `verdicts` are those on the run's own history.
 */
export function withAlteredResults(checks: readonly Check[], run: RunParts, verdicts: Verdicts): readonly Check[] {
  const { plan, underTest, requirements } = run;
  const { system, workload } = underTest;
  const isUsers = isUsersWorkload(workload) || workload === ownWorkload(system);
  const needsTrial = ({ name }: Checker): boolean =>
    verdicts[name]?.valid === true && verdicts[name].passEvidence === undefined;
  const hasFailed = requirements.checkers.some(({ name }) => verdicts[name]?.valid === false);
  if (hasFailed || !(isUsers || ownPartsOf(system).ownCheckers?.length) || !requirements.checkers.some(needsTrial))
    return checks;
  const checkers = requirementsOf(plan, underTest, defaultBudgetMs).checkers.filter(needsTrial);
  const history = checkers.every(takesCompact) ? run.history.slice(0, prefixLength) : run.history.toArray();
  const alterable = alterableIn(underTest);
  const ofData = checkers.map((checker) => ({
    checker,
    result: tryChecker(checker, wrongHistories(history, alterable), defaultBudgetMs),
  }));
  // Once some checker judges the data, the others may be about errors or times.
  const isDataChecked =
    ofData.some(({ result }) => result.status === 'passed') ||
    [...requirements.checkers.map(({ name }) => name), 'consistency'].some(
      (name) => (verdicts[name]?.passEvidence?.count ?? 0) > 0,
    );
  const trials = ofData.map(({ checker, result }) => {
    const other =
      isDataChecked && result.status !== 'passed'
        ? tryChecker(checker, troubledHistories(history, alterable), defaultBudgetMs)
        : result;
    return {
      of: checker.name,
      name: trialName(checker.name, underTest),
      ...(other.status === 'passed' ? other : result),
    };
  });
  const isBlind = ({ kind, name }: Check): boolean =>
    kind === 'checker' && trials.some(({ of, status }) => of === name && status !== 'passed');
  return [
    ...checks.filter((check) => !isBlind(check)),
    ...trials.map(({ of: _of, ...trial }): Check => ({ kind: 'checker', ...trial })),
  ];
}

/** It passes as soon as the checker objects. A trial that runs out of time before it has tried each kind of change proves nothing, so it is not required. */
export function tryChecker(
  checker: Checker,
  histories: Iterable<WrongHistory>,
  budgetMs: number,
): CheckResult & Pick<Check, 'isRequired'> {
  const deadline = performance.now() + budgetMs;
  const accepted: string[] = [];
  let [tried, isLate] = [0, false];
  for (const wrong of histories) {
    tried++;
    const valid = verdictOn(checker, wrong.history);
    if (valid === false) return { isRequired: true, status: 'passed', evidence: { count: 1, unit: 'objection' } };
    if (valid === true) accepted.push(wrong.change);
    if (performance.now() < deadline) continue;
    isLate = wrong.isRepeat !== true;
    break;
  }
  const skipped = (reason: string) => ({ isRequired: !isLate, status: 'not-checked', reason }) as const;
  if (tried === 0) return skipped('no call has a result that it could object to');
  if (accepted[0] === undefined) return skipped('it gave no verdict on any history with altered results');
  const extent = `${accepted.length} tried${isLate ? ' before the time was up' : ''}`;
  return skipped(`it objected to no wrong history (${extent}), such as one where ${accepted[0]}`);
}
