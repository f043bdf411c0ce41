/**
 * Judges a history that is known to lack operations: an excerpt, which begins in the middle of a run, or a history of
 * etcd whose revisions show other writes. A violation counts only if it would stand whatever the missing operations were.
 */

import { ABSENT, outcomes } from '../../history/columns.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import { undecided, type Answer } from './question.ts';

/** The data checkers whose violations lie within single results, or between two of them. */
const localCheckers: readonly string[] = ['bank', 'unique-ids'];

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
    hasInit ||
    (answer.checker === 'consistency' && excerpt?.hasUniqueWriters === true) ||
    (answer.isBundledChecker === true && localCheckers.includes(answer.checker));
  if (excerpt === undefined) return { answer, doubts: isViolated && !isProved ? doubtsOnStart(read) : [] };
  const cause = `history begins in the middle of a run, since the completion ${excerpt.place} has no invocation`;
  if (isProved || !isViolated) return { answer, doubts: [`The verdict is only about an excerpt: the ${cause}.`] };
  const reason = `the ${cause}; these lines alone would be invalid, but earlier operations may explain them`;
  // The checkers of data have no initial state.
  const advice = ['linearizable', 'consistency'].includes(answer.checker) ? initAdvice : wholeAdvice;
  const verdict = { valid: 'unknown', reason, advice, findings: [] } as const;
  return { answer: { ...undecided(verdict, read, answer), hints: answer.hints }, doubts: [] };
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
function doubtsOnStart({ startIndex = -1, doubts }: ColumnsRead): readonly string[] {
  // JSON lines already have a warning about each gap.
  if (startIndex <= 1 || doubts.length > 0) return [];
  return [
    `The verdict may be wrong if earlier operations used the same keys: the first line has the index ${startIndex}.`,
  ];
}
