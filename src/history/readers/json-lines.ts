/**
 * Reads Clew's format, one JSON operation per line, directly from bytes into columns. Lines in the common shape are
 * read without allocation (`common-line.ts`), and repeated values are recognised by their bytes. Any other line,
 * including an invalid one, is reparsed by `operationLine`, which handles all of JSON and reports errors.
 */

import { ABSENT } from '../columns.ts';
import { hashBytes, textTable, type TextTable } from '../text-table.ts';
import type { Json } from '../operation.ts';
import { INVOKE } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { parseJson } from './json-text.ts';
import { abbreviated, TAKEN } from './operation-names.ts';
import { SyntaxProblem } from './problem.ts';
import { isRemark } from './remarks.ts';
import type { ScanOptions, Scanner } from './scanner.ts';
import { shortList } from './short-lists.ts';
import { takeLine } from './operation-line.ts';
import { kinds, NEWLINE, CommonLine, type Extent } from './common-line.ts';

/** Returned instead of a value's number if the value is invalid JSON. */
const NO_JSON = -Infinity;

/** Enough for a completion to share the value of its invocation, and few enough to stay in the processor's cache. */
const recentValues = 2048;

export function jsonLines(historyBuilder: HistoryBuilder, options: ScanOptions): Scanner {
  const { builder, lists, packer, run, written, renames, keyPairs } = historyBuilder;
  const { origin } = historyBuilder.order;
  const names = textTable();
  const keys = textTable();
  const values = textTable(builder.internsValues ? Infinity : recentValues);
  const errors = textTable();
  const nodes = textTable();
  const errorTexts: string[] = [];
  const common = new CommonLine();
  let line = 1;

  /** The number of a text; `make` gives it one when it is new. */
  const numberOf = (
    table: TextTable,
    bytes: Buffer,
    { from, to, hash }: Extent,
    make: (text: string) => number,
  ): number => {
    const known = table.find(bytes, from, to, hash);
    return known >= 0 ? known : table.add(bytes, from, to, hash, make(bytes.toString('utf8', from, to)));
  };
  const newName = (text: string): number => builder.name(renames.of(text));
  const newError = (text: string): number => errorTexts.push(text) - 1;
  /** The transactions that `abbreviated` has changed, by their text. */
  const originals = new Map<string, Json>();
  const translatedValue = (text: string): Json => {
    const original = parseValue(text);
    const value = abbreviated(original);
    if (written !== null && value !== original) originals.set(text, original);
    return value;
  };
  const newValue = (text: string): number => builder.text(text, translatedValue);
  const noteOriginal = (bytes: Buffer): void => {
    const original = originals.get(bytes.toString('utf8', common.value.from, common.value.to));
    if (original !== undefined) written?.noteValue(original, common.type === INVOKE);
  };

  /** The slow path for any line, including an invalid one. */
  const anyLine = (bytes: Buffer, from: number, to: number, isLast: boolean): void => {
    const text = bytes.toString('utf8', from, to);
    if (text.trim() !== '' && !isRemark(text)) takeLine(historyBuilder, { text, line, isLast }, options);
  };

  /** The number of the value in `common`, or `NO_JSON`. */
  const valueOf = (bytes: Buffer): number => {
    switch (common.kind) {
      case kinds.integer:
        return builder.integer(common.integer);
      case kinds.list:
        return TAKEN;
      case kinds.text:
        try {
          const { value } = common;
          const packed = packer?.scan(bytes, value.from, value.to);
          if (packed !== undefined) return packed;
          const list = builder.internsValues ? undefined : shortList(bytes, value.from, value.to);
          if (list !== undefined) return builder.value(abbreviated(list));
          value.hash = hashBytes(bytes, value.from, value.to);
          return numberOf(values, bytes, value, newValue);
        } catch (thrown) {
          if (thrown instanceof SyntaxProblem) return NO_JSON;
          throw thrown;
        }
      default:
        return ABSENT;
    }
  };
  /** Adds a line in the common shape, and returns where the next one begins, or -1. */
  const commonLine = (bytes: Buffer, start: number, end: number): number => {
    const next = common.read(bytes, start, end, lists);
    const value = next < 0 ? NO_JSON : valueOf(bytes);
    if (value === NO_JSON) return -1;
    if (originals.size > 0 && common.kind === kinds.text) noteOriginal(bytes);
    const { process, type, index } = common;
    const time = origin.offset === 0n ? common.time : origin.since(common.time);
    const f = numberOf(names, bytes, common.f, newName);
    const key = common.key.to < 0 ? -1 : numberOf(keys, bytes, common.key, builder.key);
    const error = common.error.to < 0 ? undefined : errorTexts[numberOf(errors, bytes, common.error, newError)];
    const node = run === null || common.node.to < 0 ? -1 : numberOf(nodes, bytes, common.node, run.number);
    return historyBuilder.client(process, type, f, key, value, time, index, error, node) === null ? next : -1;
  };

  /** Reads complete lines up to `to`, where the last of them ends. */
  const lines = (bytes: Buffer, from: number, to: number): void => {
    for (let at = from; at < to; line++) {
      historyBuilder.order.line = line;
      const next = keyPairs.areExpected ? -1 : commonLine(bytes, at, to);
      const end = next < 0 ? bytes.indexOf(NEWLINE, at) : next - 1;
      if (next < 0) anyLine(bytes, at, end, false);
      at = end + 1;
    }
  };

  return {
    scan(bytes, from, to, last) {
      const end = bytes.lastIndexOf(NEWLINE, to - 1) + 1;
      if (end > from) lines(bytes, from, end);
      const rest = Math.max(from, end);
      if (!last || rest === to) return rest;
      historyBuilder.order.line = line;
      anyLine(bytes, rest, to, true);
      return to;
    },
    place: () => ({ line, column: 1 }),
  };
}

const exponent = /\d[eE]/;
/** V8 can skip ahead in the text only if the digits are spelt out, and not with `\d{16}`. */
const manyDigits = new RegExp('\\d'.repeat(16));

/** Uses `JSON.parse` if no digits can be lost, since it is several times as fast. */
function parseValue(text: string): Json {
  if (!exponent.test(text) && !manyDigits.test(text)) {
    try {
      return JSON.parse(text) as Json;
    } catch {
      // What is wrong is found below.
    }
  }
  return parseJson(text);
}
