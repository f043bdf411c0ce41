/**
 * Translates other tools' records, each with one request and its response, into operations. The request and response
 * fields may be at the top level or in nested objects. Unrecognised fields stay in the `FieldReader`, and the history
 * builder reports them.
 */

import { equal, isFields, isList, jsonText } from '../../core/json.ts';
import { MISMATCH, NO_SUCCESS, type Json } from '../operation.ts';
import { casPair, fromNames, toNames } from '../cas-pair.ts';
import { keyText } from '../statements.ts';
import { endOf, isBoolean, isDone, isMismatch, type CallEnd } from './call-end.ts';
import { FAIL, INFO, OK } from './event-types.ts';
import { ForeignRecord, SyntaxProblem } from './problem.ts';
import { isEmpty, plainName, FieldReader, type Left } from './field-reader.ts';
import { Fields } from './fields.ts';
import { cachedByName } from './name-cache.ts';
import type { Names } from './record-layout.ts';
import { mayBeData, type Side, type Success } from './unread.ts';
import type { WholeValue } from './whole-values.ts';
import {
  callNames,
  inputNames,
  keyNames,
  outcomeNamed,
  outputNames,
  valueNames,
  valueOrInputNames,
  valueOrOutputNames,
} from './canonical-names.ts';

/** One operation with its outcome. */
export interface Call {
  readonly f: string;
  readonly key?: string | undefined;
  readonly input: Json;
  readonly output: Json;
  readonly type: typeof OK | typeof FAIL | typeof INFO;
  readonly error?: string | undefined;
  /** As in `CallEnd`. */
  readonly success?: Success | undefined;
  /** The record has no field for what was written, not even null. */
  readonly lacksValue?: boolean | undefined;
  /** A read returned `""`, and no field says whether the key existed. */
  readonly answersEmpty?: boolean | undefined;
  /** For a cas without a pair: whether the record shows that its two values have separate fields. */
  readonly isSpread?: boolean | undefined;
  /** The name in the record, if `f` is another. */
  readonly writtenName?: string | undefined;
  readonly whole?: readonly WholeValue[];
}

export const readNames: readonly string[] = ['read', 'get'];

export const requestNames = [...inputNames, 'request'];
const foundNames = ['found', 'exists', 'existed', 'exist', 'present'];
/** Fields that only some requests use, although programs write them for all. */
const otherNames = [
  ...fromNames,
  ...toNames,
  ...foundNames,
  'version',
  'revision',
  'lease',
  'leaseid',
  'ttl',
  'limit',
  'swapped',
  'deleted',
];

/** Where a record may name its operation, from the most certain to the least. */
export const nameFields: readonly Names[] = [callNames, 'kind', ['type', 'name']];

// A layout resolves each list of names only once, so the combined lists are constants too.
export const unusedNames = [...valueNames, ...otherNames];
const unusedButFoundNames = unusedNames.filter((name) => !foundNames.includes(name));
const anyNameFields = nameFields.flat();
const callOrKeyNames = [...callNames, ...keyNames];
const inputOrValueNames = [...inputNames, ...valueNames];
const rowsNames = [...outputNames, 'rows'];
const deletedNames = [...foundNames, 'deleted', 'count'];

/** The parts of a record. `request` is `record` itself if the request has no nested object. */
interface Parts {
  readonly record: FieldReader;
  readonly request: FieldReader;
  readonly response: FieldReader | null;
}

export const isCasName = (f: string): boolean => readings.get(plainName(f)) === casCall;

/** Whether a record of this operation may mean more than its argument and its result. */
export const hasOwnReading = cachedByName((f) => readings.has(plainName(f)) || sums.includes(f) || f === 'scan');

/** Translates a record for one kind of operation. */
type Reading = (parts: Parts, end: CallEnd, key: string, f: string) => Omit<Call, 'key'>;

