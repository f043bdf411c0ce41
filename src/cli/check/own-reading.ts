/** `checkInReading` for `clew check` with a user's model, whose checks are asynchronous. */

import { objected } from '../../../checkers/linearizability/conclusion.ts';
import { chooseReading, disagreement, readingFields } from '../../../checkers/models/reading.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import { withoutInferredInit } from '../../history/received.ts';
import { inReading } from '../../history/written.ts';
import { UsageError } from '../../core/errors.ts';
import { initialModel, loadChoice, type ModelChoice } from './model-choice.ts';
import { undecided, type Answered, type Asker, type Question } from './question.ts';
import { withTimeout } from './with-timeout.ts';

/** Choosing takes a few thousand steps. */
const choiceTimeoutMs = 10_000;

/** The answer, and the history as the model got it, which is what evidence and reports have to show. */
export async function decideInReading(
  question: Question,
  requested: ModelChoice,
  given: ColumnsRead,
  asker: Asker,
): Promise<Pick<Answered, 'read' | 'answer'>> {
  const began = performance.now();
  const decide = async (read: ColumnsRead) =>
    question.decide(read, { ...asker, spentMs: (asker.spentMs ?? 0) + performance.now() - began });
  const whole = (await loadChoice(requested)).from === undefined ? withoutInferredInit(given) : given;
  if (question.needsBothReadings === true) {
    const answer = await decide(whole);
    return { read: { ...whole, columns: inReading(whole.columns, answer.verdict.reading) }, answer };
  }
  const model = await initialModel({ ...omitUndefined({ init: whole.init }), ...requested }, whole.columns);
  const choice = withTimeout(() => chooseReading(model, whole.columns), choiceTimeoutMs);
  if (choice === null)
    throw new UsageError(
      `trying the model ${model.name} on a few operations took over ${choiceTimeoutMs / 1000} s: if its step is just slow, give it reading: 'written'`,
    );
  if (choice.kind === 'refusal') return refusal(whole, model.name, choice.reason);
  const other = choice.alternative && (await decide({ ...whole, columns: choice.alternative }));
  const read = { ...whole, columns: choice.columns };
  const answer = await decide(read);
  const reason = other === undefined ? null : disagreement(answer.verdict.valid, other.verdict.valid);
  if (reason !== null) return refusal(read, model.name, reason);
  const fields = readingFields(choice, answer.verdict);
  const notes = read.notes.concat(fields.advice ?? []);
  return { read: { ...read, notes }, answer: { ...answer, json: () => ({ ...answer.json(), ...fields }) } };
}

function refusal(read: ColumnsRead, model: string, reason: string): Pick<Answered, 'read' | 'answer'> {
  const verdict = objected(model, { kind: 'objection', objection: reason });
  return { read, answer: undecided(verdict, read, { title: model, checker: 'linearizable' }) };
}
