/**
 * Judges a history that is known to lack operations: an excerpt, which begins in the middle of a run, or a history of
 * etcd whose revisions show other writes. A violation counts only if it would stand whatever the missing operations were.
 */

import type { ColumnsRead } from '../../history/read-columns.ts';
import { undecided, type Answer } from './question.ts';

/** The data checkers whose violations lie within single results, or between two of them. */
const localCheckers: readonly string[] = ['bank', 'unique-ids'];

interface Judged {
  readonly answer: Answer;
  /** Warnings to print before it. */
  readonly doubts: readonly string[];
}

const excerptAdvice =
  'Check the whole history. If no missing call overlaps these lines, --init with the state before them also gives a verdict.';

/** `hasInit`: the user has stated what was there before the history. */
export function judgeIncomplete(answer: Answer, read: ColumnsRead, hasInit: boolean): Judged {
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
  const verdict = { valid: 'unknown', reason, advice: excerptAdvice, findings: [] } as const;
  return { answer: { ...undecided(verdict, read, answer), hints: answer.hints }, doubts: [] };
}

/** Late indices prove nothing by themselves: the history of one key of a Jepsen test has them too, and is complete. */
function doubtsOnStart({ startIndex = -1, doubts }: ColumnsRead): readonly string[] {
  // JSON lines already have a warning about each gap.
  if (startIndex <= 1 || doubts.length > 0) return [];
  return [
    `The verdict may be wrong if earlier operations used the same keys: the first line has the index ${startIndex}.`,
  ];
}
