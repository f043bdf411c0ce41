/**
 * The interface that the three checks of `clew check` share: `--model`, `--checker` and `--consistency`. A `Question`
 * is one such check, and an `Answer` its result. Reading, text, JSON, reports and exit codes are common to all three.
 */

import type { Finding } from '../../../checkers/finding.ts';
import type { Progress } from '../../../checkers/linearizability/turns.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import type { Colours } from '../../../reports/text/terminal.ts';
import { hardlyAnything } from './coverage.ts';
import { asModelError, type ModelChoice } from './model-choice.ts';
import { readWithin, type Budgets } from './read-within.ts';
import type { ColumnsRead, ReadColumnsOptions } from '../../history/read-columns.ts';
import { unpacked } from '../../history/packed-transactions.ts';
import { UsageError } from '../../core/errors.ts';
import { InitialStateError } from '../../../checkers/models/model.ts';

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
  /** Throws a UsageError if the check does not apply to this history. */
  readonly decide: (read: ColumnsRead, asker: Asker) => Answer | Promise<Answer>;
}

export interface Answer {
  /** `lineOf` maps the operations in its findings to lines of the file. */
  readonly verdict: Verdict & { readonly findings: readonly Finding[] };
  /** The model or checker, for the heading. Null if the answer itself names the models. */
  readonly asked: string | null;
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
  readonly lineOf: (operation: number) => number;
  /** The name of its checker. */
  readonly checker: string;
  /** True if findings identify operations by position, rather than by index in the history that `historyOf` builds. */
  readonly hasPositions: boolean;
  /** Replaying the linearization that was found refuted it, which is a bug in Clew. */
  readonly isRefuted?: boolean;
}

export interface AnswerLines {
  /** Below the heading. */
  readonly says: readonly string[];
  /** The operations that prove it. */
  readonly proof: readonly string[];
  /** After the number of operations: ` checked`. */
  readonly how: string;
  /** At the end. */
  readonly more?: readonly string[];
}

/** A history and the result of checking it. */
export interface Answered {
  readonly read: ColumnsRead;
  readonly answer: Answer;
  /** Time for reading, and for checking and explaining. */
  readonly readMs: number;
  readonly checkMs: number;
}

const unlimited: Budgets = { timeBudgetMs: Infinity, memoryBudgetBytes: Infinity };

/**
 * Reads and checks one history. Throws a UsageError if the file can't be read, and OverBudget if reading exceeds a
 * budget.
 */
export async function ask(path: string, question: Question, asker: Asker = {}): Promise<Answered> {
  asker.onProgress?.({ phase: 'read' });
  const began = performance.now();
  const options = { ...question.read, written: 'module' in (question.model ?? {}) };
  const { read: given, spentMs } = await readWithin(path, options, asker.budgets ?? unlimited, () => {
    asker.signal?.throwIfAborted();
    asker.onProgress?.({ phase: 'read' });
  });
  asker.signal?.throwIfAborted();
  const readMs = performance.now() - began;
  const { answer, read: raw } = await decide(question, given, { ...asker, spentMs });
  const read = answer.verdict.valid === true ? raw : { ...raw, columns: unpacked(raw.columns) };
  const checkMs = performance.now() - began - readMs;
  const doubts = answer.verdict.valid === true ? [...read.doubts, ...hardlyAnything(read.columns)] : read.doubts;
  // Every checker uses this wording when it meets an operation that it does not know.
  const isStrange = answer.verdict.valid === 'unknown' && / knows .*, not "/.test(answer.verdict.reason ?? '');
  const hints = isStrange
    ? [...answer.hints, ...(await import('./fitting.ts')).fittingHint(read.columns, answer.asked)]
    : answer.hints;
  const alike = answer.verdict.valid === false ? (await import('./look-alikes.ts')).lookAlikes(read.columns) : [];
  return { read: { ...read, doubts, notes: [...alike, ...hints, ...read.notes] }, answer, readMs, checkMs };
}

/** Turns an initial value that does not fit the model, and an error in a user's model, into a UsageError. */
async function decide(question: Question, read: ColumnsRead, asker: Asker): Promise<Pick<Answered, 'read' | 'answer'>> {
  try {
    if (question.model === undefined || read.columns.written === undefined)
      return { read, answer: await question.decide(read, asker) };
    return await (await import('./own-reading.ts')).decideInReading(question, question.model, read, asker);
  } catch (thrown) {
    throw thrown instanceof InitialStateError
      ? new UsageError(thrown.message, { cause: thrown })
      : asModelError(thrown, question.model);
  }
}