/** By operation name, without word separators. */
const readings: ReadonlyMap<string, Reading> = new Map([
  ...readNames.map((name) => [name, readCall(name)] as const),
  ...['cas', 'compareandset', 'compareandswap'].map((name) => [name, casCall] as const),
  ...['delete', 'del', 'remove', 'erase'].map((name) => [name, deleteCall] as const),
  ...['putifabsent', 'insertifabsent', 'setnx'].map((name) => [name, createCall] as const),
  ...['getandput', 'getandset', 'getset'].map((name) => [name, swapCall] as const),
  ['rangequery', rangeCall],
]);

/** The first name of an operation in the request or the record around it. */
function nameOf({ record, request }: Parts): string | null {
  for (const names of nameFields) {
    const name = request.known(knownName, names) ?? (request === record ? undefined : record.known(knownName, names));
    if (name !== undefined) return name;
  }
  return null;
}

const knownName = (op: Json): string | undefined => nameOfCall(op) ?? undefined;

/** Go programs number their operations, as Porcupine's key-value model does; some prefix the names with `KV`. */
export function nameOfCall(op: Json): string | null {
  if (typeof op === 'string') return nameOfText(op);
  return typeof op === 'number' ? (codedNames[op] ?? null) : null;
}

const codedNames = ['read', 'write', 'append'];

const nameOfText = cachedByName((op): string => {
  if (/^\s*[012]\s*$/.test(op)) return codedNames[Number(op)] as string;
  return op === 'range' ? 'get' : /^KV[A-Z]/.test(op) ? plainName(op.slice(2)) : op.trim().toLowerCase();
});

/**
 * The operation in a record at offset `at`. `isOpen` means that it never returned. Throws a SyntaxProblem if the record
 * names no operation, unless `mayLackName`: a user's model can do with a code, or with the argument and the result.
 */
export function callOf(
  record: FieldReader,
  isOpen: boolean,
  at: number,
  ignores: (name: string) => boolean,
  mayLackName: boolean,
): Call {
  const rewind = record.checkpoint();
  const parts = partsOf(record, []);
  const call = callIn(parts, isOpen, at, ignores, mayLackName);
  const whole = wholeValues(parts, call, ignores);
  if (whole.length === 0) return call;
  rewind();
  const again = callIn(partsOf(record, whole), isOpen, at, ignores, mayLackName);
  if (!readNames.includes(again.f) || whole[0]?.side !== 'argument') return { ...again, whole };
  return { ...again, input: record.value(inputOrValueNames) ?? null, whole };
}

/** An argument or a result that is kept `whole` is no part. */
function partsOf(record: FieldReader, whole: readonly WholeValue[]): Parts {
  const request = whole.some(({ side }) => side === 'argument') ? null : record.part(requestNames);
  const response = whole.some(({ side }) => side === 'result') ? null : record.part(outputNames);
  return { record, request: request ?? record, response };
}

/** The argument and the result, where `call` has lost some of them and they may be data. */
function wholeValues(
  { record, request, response }: Parts,
  call: Call,
  ignores: (name: string) => boolean,
): readonly WholeValue[] {
  if (response === null && request === record && !record.hasLeft(inputOrValueNames)) return [];
  // A request that names its operation or its key is a wrapper, and so is its response.
  const isWrapped = request !== record && (!record.has(anyNameFields) || request.has(callOrKeyNames));
  if (isWrapped || call.f === 'cas' || call.f === '') return [];
  const isRead = readNames.includes(call.f);
  const lostIn = (part: FieldReader, names: readonly string[]): readonly Left[] => {
    const left = part.left();
    if (part === record) return left.filter(([name]) => [...names, ...valueNames].includes(plainName(name)));
    // A read of several keys may name them with null.
    return isRead && left.length === 0 && part.isUntouched()
      ? [[record.spelling(names) ?? '', record.peek(names)]]
      : left;
  };
  const found: WholeValue[] = [];
  const add = (side: Side, left: readonly Left[]): void => {
    const fields = left.filter(([name, value]) => mayBeData(name, value) && !ignores(name));
    if (fields.length > 0) found.push({ side, fields });
  };
  if (request === record ? isRead : record.has(inputNames)) add('argument', lostIn(request, inputNames));
  if (response !== null && call.type === OK) add('result', lostIn(response, outputNames));
  return found;
}

