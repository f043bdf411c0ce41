/** Formats calls as a developer writes them: `book("A1", "anna")`. */

import { isRefusal, type Refusal } from '../../definitions/operations/promises.ts';
import type { CallResponse } from '../../definitions/operations/client.ts';
import type { Json } from '../../core/json.ts';

const wordMax = 60;

/** Of a long token, the beginning and the end are enough to recognise it. */
export const brief = (value: unknown): unknown =>
  typeof value === 'string' && value.length > wordMax && !/\s/.test(value)
    ? `${value.slice(0, 12)}…${value.slice(-12)}`
    : value;

export const valueText = (value: Json): string => JSON.stringify(value, (_, part: unknown) => brief(part));

export const callText = (f: string, args: readonly Json[]): string => `${f}(${args.map(valueText).join(', ')})`;

export function formatResponse(response: CallResponse): string {
  return isRefusal(response) ? `refused (${refusalText(response)})` : valueText(response.answer);
}

/** `404 no such booking` */
export const refusalText = ({ refused, why }: Refusal): string =>
  why === undefined ? `${refused}` : `${refused} ${why}`;
