/**
 * Maps other harnesses' field names to Clew's: `Client`, `client_id` and `proc` all become `process`. A field that
 * already has Clew's name wins.
 */

import { canonical, type Json } from '../../core/json.ts';
import type { Field, Fields } from './fields.ts';
import { timeInNs } from './times.ts';
import { plainName, FieldReader, type Left } from './field-reader.ts';
import type { Names } from './record-layout.ts';

/**
 * Names for the calling client. All names here are lower case, without `_`, `-` and spaces; the first one present wins.
 */
export const processNames = [
  ...['process', 'client', 'clientid', 'clientname', 'proc', 'processid', 'procid', 'thread', 'threadid'],
  ...['worker', 'workerid', 'session', 'sessionid', 'conn', 'connection', 'connid', 'connectionid'],
];
export const callNames = ['f', 'op', 'operation', 'function', 'method', 'optype', 'operationname', 'opname', 'command'];
export const typeNames = ['type', 'action', 'phase'];
export const keyNames = ['key', 'k'];
export const valueNames = ['value', 'val', 'v'];
export const errorNames = ['error', 'err', 'clienterror'];

/** Names for the value that apply only to invocations, and only to completions. */
export const inputNames = ['input', 'arg', 'args', 'argument', 'arguments'];
export const outputNames = ['output', 'result', 'ret', 'returnvalue', 'response', 'answer'];

// A layout resolves each list of names only once, so the combined lists are constants too.
export const valueOrInputNames = [...valueNames, ...inputNames];
export const valueOrOutputNames = [...valueNames, ...outputNames];
const outputOrValueNames = [...outputNames, ...valueNames];
const unitlessTimeNames = ['time', 'timestamp', 'ts', 't'];

/** The node that one of these fields names. */
export function nodeIn(left: readonly Left[]): string | undefined {
  const node = left.find(([name]) => plainName(name) === 'node')?.[1] ?? null;
  return node === null ? undefined : typeof node === 'string' ? node : canonical(node);
}

const optionalUnit = '(ns|nanos|us|micros|ms|millis|sec|seconds)?$';
const timeWord = '(?:time|timestamp|at)';
/** Names for the times at which a call begins and ends. */
export const beginName = new RegExp(
  `^(?:(?:call|start|begin|invoke|invoked)${timeWord}?|(?:req|request|issued?)${timeWord})${optionalUnit}`,
);
export const endName = new RegExp(
  `^(?:(?:return|end|finish|complete|completed)${timeWord}?|(?:res|resp|response|done|ret)${timeWord})${optionalUnit}`,
);

/** Any name for a time, with an optional unit. */
const timeName = /^(?:time|timestamp|ts|t)(ns|nanos|us|micros|ms|millis|s|sec|seconds)?$/;
export const unitsNs: Readonly<Record<string, number>> = {
  us: 1e3,
  micros: 1e3,
  ms: 1e6,
  millis: 1e6,
  s: 1e9,
  sec: 1e9,
  seconds: 1e9,
};

export const isTimeName = (plain: string): boolean => timeName.test(plain);

/** Other tools' words for outcomes. */
const outcomeLabels: Readonly<Record<string, 'ok' | 'fail' | 'info'>> = {
  ok: 'ok',
  return: 'ok',
  success: 'ok',
  succeeded: 'ok',
  done: 'ok',
  committed: 'ok',
  completed: 'ok',
  fail: 'fail',
  aborted: 'fail',
  rejected: 'fail',
  info: 'info',
  unknown: 'info',
  timeout: 'info',
  timedout: 'info',
  error: 'info',
  failed: 'info',
  pending: 'info',
};

/** `ok`, `fail` or `info`; undefined for an unknown word. */
export const outcomeNamed = (word: string): 'ok' | 'fail' | 'info' | undefined => {
  const plain = plainName(word);
  return Object.hasOwn(outcomeLabels, plain) ? outcomeLabels[plain] : undefined;
};

