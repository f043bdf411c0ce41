/**
 * Normalises error messages so that failures can be grouped by cause. It keeps what identifies the bug, and removes
 * what varies between runs.
 */

import { jvmException, outOfMemory, whileStarting, messageIn } from './printed.ts';
import { placeAtEnd, decisiveLine, describeFailure, type ProgramFailure } from './crash-output.ts';

/** V8's messages for invalid JSON. Which one appears depends on where the text was truncated. */
const badJson = [
  /\bUnexpected token .{1,12}?, [^]{0,80}? is not valid JSON/g,
  /"[^"]{0,80}" is not valid JSON/g,
  /\bUnexpected end of JSON input/g,
  /\b(?:Expected|Unexpected|Unterminated|Bad|No number|Exponent)\b[^|]{0,60}? JSON at position [\d#]+(?: \(line [\d#]+ column [\d#]+\))?/g,
];

const withoutData = (message: string): string =>
  badJson.reduce((text, complaint) => text.replaceAll(complaint, 'invalid JSON'), message);

const uuid = /\b[\da-f]{8}-(?:[\da-f]{4}-){3}[\da-f]{12}\b/gi;
/**
 * Alternating letters and digits suggest a random id. Names such as `ERR_HTTP2_GOAWAY` have digits in one place only.
 */
const isId = (word: string): boolean => /[a-z]/i.test(word) && /\d\D+\d/.test(word);

/**
 * Removes what varies between runs: node names, numbers, ids, quoted data, and the source position, which unrelated
 * edits move. `n3 voted twice in term 14 (mine.ts:22:31)` becomes `n voted twice in term #`. It is idempotent.
 */
export function generalized(message: string): string {
  return withoutData(message)
    .replace(/ \([^()]+:\d+:\d+\)$/, '')
    .replaceAll(/\bn\d+\b/g, 'n')
    .replaceAll(uuid, '#')
    .replaceAll(/[\w-]{8,}/g, (word) => (isId(word) ? '#' : word))
    .replaceAll(/\{[^{}]*:[^{}]*\}/g, '{…}')
    .replaceAll(/\d+(\.\d+)?/g, '#')
    .replaceAll(/#(?:, ?#)+/g, '#');
}

/** How Go's `log` and most other loggers begin a line, after `generalized`. */
const timestamp = /^(?:\[#\] )?\[?#[/-]#[/-]#[ T]#:#:#(?:Z|[+-]#:#)?\]?:? +(?:\| )?/;

/** Java prints hexadecimal numbers without a prefix, so some look like words: `epoch, b,` or `log.1000000af`. */
const hexadecimal = /\b(?:0x[\da-f]+|[a-f]*\d[\da-f]*)\b|(?<= )(?:[b-f](?= )|[a-f](?=,| is | at ))/g;

/** The data that a panic of Redis or Valkey quotes, such as a line of a file. */
const panicData = /(?<=^Guru Meditation: [^"]*").*(?=")/;

/** Rust names no function, and only the line tells one `unwrap` from another. */
const panicPlace = / at (?<file>[^\s()]+:\d+)$/;

/** An error may quote a whole statement with its data, and a class name has to fit into a summary and into `accept`. */
const errorMax = 200;

/** The class of a crash that has only a message, such as the exception of a protocol. */
export const causeOfMessage = (message: string): string =>
  message.startsWith(`${outOfMemory}: `) ? outOfMemory : generalized(message.replace(whileStarting, ''));

/** The JSON that an error quotes may span several lines. */
const linesWithoutData = (lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? lines : withoutData(lines.join('\v')).split('\v');

/**
 * Like `generalized`, for the last output of a crashed program. Keeps the line that says why it ended, and the function
 * that raised it, or its source line if it is anonymous. Equal messages from two functions are two causes.
 */
export function causeOfFailure({ problem, output }: ProgramFailure): string {
  const decisive = decisiveLine({ ...output, last: linesWithoutData(output.last) });
  if (decisive === null) return causeOfMessage(describeFailure({ problem, output }));
  const { line, isError } = decisive;
  // The same error during startup and later is the same bug.
  const how = problem.replace(whileStarting, '');
  const place = output.exception !== undefined && panicPlace.test(line) ? panicPlace : placeAtEnd;
  const { name, file } = place.exec(line)?.groups ?? {};
  const at = name ?? file?.split(/[\\/]/).at(-1);
  const error = jvmException.test(line) ? line.replaceAll(hexadecimal, '0') : line.replace(place, '');
  const text = generalized(error.replace(panicData, '…')).replace(timestamp, '');
  const why = `${text.length > errorMax ? `${text.slice(0, errorMax)}…` : text}${at === undefined ? '' : ` at ${at}`}`;
  // Every uncaught error gives the same exit code, so the code matters only if there was no error.
  return `${isError ? generalized(how) : how}: ${why}`;
}

/** The class of a crash without the function or line that raised it, which a refactoring changes. Other classes stay as they are. */
export const withoutPlace = (failure: string): string =>
  failure.startsWith('crashes: ') ? failure.replace(/ at [^\s()]+(?= › |$)/, '') : failure;

const dateNames = /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;
/** Process ids, times, and the letters between them, such as the role in the log of Redis. */
const linePrefix = /^(?:\[[# :./TZ+-]*\]|[\s#:./,+-]|\b[A-Z]\b)+/;

/** Like `generalized`, for a line of a log that matches `pattern`. A long line is cut around the match. */
export function causeOfLogLine(line: string, pattern: RegExp): string {
  const message = messageIn(line);
  // Of a line in JSON, the other fields are data, unless the pattern is about them.
  const match = message.search(pattern) < 0 ? (line.match(pattern)?.[0] ?? '') : '';
  const plain = `${message} ${match}`
    .replaceAll(uuid, '0')
    .replaceAll(hexadecimal, (word) => (/\d/.test(word) ? '0' : word));
  const text = generalized(plain.replaceAll(dateNames, '0').replace(/^\{/, ''))
    .replace(linePrefix, '')
    .replaceAll(/\s+/g, ' ')
    .trim();
  const from = text.length > errorMax ? Math.max(0, text.search(pattern) - errorMax / 2) : 0;
  return text.slice(from, from + errorMax);
}
