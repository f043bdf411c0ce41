/**
 * The general parser for one operation as a JSON line, with error positions. Other tools' files may omit everything but
 * the type, or set it to null. `key` and `error` may be any JSON: a string stands for itself and anything else for its
 * JSON text, so the keys 5 and "5" are equal. Fields may have other names (`canonical-names.ts`), processes may be
 * named, and times may be dates or seconds.
 */

import { canonical, jsonText } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import { INVOKE, OK, types } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { parseFields } from './json-text.ts';
import type { Fields } from './fields.ts';
import { ForeignRecord, SyntaxProblem, quoted, foundAt, problemAt, type SequenceProblem } from './problem.ts';
import { NEMESIS, NO_PROCESS } from './processes.ts';
import type { Left } from './field-reader.ts';
import { timeInNs, type Time } from './times.ts';
import { named } from './canonical-names.ts';
import type { ScanOptions } from './scanner.ts';

/** Processes are 32-bit numbers in columns. */
export const processMax = 0x7fffffff;

export interface OperationLine {
  /** The offset of a field's value, or of the line if the field is absent. */
  at(field: string): number;
  /** -1 where there is none. */
  readonly index: number;
  /** `NEMESIS`, `NO_PROCESS`, or the number of a client; `NO_PROCESS` for one that has a name instead. */
  readonly process: number;
  readonly client: string | undefined;
  /** Number in `types`. */
  readonly type: number;
  /** Null where there is none. */
  readonly f: string | null;
  /** The name, if it was not written as `f`. */
  readonly writtenName: string | undefined;
  readonly key: string | undefined;
  readonly value: Json;
  /** Whether it has a value field, even if null. */
  readonly hasValue: boolean;
  /** NaN where there is none. */
  readonly time: Time;
  readonly hasTimeUnit: boolean;
  readonly error: string | undefined;
  readonly node: string | undefined;
  readonly concurrentTies: boolean;
  /** Unrecognised fields. */
  readonly left: readonly Left[];
}

/** Invocations that are meaningless without a value. A missing value is an error here, not `null`. */
export const valuedNames: ReadonlySet<string> = new Set(['write', 'cas', 'append', 'add', 'enqueue', 'push', 'txn']);

/** Parses one operation. Throws a SyntaxProblem. */
export function operationLine(text: string): OperationLine {
  return operationOf(parseFields(text), Math.max(0, text.search(/\S/)));
}

/** The operation with these fields. `start` is the offset of the record. Throws a SyntaxProblem. */
export function operationOf(given: Fields, start: number): OperationLine {
  const { fields, left, writtenName, hasTimeUnit = false } = named(given);
  const client = fields.get('process')?.value;
  const at = (name: string): number => fields.get(name)?.at ?? start;
  const wrong = (name: string, expected: string): SyntaxProblem => {
    const value = fields.get(name)?.value;
    const found = value === undefined ? 'nothing' : typeof value === 'string' ? quoted(value) : clipped(value);
    // The type is the one field that every operation has.
    return new (name === 'type' ? ForeignRecord : SyntaxProblem)(at(name), `${name} to be ${expected}`, found);
  };
  const field = <T>(name: string, expected: string, read: (value: Json | undefined) => T | undefined): T => {
    const value = read(fields.get(name)?.value);
    if (value === undefined) throw wrong(name, expected);
    return value;
  };
  const f = fields.get('f')?.value;
  const isInvocation = fields.get('type')?.value === 'invoke';
  if (isInvocation && typeof f === 'string' && valuedNames.has(f) && !fields.has('value')) {
    throw wrong('value', 'there (null for none)');
  }
  const optional = (name: string): string | undefined => {
    const value = fields.get(name)?.value ?? null;
    return value === null ? undefined : typeof value === 'string' ? value : canonical(value);
  };
  return {
    at,
    index: field('index', 'a whole number from 0', (given) => {
      const value = typeof given === 'string' && /^-?\d+$/.test(given) ? Number(given) : given;
      return absent(value) || value === -1 ? -1 : count(value);
    }),
    process: field('process', `a whole number from 0 to ${processMax}, a name or "nemesis"`, (value) => {
      if (absent(value)) return NO_PROCESS;
      if (typeof value === 'string') return value.replace(':', '') === 'nemesis' ? NEMESIS : NO_PROCESS;
      return (count(value) ?? Infinity) <= processMax ? count(value) : undefined;
    }),
    client: typeof client === 'string' && client !== '' && client.replace(':', '') !== 'nemesis' ? client : undefined,
    type: field('type', '"invoke", "ok", "fail" or "info"', (value) => {
      const type = types.findIndex((known) => known === value);
      return type < 0 ? undefined : type;
    }),
    f: field('f', 'the name of an operation', (value) =>
      absent(value) ? null : typeof value === 'string' ? value : undefined,
    ),
    writtenName,
    key: optional('key'),
    value: fields.get('value')?.value ?? null,
    hasValue: fields.has('value'),
    time: field('time', 'nanoseconds since the start of the test, or a date', (value) =>
      absent(value) ? NaN : timeInNs(fields.get('time')),
    ),
    hasTimeUnit,
    error: optional('error'),
    node: optional('node'),
    concurrentTies: field('concurrentTies', 'true or false', (value) =>
      absent(value) ? false : typeof value === 'boolean' ? value : undefined,
    ),
    left,
  };
}

