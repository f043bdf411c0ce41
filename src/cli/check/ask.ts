/** Reads one history, and puts a `Question` to it. */

import { hardlyAnything } from './coverage.ts';
import { allowForAmbiguity, allowForIncomplete, allowForMissingResults } from './incomplete.ts';
import type { HistorySource } from './histories.ts';
import { asModelError } from './model-choice.ts';
import { readWithin, type Budgets } from './read-within.ts';
import { describeAmbiguity } from '../../history/ambiguity.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import { unpacked } from '../../history/packed-transactions.ts';
import { UsageError } from '../../core/errors.ts';
import { InitialStateError } from '../../../checkers/models/model.ts';
import { withinBudget } from './with-timeout.ts';
import type { Answer, Answered, Asker, Question } from './question.ts';

const unlimited: Budgets = { timeBudgetMs: Infinity, memoryBudgetBytes: Infinity };

/**
 * Reads and checks one history. Throws a UsageError if the file can't be read, and OverBudget if reading exceeds a
 * budget.
 */
export async function ask(source: HistorySource, question: Question, asker: Asker = {}): Promise<Answered> {
  asker.onProgress?.({ phase: 'read' });
  const began = performance.now();
  const options = { ...question.read, excerpts: true, written: 'module' in (question.model ?? {}) };
  const { read: given, spentMs } = await readWithin(source, options, asker.budgets ?? unlimited, () => {
    asker.signal?.throwIfAborted();
    asker.onProgress?.({ phase: 'read' });
  });
  asker.signal?.throwIfAborted();
  const readMs = performance.now() - began;
  const { answer: found, read: raw } = await decide(question, given, { ...asker, spentMs });
  const hasInit = options.init !== undefined;
  const withResults = allowForMissingResults(found, raw, options.ignore);
  const settled = await allowForAmbiguity(withResults, raw, hasInit, async (columns) => {
    const later = { ...asker, spentMs: spentMs + performance.now() - began - readMs };
    return (await decide(question, { ...given, columns }, later)).answer;
  });
  const { answer, doubts: ofExcerpt } = allowForIncomplete(settled, raw, hasInit);
  const read = answer.verdict.valid !== 'unknown' ? raw : { ...raw, columns: unpacked(raw.columns) };
  const checkMs = performance.now() - began - readMs;
  const covered = new Set(read.ambiguities?.map(describeAmbiguity));
  const warnings = read.doubts.filter((doubt) => !covered.has(doubt));
  const doubts = [...ofExcerpt, ...warnings, ...(answer.verdict.valid === true ? hardlyAnything(read.columns) : [])];
  // Every checker uses this wording when it meets an operation that it does not know.
  const unknown =
    answer.verdict.valid === 'unknown' ? / knows .*, not "(.*?)"/.exec(answer.verdict.reason ?? '')?.[1] : undefined;
  const advice =
    unknown === undefined ? [] : (await import('./fitting.ts')).adviceOnOperation(read.columns, unknown, answer.title);
  const hints = [...advice, ...answer.hints];
  const alike = answer.verdict.valid === false ? (await import('./look-alikes.ts')).lookAlikes(read.columns) : [];
  return { read: { ...read, doubts, notes: [...alike, ...hints, ...read.notes] }, answer, readMs, checkMs };
}

/** Stops a checker that keeps this thread far beyond the time budget. Data checkers don't look at the clock. */
function decideInTime(question: Question, read: ColumnsRead, asker: Asker): Answer | Promise<Answer> {
  const { budgets: { timeBudgetMs } = unlimited, spentMs = 0 } = asker;
  if (question.keepsBudget === true) return question.decide(read, asker);
  return withinBudget(() => question.decide(read, asker), timeBudgetMs - spentMs);
}

/** Turns an initial value that does not fit the model, and an error in a user's model, into a UsageError. */
async function decide(question: Question, read: ColumnsRead, asker: Asker): Promise<Pick<Answered, 'read' | 'answer'>> {
  try {
    if (question.model === undefined || read.columns.written === undefined)
      return { read, answer: await decideInTime(question, read, asker) };
    return await (await import('./own-reading.ts')).decideInReading(question, question.model, read, asker);
  } catch (thrown) {
    throw thrown instanceof InitialStateError
      ? new UsageError(thrown.message, { cause: thrown })
      : asModelError(thrown, question.model);
  }
}
