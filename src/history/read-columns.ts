/** Reads histories of any format, compressed or not, into columns. It streams, so a file may be larger than memory. */

import { isUtf8 } from 'node:buffer';
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { UsageError } from '../core/errors.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { describeAmbiguity, type Ambiguity } from './ambiguity.ts';
import { ofRun, type HistoryColumns } from './columns.ts';
import { historyLimits } from './limits.ts';
import type { Json } from './operation.ts';
import {
  bytesAtOnce,
  bytesOfFile,
  checkIsFile,
  unpacked,
  unpackedAtOnce,
  type Bytes,
  type Chunks,
} from './readers/bytes.ts';
import { chooseReader, type Chosen, type FormOptions, type Reading } from './readers/choose.ts';
import { headBytes, type Format } from './readers/formats.ts';
import type { Excerpt } from './readers/history-builder.ts';
import type { Merge } from './readers/merge.ts';
import { problemAt } from './readers/problem.ts';
import { after, type RecordLimit } from './readers/scanner.ts';
import { isForDebugging } from './readers/unread.ts';
import { NoStatement } from './statement-table.ts';

export type { ReadRecord, RecordedOperation } from './readers/own-records.ts';
export type { ParsedOperation, TransformOperation } from './readers/transform.ts';
export { formatNamed, formats, type Format } from './readers/formats.ts';

/** The options of `readColumns`: the format of the history, and how to interpret its records. */
export interface ReadColumnsOptions extends FormOptions {
  /** What `-` reads. */
  readonly stdin?: AsyncIterable<Uint8Array>;
  /** Names a source of chunks in errors. */
  readonly name?: string;
  /** Called before each chunk of a streamed history is parsed. Throwing aborts the read. */
  readonly onChunk?: (progress: ReadProgress) => void;
}

export interface ReadProgress {
  /** Bytes read so far, after decompression. */
  readonly bytes: number;
  /** The part of an unfinished record received so far, which will be parsed in one go. Valid only during the call. */
  readonly record: Uint8Array;
}

/** The result of `readColumns`: the history, and how it was read. */
export interface ColumnsRead {
  readonly columns: HistoryColumns;
  /** The closest format family: `clew` for everything except EDN and Jepsen logs. */
  readonly format: 'clew' | 'edn' | 'porcupine-log' | 'porcupine-kv';
  /** The exact format. */
  readonly form: Format;
  /** The history's name in error messages. */
  readonly source: string;
  /** The size of the history after decompression. */
  readonly bytes: number;
  /** Notes for the user, such as that a truncated last line was left out. */
  readonly notes: readonly string[];
  /** Why a verdict on `columns` alone may be wrong, a sentence each. */
  readonly doubts: readonly string[];
  /** @internal Those of the doubts that a check has to settle. */
  readonly ambiguities?: readonly Ambiguity[];
  /** Responses that the columns leave out and that no request explains, a clause each. With any, the history must not pass. */
  readonly unexplained?: readonly string[];
  /** @internal One of those responses shows that writes are missing. They may also explain a violation. */
  readonly lacksWrites?: boolean;
  /** @internal A read had a value in a field that `ignore` names. */
  readonly hasIgnoredPartOfRead?: boolean;
  /** The initial value, if the history states one. */
  readonly init?: Json;
  /** Set if `init` is only inferred from the reads: the one of `notes` that says so. */
  readonly initNote?: string;
  /** The client names, by process number in the columns; absent if clients have no names. */
  readonly clients?: readonly string[];
  /** The line, from 1, of a position of the history. */
  lineOf(position: number): number;
  /** @internal For merged files: their names, and the one in which `lineOf` counts. */
  readonly files?: readonly string[];
  /** @internal */
  readonly fileOf?: (position: number) => string | undefined;
  /** @internal The first and the last time as the file has written them, if other files may have the same clock. */
  readonly span?: readonly [from: number, to: number];
  /** @internal The index of the first line, or -1. */
  readonly startIndex?: number;
  /** @internal False if Clew has made up the processes. */
  readonly namesClients?: boolean;
  /** @internal Set if the history begins in the middle of a run. `place` says where that shows: `on line 2`. */
  readonly excerpt?: Pick<Excerpt, 'hasUniqueWriters'> & { readonly place: string };
}

/**
 * Reads the history in `source`: a path, also of a `.zip` with one run, `-` for standard input, or chunks of bytes.
 * Throws a UsageError for everything that is wrong with it: `file:line:column: expected …, found …`.
 */
export async function readColumns(source: string | Chunks, options: ReadColumnsOptions = {}): Promise<ColumnsRead> {
  return concludeRead(await scanHistory(source, options));
}

