/**
 * Reads an entire history in Clew's format into a list of operations, including nemesis operations and nodes, for
 * reports. Errors give file, line, column and what was expected. Checkers read histories with `readColumns`.
 */

import type { UsageError } from '../core/errors.ts';
import { createOperation, type History, type Operation } from './operation.ts';
import { types } from './readers/event-types.ts';
import { createHistoryBuilder } from './readers/history-builder.ts';
import { NEMESIS, NO_PROCESS } from './readers/processes.ts';
import { type Line, takeLine } from './readers/operation-line.ts';
import { problemAt } from './readers/problem.ts';
import { linesOfFile, linesOfText } from './readers/file-lines.ts';

export interface ReadHistoryOptions {
  /** Leave out a last line that is cut off, as a killed control node leaves it. By default it is an error. */
  readonly tolerateCut?: boolean;
  /** Called with a one-sentence note when a truncated line is skipped. */
  readonly onCut?: (note: string) => void;
}

/** Reads the history in the file `path`. Throws a UsageError when it can't be read or is no valid history. */
export function readHistoryFile(path: string, options: ReadHistoryOptions = {}): History {
  return historyIn(linesOfFile(path), path, options);
}

/** Reads the history in `text`; `source` names it in errors. Throws a UsageError when it is no valid history. */
export function readHistory(text: string, source: string, options: ReadHistoryOptions = {}): History {
  return historyIn(linesOfText([text]), source, options);
}

function historyIn(lines: Iterable<Line>, source: string, options: ReadHistoryOptions): History {
  const history: Operation[] = [];
  readOperations(lines, source, options, (operation) => history.push(operation));
  if (!history.some(({ concurrentTies }) => concurrentTies === true)) return history;
  return history.map((one) => (one.process === 'nemesis' ? one : { ...one, concurrentTies: true }));
}

/** Validates each line, and passes its operation to `take`. */
export function readOperations(
  lines: Iterable<Line>,
  source: string,
  { tolerateCut = false, onCut: note = () => undefined }: ReadHistoryOptions,
  take: (operation: Operation) => void,
): void {
  const taken = createHistoryBuilder();
  for (const line of lines) {
    const read = takeLine(taken, line, { source, tolerateCut, note });
    if (read === null) break;
    const lacks = (field: string): UsageError =>
      problemAt(source, line.line, read.at(field) + 1, { expected: `${field} in every operation`, found: 'none' });
    if (read.index < 0) throw lacks('index');
    if (read.process === NO_PROCESS) throw lacks('process');
    if (read.f === null) throw lacks('f');
    if (Number.isNaN(read.time)) throw lacks('time');
    const { index, f, key, value, error, node } = read;
    const process = read.process === NEMESIS ? 'nemesis' : read.process;
    const time = taken.order.latest + Number(taken.order.origin.offset);
    const type = types[read.type] as Operation['type'];
    const operation = createOperation(index, process, type, f, key, value, time, error, node);
    take(taken.order.concurrentTies && process !== 'nemesis' ? { ...operation, concurrentTies: true } : operation);
  }
}
