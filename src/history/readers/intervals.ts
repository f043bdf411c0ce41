/**
 * Reads other tools' JSON operations: either one record with call and return times, as in Porcupine and etcd's
 * robustness tests, or two events. Field names are case-insensitive.
 *
 * | who writes it | |
 * |---|---|
 * | Porcupine, etcd | `{"ClientId": 0, "Input": {…}, "Call": 10, "Output": {…}, "Return": 20}` |
 * | a table | `client`, `op`, `key`, `value`, `start`, `end`; a completion of unknown outcome has no `end` |
 * | tipocket, chaos | `{"action": "call", "proc": 1, "data": {"Op": true, "Value": 5}}`, then `"return"` |
 * | s2-verification | `{"event": {"Start": {"Append": {…}}}, "client_id": 0}`, then `"Finish"` |
 */

import { fieldsOf, isFields, listOf, jsonText, formatValue } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import { callOf, changeNames, echoesNumber, nameOfCall, readNames, scanOf, type Call } from './calls.ts';
import { etcdCall } from './etcd-calls.ts';
import type { Interval } from './etcd-gaps.ts';
import { FAIL, INFO, INVOKE, OK } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import type { SequenceProblem } from './problem.ts';
import { objectEnd, parseFields } from './json-text.ts';
import { Fields, type Field } from './fields.ts';
import { operationOf, takeForeign } from './operation-line.ts';
import { isReadsAndWrites } from './operation-names.ts';
import { quoted, SyntaxProblem } from './problem.ts';
import { isEmpty, plainName, FieldReader, type Matched } from './field-reader.ts';
import { flatRecord, type FlatRecord } from './flat-records.ts';
import { timeInNs, type Time } from './times.ts';
import { namesTransaction } from './unread.ts';
import { writtenCall, type WrittenCall } from './written-call.ts';
import {
  beginName,
  callNames,
  canonicalType,
  endName,
  isTimeName,
  nodeIn,
  outputNames,
  processNames,
  takeInstant,
  typeNames,
  unitsNs,
  valueOrInputNames,
} from './canonical-names.ts';
import { mixesUnits } from '../epoch-unit.ts';

/** Whether these are the names of the fields of operations with a beginning and an end. */
export function areIntervals(names: readonly string[]): boolean {
  const plain = names.map(plainName);
  return plain.some((name) => beginName.test(name)) && plain.some((name) => endName.test(name));
}

/** Whether a field or column of this name holds a time. */
export const holdsTime = (name: string): boolean => {
  const plain = plainName(name);
  return beginName.test(plain) || endName.test(plain) || isTimeName(plain);
};

const isCallOrReturn = (fields: Fields): boolean => fields.has('action') && fields.has('data');
const isLogEvent = (fields: Fields): boolean => isFields(fields.get('event')?.value);

export const isPorcupineEvent = (fields: Fields): boolean =>
  typeof fields.get('Kind')?.value === 'boolean' && fields.has('Value') && fields.has('Id');

/** Whether an object is in one of the formats above rather than in Clew's. */
export const isOfOtherTool = (fields: Fields): boolean =>
  isLogEvent(fields) || isPorcupineEvent(fields) || isCallOrReturn(fields) || isFirstInterval(fields);

/** The first record may have no end. An invocation with a field such as `start` is no such record. */
const isFirstInterval = (fields: Fields): boolean =>
  areIntervals(fields.names) ||
  (isOpenInterval(fields) &&
    !fields
      .entries()
      .some(([name, { value }]) => typeNames.includes(plainName(name)) && canonicalType(value) === 'invoke'));

/** Whether the first object of JSON in `text` is an operation with a beginning and an end. */
export const beginsWithInterval = (text: string): boolean => beginsWith(text, isFirstInterval);

export function beginsWith(text: string, isWanted: (fields: Fields) => boolean): boolean {
  const bytes = Buffer.from(text.slice(text.indexOf('{')));
  const end = objectEnd(bytes, 0, bytes.length);
  try {
    return end > 0 && isWanted(parseFields(bytes.toString('utf8', 0, end)));
  } catch (thrown) {
    if (thrown instanceof SyntaxProblem) return false;
    throw thrown;
  }
}