/** @internal A history whose operations are all in the builder. */
export interface Scanned extends Pick<Chosen, 'format' | 'taken' | 'hasClock'>, Pick<Reading, 'source' | 'isOfRun'> {
  readonly bytes: number;
  readonly notes: readonly string[];
}

/** @internal The first half of `readColumns`. With `merge`, the history is one of several files. */
export async function scanHistory(
  source: string | Chunks,
  options: ReadColumnsOptions,
  merge?: Merge,
): Promise<Scanned> {
  const { name, bytes } = await opened(source, options);
  if (bytes.plain !== undefined) return scanAtOnce(bytes.plain, name, options, merge);
  const { reading, notes } = readingOf(name, options, merge);
  const plain = await unpacked(bytes, name, (what) => {
    if (reading.tolerateCut) reading.note(what);
    return reading.tolerateCut;
  });
  return { ...(await readAll(plain, { ...reading, ...omitUndefined({ onChunk: options.onChunk }) })), notes };
}

function readingOf(source: string, options: ReadColumnsOptions, merge: Merge | undefined) {
  const notes: string[] = [];
  const reading: Reading = {
    ...options,
    source,
    merge,
    isOfRun: merge === undefined && isOfRun(source),
    tolerateCut: options.tolerateCut === true,
    note: (text) => void notes.push(text),
  };
  return { reading, notes };
}

/**
 * A synchronous `readColumns` for histories that fit into memory. `source` is a path or the bytes. Truncated compressed
 * data is always an error.
 */
export function readColumnsSync(source: string | Uint8Array, options: ReadColumnsOptions = {}): ColumnsRead {
  const name = options.name ?? (typeof source === 'string' ? source : 'history');
  return concludeRead(scanAtOnce(typeof source === 'string' ? bytesAtOnce(source) : source, name, options));
}

function scanAtOnce(source: Uint8Array, name: string, options: ReadColumnsOptions, merge?: Merge): Scanned {
  const unpacked = unpackedAtOnce(source, name);
  const bytes = Buffer.from(unpacked.buffer, unpacked.byteOffset, unpacked.byteLength);
  const { reading, notes } = readingOf(name, options, merge);
  const window: Window = { bytes, from: 0, to: bytes.length, checked: 0 };
  const begun = begin(window, reading);
  // In steps, so that the limit of a record holds as it does for a stream.
  for (window.to = sampleBytes; window.to < bytes.length; window.to += sampleBytes) {
    scan(window, begun, reading, false);
    if (window.to === sampleBytes && window.from > 0) begun.taken.reserve(bytes.length / window.from);
  }
  window.to = bytes.length;
  return { ...finish(window, begun, reading), bytes: bytes.length, notes };
}

async function opened(
  source: string | Chunks,
  { stdin, name }: ReadColumnsOptions,
): Promise<{ name: string; bytes: Bytes }> {
  if (typeof source !== 'string') return { name: name ?? 'history', bytes: { chunks: each(source), size: undefined } };
  if (/\.zip$/i.test(source)) {
    checkIsFile(source);
    const inside = await (await import('./readers/zip.ts')).zippedHistory(source);
    // The size that an archive states is no basis for reserving memory.
    return { name: `${source}/${inside.name}`, bytes: { chunks: inside.chunks, size: undefined } };
  }
  if (source !== '-') return { name: source, bytes: await bytesOfFile(source) };
  if (stdin === undefined) throw new UsageError('cannot read the history -: there is no standard input here');
  return { name: name ?? 'standard input', bytes: { chunks: stdin, size: undefined } };
}

async function* each(chunks: Chunks): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

/** The number of operations in a long history is estimated from this many bytes. */
const sampleBytes = 1 << 20;

const defaultRecordLimit: RecordLimit = { name: 'a line or an operation', bytesMax: historyLimits.recordBytes };

interface Begun extends Chosen {
  /** How many bytes must be buffered before the next scan, so that a long operation is not reparsed for every chunk. */
  enough: number;
}

interface Window {
  /** What is not read yet is `bytes[from, to)`. */
  bytes: Buffer;
  from: number;
  to: number;
  /** What is before this is known to be UTF-8. */
  checked: number;
}

function emptyWindow(): Window {
  return { bytes: Buffer.allocUnsafeSlow(1 << 14), from: 0, to: 0, checked: 0 };
}

