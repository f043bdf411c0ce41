/** A model gets the operations of a history as they were written, unless it asks for the readers' translation. */

import { outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import { inReading, withPlainValues, type Reading } from '../../src/history/written.ts';
import type { Valid, Verdict } from '../verdict.ts';
import { isBundled, isModelError, originOf, type Model, type OwnModel } from './model.ts';
import { prepareModel } from './own-model.ts';
import { namesIgnoringFalse, readingClues } from './reading-clues.ts';

export type ReadingChoice =
  | {
      readonly kind: 'reading';
      readonly reading: Reading;
      readonly columns: HistoryColumns;
      /** What to do if the history turns out invalid because of this choice. */
      readonly advice?: string;
      /** The translation, if the model may expect either reading. A verdict then has to hold for both. */
      readonly alternative?: HistoryColumns;
    }
  | { readonly kind: 'refusal'; readonly reason: string };

const readings: readonly string[] = ['written', 'translated'] satisfies Reading[];
const advice = "give the model reading: 'written' or reading: 'translated'";

/** Refuses a model that can't read what it would get, whose `reading` is misspelt, or whose `step` turns out not to be pure. */
export function chooseReading(model: OwnModel<unknown>, given: HistoryColumns): ReadingChoice {
  const prepared = prepareModel(model);
  const choice = choiceFor(prepared, given);
  try {
    // If trying the model has changed its initial state, the check could no longer notice that.
    prepared.guard?.verify();
  } catch (thrown) {
    if (isModelError(thrown)) return { kind: 'refusal', reason: thrown.message };
    throw thrown;
  }
  return choice;
}

function choiceFor(model: Model<unknown>, given: HistoryColumns): ReadingChoice {
  // A model may have a helper of that name.
  const stated = typeof model.reading === 'string' ? model.reading : originOf(model) && 'translated';
  if (stated !== undefined) {
    if (!readings.includes(stated)) return { kind: 'refusal', reason: `there is no reading "${stated}": ${advice}` };
    if (stated === 'written') return { kind: 'reading', reading: stated, columns: inReading(given, stated) };
    return { kind: 'reading', reading: stated, ...translationFor(model, given) };
  }
  const { columns: translation, ...advised } = translationFor(model, given);
  const both = { written: inReading(given, 'written'), translated: translation };
  const clues = readingClues(model, both);
  const written = { kind: 'reading', reading: 'written', columns: both.written, ...advised } as const;
  const needsTranslation = (why: string): ReadingChoice => ({
    kind: 'refusal',
    reason: `the model gets the operations as they were written, but ${why}: give it reading: 'translated' for the names and values of the bundled models, or reading: 'written' if it is right as it is`,
  });
  if (clues.written === undefined && clues.translated !== undefined) return needsTranslation(clues.translated);
  if (clues.written !== undefined && clues.translated === undefined) {
    const plain = withPlainValues(both.written, translation);
    if (plain === null) return written;
    const ofValues = readingClues(model, { written: both.written, translated: plain });
    if (ofValues.written !== undefined || ofValues.translated === undefined) return written;
    const reason = `the model gets whole inputs and outputs, but ${ofValues.translated}: read their field Value in step, and give it reading: 'written'`;
    return { kind: 'refusal', reason };
  }
  if (both.translated.unread !== undefined) return written;
  const [unread] = both.written.unread ?? [];
  if (unread !== undefined && clues.written === undefined)
    return needsTranslation(`it would not get ${unread.name} that way`);
  return { ...written, alternative: both.translated };
}

/**
 * A model that would apply an update that returned false may rely on the reader to notice a refusal. But false may also
 * mean "replaced", and an update that is wrongly made optional excuses a stale read. So only `offer`, whose false has no
 * other meaning, gets an unknown outcome, unless the model asks for the translation.
 */
function translationFor(model: Model<unknown>, given: HistoryColumns): { columns: HistoryColumns; advice?: string } {
  const columns = inReading(given, 'translated');
  const mayBeRefused = (row: number): boolean => given.written?.get(row)?.mayBeRefused === true;
  if (isBundled(model) || !columns.f.some((_, row) => mayBeRefused(row))) return { columns };
  const ignoring = [...namesIgnoringFalse(model, columns)];
  const refusing = ignoring.filter((name) => model.reading === 'translated' || name === 'offer');
  const isUnknown = (row: number): boolean =>
    mayBeRefused(row) && refusing.includes(columns.names[columns.f[row] as number] as string);
  const applied = ignoring.find((name) => !refusing.includes(name));
  return {
    columns: { ...columns, outcome: columns.outcome.map((outcome, row) => (isUnknown(row) ? outcomes.info : outcome)) },
    ...(applied !== undefined && {
      advice: `The model applies each ${applied} that returned false. If false means that it was refused, test the output in step.`,
    }),
  };
}

/** Why the verdict on the operations as written does not count, given that on their translation; null if it does. */
export function disagreement(written: Valid, translated: Valid): string | null {
  if (written === translated || written === 'unknown') return null;
  const word = (valid: Valid): string => (valid === 'unknown' ? 'undecided' : valid ? 'valid' : 'invalid');
  return (
    `the history is ${word(written)} as it was written, but ${word(translated)} as Clew translates it for its bundled ` +
    `models, and the model does not show which it expects: ${advice}`
  );
}

/** The fields that tell of `choice` in `verdict`. */
export const readingFields = (
  { reading, advice: ifInvalid }: Extract<ReadingChoice, { kind: 'reading' }>,
  verdict: Verdict,
): Pick<Verdict, 'reading' | 'advice'> => ({
  reading,
  ...(ifInvalid !== undefined && verdict.valid === false && { advice: ifInvalid }),
});

/** Runs `check` on the reading that the model expects, and on both in doubt. `undecided` makes an unknown verdict. */
export function checkInReading<Evidence extends Verdict>(
  model: OwnModel<unknown>,
  given: HistoryColumns,
  check: (columns: HistoryColumns) => Evidence,
  undecided: (reason: string) => Evidence,
): Evidence {
  if (given.written === undefined || (isBundled(model) && model.reading === undefined))
    return check(inReading(given, 'translated'));
  const choice = chooseReading(model, given);
  if (choice.kind === 'refusal') return undecided(choice.reason);
  const other = choice.alternative && check(choice.alternative);
  const verdict = check(choice.columns);
  const reason = other === undefined ? null : disagreement(verdict.valid, other.valid);
  return reason === null ? { ...verdict, ...readingFields(choice, verdict) } : undecided(reason);
}
