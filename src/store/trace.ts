/** Streams `trace.jsonl` while a test runs. */

import { closeSync, fstatSync, ftruncateSync, openSync, writeSync, createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { RunError } from '../core/errors.ts';
import { termProbes, versionProbe } from '../core/roles.ts';
import { isFull } from '../history/writer.ts';
import { storeError, codeOf, runFile } from './layout.ts';
import type { TraceRecord } from './run.ts';
import { fieldsOf } from '../core/json.ts';
import { migrateTraceRecord } from './migrations/trace.ts';
import { traceBound, traceLimits, type TraceGap, type TraceLimits } from './trace-bound.ts';

const bufferCharacters = 64 * 1024;
const flushEveryNs = 1e9;

export interface TraceOptions {
  /** The time of a violation that is known already, because the run is being repeated. */
  readonly violationNs?: number | null;
  readonly limits?: TraceLimits;
}

/**
 * Opens the trace of a run. Records are buffered, and flushed at the latest when one arrives a second (of cluster time)
 * after the last write, so that a crash loses little. Writes are synchronous: a simulated run produces records faster
 * than asynchronous writes could drain them, and memory must not grow. `traceBound` limits the size of the file.
 * If the disk is full, the trace is emptied.
 */
export function openTrace(directory: string, { violationNs = null, limits = traceLimits }: TraceOptions = {}) {
  const path = runFile(directory, 'trace');
  let file: number;
  try {
    file = openSync(path, 'a');
  } catch (thrown) {
    throw storeError('open', path, thrown);
  }
  let buffer = '';
  let flushedAt = Number.NEGATIVE_INFINITY;
  let failure: RunError | null = null;
  let open = true;
  let hasNodeFailed = false;
  let hasViolation = false;

  /**
   * Empties and ends the trace, because on a full disk other files need the space more. Returns whether any space was
   * freed. Never throws.
   */
  const giveWay = (): boolean => {
    if (failure !== null || !open) return false;
    failure = new RunError(
      `removed ${path} to make room: no space left on the device; free some, or choose another place with --store`,
    );
    try {
      const { size } = fstatSync(file);
      ftruncateSync(file);
      return size > 0;
    } catch {
      return false;
    }
  };
  const flush = (): void => {
    if (buffer === '' || failure !== null || !open) return;
    const bytes = Buffer.from(buffer);
    buffer = '';
    try {
      for (let written = 0; written < bytes.length;) written += writeSync(file, bytes, written);
    } catch (thrown) {
      if (isFull(thrown)) giveWay();
      else failure = storeError('write', path, thrown);
    }
  };
  const bound = traceBound(limits, (line) => {
    if (failure !== null) return;
    buffer += line;
    if (buffer.length >= bufferCharacters) flush();
  });
  /** Keeps what led to a violation that a checker has just found. Only the first call has an effect. */
  const onViolation = (): void => {
    if (hasViolation) return;
    hasViolation = true;
    bound.keepLatest();
    flush();
  };
  return {
    /** Complete after `close`. */
    gaps: bound.gaps,
    onViolation,
    /** Never throws: what happens at a node must not depend on the disk of the control node. */
    write(record: TraceRecord): void {
      if (failure !== null || !open) return;
      if (violationNs !== null && record.time >= violationNs) onViolation();
      if (!hasNodeFailed && wentWrong(record)) {
        hasNodeFailed = true;
        bound.keepLatest();
      }
      bound.add(record, groupOf(record));
      if (record.time - flushedAt < flushEveryNs) return;
      flushedAt = record.time;
      flush();
    },
    flush,
    giveWay,
    /** Flushes and closes. Throws the RunError of the first write that failed; nothing was written after that one. */
    close(): void {
      if (!open) return;
      bound.keepLatest();
      flush();
      open = false;
      closeSync(file);
      if (failure !== null) throw failure;
    },
  };
}

function isOneOf(...kinds: readonly string[]): (record: TraceRecord) => boolean {
  const known = new Set(kinds);
  return ({ kind }) => known.has(kind);
}

/** A node's own records, as opposed to network, timer and disk events, which make up most of a trace. */
export const isNodeRecord = isOneOf('probe', 'start', 'exit', 'crash', 'violation', 'log');
/** Messages between nodes, and between nodes and clients. Only a full trace has them. */
export const isNetworkRecord = isOneOf('send', 'deliver', 'drop', 'request', 'reply', 'refuse', 'gauge');
/** A report of a command's dependencies. */
export const isDecision = ({ kind, name }: TraceRecord): boolean => kind === 'gauge' && name === 'comes-after';
/** A node's account of a decision, from `env.explain`. */
export const isExplanation = ({ kind, name }: TraceRecord): boolean => kind === 'gauge' && name === 'explanation';
/** What a node's disk lost when the node went down. The name says what, as in `loses all 57 unsynced bytes of log`. */
export const isDiskLoss = ({ kind, detail, origin }: TraceRecord): boolean =>
  kind === 'file' && origin === undefined && fieldsOf(detail)['verb'] === 'loses';
/** Something that a restarted node has read from its disk. */
export const isRecovery = isOneOf('recovery');
/** One of the last changes to its files that a restarting node has made. */
export const isLastChange = isOneOf('last-change');
/** A crash or an invariant violation. */
export const wentWrong = isOneOf('crash', 'violation');
/** A report of what a command added or removed. */
export const isOfThings = isOneOf('things');
/** A node's description of a step for a transaction, a saga or an object. */
export const isNarrated = isOneOf('narrated');
/** A report of a node's state at one location. */
export const isHeld = isOneOf('held');

const lasting = [isNodeRecord, isOfThings, isNarrated, isDiskLoss, isLastChange, isRecovery];
/** The records that matter however old they are. */
export const isLasting = (record: TraceRecord): boolean => lasting.some((is) => is(record));

const roleProbes: ReadonlySet<string> = new Set(['role', ...termProbes, 'members', 'version', versionProbe]);

function groupOf(record: TraceRecord): TraceGap['group'] {
  const { kind, name } = record;
  if (isNetworkRecord(record)) return isDecision(record) ? 'probes' : 'messages';
  if (kind === 'log') return 'logs';
  if (kind === 'probe' ? roleProbes.has(name) : isNodeRecord(record)) return 'roles';
  return isLasting(record) ? 'probes' : 'messages';
}

function parse(line: string): TraceRecord | null {
  try {
    const record = JSON.parse(line) as Partial<TraceRecord> | null;
    const whole =
      typeof record?.time === 'number' &&
      typeof record.node === 'string' &&
      typeof record.kind === 'string' &&
      typeof record.name === 'string';
    return whole ? migrateTraceRecord(record as TraceRecord) : null;
  } catch {
    return null;
  }
}

/** The records that `keep` accepts, in the order of the file; none when there is no file. Throws a RunError otherwise. */
export async function readTrace(path: string, keep: (record: TraceRecord) => boolean) {
  const records: TraceRecord[] = [];
  /** Lines that are not valid records. A run that was cut off leaves one at the end. */
  let unreadable = 0;
  try {
    for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Number.POSITIVE_INFINITY })) {
      const record = parse(line);
      if (record === null) unreadable += line === '' ? 0 : 1;
      else if (keep(record)) records.push(record);
    }
  } catch (thrown) {
    if (codeOf(thrown) !== 'ENOENT') throw storeError('read', path, thrown);
  }
  return { records, unreadable };
}