function callIn(
  parts: Parts,
  isOpen: boolean,
  at: number,
  ignores: (name: string) => boolean,
  mayLackName: boolean,
): Call {
  const { record, request, response } = parts;
  const f = nameOf(parts);
  const flag = f === null ? request.peek(callNames) : null;
  if (f === null && mayLackName && (flag !== null || record.has(requestNames) || record.has(outputNames))) {
    const end = ending(endOf([record], isOpen, ignores));
    return { f: flag === null ? '' : jsonText(flag), input: null, output: null, ...end };
  }
  if (typeof flag === 'boolean')
    throw new ForeignRecord(
      at,
      'the name of the operation',
      `${flag}, which is a read in some programs and a write in others`,
    );
  if (f === null) throw new SyntaxProblem(at, 'the name of the operation (op or type)', 'none');
  const key = request.value(keyNames) ?? record.value(keyNames) ?? null;
  const keyed = key === null ? undefined : typeof key === 'string' ? key : jsonText(key);
  // For a cas, the success field is its result, so `--ignore` does not apply to it.
  const end = endOf(response === null ? [record] : [response, record], isOpen, isCasName(f) ? () => false : ignores);
  const reading = versionedCall(f, parts) ?? readings.get(plainName(f)) ?? otherCall;
  const call = withRevision(
    reading(parts, end, keyed ?? '', f),
    keyed ?? '',
    response ?? (request === record ? record : null),
  );
  request.unused(null, unusedNames);
  const isContradicted = readNames.includes(call.f) && call.output !== null;
  response?.unused(null, isContradicted ? unusedButFoundNames : unusedNames);
  // One literal is several times as fast as spreading, and gives every call the same shape.
  return {
    f: call.f,
    key: isOfAll(call) ? undefined : keyed,
    input: call.input,
    output: call.output,
    type: call.type,
    error: call.error,
    success: end.success,
    lacksValue: call.lacksValue,
    answersEmpty: call.answersEmpty,
    isSpread: call.isSpread,
    writtenName: call.f === f || call.f === 'request' ? undefined : f,
  };
}

/**
 * Translates a call whose argument and result are plain values, even if they are objects. Null if it needs no
 * translation, or if that would lose one of them.
 */
export function plainCall(name: string, key: string, input: Json, output: Json | undefined): Call | null {
  const f = nameOfCall(name) ?? name;
  const reading = readNames.includes(f) ? undefined : readings.get(plainName(f));
  if (reading === undefined && !sums.includes(f))
    return f === name ? null : { f, input, output: output ?? null, type: OK };
  const record = new FieldReader(Fields.ofObject({ input, ...(output !== undefined && { output }) }, 0));
  const call = (reading ?? otherCall)({ record, request: record, response: null }, { type: OK }, key, f);
  return record.left().length === 0 ? call : null;
}

export const echoesNumber = ({ input, output }: Pick<Call, 'input' | 'output'>): boolean =>
  typeof output === 'number' && output === input;

/** A row that scans a range of keys in a transaction. Null for other records. */
export function scanOf(record: FieldReader, isOpen: boolean): Call | null {
  if (nameOfCall(record.peek(callNames)) !== 'scan' || isFields(record.peek(inputNames))) return null;
  record.take(callNames);
  const key = record.value(keyNames) ?? null;
  const value = record.value(valueOrInputNames) ?? null;
  const result = record.value(rowsNames) ?? null;
  const ended = ending(endOf([record], isOpen, () => false));
  // Without a result field, the value is the result.
  const isRange = value !== null && (result !== null || ended.type !== OK);
  const input = isRange ? value : rangeIn(record);
  return {
    f: 'scan',
    ...(key !== null && { key: keyText(key) }),
    input,
    output: isRange ? result : (result ?? value),
    ...ended,
  };
}

