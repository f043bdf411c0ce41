/**
 * Parses one Jepsen operation, an EDN map. Keys that are not in this table go to `left`.
 *
 * | key | value |
 * |---|---|
 * | `:process` | a whole number, a name, or `:nemesis`; may be left out |
 * | `:type` | `:invoke`, `:ok`, `:fail`, `:info` |
 * | `:f` | a keyword; may be left out of transactions |
 * | `:value` | any form; nil when left out |
 * | `:time`, `:index` | whole numbers; none where they are left out, nil or negative |
 * | `:error` | any form |
 * | `:key` | any form: the key, as in Porcupine's histories of a key-value store |
 * | `:rebalance-log` | maps with `:keys`: partitions that a consumer of Kafka got or lost meanwhile |
 * | `:seek-to-beginning?` | a boolean, in an `assign` of such a consumer: if true, the operation gets the key `drainKeys.seek` |
 */

import { placeIn } from '../../core/arrays.ts';
import { canonical, isFields, isList, jsonText } from '../../core/json.ts';
import { drainKeys } from '../drain-keys.ts';
import type { ListBuilder } from '../list-builder.ts';
import type { Json } from '../operation.ts';
import { hashBytes, textTable, type TextTable } from '../text-table.ts';
import { CLOSE_MAP, KEYWORD, TAG, form, smallInteger, tag, toNext, tokenEnd, type Cursor } from './edn-forms.ts';
import { OK, types } from './event-types.ts';
import { NEMESIS, NO_PROCESS } from './processes.ts';
import { processMax } from './operation-line.ts';
import { SyntaxProblem } from './problem.ts';
import type { Time } from './times.ts';
import type { Left } from './field-reader.ts';

const fields = ['process', 'type', 'f', 'value', 'time', 'index', 'error', 'key', 'rebalance-log'] as const;
export type FieldName = (typeof fields)[number];

/** The operation that was read last. */
export interface EdnOperation {
  process: number;
  /** The name of a client that has one: `process` is `NO_PROCESS` then. */
  client: string | undefined;
  /** Number in `types`. */
  type: number;
  /** Handles from `LateNames`; -1 if absent. */
  f: number;
  key: number;
  value: Json;
  /** Whether the list builder consumed the value. */
  isTaken: boolean;
  /** Whether the value had the tag of a pair of key and value. */
  isTuple: boolean;
  /** NaN where there is none. */
  time: Time;
  /** -1 where there is none. */
  index: number;
  error: string | undefined;
  /** All `:keys` of `:rebalance-log`. */
  rebalanced: readonly Json[];
  /** Unrecognised fields. */
  left: Left[];
  /** Where the value of each field begins; that of the operation for those that are not there. */
  readonly at: Record<FieldName, number>;
}

/** Reads the operations at `cursor` one after the other, always into the same record. Throws as `form` does. */
export function operationReader(
  cursor: Cursor,
  names: LateNames,
  keys: LateNames,
  lists: ListBuilder | null,
): () => EdnOperation {
  const read: EdnOperation = {
    process: NO_PROCESS,
    client: undefined,
    type: -1,
    f: -1,
    key: -1,
    value: null,
    isTaken: false,
    isTuple: false,
    time: NaN,
    index: -1,
    error: undefined,
    rebalanced: [],
    left: [],
    at: { process: 0, type: 0, f: 0, value: 0, time: 0, index: 0, error: 0, key: 0, 'rebalance-log': 0 },
  };

  const field = (name: FieldName): void => {
    read.at[name] = cursor.at;
    switch (name) {
      case 'process':
        processAt(cursor, read);
        return;
      case 'type':
        read.type = typeAt(cursor);
        return;
      case 'f':
        read.f = nameAt(cursor, names, 'f');
        return;
      case 'value': {
        const end =
          lists === null || read.type < 0 ? -1 : lists.scan(cursor.bytes, cursor.at, cursor.end, read.type === OK);
        read.isTaken = end >= 0;
        if (end >= 0) {
          cursor.at = end;
          return;
        }
        read.isTuple = isTagAt(cursor) && /tuple$/i.test(tag(cursor));
        read.value = form(cursor, 'a value for :value', 1);
        return;
      }
      case 'time':
        read.time = countAt(cursor, 'time') ?? NaN;
        return;
      case 'index':
        read.index = Number(countAt(cursor, 'index') ?? -1);
        return;
      case 'error': {
        const error = form(cursor, 'a value for :error', 1);
        read.error = error === null ? undefined : typeof error === 'string' ? error : jsonText(error);
        return;
      }
      case 'key':
        read.key = nameAt(cursor, keys, 'key');
        return;
      case 'rebalance-log': {
        const log = form(cursor, 'a value for :rebalance-log', 1);
        read.rebalanced = isList(log) ? log.flatMap((change) => (isRebalance(change) ? change.keys : [])) : [];
      }
    }
  };

  return () => {
    const start = cursor.at;
    reset(read, start);
    cursor.at++;
    for (;;) {
      const first = toNext(cursor, '"}"');
      if (first === CLOSE_MAP) break;
      const from = cursor.at;
      let name: FieldName | null = null;
      if (first === KEYWORD) {
        cursor.at = tokenEnd(cursor, from + 1);
        name = fieldNamed(cursor.bytes, from + 1, cursor.at);
      } else form(cursor, 'a key or "}"', 1);
      const to = cursor.at;
      if (toNext(cursor, 'a value') === CLOSE_MAP) {
        throw new SyntaxProblem(cursor.at, `a value for ${cursor.bytes.toString('utf8', from, to)}`);
      }
      if (name === null)
        read.left.push([cursor.bytes.toString('utf8', from, to).replace(/^:/, ''), form(cursor, 'a value', 1)]);
      else field(name);
    }
    cursor.at++;
    if (read.type < 0) throw new SyntaxProblem(start, ':type in the operation', 'none');
    if (read.left.length > 0 && read.key < 0 && names.name(read.f) === 'assign') takeSeek(read, keys);
    return read;
  };
}

