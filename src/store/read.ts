/** Reads a run directory, including that of a run that was cut off. */

import { open, realpath, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { fieldsOf, type Fields } from '../core/json.ts';
import { RunError, UsageError } from '../core/errors.ts';
import type { History } from '../history/operation.ts';
import { CompactHistory, compactOf, type AnyHistory } from '../history/compact-history.ts';
import { readCompactHistory } from '../history/read-compact.ts';
import { readHistoryFile, type ReadHistoryOptions } from '../history/reader.ts';
import { followLatest } from './latest.ts';
import { cannot, hasPlainFile, nodeLogFile, readIfThere, runFile, storeError } from './layout.ts';
import type { ExplanationRecord } from './explanation.ts';
import type { ResultsRecord, runFiles, TestRecord, TraceRecord, ViolationsRecord } from './run.ts';
import { stacksFrom, type StacksRecord } from './stacks.ts';
import {
  isDecision,
  isExplanation,
  isHeld,
  isLasting,
  readTrace,
  isNetworkRecord,
  isNodeRecord,
  wentWrong,
} from './trace.ts';
import { describeGaps, gapKind } from './trace-bound.ts';
import { valuePathFrom, type ValuePath } from './value-path.ts';
import { migrateTest, migrateHistory, type StoredTest } from './migrations/run.ts';
import { unknownVersion } from './migrations/version.ts';
import { migrateVerdicts } from './migrations/results.ts';

/** Everything that a report is made of. */
export interface RunData {
  /** As given, with links resolved. */
  readonly directory: string;
  readonly test: TestRecord;
  readonly history: History;
  /**
   * The nodes' own records (probes, logs, starts, crashes) in file order. Messages, timers and syncs are omitted unless
   * requested.
   */
  readonly trace: readonly TraceRecord[];
  /** The nodes' reports of command dependencies; absent if there are none. */
  readonly decisions?: readonly TraceRecord[];
  /** The trace including messages, for a run with a full trace and at most `messagesMax` messages; otherwise absent. */
  readonly course?: readonly TraceRecord[];
  /** For a passing run with more messages than that: the end of its trace. */
  readonly ending?: readonly TraceRecord[];
  /** Null when the run ended before there was a verdict. */
  readonly results: ResultsRecord | null;
  /** The result of `clew explain`, if it was run. */
  readonly explanation: ExplanationRecord | null;
  /** Absent unless the run got stuck. */
  readonly stacks?: StacksRecord;
  /** Absent unless servers have returned wrong data. */
  readonly valuePath?: ValuePath;
  readonly logs: readonly NodeLog[];
  /** What is missing or cut off in the directory, one sentence each. */
  readonly notes: readonly string[];
}

type RunWith<Form> = Omit<RunData, 'history'> & { readonly history: Form };
export type CompactRun = RunWith<CompactHistory>;

/** The end of one node's log. */
export interface NodeLog {
  readonly node: string;
  /** Relative to the run directory. */
  readonly path: string;
  readonly tail: readonly string[];
}

export interface ReadOptions<Form = History> {
  /** Which trace records to keep. By default, the nodes' own records. */
  readonly keepTrace?: (record: TraceRecord) => boolean;
  /** Until when messages may explain a wrong response, in ns since the test started; null if there was none. */
  readonly wrongAt?: (run: Pick<RunWith<Form>, 'history' | 'results'>) => number | null;
  /** Whether later messages may explain something, too. They are kept while there is room. */
  readonly goesOn?: (run: Pick<RunWith<Form>, 'history' | 'results'>) => boolean;
}

/** A report draws every message, so beyond this number only the last ones before the violation are kept. */
export const messagesMax = 20_000;

/**
 * Wraps the filter `keep`, and also collects the records that a report's diagrams need. If there are too many, it keeps
 * the last messages before `untilNs` or before a node's violation, or else the end of the run.
 */
function recordKeeper(keep: (record: TraceRecord) => boolean, untilNs: number | null, goesOn: boolean) {
  let endNs = untilNs ?? Infinity;
  let messages = 0;
  let isCut = false;
  let isOver = false;
  let kept: TraceRecord[] = [];
  /**
   * Drops the older half of the messages. The nodes' own records and their latest state are kept, since they still
   * matter.
   */
  const cut = (): void => {
    isCut = true;
    messages = messagesMax / 2;
    let from = kept.length;
    for (let left = messages; left > 0;) if (isNetworkRecord(kept[--from] as TraceRecord)) left--;
    const older = kept.slice(0, from);
    const held = new Map(older.filter(isHeld).map((record) => [JSON.stringify([record.node, record.name]), record]));
    // The first decisions are kept too, since a final read may show what went wrong at the start.
    const last = new Set([...held.values(), ...older.filter(isExplanation).slice(0, messagesMax)]);
    kept = [...older.filter((record) => last.has(record) || isLasting(record)), ...kept.slice(from)];
  };
  return {
    /** A diagram must not join the messages and states on both sides of a gap. */
    onGap({ time }: TraceRecord): void {
      isOver ||= time >= endNs;
      if (isOver) return;
      isCut = true;
      messages = 0;
      kept = [...new Set([...kept.filter(isLasting), ...kept.filter(isExplanation).slice(0, messagesMax)])];
      kept.sort((a, b) => a.time - b.time);
    },
    keep(record: TraceRecord): boolean {
      if (wentWrong(record)) endNs = Math.min(endNs, record.time);
      // Messages that arrive a moment later show the fate of the last ones.
      const isLate = beganAt(record) > endNs + afterNs;
      if (!isOver && (!isLate || (goesOn && messages < messagesMax))) {
        kept.push(record);
        if (isNetworkRecord(record) && ++messages > messagesMax) cut();
      }
      return keep(record);
    },
    messages: () => (messages === 0 ? {} : isCut && endNs === Infinity ? { ending: kept } : { course: kept }),
  };
}

const afterNs = 0.2e9;

/** A tracer sends a span some seconds after the work that it describes. */
const beganAt = ({ kind, time, detail = null }: TraceRecord): number =>
  kind === 'span' ? time - Number(fieldsOf(detail)['agoMs']) * 1e6 : time;

const testFields = ['runId', 'startedAt', 'system', 'workload', 'cluster', 'nodes', 'seed', 'command'] as const;

/** Null where there is no such file. Throws a RunError for one that is damaged, or lacks one of the `required` fields. */
async function readRecord<Kind extends { readonly version: 1 }>(
  directory: string,
  file: keyof typeof runFiles,
  required: readonly (keyof Kind & string)[],
): Promise<Kind | null> {
  const path = runFile(directory, file);
  const text = await readIfThere(directory, path);
  if (text === null) return null;
  let record: unknown;
  try {
    record = JSON.parse(text);
  } catch (thrown) {
    throw storeError('read', path, thrown);
  }
  const refused = (why: string): RunError => new RunError(`cannot read ${path}: ${why}`);
  if (typeof record !== 'object' || record === null) throw refused('expected a JSON object');
  const version = unknownVersion(record);
  if (version !== null) throw refused(`expected version 1, found ${version}`);
  const missing = required.filter((field) => !(field in record));
  if (missing.length > 0) throw refused(`missing ${missing.join(', ')}`);
  return record as Kind;
}

/** The violations that a run had found when it was killed. */
export async function readViolations(directory: string): Promise<ViolationsRecord['checkers']> {
  const record = await readRecord<ViolationsRecord>(directory, 'violations', ['checkers']);
  const entries = Object.entries(record?.checkers ?? {});
  if (entries.every(([, verdict]) => (verdict as typeof verdict | null)?.valid === false))
    return Object.fromEntries(entries);
  throw new RunError(`cannot read ${runFile(directory, 'violations')}: expected only invalid verdicts`);
}

/** What the run itself has written, before any recheck. Null if it ended without a verdict. */
export async function readOriginalResults({
  directory,
  test,
  results: current,
}: CompactRun): Promise<ResultsRecord | null> {
  if (current !== null && current.rechecked === undefined) return current;
  const results = await readRecord<ResultsRecord>(directory, 'original', ['checkers']);
  const original = results && migrateVerdicts(results, test.clew);
  if (original !== null || (current?.rechecked?.original ?? null) === null) return original;
  throw new UsageError(
    `cannot judge the run again without its own results: ${runFile(directory, 'original')} is missing`,
  );
}

function describeRecheck({ original }: Fields): string {
  if (original === null)
    return 'clew check has judged this run from its files. The run itself ended without a verdict.';
  const verdict = original === true ? 'valid' : original === false ? 'invalid' : 'unknown';
  return `clew check has judged this run again. Its own verdict was ${verdict}, and is kept in results.original.json.`;
}

const tailBytes = 16 * 1024;
const tailLines = 40;

async function readTail(path: string): Promise<readonly string[]> {
  const { size } = await stat(path);
  const start = Math.max(0, size - tailBytes);
  await using file = await open(path, 'r');
  const { buffer, bytesRead } = await file.read(Buffer.alloc(tailBytes), 0, tailBytes, start);
  const lines = buffer.toString('utf8', 0, bytesRead).split('\n');
  // The first line is cut off unless the file begins with it.
  return lines
    .slice(start > 0 ? 1 : 0)
    .filter((line) => line !== '')
    .slice(-tailLines);
}

export async function readLogs(directory: string, nodes: readonly string[]): Promise<NodeLog[]> {
  const logs: NodeLog[] = [];
  for (const node of nodes) {
    const path = nodeLogFile(directory, node);
    if (!(await hasPlainFile(directory, path))) continue;
    const tail = await readTail(path).catch(cannot('read', path));
    logs.push({ node, path: relative(directory, path), tail });
  }
  return logs;
}

/**
 * Reads the run in `path`, which may be `store/latest`. A run that was cut off (no results, a truncated last line, or
 * no history) is read as far as it goes, and `notes` says what is missing. Throws a UsageError if this is not a run
 * directory or one of its files is not a regular file, and a RunError if one is corrupt.
 */
export async function readRun(path: string, options: ReadOptions = {}): Promise<RunData> {
  const run = await readFiles<History>(path, options, readHistoryFile, []);
  return { ...run, history: migrateHistory(run.test, run.history) ?? run.history };
}

/** Like `readRun`, but without an object for each operation. If `held` is given, the history's file is not parsed. */
export async function readCompactRun(
  path: string,
  options: ReadOptions<CompactHistory> = {},
  held?: CompactHistory,
): Promise<CompactRun> {
  const run = await readFiles(
    path,
    options,
    held === undefined ? readCompactHistory : () => held,
    new CompactHistory(),
  );
  return { ...run, history: compactOf(migrateHistory(run.test, run.history) ?? run.history) };
}

/** Reads a run without its trace, which may be larger than all other files together. */
export const readCompactRecords = (directory: string) =>
  readRecords(directory, readCompactHistory, new CompactHistory());

async function readRecords<Form extends AnyHistory>(
  path: string,
  readHistory: (file: string, options: ReadHistoryOptions) => Form,
  empty: Form,
): Promise<Pick<RunWith<Form>, 'directory' | 'test' | 'history' | 'results' | 'notes'>> {
  const directory = await realpath(followLatest(path)).catch(() => path);
  const notes: string[] = [];

  const test = await readRecord<StoredTest>(directory, 'test', testFields);
  if (test === null) {
    throw new UsageError(`no run in ${path}: expected ${join(path, 'test.json')}; give the directory of a run`);
  }

  const historyFile = runFile(directory, 'history');
  let history = empty;
  if (await hasPlainFile(directory, historyFile)) {
    history = readHistory(historyFile, { tolerateCut: true, onCut: (note) => notes.push(note) });
  } else {
    notes.push('history.jsonl is missing: the run ended before its first operation.');
  }

  const results = await readRecord<ResultsRecord>(directory, 'results', ['checkers']);
  if (results === null) notes.push('results.json is missing: the run ended before there was a verdict.');
  else if (results.rechecked !== undefined) notes.push(describeRecheck(fieldsOf(results.rechecked)));
  return {
    directory,
    test: migrateTest(test, runFile(directory, 'test')),
    history,
    results: results && migrateVerdicts(results, test.clew),
    notes,
  };
}

async function readFiles<Form extends AnyHistory>(
  path: string,
  options: ReadOptions<Form>,
  readHistory: (file: string, options: ReadHistoryOptions) => Form,
  empty: Form,
): Promise<RunWith<Form>> {
  const { directory, test, history, results, ...records } = await readRecords(path, readHistory, empty);
  const notes = [...records.notes];
  const wrongAt = options.wrongAt?.({ history, results }) ?? null;
  const goesOn = options.goesOn?.({ history, results }) ?? false;
  const keeper = recordKeeper(options.keepTrace ?? isNodeRecord, wrongAt, goesOn);
  const traceFile = runFile(directory, 'trace');
  await hasPlainFile(directory, traceFile);
  const decisions: TraceRecord[] = [];
  const gaps: TraceRecord[] = [];
  const trace = await readTrace(traceFile, (record) => {
    if (record.kind === gapKind) {
      gaps.push(record);
      if (record.name === 'messages') keeper.onGap(record);
      return false;
    }
    if (isDecision(record)) decisions.push(record);
    return keeper.keep(record);
  });
  notes.push(...describeGaps(gaps));
  if (trace.unreadable > 0) notes.push(`trace.jsonl: ${String(trace.unreadable)} unreadable lines left out.`);
  const stacks = await readRecord<{ readonly version: 1 }>(directory, 'stacks', []);
  const valuePath = await readRecord<{ readonly version: 1 }>(directory, 'valuePath', []);

  return {
    directory,
    test,
    history,
    trace: trace.records,
    ...(decisions.length === 0 ? {} : { decisions }),
    ...keeper.messages(),
    results,
    explanation: await readRecord<ExplanationRecord>(directory, 'explanation', ['likelihoods', 'transcript']),
    ...(stacks !== null && { stacks: stacksFrom(stacks) }),
    ...(valuePath !== null && { valuePath: valuePathFrom(valuePath) }),
    logs: await readLogs(directory, test.nodes),
    notes,
  };
}