/** Appends `chunk`. Offsets in the window may change. */
function append(window: Window, chunk: Uint8Array): void {
  const { bytes, from, to } = window;
  if (to + chunk.length > bytes.length) {
    const left = to - from;
    const room = left + chunk.length;
    const next = room <= bytes.length ? bytes : Buffer.allocUnsafeSlow(2 * room);
    bytes.copy(next, 0, from, to);
    window.bytes = next;
    window.from = 0;
    window.to = left;
    window.checked -= from;
  }
  window.bytes.set(chunk, window.to);
  window.to += chunk.length;
}

async function readAll(
  { chunks, size }: Bytes,
  options: Reading & Pick<ReadColumnsOptions, 'onChunk'>,
): Promise<Omit<Scanned, 'notes'>> {
  const window = emptyWindow();
  // The first few bytes are enough to recognise a byte order mark.
  const enough = options.format === undefined || options.format === 'auto' ? headBytes : 4;
  let begun: Begun | null = null;
  let bytes = 0;
  for await (const chunk of chunks) {
    options.onChunk?.({ bytes, record: window.bytes.subarray(window.from, window.to) });
    bytes += chunk.length;
    append(window, chunk);
    if (begun !== null) scan(window, begun, options, false);
    else if (window.to >= enough) {
      begun = begin(window, options);
      scan(window, begun, options, false);
      if (size !== undefined && window.from > 0) begun.taken.reserve(size / window.from);
    }
  }
  return { ...finish(window, begun ?? begin(window, options), options), bytes };
}

/** Reads what is left. */
function finish(window: Window, begun: Begun, reading: Reading): Omit<Scanned, 'bytes' | 'notes'> {
  scan(window, begun, reading, true);
  const { format, taken, hasClock } = begun;
  taken.endFile();
  return { format, taken, hasClock, source: reading.source, isOfRun: reading.isOfRun };
}

/** @internal The second half of `readColumns`: settles what depends on the whole history. */
export function concludeRead(scanned: Scanned): ColumnsRead {
  const { format: form, taken, source, bytes } = scanned;
  const { order } = taken;
  const { lines } = order;
  if (order.positions === 0) throw problemAt(source, 1, 1, { expected: 'an operation', found: 'none' });
  const notes = [...scanned.notes];
  const read = requireValues(
    understood(scanned, (text) => notes.push(text)),
    scanned,
  );
  const columns = scanned.isOfRun ? ofRun(read) : { ...read, isFromElsewhere: true };
  const empty = taken.init === undefined ? taken.missing.emptyAtFirst(columns) : undefined;
  const initNote =
    empty === undefined
      ? undefined
      : `${lines.inSource(source, empty)}: reads return "" and never null, so keys start as "" unless --init says otherwise.`;
  const excerpt = taken.excerpt();
  const ambiguities = taken.ambiguities(source, columns);
  const placeOf = (position: number) => lines.locate(order.lineOf(position));
  return {
    columns,
    format: form === 'edn' || form === 'porcupine-log' || form === 'porcupine-kv' ? form : 'clew',
    form,
    source,
    bytes,
    notes: notes.concat(initNote ?? [], taken.notes(source)),
    doubts: ambiguities.map(describeAmbiguity),
    ambiguities,
    unexplained: taken.etcd.unexplained(taken.ignores),
    lacksWrites: taken.etcd.lacksWrites(taken.ignores),
    hasIgnoredPartOfRead: taken.hasIgnoredPartOfRead(),
    startIndex: order.startIndex,
    namesClients: !order.lacksClients && !taken.processes.areMadeUp,
    lineOf: (position) => placeOf(position).line,
    ...omitUndefined({
      init: initNote === undefined ? taken.init : '',
      initNote,
      clients: taken.processes.names.length === 0 ? undefined : taken.processes.names,
      fileOf: lines.areOfFiles ? (position: number) => placeOf(position).file : undefined,
      span: scanned.hasClock ? order.span : undefined,
      excerpt: excerpt && { hasUniqueWriters: excerpt.hasUniqueWriters, place: lines.onLine(excerpt.line) },
    }),
  };
}

/** `number` is that of a line in `LineNumbers`. */
function problemOnLine({ taken, source }: Scanned, number: number, expected: string, found: string): UsageError {
  const { file = source, line } = taken.order.lines.locate(number);
  return problemAt(file, line, 1, { expected, found });
}

/** Throws a UsageError if no write has a value, unless the writes are codes, which a user's model may know better. */
function requireValues(columns: HistoryColumns, scanned: Scanned): HistoryColumns {
  const { missing, written } = scanned.taken;
  const line = columns.unread === undefined ? missing.withoutValues(columns) : undefined;
  if (line === undefined) return columns;
  if (written?.valuelessCode !== undefined) return { ...columns, unread: [written.valuelessCode] };
  const expected = 'a field or column "value" with what was written';
  throw problemOnLine(scanned, line, expected, 'no write that has a value');
}