/** Whether a record has a start time but no type, like an operation that never returned. */
const isOpenInterval = (fields: Fields): boolean =>
  !fields.has('type') && fields.layout.matchesOf(beginName).length > 0;

/** Whether these are the fields of a statement that has a session or a transaction, but neither times nor a type. */
export function isUntimedStatement(names: readonly string[]): boolean {
  const plain = names.map(plainName);
  const has = (known: readonly string[]): boolean => plain.some((name) => known.includes(name));
  const hasOwner = has(processNames) || names.some(namesTransaction);
  return hasOwner && has(callNames) && !has(typeNames) && !plain.some((name) => beginName.test(name));
}

/** Adds one object, in any tool's format, to the history. `start` is its offset. Throws a SyntaxProblem. */
export function takeObject(
  historyBuilder: HistoryBuilder,
  fields: Fields,
  start: number,
  isInterval?: boolean,
): SequenceProblem | null {
  if (isLogEvent(fields)) return takeLogEvent(historyBuilder, fields);
  if (isCallOrReturn(fields)) return takeCallOrReturn(historyBuilder, fields);
  if (isInterval ?? hasInterval(fields)) return takeRecord(historyBuilder, fields, start);
  if (historyBuilder.statements !== null && isUntimedStatement(fields.names))
    return takeUntimed(historyBuilder, fields, start);
  return takeForeign(historyBuilder, operationOf(fields, start));
}

const hasInterval = (fields: Fields): boolean =>
  fields.layout.matchesOf(endName).length > 0 ? fields.layout.matchesOf(beginName).length > 0 : isOpenInterval(fields);

/** Adds a record with a start and an end. `instant` is as in `StatementFields`. */
function takeRecord(historyBuilder: HistoryBuilder, raw: Fields, start: number, instant = NaN): SequenceProblem | null {
  const { renames, keyPairs, written } = historyBuilder;
  if (raw.layout.placesOf(processNames).some((place) => isNemesis(raw.list[place])))
    return takeNemesis(historyBuilder, new FieldReader(raw), start);
  const fields = keyPairs.ofRecord(renames.ofRecord(raw));
  // Only the general path keeps operations as they were written.
  const flat = written === null && Number.isNaN(instant) ? flatRecord(fields) : null;
  if (flat !== null && hasReturned(flat.end)) return takeFlat(historyBuilder, flat, start);
  return takeInterval(historyBuilder, readerOf(historyBuilder, fields), start, instant);
}

function takeNemesis(historyBuilder: HistoryBuilder, record: FieldReader, start: number): SequenceProblem | null {
  const { beginsAt, endsAt } = intervalOf(historyBuilder, record.match(beginName), record.match(endName), start);
  const f = record.value(callNames);
  const did = { f: typeof f === 'string' ? f : null, value: record.value(valueOrInputNames) ?? null };
  return (
    historyBuilder.nemesis(INVOKE, null, beginsAt, -1, did) ??
    historyBuilder.nemesis(INFO, null, endsAt === Infinity ? beginsAt : endsAt, -1, did)
  );
}

/** Rows may be listed session by session, so only the order within a session counts. */
function takeUntimed(historyBuilder: HistoryBuilder, raw: Fields, start: number): SequenceProblem | null {
  historyBuilder.hasNoTimes();
  const at = (value: number): Field => ({ value, at: start });
  const { positions } = historyBuilder.order;
  const timed = raw.with(['start', at(positions)], ['end', at(positions + 1)]);
  const transaction = raw.get(raw.names.find(namesTransaction) ?? '');
  const hasSession = raw.layout.placesOf(processNames).length > 0;
  const fields = transaction === undefined || hasSession ? timed : timed.with(['session', transaction]);
  const instant = historyBuilder.ignores('time')
    ? undefined
    : takeInstant(new FieldReader(raw, historyBuilder.ignores));
  return takeRecord(historyBuilder, fields, start, Number(instant?.value));
}

const revisionNote =
  '"revision" is taken for the revision of the whole store in the response, as in etcd. If it is not, pass --ignore revision.';

