/**
 * Checks a history on several threads. Its parts (usually keys) are independent: each worker takes some, balanced by
 * size, and reads them from shared columns. The verdict is the same as with one thread.
 */

import type { Worker } from 'node:worker_threads';
import {
  checkDefaults,
  checkParts,
  overdueReport,
  type PartsReport,
  type Violation,
} from '../../../../checkers/linearizability/check-parts.ts';
import { conclusion, objected } from '../../../../checkers/linearizability/conclusion.ts';
import { partsIn, splitIntoParts, type PartTable } from '../../../../checkers/linearizability/part.ts';
import type { Progress } from '../../../../checkers/linearizability/turns.ts';
import type { LinearizableVerdict } from '../../../../checkers/linearizability/verdict.ts';
import { messageOf, RunError, UsageError } from '../../../core/errors.ts';
import { overdueMs, timerMsMax, withTimeout } from '../with-timeout.ts';
import { isObject } from '../../../core/json.ts';
import { modulePath } from '../../../core/package.ts';
import type { HistoryColumns } from '../../../history/columns.ts';
import { asModelError, prepareChoice, type ModelChoice } from '../model-choice.ts';
import { type CheckAssignment, type CheckMessage, type PlainOptions, sharedColumns } from './assignment.ts';

export interface ParallelOptions extends Partial<PlainOptions> {
  /** Maximum number of threads. Default: one per core. */
  readonly jobs?: number;
  /** How long this thread checks alone first: most histories take less time than starting workers does. */
  readonly headStartMs?: number;
  /** How much of the time budget was used before the check. */
  readonly spentMs?: number;
  readonly onProgress?: (progress: Progress) => void;
  /**
   * Stops all workers; the check then rejects with the signal's reason. Given a signal, this thread hands even a single
   * part to a worker after its head start, because work on this thread can't be interrupted.
   */
  readonly signal?: AbortSignal;
}

const defaultHeadStartMs = 150;
/** If a user's model keeps this thread for so much longer, workers begin the check again. */
const overrunMs = 1000;
/**
 * A watchdog starts two threads, which takes as long as checking a small history. With at most this many operations, the
 * steps of a bundled model are short, so its check ends by itself.
 */
const unwatchedMax = 500;

/** What happens to a thread that has not reported long after the deadline, such as one whose model never returns. */
interface Overdue {
  inMs(): number;
  /** Keeps the violations that the thread had found. */
  report(parts: PartTable, violations: readonly Violation[]): PartsReport;
}

/**
 * Checks that `columns` are linearizable, as `checkLinearizable` does. Rejects with a TypeError if the initial value does
 * not fit the model, with the signal's reason, and with a RunError if a worker dies.
 */
export async function checkInParallel(
  given: HistoryColumns,
  choice: ModelChoice,
  options: ParallelOptions = {},
): Promise<LinearizableVerdict> {
  const { jobs: most, headStartMs = defaultHeadStartMs, spentMs = 0, onProgress, signal, ...chosen } = options;
  signal?.throwIfAborted();
  const { now, ...defaults } = checkDefaults;
  const plain: PlainOptions = { ...defaults, ...chosen };
  const deadline = now() + plain.timeBudgetMs - spentMs;
  const { model, columns } = await prepareChoice(choice, given);
  const divided = splitIntoParts(model, columns);
  if (divided.kind === 'objection') return objected(model.name, divided);
  const { parts, table, operations, warning } = divided;
  const conclude = (reports: readonly PartsReport[]): LinearizableVerdict => ({
    ...conclusion(model.name, operations, reports),
    ...(warning !== undefined && { warning }),
  });
  // A single key can't be split, so the number of cores is irrelevant.
  const jobs = most ?? (parts.length > 1 ? process.getBuiltinModule('node:os').availableParallelism() : 1);
  const progressOption = onProgress === undefined ? {} : { onProgress };
  const handsOver = signal !== undefined || Math.min(jobs, parts.length) > 1;
  const handOver = handsOver ? now() + headStartMs : Infinity;
  const violations: Violation[] = [];
  const overdue: Overdue = {
    inMs: () => deadline - plain.timeBudgetMs + overdueMs(plain.timeBudgetMs) - now(),
    report: (ofParts, later) =>
      overdueReport(model, partsIn(columns, ofParts), { ...plain, now }, [...violations, ...later]),
  };
  const onInvalid = (_part: unknown, violation: Violation): void => void violations.push(violation);
  const checkHere = () => checkParts(model, parts, { ...plain, ...progressOption, now, onInvalid }, deadline, handOver);
  const mayBeginAgain = 'module' in choice && handsOver && headStartMs + overrunMs < deadline - now();
  const endsSoon = handsOver || plain.timeBudgetMs <= overrunMs;
  const needsWatchdog = 'module' in choice || !endsSoon || operations > unwatchedMax;
  const first = needsWatchdog
    ? withTimeout(checkHere, mayBeginAgain ? headStartMs + overrunMs : overdue.inMs())
    : checkHere();
  if (first === null && !mayBeginAgain) return conclude([overdue.report(table, [])]);
  const reportsHere = first === null ? [] : [first];
  const rest = first?.left ?? [...table.keys.keys()];
  const isEnough = plain.stopAtFirstFailure && first !== null && first.failures.length > 0;
  if (rest.length === 0 || isEnough) return conclude(reportsHere);

  const workers = Math.min(jobs, rest.length, affordableWorkers(columns, plain.memoryBudgetBytes));
  const inSharedMemory = sharedColumns(given);
  const state = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const assignments = balanced(table, rest, workers).map((mine): CheckAssignment => ({
    model: choice,
    columns: inSharedMemory,
    parts: subTable(table, mine),
    options: { ...plain, memoryBudgetBytes: plain.memoryBudgetBytes / workers },
    deadline: performance.timeOrigin + deadline,
    state,
  }));
  const done = { decided: parts.length - rest.length, operations: table.rows.length - operationsOf(table, rest) };
  const reports = await runAll(assignments, summedProgress(parts.length, done, workers, onProgress), overdue, signal);
  return conclude([...reportsHere, ...reports]);
}