/** The columns, without the unknown fields that Jepsen's test suites add to transactions. */
function understood(scanned: Scanned, note: (text: string) => void): HistoryColumns {
  const { format, taken, source } = scanned;
  let columns: HistoryColumns;
  try {
    columns = taken.columns();
  } catch (thrown) {
    if (!(thrown instanceof NoStatement)) throw thrown;
    throw problemOnLine(scanned, taken.order.lineOf(thrown.position), thrown.expected, thrown.message);
  }
  const { unread = [], ...rest } = columns;
  const isOfElle = format === 'edn' && columns.f.every((f) => columns.names[f] === 'txn');
  const ignored = isOfElle ? unread.filter(isForDebugging) : [];
  if (ignored.length === 0) return columns;
  note(`${source}: ignored ${ignored.map(({ name }) => `:${name}`).join(', ')}, as Elle does.`);
  const left = unread.filter((field) => !ignored.includes(field));
  return left.length === 0 ? rest : { ...rest, unread: left };
}

/** Whether the history is in a Clew run directory. If so, data that the workload does not check is irrelevant. */
const isOfRun = (source: string): boolean =>
  basename(source).startsWith('history.jsonl') && existsSync(join(dirname(source), 'test.json'));

/** Reads what has come so far. With `last`, nothing more comes. */
function scan(window: Window, begun: Begun, { source }: Reading, last: boolean): void {
  const { bytes, from, to, checked } = window;
  if (!last && to - from < begun.enough) return;
  const { scanner } = begun;
  const whole = last ? to : wholeUntil(bytes, checked, to);
  const wrong = wrongByte(bytes, checked, whole);
  // Scan up to the invalid byte first, so that an earlier error is reported before it.
  const right = wrong < 0 ? whole : wrong;
  window.checked = right;
  const { name, bytesMax: recordBytesMax } = scanner.record ?? defaultRecordLimit;
  try {
    window.from = scanner.scan(bytes, from, right, last && wrong < 0);
  } catch (thrown) {
    if (!(thrown instanceof RangeError) || !/^(?:Map|Set) maximum size/.test(thrown.message)) throw thrown;
    const expected = 'at most 16,777,216 different keys, and as many values';
    throw problemAt(source, scanner.place().line, 1, { expected, found: 'more' });
  }
  begun.enough = window.from > from ? 0 : Math.min(2 * (to - from), recordBytesMax + 1);
  if (wrong >= 0) {
    const { line, column } = after(scanner.place(), bytes.toString('utf8', window.from, wrong));
    const found = `the byte 0x${(bytes[wrong] as number).toString(16)}`;
    throw problemAt(source, line, column, { expected: 'UTF-8 text', found });
  }
  if (to - window.from > recordBytesMax) {
    const { line, column } = scanner.place();
    const expected = `${name} of at most ${recordBytesMax / 2 ** 20} MiB`;
    throw problemAt(source, line, column, { expected, found: 'a larger one' });
  }
}

/** Detects the format and creates its scanner. */
function begin(window: Window, options: Reading): Begun {
  const { bytes, to } = window;
  const chosen = chooseReader(bytes.toString('utf8', 0, Math.min(to, headBytes)), options);
  window.from = chosen.before;
  window.checked = Math.min(window.from, 3);
  return { ...chosen, enough: 0 };
}

/** The end of the last complete character in `bytes[from, to)`: at most three bytes before `to`. */
function wholeUntil(bytes: Uint8Array, from: number, to: number): number {
  for (let at = to - 1; at >= Math.max(from, to - 3); at--) {
    const byte = bytes[at] as number;
    if (byte < 0x80) return to;
    if (byte >= 0xc0) return at + lengthFrom(byte) > to ? at : to;
  }
  return to;
}

/** The first byte of `bytes[from, to)` that is not UTF-8, or -1. */
function wrongByte(bytes: Uint8Array, from: number, to: number): number {
  if (isUtf8(bytes.subarray(from, to))) return -1;
  for (let at = from; at < to;) {
    const length = lengthFrom(bytes[at] as number);
    if (length > 1 && !isUtf8(bytes.subarray(at, Math.min(to, at + length)))) return at;
    at += length;
  }
  return -1;
}

/** How many bytes a character has that begins with `byte`. */
function lengthFrom(byte: number): number {
  return byte < 0x80 ? 1 : byte < 0xe0 ? 2 : byte < 0xf0 ? 3 : 4;
}