/** Maps another tool's word to `invoke`, `ok`, `fail` or `info`. Unknown words are only lower-cased. */
export function canonicalType(value: Json | undefined): Json | undefined {
  if (typeof value !== 'string') return value;
  const word = value.trim().toLowerCase();
  return word === 'call' ? 'invoke' : (outcomeNamed(word) ?? word);
}

/** An operation's fields by their canonical names, and the unrecognised rest. */
export interface Named {
  readonly fields: Pick<Fields, 'get' | 'has'>;
  readonly left: readonly Left[];
  /** The name of the operation, if `fields` has another spelling. */
  readonly writtenName?: string;
  /** Whether the name of the time has a unit. */
  readonly hasTimeUnit?: boolean;
}

const canonicalNames: ReadonlySet<string> = new Set([
  ...['process', 'type', 'f', 'key', 'value', 'time', 'index', 'error', 'node', 'concurrentTies'],
]);
const types: readonly unknown[] = ['invoke', 'ok', 'fail', 'info'];
const readNames: readonly unknown[] = ['read', 'get'];

export const withCanonicalNames = (raw: Fields): Named['fields'] => named(raw).fields;

/** The fields of one event of an operation: its invocation or its completion. */
export function named(raw: Fields): Named {
  if (isCanonical(raw)) return { fields: raw, left: [] };
  const record = new FieldReader(raw);
  const found = new Map<string, Field>();
  const take = (name: string, names: Names): Field | undefined => {
    const field = record.take(names);
    if (field !== undefined) found.set(name, field);
    return field;
  };
  take('process', processNames);
  const type = take('type', typeNames);
  const word = canonicalType(type?.value);
  const f = take('f', callNames);
  if (type !== undefined && word !== undefined && word !== type.value) {
    found.set('type', { ...type, value: word });
    // A tool that writes INVOKE also writes WRITE.
    if (typeof f?.value === 'string') found.set('f', { ...f, value: f.value.toLowerCase().replaceAll('_', '-') });
  }
  take('key', keyNames);
  take('index', 'index');
  take('error', errorNames);
  take('node', 'node');
  take('concurrentTies', 'concurrentties');
  const time = record.take('time') ?? takeInstant(record);
  if (time !== undefined) found.set('time', time);
  if (word === 'invoke') take('value', valueOrInputNames);
  else if (readNames.includes(found.get('f')?.value)) {
    // Some tools repeat the read's null argument next to its result.
    take('value', outputOrValueNames);
    record.unused(null, valueNames);
  } else take('value', valueOrOutputNames);
  const isRespelled = typeof f?.value === 'string' && f.value !== found.get('f')?.value;
  const hasTimeUnit = !record.has(unitlessTimeNames) && time !== undefined;
  return { fields: found, left: record.left(), hasTimeUnit, ...(isRespelled && { writtenName: f.value }) };
}

/** Whether the record uses only Clew's field names and types. */
const isCanonical = (fields: Fields): boolean =>
  types.includes(fields.get('type')?.value) &&
  ['process', 'f', 'value'].every((name) => fields.has(name)) &&
  fields.names.every((name) => canonicalNames.has(name));

/** Consumes a record's time, under any name, and converts it to ns. */
export function takeInstant(record: FieldReader): Field | undefined {
  const found = record.match(timeName);
  const time = timeInNs(found?.field, unitsNs[found?.groups[0] ?? '']);
  return found === undefined || time === undefined ? undefined : { at: found.field.at, value: time };
}

/** Names for a time to live, in seconds unless the name has a unit. Redis calls it `EX` and `PX`. */
const lastingName = /^(?:ttl|ex|px|expiresin|expirein)(ns|nanos|us|micros|ms|millis|s|sec|seconds)?$/;

/** The time to live in ns, if this field gives one. */
export function lastingNs(name: string, value: Json): number | undefined {
  const plain = plainName(name.slice(name.lastIndexOf('.') + 1));
  const found = lastingName.exec(plain);
  if (found === null || typeof value !== 'number' || !(value > 0)) return undefined;
  return value * (unitsNs[found[1] ?? (plain === 'px' ? 'ms' : 's')] ?? 1);
}
