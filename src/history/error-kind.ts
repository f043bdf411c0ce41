/** Tells which errors of clients are the same, apart from what differs from one call to the next. */

const durations = /\b\d[\d.,]* ?(?:[nµum]?s|(?:milli)?seconds?)\b/g;
const numberedIds = /(?<=\b(?:transaction|request|session|token) )\d+/g;
const uuids = /\b[\da-f]{8}-(?:[\da-f]{4}-){3}[\da-f]{12}\b/gi;
/** A word that has a label such as `RequestId` or `trace_id` before it, and a digit in it. */
const labelledIds = /(?<=(?:\b|_|[a-z](?=I))(?:id|Id|ID)\W{1,4})[\w+/=-]*\d[\w+/=-]*/g;
/** Status codes and the names of errors are shorter, or have letters beyond F. */
const hexadecimalIds = /\b(?=[a-f]*\d)[\da-f]{12,}\b/gi;

/** The text without durations and ids, and without the key of its call, which many servers quote. */
export function errorKind(error: string, key?: string): string {
  const words = key === undefined ? error : error.replaceAll(/[\w-]+/g, (word) => (word === key ? '' : word));
  return [uuids, durations, numberedIds, labelledIds, hexadecimalIds].reduce(
    (text, varying) => text.replaceAll(varying, ''),
    words,
  );
}

/** An error with several lines, such as the body of a response, as part of a sentence. */
export const inOneLine = (error: string): string => error.trim().replaceAll(/\s*\n\s*/g, ' ');