const absent = (value: Json | undefined): boolean => value === undefined || value === null;

const count = (value: Json | undefined): number | undefined =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : undefined;

function clipped(value: Json): string {
  const text = jsonText(value);
  return text.length > 24 ? `${text.slice(0, 21)}...` : text;
}

export interface Line {
  readonly text: string;
  /** From 1. */
  readonly line: number;
  /** Whether the history ends here, without a newline. */
  readonly isLast: boolean;
}

/**
 * Adds the operation on a line to the history builder and returns it. Returns null if the line is truncated and that is
 * tolerated. Throws a UsageError for an invalid line.
 */
export function takeLine(
  historyBuilder: HistoryBuilder,
  { text: whole, line, isLast }: Line,
  { source, tolerateCut, note }: ScanOptions,
): OperationLine | null {
  // A machine that crashes may leave NUL bytes in place of the rest of a line.
  const text = isLast ? whole.replace(/\0+$/, '') : whole;
  try {
    const operation = operationLine(text);
    const problem = take(historyBuilder, operation);
    if (problem !== null) throw problemAt(source, line, operation.at(problem.field) + 1, problem);
    return operation;
  } catch (thrown) {
    if (!(thrown instanceof SyntaxProblem)) throw thrown;
    const { at, expected, found = foundAt(text, at) } = thrown;
    const cut = isLast && thrown.found === undefined && at >= text.trimEnd().length;
    const isUnknownForm = thrown instanceof ForeignRecord;
    if (!cut || !tolerateCut) throw problemAt(source, line, at + 1, { expected, found, cut, isUnknownForm });
    note(`${source}:${line}: the last line is cut off and was left out.`);
    return null;
  }
}

/** Adds another tool's operation to the history builder. Nemesis operations are counted but not validated. */
export function takeForeign(historyBuilder: HistoryBuilder, operation: OperationLine): SequenceProblem | null {
  const { process, type, time, index } = operation;
  return process === NEMESIS
    ? historyBuilder.nemesis(type, null, historyBuilder.order.measure(time), index, operation)
    : take(historyBuilder, operation);
}

function take(historyBuilder: HistoryBuilder, operation: OperationLine): SequenceProblem | null {
  const { client, type, index, error, node } = operation;
  const time = historyBuilder.order.measure(operation.time);
  if (operation.hasTimeUnit) historyBuilder.order.hasUnit = true;
  if (operation.concurrentTies) historyBuilder.order.concurrentTies = true;
  if (operation.process === NEMESIS) return historyBuilder.nemesis(type, operation.f, time, index, operation);
  const process = client === undefined ? operation.process : historyBuilder.processes.named(client);
  const { builder, run } = historyBuilder;
  const f = operation.f === null ? null : historyBuilder.renames.of(operation.f);
  const paired = { process, type, value: operation.value, at: operation.at('value') };
  const [key, value] = historyBuilder.keyPairs.ofEvent(paired, operation.key);
  const answered = run?.number(node);
  if (!operation.hasValue && f !== null) historyBuilder.missing.lacksValue(f, historyBuilder.order.currentLine());
  if (!operation.hasValue && type === OK && (f === 'read' || f === 'get')) historyBuilder.lacksAnswer();
  const name = f === null ? -1 : builder.name(f);
  if (operation.writtenName !== undefined && type === INVOKE && f === operation.f)
    historyBuilder.written?.note({ f: operation.writtenName });
  historyBuilder.unread(type, operation.left);
  return historyBuilder.client(
    process,
    type,
    name,
    builder.key(key),
    historyBuilder.value(value, type),
    time,
    index,
    error,
    answered,
  );
}