function rangeIn(record: FieldReader): Json {
  const bounds = [record.value(['from', 'lo', 'low']) ?? null, record.value(['to', 'hi', 'high']) ?? null];
  if (bounds.some((bound) => bound !== null)) return bounds;
  const prefix = record.value('prefix') ?? null;
  return prefix === null ? (record.value('range') ?? null) : { prefix: keyText(prefix) };
}

/** The result; undefined if no field has it. Some programs store it in the request object, with 0 for none. */
function answerOf({ record, request, response }: Parts): Json | undefined {
  const answer = response === null ? record.value(outputNames) : response.value(valueOrOutputNames);
  if ((answer ?? null) !== null || request === record) return answer;
  const inRequest = request.value(outputNames);
  return inRequest === undefined ? answer : inRequest === 0 ? null : inRequest;
}

/** An operation that compares nothing and reports no success has an unknown outcome. */
const ending = ({ type, error }: CallEnd): Pick<Call, 'type' | 'error'> =>
  error === MISMATCH ? { type: INFO, error: NO_SUCCESS } : { type, error };

const isNumber = (value: Json): number | undefined => (typeof value === 'number' ? value : undefined);

/** Whether the result of an update says nothing. Programs leave 0 in the `value` of a response that has none. */
const isBare = (answer: Json, { response }: Parts): boolean =>
  answer === 0 ? response?.has(valueNames) === true : typeof answer !== 'boolean' && isDone(answer);

const hasMismatch = ({ error, refusal }: CallEnd): boolean => error === MISMATCH || refusal === 'precondition-failed';

function readCall(f: string): Reading {
  return (parts, end) => {
    const { request, response } = parts;
    const answer = answerOf(parts);
    // If the result is not empty, `found: false` must mean something else.
    const isFound =
      !isEmpty(answer ?? null) || (response?.known(isBoolean, foundNames) !== false && end.isMissing !== true);
    response?.known((found) => (found === true ? true : undefined), foundNames);
    // Without a result field, the value is the result.
    const isValue =
      response === null && (answer === undefined || (answer === 'ok' && !isEmpty(request.peek(valueNames))));
    const value = isValue ? request.value(valueNames) : answer;
    request.unused(value ?? null, valueNames);
    if (end.refusal === 'not-found') return { f, input: null, output: null, type: OK };
    const { type, error } = ending(end);
    const output = type === OK && isFound ? (value ?? null) : null;
    const answersEmpty = output === '' && response !== null && !response.has(foundNames);
    return { f, input: null, output, type, error, answersEmpty };
  };
}

function casCall({ record, request, response }: Parts, end: CallEnd): Omit<Call, 'key'> {
  const hasFrom = request.has(fromNames);
  // A field `to` shows that the expected value has its own field too, which is left out if it is null.
  const isSpread = hasFrom || request.has(toNames);
  const pair = request.known((value) => (isList(value) || !hasFrom ? casPair(value) : undefined), valueOrInputNames);
  const to = request.value(toNames) ?? request.value(valueNames) ?? null;
  const input = pair ?? [request.value(fromNames) ?? null, to];
  const answer = (response ?? record).known(casAnswer, outputNames);
  response?.known(isBoolean, foundNames);
  response?.unused(input[1] ?? null, valueNames);
  const isEcho = record.known((value) => (equal(value, input) ? true : undefined), outputNames) === true;
  const isDifferent =
    answer === false || hasMismatch(end) || (response ?? record).known(isBoolean, 'swapped') === false;
  const cas = { f: 'cas', input, output: input, ...(pair === undefined && { isSpread }) };
  if (isDifferent) return { ...cas, type: FAIL, error: MISMATCH };
  // The model decides from the whole history whether a number counts rows, or is a value of the register.
  const number = end.type === OK ? (response ?? record).known(isNumber, outputNames) : undefined;
  if (number !== undefined) return { ...cas, output: number, type: OK };
  // An unrecognised result may be a rejection, even if the user ignores the field.
  const isOpen =
    answer === 'info' || (answer === undefined && !isEcho && response === null && record.peek(outputNames) !== null);
  if (end.type === OK && (isOpen || answer === 'fail')) return { ...cas, type: isOpen ? INFO : FAIL };
  return { ...cas, ...ending(end) };
}