function takeSeek(read: EdnOperation, keys: LateNames): void {
  const seek = read.left.find(([name, value]) => name === 'seek-to-beginning?' && typeof value === 'boolean');
  read.left = read.left.filter((field) => field !== seek);
  if (seek?.[1] === true) read.key = keys.of(drainKeys.seek);
}

/** Clears the record for the operation at `start`. */
function reset(read: EdnOperation, start: number): void {
  read.process = NO_PROCESS;
  read.client = undefined;
  read.type = read.f = read.key = read.index = -1;
  read.value = null;
  read.isTaken = read.isTuple = false;
  read.time = NaN;
  read.error = undefined;
  read.rebalanced = [];
  if (read.left.length > 0) read.left = [];
  for (const name of fields) read.at[name] = start;
}

const isRebalance = (change: Json): change is { readonly keys: readonly Json[] } =>
  isFields(change) && Array.isArray(change['keys']);

function processAt(cursor: Cursor, operation: EdnOperation): void {
  const from = cursor.at;
  const small = smallInteger(cursor);
  const read = Number.isNaN(small) ? form(cursor, 'a value for :process', 1) : small;
  if (typeof read === 'number' && Number.isInteger(read) && read >= 0 && read <= processMax) operation.process = read;
  else if (read === 'nemesis') operation.process = NEMESIS;
  else if (typeof read === 'string' && read !== '') operation.client = read;
  else if (read !== null) {
    throw new SyntaxProblem(from, `a whole number from 0 to ${processMax}, a name or :nemesis, as :process`);
  }
}

const typeNames = typeTable();

function typeTable(): Pick<TextTable, 'find'> {
  const table = textTable();
  types.forEach((name, number) => {
    const bytes = Buffer.from(name);
    table.add(bytes, 0, bytes.length, hashBytes(bytes, 0, bytes.length), number);
  });
  return table;
}

function typeAt(cursor: Cursor): number {
  const { bytes, at } = cursor;
  if (bytes[at] === KEYWORD) {
    const to = tokenEnd(cursor, at + 1);
    const type = typeNames.find(bytes, at + 1, to, hashBytes(bytes, at + 1, to));
    cursor.at = to;
    if (type >= 0) return type;
  }
  throw new SyntaxProblem(at, ':invoke, :ok, :fail or :info as :type');
}

/** -1 for nil. */
function nameAt(cursor: Cursor, names: LateNames, field: 'f' | 'key'): number {
  const { bytes, at } = cursor;
  if (bytes[at] === KEYWORD) {
    const to = tokenEnd(cursor, at + 1);
    if (to > at + 1) {
      cursor.at = to;
      return names.at(bytes, at + 1, to);
    }
  }
  const read = form(cursor, `a value for :${field}`, 1);
  if (read === null) return -1;
  if (typeof read === 'string') return names.of(read);
  if (field === 'key') return names.of(canonical(read));
  throw new SyntaxProblem(at, 'a keyword as :f');
}

/** Undefined for nil and negative numbers. */
function countAt(cursor: Cursor, field: 'time' | 'index'): Time | undefined {
  const from = cursor.at;
  const small = smallInteger(cursor);
  const read = Number.isNaN(small) ? form(cursor, `a value for :${field}`, 1) : small;
  if (read === null) return undefined;
  if (typeof read === 'bigint' && field === 'time') return read < 0n ? undefined : String(read);
  if (typeof read !== 'number' || (field === 'index' && !Number.isSafeInteger(read))) {
    throw new SyntaxProblem(from, `a whole number as :${field}`);
  }
  return read < 0 ? undefined : read;
}

/** Whether a tag is at the cursor, and nothing else that begins with `#`. */
function isTagAt({ bytes, at, end }: Cursor): boolean {
  if (bytes[at] !== TAG || at + 1 >= end) return false;
  const letter = (bytes[at + 1] as number) | 0x20;
  return letter >= 0x61 && letter <= 0x7a;
}

const fieldBytes: readonly Uint8Array[] = fields.map((name) => Buffer.from(name));

function fieldNamed(bytes: Buffer, from: number, to: number): FieldName | null {
  for (let i = 0; i < fieldBytes.length; i++) {
    const name = fieldBytes[i] as Uint8Array;
    if (name.length !== to - from || bytes[from] !== name[0]) continue;
    let same = 1;
    while (same < name.length && bytes[from + same] === name[same]) same++;
    if (same === name.length) return fields[i] as FieldName;
  }
  return null;
}

export interface LateNames {
  /** The handle of the name `bytes[from, to)`. */
  at(bytes: Buffer, from: number, to: number): number;
  /** The handle of `name`. */
  of(name: string): number;
  /** The name that a handle stands for. */
  name(late: number): string;
  /** The name's number, which is assigned on first use. */
  number(late: number): number;
}

/** `make` gives a name its number. */
export function lateNames(make: (name: string) => number): LateNames {
  const table = textTable();
  const byName = new Map<string, number>();
  const names: string[] = [];
  const numbers: number[] = [];
  const numberOf = (name: string): number => placeIn(byName, names, name, name);
  return {
    at(bytes, from, to) {
      const hash = hashBytes(bytes, from, to);
      const known = table.find(bytes, from, to, hash);
      return known >= 0 ? known : table.add(bytes, from, to, hash, numberOf(bytes.toString('utf8', from, to)));
    },
    of: numberOf,
    name: (late) => names[late] as string,
    number(late) {
      return (numbers[late] ??= make(names[late] as string));
    },
  };
}
