/**
 * Reads an entire history in Clew's format into a list of operations, including nemesis operations and nodes, for
 * reports. Errors give file, line, column and what was expected. Checkers read histories with `readColumns`.
 */

import type { UsageError } from '../core/errors.ts';
import type { History, Operation } from './operation.ts';
import { bytesAtOnce } from './readers/bytes.ts';
import { createHistoryBuilder, types } from './readers/history-builder.ts';
import { NEMESIS, NO_PROCESS } from './readers/processes.ts';
import { type OperationLine, takeLine } from './readers/operation-line.ts';
import { problemAt } from './readers/problem.ts';

export interface ReadHistoryOptions {
  /** Leave out a last line that is cut off, as a killed control node leaves it. By default it is an error. */
  readonly tolerateCut?: boolean;
  /** Called with a one-sentence note when a truncated line is skipped. */
  readonly onCut?: (note: string) => void;
}

/** Reads the history in the file `path`. Throws a UsageError when it can't be read or is no valid history. */
export function readHistoryFile(path: string, options: ReadHistoryOptions = {}): History {
  return readHistory(Buffer.from(bytesAtOnce(path)).toString(), path, options);
}

/** Reads the history in `text`; `source` names it in errors. Throws a UsageError when it is no valid history. */
export function readHistory(text: string, source: string, options: ReadHistoryOptions = {}): History {
  const { tolerateCut = false, onCut: note = () => undefined } = options;
  const history: Operation[] = [];
  const taken = createHistoryBuilder();
  for (let start = 0, line = 1; start < text.length; line++) {
    const newline = text.indexOf('\n', start);
    const isLast = newline === -1;
    const content = text.slice(start, isLast ? text.length : newline);
    const read = takeLine(taken, { text: content, line, isLast }, { source, tolerateCut, note });
    if (read === null) break;
    const lacks = (field: string): UsageError =>
      problemAt(source, line, read.at(field) + 1, { expected: `${field} in every operation`, found: 'none' });
    if (read.index < 0) throw lacks('index');
    if (read.process === NO_PROCESS) throw lacks('process');
    if (read.f === null) throw lacks('f');
    if (Number.isNaN(read.time)) throw lacks('time');
    history.push(operationOf(read, read.f, taken.order.latest + Number(taken.order.origin.offset)));
    start += content.length + 1;
  }
  if (!taken.order.concurrentTies) return history;
  return history.map((one) => (one.process === 'nemesis' ? one : { ...one, concurrentTies: true }));
}

function operationOf(
  { index, process, type, key, value, error, node }: OperationLine,
  f: string,
  time: number,
): Operation {
  return {
    index,
    process: process === NEMESIS ? 'nemesis' : process,
    type: types[type] as Operation['type'],
    f,
    ...(key === undefined ? {} : { key }),
    value,
    time,
    ...(error === undefined ? {} : { error }),
    ...(node === undefined ? {} : { node }),
  };
}