/** Adds an operation with start and end times as two positions, which are sorted later. */
function takeInterval(
  historyBuilder: HistoryBuilder,
  record: FieldReader,
  start: number,
  instant: number,
): SequenceProblem | null {
  const interval = intervalOf(historyBuilder, record.match(beginName), record.match(endName), start);
  const { endsAt } = interval;
  const who = record.take(processNames);
  if ((who?.value ?? null) === null) historyBuilder.order.lacksClients = true;
  record.take('index');
  const { statements, order, ignores, written } = historyBuilder;
  const result = record.peek(outputNames);
  statements?.describe(order.positions, { result: isFields(result) ? null : result, instant });
  const rewind = written === null ? null : record.checkpoint();
  const call =
    (statements === null ? null : scanOf(record, endsAt === Infinity)) ??
    etcdCall(record, interval, historyBuilder.etcd) ??
    callOf(record, endsAt === Infinity, start, ignores, written !== null);
  if (typeof call === 'string') {
    historyBuilder.leaveOutAs(call);
    // Only the bundled model is known to have no use for it.
    historyBuilder.unread(INVOKE, [], [[record.spelling('input') ?? '', record.peek('input')]]);
    return null;
  }
  if (call.f === 'request' && record.has('revision')) historyBuilder.assumptions.add(revisionNote);
  if (result !== null && echoesNumber(call)) historyBuilder.echoingNames.add(call.f);
  const left = record.left();
  rewind?.();
  const original = written === null ? null : writtenCall(record, call, endsAt === Infinity, ignores);
  if (original !== null) noteWritten(historyBuilder, original, call);
  if (call.f !== 'cas') historyBuilder.succeeded(call.f, call.success, original?.success);
  noteGuesses(historyBuilder, call);
  historyBuilder.unread(
    call.type === FAIL && call.error === undefined ? FAIL : INVOKE,
    left,
    original === null ? left : record.left(),
  );
  const node = historyBuilder.run?.number(nodeIn(left));
  return takeCall(historyBuilder, processOf(historyBuilder, who), call, interval, node);
}

function takeFlat(historyBuilder: HistoryBuilder, record: FlatRecord, start: number): SequenceProblem | null {
  const { who, begin, end, call, result, left } = record;
  const { statements, order, run } = historyBuilder;
  const interval = intervalOf(historyBuilder, begin, end, start);
  statements?.describe(order.positions, { result, instant: NaN });
  if (result !== null && echoesNumber(call)) historyBuilder.echoingNames.add(call.f);
  if (call.lacksValue === true) historyBuilder.missing.lacksValue(call.f, order.currentLine());
  historyBuilder.succeeded(call.f, undefined);
  historyBuilder.unread(INVOKE, left);
  return takeCall(historyBuilder, processOf(historyBuilder, who), call, interval, run?.number(nodeIn(left)));
}

/** Throws a SyntaxProblem. */
function intervalOf(
  { order }: HistoryBuilder,
  begin: Matched | undefined,
  end: Matched | undefined,
  start: number,
): Interval {
  order.isByTimes();
  const beginning = begin === undefined ? undefined : timeOf(begin);
  if (beginning === undefined) throw noTime('begins', begin, start);
  if (begin?.groups[0] !== undefined) order.hasUnit = true;
  const beginsAt = order.measure(beginning);
  if (end === undefined || !hasReturned(end)) return { beginsAt, endsAt: Infinity };
  const ending = timeOf(end);
  if (ending === undefined) throw noTime('ends', end, 0);
  const endsAt = order.origin.since(ending);
  if (endsAt < beginsAt) throw new SyntaxProblem(end.field.at, 'an end that is not before the beginning');
  if (mixesUnits(beginsAt, endsAt)) throw new SyntaxProblem(end.field.at, 'an end in the unit of the beginning');
  return { beginsAt, endsAt };
}

function timeOf({ field, groups }: Matched): Time | undefined {
  const unit = groups[0];
  return timeInNs(field, unit === undefined ? 1 : unitsNs[unit]);
}

const isNemesis = (who: Field | undefined): boolean => who?.value === 'nemesis' || who?.value === ':nemesis';

