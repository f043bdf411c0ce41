/** Tries the user's checkers and models on wrong histories. If they object to none, their pass says nothing about the data. */

import { useCheck, type Check } from '../../../checkers/checks.ts';
import { checkWith, takesCompact, type Checker, type Valid } from '../../../checkers/verdict.ts';
import { isModelFree } from '../../definitions/operations/promises.ts';
import { isBug } from '../../cluster/servers/answers.ts';
import { fieldsOf } from '../../core/json.ts';
import { listed } from '../../history/format.ts';
import type { History } from '../../history/operation.ts';
import { isExpectedRefusal, isRead, isUsersWorkload } from '../../workloads/declared.ts';
import { ownWorkload } from '../../workloads/service/workload.ts';
import { requirementsOf } from '../resolve/requirements.ts';
import { nameInWorkload } from '../resolve/workload-checks.ts';
import type { FinishedRun } from './finished-run.ts';
import type { Verdicts } from './results.ts';
import { canBeAltered, wrongHistories, type Alterable, type WrongHistory } from './wrong-histories.ts';

type RunParts = Pick<FinishedRun, 'plan' | 'underTest' | 'requirements' | 'history'>;

/** No further history is tried after this time. A checker of the user's can't be interrupted, so it may take longer. */
const defaultBudgetMs = 5000;
/** A model judges any prefix of a history, so it needs no objects for all operations of a long run. */
const prefixLength = 20_000;

export const alteredResultsName = (underTest: FinishedRun['underTest']): string =>
  nameInWorkload('altered-results', underTest);

/** Whether these checks of a run say that the user's code has objected to a wrong history. */
export const hasObjection = (checks: readonly Check[], underTest: FinishedRun['underTest']): boolean =>
  checks.some(({ name, status }) => name === alteredResultsName(underTest) && status === 'passed');

/** The calls that only the user's code judges. Null if there are none. */
function alterableIn({ underTest: { system, workload }, requirements }: RunParts): Alterable | null {
  if (workload === ownWorkload(system)) return isModelFree(system.promises) ? null : ofService;
  const own = workload.ownClient?.operations ?? [];
  // The checkers of a bundled workload judge the calls that are inherited from it.
  const isExtension = workload.extended !== undefined;
  if (!isUsersWorkload(workload) || (isExtension ? own.length === 0 : requirements.atLeast !== null)) return null;
  return {
    includes: ({ invocation }) => !isExtension || own.includes(invocation.f),
    isRead: ({ invocation }) => isRead(workload, invocation),
    isRefusal: ({ completion: { type, f, error = '' } }) => type === 'fail' && isExpectedRefusal(workload, f, error),
    resultOf: (value) => value,
    valueWith: (_value, result) => result,
  };
}

/** The invocations of a service's calls have Clew's own fields, so only the responses change. */
const ofService: Alterable = {
  includes: ({ completion }) => completion.type === 'ok' && 'answer' in fieldsOf(completion.value),
  isRead: () => true,
  isRefusal: () => false,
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

/** `verdicts` are those on the run's own history. */
export function alteredResultsChecks(run: RunParts, verdicts: Verdicts): readonly Check[] {
  const alterable = alterableIn(run);
  if (alterable === null) return [];
  const own = run.requirements.checkers
    .map(({ name }) => verdicts[name])
    .filter((verdict) => verdict?.isChecked !== false);
  // Only a pass needs this check.
  if (own.length === 0 || own.some((verdict) => verdict?.valid !== true)) return [];
  const { checkers } = requirementsOf(run.plan, run.underTest, defaultBudgetMs);
  const history = checkers.every(takesCompact) ? run.history.slice(0, prefixLength) : run.history.toArray();
  if (!canBeAltered(history, alterable)) return [];
  const reason = whyNoObjection(checkers, wrongHistories(history, alterable), defaultBudgetMs);
  return [useCheck('checker', alteredResultsName(run.underTest), reason)];
}

/** Null as soon as a checker objects to a wrong history. */
export function whyNoObjection(
  checkers: readonly Checker[],
  histories: Iterable<WrongHistory>,
  budgetMs: number,
): string | null {
  const deadline = performance.now() + budgetMs;
  const names = listed(checkers.map(({ name }) => `"${name}"`));
  const accepted: string[] = [];
  let isLate = false;
  for (const wrong of histories) {
    const verdicts: Valid[] = [];
    for (const checker of checkers) if (verdicts.at(-1) !== false) verdicts.push(verdictOn(checker, wrong.history));
    if (verdicts.includes(false)) return null;
    if (!verdicts.includes('unknown')) accepted.push(wrong.change);
    isLate = performance.now() >= deadline;
    if (isLate) break;
  }
  const [example] = accepted;
  if (example === undefined) return `${names} gave no verdict on any history with altered results`;
  const tried = `${accepted.length} tried${isLate ? ' before the time was up' : ''}`;
  return `${names} objected to no wrong history (${tried}), such as one where ${example}`;
}