/** True or false: whether it swapped. */
function casAnswer(answer: Json): boolean | 'ok' | 'fail' | 'info' | undefined {
  if (typeof answer !== 'string') return isBoolean(answer);
  return isMismatch(answer) ? false : outcomeNamed(answer);
}

function deleteCall(parts: Parts, end: CallEnd, key: string, f: string): Omit<Call, 'key'> {
  const ended = ending(end);
  const isKnown = ended.type === OK;
  const count = (value: Json): boolean | undefined => (typeof value === 'number' ? value > 0 : isBoolean(value));
  const wasThere = parts.response?.known(count, deletedNames);
  const element = elementOf(parts, key, f);
  if (element !== undefined) {
    const call = { f: 'delete', input: element };
    if (end.refusal === 'not-found') return { ...call, output: false, type: OK };
    const answer = wasThere ?? answerOf(parts);
    // Without a result field, the value may be the result, as it is for the `remove` of a stack.
    if (answer === undefined) return { ...call, output: parts.response === null ? element : null, ...ended };
    return { ...call, output: isBare(answer, parts) ? null : answer, ...ended };
  }
  if (wasThere !== undefined && isKnown) return { f: 'delete-if-there', input: null, output: wasThere, ...ended };
  const answer = answerOf(parts);
  if (end.refusal === 'not-found') return { f: 'delete-if-there', input: null, output: false, type: OK };
  if (answer === undefined || !isKnown || isBare(answer, parts))
    return { f: 'delete', input: null, output: null, ...ended };
  // The `DEL` of Redis counts the keys that it removed.
  const isPreviousValue = !isDone(answer) && !(f === 'del' && answer === 1);
  return { f: isPreviousValue ? 'get-and-delete' : 'delete', input: null, output: answer, ...ended };
}

/** The element that is removed from a set; undefined if the record deletes a key. */
function elementOf({ record, request }: Parts, key: string, f: string): Json | undefined {
  // The deletion of a key may have a value that was never set.
  const mayBeUnset = key !== '' && (request !== record || f !== 'remove');
  return request.known(
    (value) => (value === null || (mayBeUnset && isEmpty(value)) ? undefined : value),
    valueOrInputNames,
  );
}

/** A put that succeeds only if the key is absent. Without a result, the outcome says whether it did. */
function createCall(parts: Parts, end: CallEnd, key: string, f: string): Omit<Call, 'key'> {
  const existed = parts.response?.known(isBoolean, foundNames) === true;
  const call = otherCall(parts, end, key, f);
  if (end.refusal === 'precondition-failed') return { f, input: call.input, output: false, type: OK };
  return answerOf(parts) === undefined ? { ...call, output: !existed } : call;
}

/** Without a result, it tells no more than a put. */
function swapCall(parts: Parts, end: CallEnd, key: string, f: string): Omit<Call, 'key'> {
  const call = otherCall(parts, end, key, f);
  return answerOf(parts) === undefined ? { ...call, f: 'put' } : call;
}

/** Counts the keys in a range. Some programs include the end of the range. */
function rangeCall({ request, response }: Parts, end: CallEnd): Omit<Call, 'key'> {
  const from = request.value(['lo', 'low', 'from', 'start']) ?? null;
  const to = request.value(['hi', 'high', 'to', 'end']) ?? null;
  const count = request.value('count') ?? response?.value('count') ?? null;
  const input = { then: [['range', from, to, null]] };
  return { f: 'request', input, output: { results: [{ count }] }, ...ending(end) };
}