/** Records the parts of a translation that only the whole history, or its checker, can confirm. */
function noteGuesses({ missing, renamed, wholeValues, order, ignores }: HistoryBuilder, call: Call): void {
  const line = order.currentLine();
  const place = (): string => order.lines.onLine(line);
  const { f, input, type, error, writtenName, isSpread, whole = [] } = call;
  if (call.lacksValue === true) missing.lacksValue(f, line);
  if (call.answersEmpty === true) missing.answersEmpty(line);
  if (writtenName !== undefined) renamed.set(f, writtenName);
  if (isSpread === true) missing.spreadsCas = true;
  if (ignores(f) || (type === FAIL && error === undefined)) return;
  if (isSpread === false) missing.lacksFrom(listOf(input)[1] ?? null, place);
  // A transaction is recognised by its value, also under the name `read`.
  for (const value of whole) if (value.side === 'result' || !isReadsAndWrites(input)) wholeValues.add(f, value, place);
}

function noteWritten({ written, builder, order, ignores }: HistoryBuilder, original: WrittenCall, call: Call): void {
  if (written === null || ignores(call.f)) return;
  const { f, hasResult, onlyValue } = original;
  written.noteRecord(original, call);
  if (call.type === OK && call.output === false && changeNames.includes(call.f)) written.note({ mayBeRefused: true });
  if (hasResult) written.hasResult(f);
  else if (onlyValue !== null) written.lacksResult(f, builder.rows(), onlyValue);
  if (call.lacksValue === true && /^\d$/.test(f))
    written.valuelessCode ??= {
      name: 'op',
      value: Number(f),
      place: order.lines.onLine(order.currentLine()),
      times: 1,
    };
}

function takeCall(
  historyBuilder: HistoryBuilder,
  process: number,
  call: Call,
  { beginsAt, endsAt }: Interval,
  node: number | undefined,
): SequenceProblem | null {
  const { builder } = historyBuilder;
  const f = builder.name(call.f);
  const key = builder.key(call.key);
  const take = (type: number, value: Json, at: number, error?: string): SequenceProblem | null =>
    historyBuilder.client(process, type, f, key, historyBuilder.value(value, type), at, -1, error, node);
  return take(INVOKE, call.input, beginsAt) ?? take(call.type, call.output, endsAt, call.error);
}

/**
 * `--ignore` applies only to fields that Clew does not recognise, except for these: a record is complete without them,
 * and other programs use the names differently.
 */
const dispensable = ['version', 'revision', 'lease', 'leaseid'];

function readerOf({ ignores }: HistoryBuilder, fields: Fields): FieldReader {
  if (!dispensable.some(ignores)) return new FieldReader(fields);
  return new FieldReader(fields, (name) => ignores(name) && dispensable.includes(plainName(name)));
}

/** Programs mark an operation that never returned in many ways: no value, -1, or the largest integer. */
function hasReturned(end: Matched): boolean {
  const { value } = end.field;
  if (value === null || value === '' || (typeof value !== 'object' && Number(value) < 0)) return false;
  return !(Number(timeOf(end)) >= 2 ** 63);
}

function noTime(verb: 'begins' | 'ends', raw: Matched | undefined, start: number): SyntaxProblem {
  const expected = `the time at which the operation ${verb}`;
  if (raw === undefined) return new SyntaxProblem(start, expected, 'none');
  const { value, at } = raw.field;
  const found = typeof value === 'string' ? quoted(value) : value === null ? 'null' : formatValue(value);
  return new SyntaxProblem(at, `${expected} in ${quoted(raw.name)}, as a plain number or an ISO date`, found);
}

function processOf(historyBuilder: HistoryBuilder, field: Field | undefined): number {
  const process = field?.value ?? null;
  if (process === null) return 0;
  return typeof process === 'number' && Number.isInteger(process) && process >= 0 && process < 2 ** 31
    ? process
    : historyBuilder.processes.named(typeof process === 'string' ? process : jsonText(process));
}

