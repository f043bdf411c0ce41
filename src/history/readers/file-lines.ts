/** Splits a history into lines. A file may be longer than the longest string. */

import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { statsOfFile, unreadable } from './bytes.ts';
import type { Line } from './operation-line.ts';

export function* linesOfText(pieces: Iterable<string>): Generator<Line> {
  let [rest, line] = ['', 1];
  for (const piece of pieces) {
    let start = 0;
    for (let end; (end = piece.indexOf('\n', start)) >= 0; start = end + 1) {
      yield { text: rest + piece.slice(start, end), line: line++, isLast: false };
      rest = '';
    }
    rest += piece.slice(start);
  }
  if (rest !== '') yield { text: rest, line, isLast: true };
}

/** Throws a UsageError when the file can't be read. */
export const linesOfFile = (path: string): Generator<Line> => linesOfText(piecesOf(path));

function* piecesOf(path: string): Generator<string> {
  let file: number | undefined;
  try {
    statsOfFile(path);
    file = openSync(path, 'r');
    const [bytes, decoder] = [Buffer.allocUnsafe(1 << 16), new StringDecoder()];
    for (let length; (length = readSync(file, bytes)) > 0;) yield decoder.write(bytes.subarray(0, length));
    yield decoder.end();
  } catch (thrown) {
    throw unreadable(path, thrown);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
