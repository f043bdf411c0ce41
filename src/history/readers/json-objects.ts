/**
 * Reads operations that are JSON objects spanning any lines, in one array or in sequence. They are in Clew's format or
 * another tool's (`intervals.ts`). As in EDN, indices only have to increase, and nemesis operations are counted but not
 * validated.
 */

import type { HistoryBuilder } from './history-builder.ts';
import { takeObject } from './intervals.ts';
import { objectEnd, parseFields } from './json-text.ts';
import { isRemark } from './remarks.ts';
import { placeKeeper, type Place, type ScanOptions, type Scanner } from './scanner.ts';
import { ForeignRecord, SyntaxProblem, foundAt, problemAt, type SequenceProblem } from './problem.ts';
import type { Fields } from './fields.ts';
import { withCanonicalNames } from './canonical-names.ts';

const NEWLINE = 0x0a;
const COMMA = 0x2c;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;

/** What may come next. */
const expected = {
  start: 'an array of operations, or an operation',
  first: 'an operation or "]"',
  operation: 'an operation',
  separator: '"," or "]"',
  end: 'nothing after the history',
  next: 'an operation',
} as const;

type Take = (fields: Fields) => SequenceProblem | null;

/** Reads a list inside a larger document, and stops after its closing bracket. */
export interface ListScanner extends Scanner {
  isClosed(): boolean;
}

/** Reads an entire file. `take` adds one object to the history. */
export const jsonObjects = (historyBuilder: HistoryBuilder, options: ScanOptions, take?: Take): Scanner =>
  objectScanner(historyBuilder, options, undefined, take);

/** `start` is where in the file the list begins. */
export const operationList = (historyBuilder: HistoryBuilder, options: ScanOptions, start: Place): ListScanner =>
  objectScanner(historyBuilder, options, start);

function objectScanner(
  historyBuilder: HistoryBuilder,
  { source, tolerateCut, note }: ScanOptions,
  start: Place | undefined,
  take: Take = (fields) => takeObject(historyBuilder, fields, 0),
): ListScanner {
  const places = placeKeeper(start);
  let next: keyof typeof expected = 'start';

  /** Reads the operation in `bytes[from, to)`. */
  const read = (bytes: Buffer, from: number, to: number): void => {
    const text = bytes.toString('utf8', from, to);
    historyBuilder.order.line = places.line(bytes, from);
    try {
      const fields = parseFields(text);
      const problem = take(fields);
      if (problem !== null) {
        const at = withCanonicalNames(fields).get(problem.field)?.at ?? 0;
        throw new SyntaxProblem(at, problem.expected, problem.found);
      }
    } catch (thrown) {
      if (!(thrown instanceof SyntaxProblem)) throw thrown;
      const { line, column } = places.at(bytes, from + Buffer.byteLength(text.slice(0, thrown.at)));
      throw problemAt(source, line, column, {
        expected: thrown.expected,
        found: thrown.found ?? foundAt(text, thrown.at),
        isUnknownForm: thrown instanceof ForeignRecord,
      });
    }
  };
  const wrong = (bytes: Buffer, at: number, to: number): Error => {
    const { line, column } = places.at(bytes, at);
    const found = foundAt(bytes.toString('utf8', at, Math.min(to, at + 200)), 0, 'the end of the file');
    return problemAt(source, line, column, { expected: expected[next], found, cut: at === to });
  };

  return {
    scan(bytes, from, to, last) {
      places.begin(from);
      let at = from;
      for (; next !== 'end' || start === undefined; at++) {
        while (at < to && isSpace(bytes[at] as number)) at++;
        if (at === to) break;
        const byte = bytes[at];
        if (next === 'start' && byte === OPEN_ARRAY) next = 'first';
        else if (next === 'separator' && byte === COMMA) next = 'operation';
        else if ((next === 'separator' || next === 'first') && byte === CLOSE_ARRAY) next = 'end';
        else if (next !== 'separator' && next !== 'end' && byte === OPEN_OBJECT) {
          const end = objectEnd(bytes, at, to);
          if (end < 0) break;
          read(bytes, at, end);
          next = next === 'start' || next === 'next' ? 'next' : 'separator';
          at = end - 1;
        } else {
          const length = bytes.subarray(at, to).indexOf(NEWLINE);
          const isSkipped = isRemark(bytes.toString('latin1', at, Math.min(to, at + 3)));
          if (length < 0 && !last && (isSkipped || to - at < 3)) break;
          if (!isSkipped) throw wrong(bytes, at, to);
          at = length < 0 ? to - 1 : at + length;
        }
      }
      if (last && next !== 'end' && (next !== 'next' || at < to)) {
        if (!tolerateCut) throw wrong(bytes, to, to);
        const what = at < to ? 'the last operation is cut off and was left out' : 'the history is not closed';
        note(`${source}:${places.line(bytes, at)}: ${what}.`);
        at = to;
      }
      places.end(bytes, at);
      return at;
    },
    isClosed: () => next === 'end',
    place: places.next,
  };
}

const isSpace = (byte: number): boolean => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);