const sums = ['incr', 'inc', 'increment', 'incrby'];
const testNames = ['contains', 'has', 'exists'];
export const changeNames = ['put', 'write', 'set', 'append', 'insert', 'add', 'enqueue', 'enq', 'push', 'offer'];

/** Such a transaction has nothing to return. */
const isOnlyWrites = (input: Json): boolean =>
  isList(input) && input.length > 0 && input.every((step) => isList(step) && (step[0] === 'w' || step[0] === 'append'));

function otherCall(parts: Parts, end: CallEnd, _key: string, f: string): Omit<Call, 'key'> {
  const { request, response, record } = parts;
  const input = request.value(valueNames) ?? (request === record ? record.value(inputNames) : undefined) ?? null;
  const isFound = response?.known(isBoolean, foundNames);
  const answer = answerOf(parts);
  // A counter that responds with a number returns its new value.
  const isSum = typeof answer === 'number' && sums.includes(f) && !(isFound === false && answer === 0);
  const output = outputOf(parts, f, input, answer, isFound);
  const { type, error } = ending(end);
  return { f: isSum ? 'add-and-get' : f, input, output, type, error, lacksValue: !request.has(valueOrInputNames) };
}

function outputOf(parts: Parts, f: string, input: Json, answer: Json | undefined, isFound: boolean | undefined): Json {
  if (isFound !== undefined && isEmpty(answer ?? null)) {
    if (testNames.includes(f)) return isFound;
    if (!isFound && answer !== false) return null;
  }
  if (isOnlyWrites(input) && answer !== false && answer !== 0 && isDone(answer ?? null)) return input;
  if (parts.response === null || !changeNames.includes(f)) return answer === undefined ? input : answer;
  return answer === undefined || isBare(answer, parts) ? null : answer;
}

/** A put that is conditional on its key's version, or a get that returns the version. Null for other operations. */
function versionedCall(f: string, { record, request, response }: Parts): Reading | null {
  if (response === null || request === record || !request.has('version')) return null;
  if (readNames.includes(f)) {
    return (parts, end, key) => {
      const read = readCall(f)(parts, end, key, f);
      const version = response.known(isNumber, 'version');
      const result = { value: read.output, ...(version === undefined ? {} : { version }) };
      return { ...read, f: 'request', input: { then: [['get', key]] }, output: { results: [result] } };
    };
  }
  if (!['put', 'write', 'set'].includes(f)) return null;
  return (_, end, key) => {
    const input = {
      if: [[key, 'version', request.value('version') ?? 0]],
      then: [['put', key, request.value(valueNames) ?? null]],
    };
    const isKnown = end.type === OK || hasMismatch(end);
    return {
      f: 'request',
      input,
      ...(isKnown ? { output: { ok: end.type === OK }, type: OK } : { output: null, ...ending(end) }),
    };
  };
}

const revisedNames = ['request', 'delete', 'put', 'write', 'set', ...readNames];

/** Converts the call to a `request` if the store responded with its revision. */
function withRevision(call: Omit<Call, 'key'>, key: string, response: FieldReader | null): Omit<Call, 'key'> {
  const { f, input, output, type } = call;
  if (!revisedNames.includes(f)) return call;
  const revision = response?.known((value) => (typeof value === 'number' && value > 0 ? value : undefined), 'revision');
  if (revision === undefined || type !== OK) return call;
  if (f === 'request') return { ...call, output: { ...(isFields(output) ? output : {}), revision } };
  const step = readNames.includes(f) ? ['get', key] : f === 'delete' ? ['delete', key] : ['put', key, input];
  const results = readNames.includes(f) ? [{ value: output }] : [null];
  return { ...call, f: 'request', input: { then: [step] }, output: { revision, results } };
}

/** Revisions belong to the entire store, and a range covers several keys. */
const isOfAll = ({ f, input, output }: Omit<Call, 'key'>): boolean =>
  f === 'request' &&
  ((isFields(output) && output['revision'] !== undefined) || jsonText(input).includes('["range"')) &&
  !isEmpty(input);
