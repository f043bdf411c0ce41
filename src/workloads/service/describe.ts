/** Formats results and refusals for messages. */

import { inspect } from 'node:util';
import { isRefusal } from '../../definitions/operations/promises.ts';
import type { CallResponse } from '../../definitions/operations/client.ts';
import { brief, refusalText } from './call-text.ts';
import { withoutMarks } from './ids.ts';
import { isPart } from './values.ts';

const textMax = 200;

export const noAnswer = 'an empty response';

/** Converts a value for display. A Set becomes a sorted list. */
function plain(value: unknown): unknown {
  if (!isPart(value)) return brief(value);
  if (value instanceof Date) return value;
  if (value instanceof Set) return [...(value as ReadonlySet<unknown>)].map(plain).sort(byText);
  if (Array.isArray(value)) return value.map(plain);
  const fields = value instanceof Map ? [...(value as ReadonlyMap<unknown, unknown>)] : Object.entries(value);
  return Object.fromEntries(fields.map(([name, held]) => [name, plain(held)]));
}

const byText = (a: unknown, b: unknown): number => (inspect(a) < inspect(b) ? -1 : 1);

/** Formats a result: `a refusal (taken)`, `an empty response`, `{ id: a new id }`. */
export function answerText(answer: unknown): string {
  if (isRefusal(answer)) return `a refusal (${answer.refused})`;
  if (answer === undefined || answer === null) return noAnswer;
  const text = withoutMarks(
    inspect(plain(answer), { compact: true, breakLength: Infinity, depth: 5, maxArrayLength: 30 }),
  );
  return text.length <= textMax ? text : `${text.slice(0, textMax / 2)} … ${text.slice(-textMax / 2)}`;
}

/** Formats a response as the predicate of a sentence: `was refused (404 no such booking)`. */
export function describeResponse(response: CallResponse): string {
  if (!isRefusal(response))
    return response.answer === null ? 'returned null' : `returned ${answerText(response.answer)}`;
  return `was refused (${refusalText(response)})`;
}
