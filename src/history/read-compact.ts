/** Reads the history file of a run, of any length. */

import { isFields, parseExact, type Json } from '../core/json.ts';
import { CompactHistory } from './compact-history.ts';
import { createOperation, type Operation } from './operation.ts';
import { readOperations, type ReadHistoryOptions } from './reader.ts';
import { linesOfFile } from './readers/file-lines.ts';
import { types } from './readers/event-types.ts';
import { createHistoryBuilder } from './readers/history-builder.ts';
import { processMax, takeLine, type Line } from './readers/operation-line.ts';

/** Like `readHistoryFile`, with the same errors. Indices with gaps are replaced by positions. */
export function readCompactHistory(path: string, options: ReadHistoryOptions = {}): CompactHistory {
  const recorded = readAsRecorded(path, options);
  if (recorded !== null) return recorded;
  const history = new CompactHistory();
  readOperations(linesOfFile(path), path, options, (operation) => history.add({ ...operation, index: history.length }));
  return history;
}

/** Several times as fast as the general reader. Null if the file is not as a run writes it. */
function readAsRecorded(path: string, options: ReadHistoryOptions): CompactHistory | null {
  const history = new CompactHistory();
  const open = new Map<Operation['process'], Operation | null>();
  let latest = 0;
  for (const line of linesOfFile(path)) {
    let record: Json;
    try {
      record = parseExact(line.text);
    } catch {
      return line.isLast && isCutOff(line, path, options) ? history : null;
    }
    const operation = operationOf(record, history.length);
    if (operation === null || operation.time < latest) return null;
    const { process, type, f, key } = operation;
    const invocation = open.get(process) ?? null;
    if (type === 'invoke' ? invocation !== null : invocation?.f !== f || invocation.key !== key) return null;
    open.set(process, type === 'invoke' ? operation : null);
    latest = operation.time;
    history.add(operation);
  }
  return history;
}

/** Whether the general reader leaves the line out. */
function isCutOff(line: Line, source: string, { tolerateCut = false, onCut }: ReadHistoryOptions): boolean {
  try {
    return takeLine(createHistoryBuilder(), line, { source, tolerateCut, note: (note) => onCut?.(note) }) === null;
  } catch {
    // Whether the line is wrong may depend on the earlier ones.
    return false;
  }
}

function operationOf(record: Json, index: number): Operation | null {
  if (!isFields(record) || record['index'] !== index || 'concurrentTies' in record) return null;
  const { process, f, key, value, time, error, node } = record;
  const type = types.find((one) => one === record['type']);
  if (type === undefined || typeof f !== 'string' || value === undefined) return null;
  if (!isWhole(time) || (process !== 'nemesis' && !(isWhole(process) && process <= processMax))) return null;
  if (!isOptionalText(key) || !isOptionalText(error) || !isOptionalText(node)) return null;
  return createOperation(index, process, type, f, key, value, time, error, node);
}

const isWhole = (value: Json | undefined): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

const isOptionalText = (value: Json | undefined): value is string | undefined =>
  value === undefined || typeof value === 'string';
