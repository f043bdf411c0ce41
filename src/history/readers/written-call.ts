/**
 * Reads a record with one request and its response without translating it. The argument and the result stay whole, and
 * only the fields beside them decide the outcome.
 */

import { isFields, jsonText } from '../../core/json.ts';
import type { WrittenOperation } from '../columns.ts';
import type { Json } from '../operation.ts';
import { endOf } from './call-end.ts';
import { fromNames, toNames } from '../cas-pair.ts';
import { nameFields, readNames, requestNames, unusedNames, type Call } from './calls.ts';
import { keyNames, outputNames, valueNames } from './canonical-names.ts';
import { plainName, type FieldReader } from './field-reader.ts';
import { OK } from './event-types.ts';
import type { Success } from './unread.ts';

export interface WrittenCall extends WrittenOperation {
  readonly f: string;
  readonly hasResult: boolean;
  /** The record's `value`, if it was taken for the result. */
  readonly onlyValue: Json;
  readonly success: Success | undefined;
}

const casResultNames = [...outputNames, 'swapped'];

/** `translated` fills in what has no form of its own, such as arguments in several columns, or the status 404. */
export function writtenCall(
  record: FieldReader,
  translated: Call,
  isOpen: boolean,
  ignores: (name: string) => boolean,
): WrittenCall {
  const isCas = translated.f === 'cas';
  const request = record.value(requestNames);
  const end = endOf([record], isOpen, isCas ? () => false : ignores);
  const f = nameOf(record, request);
  const key = record.value(keyNames) ?? fieldIn(request, keyNames) ?? null;
  const value = (request ?? null) === null ? (record.value(valueNames) ?? null) : null;
  const isRead = readNames.includes(translated.f);
  const given = record.value(isCas ? casResultNames : outputNames);
  // A table may have what was read in `value`, and a status in `result`.
  const result = isRead && given === 'ok' && translated.output !== 'ok' ? undefined : given;
  const isSpread = isCas && [record.take(fromNames), record.take(toNames)].some((field) => field !== undefined);
  record.unused(null, unusedNames);
  const argument = isSpread ? translated.input : value;
  const hasResult = result !== undefined;
  return {
    f,
    ...(key !== null && { key: textOf(key) }),
    input: request ?? (isRead && !hasResult ? null : argument),
    ...(end.type === OK && { output: hasResult ? result : end.isMissing === true ? null : argument }),
    ...(end.type === OK && translated.type !== OK && { isOk: true }),
    hasResult: (result ?? null) !== null,
    onlyValue: hasResult ? null : argument,
    success: isCas ? undefined : end.success,
  };
}

const textOf = (value: Json): string => (typeof value === 'string' ? value : jsonText(value));
const asName = (value: Json = null): string | undefined => (typeof value === 'object' ? undefined : textOf(value));

/** A code is given as its text. Empty if the record names no operation. */
function nameOf(record: FieldReader, request: Json | undefined): string {
  for (const names of nameFields) {
    const name = record.known(asName, names) ?? asName(fieldIn(request, [names].flat()));
    if (name !== undefined) return name;
  }
  return '';
}

function fieldIn(request: Json | undefined, names: readonly string[]): Json | undefined {
  return isFields(request) ? Object.entries(request).find(([name]) => names.includes(plainName(name)))?.[1] : undefined;
}