/** Threads can't share strings and objects: each worker has a copy of every key and value, and its garbage. */
const bytesPerCopy = 300;

function affordableWorkers({ keys, values }: HistoryColumns, memoryBudgetBytes: number): number {
  return Math.max(1, Math.floor(memoryBudgetBytes / 2 / (bytesPerCopy * (keys.length + values.length / 4))));
}

const sizeOf = ({ starts }: PartTable, part: number): number => (starts[part + 1] as number) - (starts[part] as number);

const operationsOf = (table: PartTable, parts: readonly number[]): number =>
  parts.reduce((sum, part) => sum + sizeOf(table, part), 0);

/** Gives each part, largest first, to the least loaded worker. The largest load is within 4/3 of the optimum. */
function balanced(table: PartTable, parts: readonly number[], workers: number): readonly (readonly number[])[] {
  const shares = Array.from({ length: workers }, () => ({ parts: [] as number[], operations: 0 }));
  for (const part of parts.toSorted((a, b) => sizeOf(table, b) - sizeOf(table, a))) {
    const least = shares.reduce((a, b) => (b.operations < a.operations ? b : a));
    least.parts.push(part);
    least.operations += sizeOf(table, part);
  }
  return shares.map((share) => share.parts);
}

/** Only these parts, with their rows in shared memory. */
function subTable(table: PartTable, parts: readonly number[]): PartTable {
  const rows = new Int32Array(new SharedArrayBuffer(operationsOf(table, parts) * Int32Array.BYTES_PER_ELEMENT));
  const starts = new Int32Array(parts.length + 1);
  for (const [i, part] of parts.entries()) {
    rows.set(table.rows.subarray(table.starts[part], table.starts[part + 1]), starts[i]);
    starts[i + 1] = (starts[i] as number) + sizeOf(table, part);
  }
  return { keys: parts.map((part) => table.keys[part] ?? null), starts, rows };
}

/** Reports the sum of every worker's latest progress and of what was `done` before they started. */
function summedProgress(
  parts: number,
  done: { readonly decided: number; readonly operations: number },
  workers: number,
  onProgress: ((progress: Progress) => void) | undefined,
): (worker: number, progress: Progress) => void {
  const last: Progress[] = Array.from({ length: workers }, () => ({
    parts: 0,
    decided: 0,
    operations: 0,
    explained: 0,
    bytes: 0,
  }));
  const sum = (field: keyof Progress): number => last.reduce((total, progress) => total + progress[field], 0);
  return (worker, progress) => {
    last[worker] = progress;
    onProgress?.({
      parts,
      decided: done.decided + sum('decided'),
      operations: done.operations + sum('operations'),
      explained: sum('explained'),
      bytes: sum('bytes'),
    });
  };
}

/** Runs all assignments. If a worker dies or the signal aborts, it terminates all workers. */
async function runAll(
  assignments: readonly CheckAssignment[],
  onProgress: (worker: number, progress: Progress) => void,
  overdue: Overdue,
  signal: AbortSignal | undefined,
): Promise<readonly PartsReport[]> {
  // Most checks end before they need a worker, and this module takes long to load.
  const threads = process.getBuiltinModule('node:worker_threads');
  const workers: Worker[] = [];
  try {
    return await Promise.all(
      assignments.map((assignment, i) => {
        const worker = new threads.Worker(workerFile, { workerData: assignment });
        workers.push(worker);
        return reportOf(worker, assignment, (progress) => onProgress(i, progress), overdue, signal);
      }),
    );
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}

const workerFile = modulePath(import.meta.url, './check-worker');

function reportOf(
  worker: Worker,
  { model: choice, parts }: CheckAssignment,
  onProgress: (progress: Progress) => void,
  overdue: Overdue,
  signal: AbortSignal | undefined,
): Promise<PartsReport> {
  const { promise, resolve, reject } = Promise.withResolvers<PartsReport>();
  const onAbort = (): void => reject(signal?.reason as Error);
  signal?.addEventListener('abort', onAbort, { once: true });
  const violations: Violation[] = [];
  const stop = (): void => resolve(overdue.report(parts, violations));
  const timer = setTimeout(stop, Math.min(Math.max(0, overdue.inMs()), timerMsMax));
  worker.on('message', (message: CheckMessage) => {
    if (message.kind === 'report') resolve(message.report);
    else if (message.kind === 'violation') violations.push(message.violation);
    else onProgress(message.progress);
  });
  worker.on('error', (thrown: unknown) => {
    // It ran out of memory while it explained a verdict that stands.
    if (violations.length > 0 && isObject(thrown) && thrown['code'] === 'ERR_WORKER_OUT_OF_MEMORY') stop();
    const error = asModelError(thrown, choice);
    const why = `a worker that checked the history died: ${messageOf(thrown)}`;
    reject(
      error instanceof UsageError
        ? error
        : new RunError(`${why}; a smaller --memory-budget or fewer --jobs may help`, { cause: thrown }),
    );
  });
  worker.on('exit', (code) => reject(new RunError(`a worker that checked the history ended early (${code})`)));
  return promise.finally(() => {
    clearTimeout(timer);
    signal?.removeEventListener('abort', onAbort);
  });
}
