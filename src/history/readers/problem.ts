/** Parse errors of histories, formatted as `file:line:column: expected …, found …`. */

import { UsageError } from '../../core/errors.ts';

/** A parse error at an offset. The caller that knows the line number catches it. */
export class SyntaxProblem extends Error {
  override readonly name = 'SyntaxProblem';
  /** Offset in what was read: in characters of a text, or in bytes of a buffer. */
  readonly at: number;
  readonly expected: string;
  /** Describes what was found instead; if undefined, the text at that offset is quoted. */
  readonly found: string | undefined;

  constructor(at: number, expected: string, found?: string) {
    super(`expected ${expected}`);
    this.at = at;
    this.expected = expected;
    this.found = found;
  }
}

/** A record whose fields are not those of an operation. */
export class ForeignRecord extends SyntaxProblem {}

/** Well-formed input that is past a limit. */
export class OverLimit extends SyntaxProblem {}

/** A history in a format that Clew does not know, which a `--read` function could translate. */
export class UnknownForm extends UsageError {}

/** A file without any bytes. */
export class EmptyFile extends UsageError {}

interface Problem {
  readonly expected: string;
  readonly found: string;
  readonly cut?: boolean;
  readonly isUnknownForm?: boolean;
}

/** The error for a place in a file; lines and columns count from 1. */
export function problemAt(
  source: string,
  line: number,
  column: number,
  { expected, found, cut = false, isUnknownForm = false }: Problem,
): UsageError {
  const what = cut ? 'the history is cut off: ' : '';
  const message = `${source}:${line}:${column}: ${what}expected ${expected}, found ${found}`;
  return isUnknownForm ? new UnknownForm(message) : new UsageError(message);
}

const shownMax = 24;

/** Describes what `text` has at offset `at`, for an error message. */
export function foundAt(text: string, at: number, end = 'the end of the line'): string {
  if (at >= text.length || text[at] === '\n' || (text[at] === '\r' && at + 1 >= text.length)) return end;
  const rest = text.slice(at, at + 4 * shownMax);
  const string = /^"[^"\n\r]*"?/.exec(rest)?.[0];
  if (string !== undefined) return string.length > shownMax ? `${string.slice(0, shownMax - 4)}..."` : string;
  return quoted(/^(?:[\p{L}\p{N}_.:+*/!?<>=-]+|[^])/u.exec(rest)?.[0] ?? '');
}

/** A text in quotes, never longer than a few words. */
export function quoted(text: string): string {
  return JSON.stringify(text.length > shownMax ? `${text.slice(0, shownMax - 3)}...` : text);
}

/** What is wrong, and the field of the operation that shows it. */
export interface SequenceProblem {
  readonly field: 'index' | 'process' | 'type' | 'f' | 'key';
  readonly expected: string;
  readonly found: string;
}
