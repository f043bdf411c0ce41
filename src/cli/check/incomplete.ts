/**
 * Judges a history that is known to lack operations: an excerpt, which begins in the middle of a run, or a history of
 * etcd whose revisions show other writes, or one with gaps in its indices.
 * A violation counts only if it would stand whatever the missing operations were. Likewise for an uncertain order.
 */

import { isCycleOnLists } from '../../../checkers/finding.ts';
import { localCheckers, objectionsTo } from '../../history/ambiguity.ts';
import { ABSENT, outcomes, type HistoryColumns } from '../../history/columns.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import { outcomeOf, undecided, type Answer } from './question.ts';

const isOfLocalChecker = ({ isBundledChecker, checker }: Answer): boolean =>
  isBundledChecker === true && localCheckers.includes(checker);

interface AnswerWithDoubts {
  readonly answer: Answer;
  /** Warnings to print before it. */
  readonly doubts: readonly string[];
}

const wholeAdvice = 'Check the whole history.';
const initAdvice = `${wholeAdvice} If no missing call overlaps these lines, --init with the state before them also gives a verdict.`;

/** `hasInit`: the user has stated what was there before the history. */
export function allowForIncomplete(answer: Answer, read: ColumnsRead, hasInit: boolean): AnswerWithDoubts {
  const { excerpt, lacksWrites, unexplained = [] } = read;
  const isViolated = answer.verdict.valid === false || answer.verdict.findings.length > 0;
  if (isViolated && lacksWrites === true) {
    const verdict = { valid: 'unknown', reason: unexplained.join('; '), findings: [] } as const;
    return { answer: undecided(verdict, read, answer), doubts: [] };
  }
  const isProved =
    hasInit || (answer.checker === 'consistency' && excerpt?.hasUniqueWriters === true) || isOfLocalChecker(answer);
  if (excerpt === undefined) return { answer, doubts: isViolated && !isProved ? doubtsOnStart(read) : [] };
  const cause = `history begins in the middle of a run, since the completion ${excerpt.place} has no invocation`;
  if (isProved || !isViolated) return { answer, doubts: [`The verdict is only about an excerpt: the ${cause}.`] };
  const reason = `the ${cause}; these lines alone would be invalid, but earlier operations may explain them`;
  // The checkers of data have no initial state.
  const advice = ['linearizable', 'consistency'].includes(answer.checker) ? initAdvice : wholeAdvice;
  const verdict = { valid: 'unknown', reason, advice, findings: [] } as const;
  return { answer: { ...undecided(verdict, read, answer), hints: answer.hints }, doubts: [] };
}

/** `answer` if it holds whatever the history leaves open, and otherwise unknown. `decide` checks another reading. */
export async function allowForAmbiguity(
  answer: Answer,
  read: ColumnsRead,
  hasInit: boolean,
  decide: (columns: HistoryColumns) => Promise<Answer>,
): Promise<Answer> {
  const { valid, findings } = answer.verdict;
  const isLocal = isOfLocalChecker(answer) || isCycleOnLists(read.columns, findings);
  for (const { columns, ...objection } of objectionsTo(valid, read.ambiguities, { isLocal, hasInit })) {
    if (columns === undefined || outcomeOf(await decide(columns)) !== outcomeOf(answer))
      return { ...undecided({ valid: 'unknown', ...objection, findings: [] }, read, answer), hints: answer.hints };
  }
  return answer;
}

/** Without the field that had their results, all reads would seem to have found nothing. */
export function allowForMissingResults(answer: Answer, read: ColumnsRead, ignored: readonly string[] = []): Answer {
  if (answer.verdict.valid !== false || read.hasIgnoredPartOfRead !== true || !hasOnlyEmptyReads(read.columns))
    return answer;
  const reason = `no read has a result, which may be because of --ignore ${ignored.join(',')}`;
  const advice = 'If that field has the results, make it their "value" with --transform.';
  return undecided({ valid: 'unknown', reason, advice, findings: [] }, read, answer);
}

function hasOnlyEmptyReads({ names, f, outcome, output, count }: ColumnsRead['columns']): boolean {
  let reads = 0;
  for (let row = 0; row < count; row++) {
    if (!['read', 'get'].includes(names[f[row] as number] ?? '') || outcome[row] !== outcomes.ok) continue;
    if (output[row] !== ABSENT) return false;
    reads++;
  }
  return reads > 0;
}

/** Late indices prove nothing by themselves: the history of one key of a Jepsen test has them too, and is complete. */
function doubtsOnStart({ startIndex = -1 }: ColumnsRead): readonly string[] {
  if (startIndex <= 1) return [];
  return [
    `The verdict may be wrong if earlier operations used the same keys: the first line has the index ${startIndex}.`,
  ];
}