/** `{"action": "call" | "return" | "dump", "proc": …, "data": {…}}`. */
function takeCallOrReturn(historyBuilder: HistoryBuilder, raw: Fields): SequenceProblem | null {
  const action = raw.get('action') as Field;
  const type = canonicalType(action.value);
  if (type === 'dump') return null;
  refuseKeyPairs(historyBuilder, action.at);
  const { builder, written, renames } = historyBuilder;
  const { at, value: whole } = raw.get('data') as Field;
  const record = readerOf(historyBuilder, raw);
  record.take('action');
  const process = processOf(historyBuilder, record.take(processNames));
  const beside = written === null ? [] : record.left().filter(([name]) => name !== 'data');
  const data = record.part('data') ?? new FieldReader(Fields.from([]));
  if (type === 'invoke') {
    const op = renames.ofCode(data.value('op') ?? null);
    // The tools that write this form mean a write by true.
    const known = typeof op === 'boolean' ? (op ? 'write' : 'read') : nameOfCall(op);
    if (known === null && written === null) throw new SyntaxProblem(at, 'data with the name of an operation (Op)');
    const name = op === null ? '' : typeof op === 'string' ? op : jsonText(op);
    const f = known ?? name;
    written?.noteRecord({ f: name, input: whole });
    const rawValue = data.value('value') ?? null;
    const value = historyBuilder.value(readNames.includes(f) ? null : rawValue, INVOKE);
    historyBuilder.unread(INVOKE, record.left(), beside);
    return historyBuilder.client(process, INVOKE, builder.name(f), -1, value, NaN, -1, undefined);
  }
  if (type !== 'ok') throw new SyntaxProblem(action.at, '"call", "return" or "dump" as the action');
  const isChange = changeNames.includes(historyBuilder.openName(process) ?? '');
  data.take('op');
  const isUnknown = data.value('unknown') === true;
  const rawValue = data.value('value') ?? null;
  historyBuilder.unread(isUnknown ? INFO : OK, record.left(), beside);
  written?.noteRecord({ output: whole });
  const isUnset = isChange && rawValue !== false && isEmpty(rawValue);
  const value = builder.value(isUnknown || isUnset ? null : rawValue);
  return historyBuilder.client(process, isUnknown ? INFO : OK, -1, -1, value, NaN, -1, undefined);
}

function refuseKeyPairs({ keyPairs }: HistoryBuilder, at: number): void {
  if (keyPairs.areExpected)
    throw new SyntaxProblem(at, 'a format with pairs of keys and values, for --key', 'one without keys');
}

/** Maps a log service's operations to those of a counter of its records. */
const logCalls: Readonly<Record<string, string>> = { append: 'add-and-get', checktail: 'read', read: 'read' };

/** `{"event": {"Start": call}, "client_id": …}`, where a call is a name or `{name: {…}}`; then `{"Finish": …}`. */
function takeLogEvent(historyBuilder: HistoryBuilder, raw: Fields): SequenceProblem | null {
  const { value: event, at } = raw.get('event') as Field;
  refuseKeyPairs(historyBuilder, at);
  const { builder, written } = historyBuilder;
  const record = readerOf(historyBuilder, raw);
  const process = processOf(historyBuilder, record.take(processNames));
  record.take('event');
  const [phase = '', what = null] = Object.entries(event as Readonly<Record<string, Json>>)[0] ?? [];
  const [name = '', inner = null] = typeof what === 'string' ? [what] : (Object.entries(fieldsOf(what))[0] ?? []);
  const fields = readerOf(historyBuilder, Fields.ofObject(fieldsOf(inner), at));
  const call = plainName(name);
  if (plainName(phase) === 'start') {
    const f = logCalls[plainName(historyBuilder.renames.of(name))];
    if (f === undefined) throw new SyntaxProblem(at, 'Append, Read or CheckTail as what starts');
    const value = historyBuilder.value(fields.value('numrecords') ?? null, INVOKE);
    historyBuilder.unread(INVOKE, [...record.left(), ...fields.left()], record.left());
    written?.noteRecord({ f: name, input: inner });
    return historyBuilder.client(process, INVOKE, builder.name(f), -1, value, NaN, -1, undefined);
  }
  const isSuccess = call.endsWith('success');
  if (plainName(phase) !== 'finish' || (!isSuccess && !call.endsWith('failure'))) {
    throw new SyntaxProblem(at, 'an event that starts something, or finishes it with a success or a failure');
  }
  const type = isSuccess ? OK : call.endsWith('indefinitefailure') ? INFO : FAIL;
  const value = builder.value(fields.value('tail') ?? null);
  historyBuilder.unread(type, [...record.left(), ...fields.left()], record.left());
  written?.noteRecord({ output: inner });
  return historyBuilder.client(process, type, -1, -1, value, NaN, -1, undefined);
}
