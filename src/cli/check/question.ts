/**
 * The interface that the three checks of `clew check` share: `--model`, `--checker` and `--consistency`. A `Question`
 * is one such check, and an `Answer` its result. Reading, text, JSON, reports and exit codes are common to all three.
 */

import type { Finding } from '../../../checkers/finding.ts';
import type { Progress } from '../../../checkers/linearizability/turns.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import type { Colours } from '../../../reports/text/terminal.ts';
import type { ModelChoice } from './model-choice.ts';
import type { Budgets } from './read-within.ts';
import type { ColumnsRead, ReadColumnsOptions } from '../../history/read-columns.ts';
import { linesOf } from '../../history/history-of.ts';
import { labelsOf, type LineLabel } from '../../history/line-label.ts';

export type CheckProgress = { readonly phase: 'read' } | ({ readonly phase: 'check' } & Progress);

/** Progress callback, cancellation and budgets of the caller. */
export interface Asker {
  readonly onProgress?: (progress: CheckProgress) => void;
  /** Cancels the check, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Limits for reading; the question has its own for checking. Default: none. */
  readonly budgets?: Budgets;
  /** How much of the time budget reading has used. */
  readonly spentMs?: number;
}

export interface Question {
  /** How the history must be read for this check. */
  readonly read: ReadColumnsOptions;
  readonly model?: ModelChoice;
  /** Whether `decide` needs both readings of the history, and itself gives the model the one that it expects. */
  readonly needsBothReadings?: true;
  /** Whether `decide` itself ends within the time budget, and at Ctrl-C. Otherwise it must be synchronous. */
  readonly keepsBudget?: true;
  /** Throws a UsageError if the check does not apply to this history. */
  readonly decide: (read: ColumnsRead, asker: Asker) => Answer | Promise<Answer>;
}

export interface Answer {
  readonly verdict: Verdict & { readonly findings: readonly Finding[] };
  /** The model or checker, for the heading. Null if the answer itself names the models. */
  readonly title: string | null;
  /** False if no model was required to hold. */
  readonly isPromise: boolean;
  readonly operations: number;
  /** Hints about reading options that would change the verdict. */
  readonly hints: readonly string[];
  /** The deciding method in a word or two, for the table of several histories. */
  readonly decidedBy: string;
  readonly lines: (colours: Colours) => AnswerLines;
  /** The fields of `--json` that are specific to this check. */
  readonly json: () => object;
  /** The name of its checker. */
  readonly checker: string;
  /** Whether that is one of Clew's data checkers, and not a user's with the same name. */
  readonly isBundledChecker?: boolean;
  /** True if findings identify operations by position, rather than by index in the history that `historyOf` builds. */
  readonly hasPositions: boolean;
  /** Replaying the linearization that was found refuted it, which is a bug in Clew. */
  readonly isRefuted?: boolean;
}

/** Equal for answers that agree. If no model had to hold, the answer is the strongest models that do. */
export const outcomeOf = ({ verdict, isPromise, decidedBy }: Answer): string =>
  isPromise ? String(verdict.valid) : decidedBy;

export interface AnswerLines {
  /** Below the heading. */
  readonly says: readonly string[];
  /** The operations that prove it. */
  readonly proof: readonly string[];
  /** After the number of operations: ` checked`. */
  readonly how: string;
  /** At the end. */
  readonly more?: readonly string[];
  /** What a terminal shows in place of lines that are too many for it. */
  readonly brief?: Pick<AnswerLines, 'says' | 'proof'>;
}

/** A history and the result of checking it. */
export interface Answered {
  readonly read: ColumnsRead;
  readonly answer: Answer;
  /** Time for reading, and for checking and explaining. */
  readonly readMs: number;
  readonly checkMs: number;
}

/** Maps the operations that an answer names to what `byPosition` says about their positions. */
export const byOperation = <Place>(
  { read, answer }: Pick<Answered, 'read' | 'answer'>,
  byPosition: (position: number) => Place,
) => (answer.hasPositions ? byPosition : linesOf({ columns: read.columns, lineOf: byPosition }));

/** Maps them to their lines. */
export const linesIn = (answered: Pick<Answered, 'read' | 'answer'>): ((operation: number) => LineLabel) =>
  byOperation(answered, labelsOf(answered.read));

/** The answer if a check was not made, or can't be trusted. */
export function undecided(
  verdict: Answer['verdict'],
  read: ColumnsRead,
  { title, checker }: Pick<Answer, 'title' | 'checker'>,
): Answer {
  const says = [verdict.reason, verdict.advice].filter((sentence) => sentence !== undefined);
  return {
    verdict,
    title,
    checker,
    isPromise: true,
    operations: read.columns.count,
    hints: [],
    decidedBy: '',
    lines: () => ({ says, proof: [], how: '' }),
    json: () => verdict,
    hasPositions: true,
  };
}
