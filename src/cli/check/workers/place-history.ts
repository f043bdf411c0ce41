/** Checks a history against the consistency models. A long check runs in a worker thread, so that the main thread can handle signals. */

import type { SpectrumModel } from '../../../../checkers/spectrum/lattice.ts';
import {
  checkSpectrum,
  promising,
  type SpectrumOptions,
  type SpectrumVerdict,
} from '../../../../checkers/spectrum/spectrum.ts';
import { RunError } from '../../../core/errors.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { modulePath } from '../../../core/package.ts';
import type { HistoryColumns } from '../../../history/columns.ts';
import { wholeHistoryOf } from '../../../history/history-of.ts';
import type { History } from '../../../history/operation.ts';
import type { ColumnsRead } from '../../../history/read-columns.ts';
import { initialModel, type ModelChoice } from '../model-choice.ts';
import { sharedColumns } from './assignment.ts';

export interface PlaceOptions extends Pick<
  SpectrumOptions,
  'init' | 'only' | 'explains' | 'allowed' | 'assumptions' | 'timeBudgetMs' | 'memoryBudgetBytes'
> {
  /** The data type for linearizability. Default: inferred from the history. */
  readonly model?: ModelChoice;
  /** The model that must hold. Null: only report which models hold. */
  readonly atLeast: SpectrumModel | null;
}

/** What the worker is given. */
export interface PlaceAssignment extends Pick<ColumnsRead, 'columns' | 'bytes'> {
  readonly options: PlaceOptions;
}

/** In larger histories, the responses of nodes are compared only on request, because that takes much memory. */
const nodesBytesMax = 200_000_000;

const workerFile = modulePath(import.meta.url, './place-worker');

/** Starting a worker takes longer than most checks of a history of this size. */
const smallBytes = 1_000_000;
/** About what starting a worker takes. Ctrl-C may have to wait this long. */
const headStartMs = 500;

/**
 * Runs `placeHistory` so that the signal can stop it, and rejects with the signal's reason. This thread tries a small history
 * first. If that takes too long, a worker begins again.
 */
export async function placeInterruptibly(
  assignment: PlaceAssignment,
  signal?: AbortSignal,
  now: () => number = () => performance.now(),
): Promise<SpectrumVerdict> {
  // A user's `step` may never return.
  const isTriedHere = assignment.bytes <= smallBytes && !('module' in (assignment.options.model ?? {}));
  const quick = isTriedHere ? await placeBefore(assignment, now() + headStartMs, now) : null;
  return quick ?? placeInWorker(assignment, signal);
}

/** Null once the deadline has passed. A smaller budget would not do: the checkers would divide it, and might decide or explain less. */
async function placeBefore(
  assignment: PlaceAssignment,
  deadline: number,
  now: () => number,
): Promise<SpectrumVerdict | null> {
  const tooLong = new Error('the head start is over');
  const limitedNow = (): number => {
    const time = now();
    if (time > deadline) throw tooLong;
    return time;
  };
  try {
    return await placeHistory({ ...assignment, now: limitedNow });
  } catch (thrown) {
    if (thrown === tooLong) return null;
    throw thrown;
  }
}

async function placeInWorker(assignment: PlaceAssignment, signal?: AbortSignal): Promise<SpectrumVerdict> {
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  const workerData = { ...assignment, columns: sharedColumns(assignment.columns) };
  const worker = new Worker(workerFile, { workerData });
  const { promise, resolve, reject } = Promise.withResolvers<SpectrumVerdict>();
  const onAbort = (): void => reject(signal?.reason as Error);
  signal?.addEventListener('abort', onAbort, { once: true });
  worker.on('message', resolve).on('error', reject);
  worker.on('exit', (code) => reject(new RunError(`the thread that checked the history ended early (${code})`)));
  try {
    return await promise;
  } finally {
    signal?.removeEventListener('abort', onAbort);
    await worker.terminate();
  }
}

/** Runs the consistency checkers on this thread. */
export async function placeHistory({
  columns,
  bytes,
  options,
  now,
}: PlaceAssignment & Pick<SpectrumOptions, 'now'>): Promise<SpectrumVerdict> {
  const { model, atLeast, ...asked } = options;
  const history = asked.only === undefined && bytes > nodesBytesMax ? undefined : historyWithNodes(columns);
  const more = omitUndefined({
    model: model && (await initialModel({ ...omitUndefined({ init: asked.init }), ...model }, columns)),
    history,
    now,
  });
  return promising(checkSpectrum(columns, { ...asked, ...more, also: atLeast }), atLeast);
}

/** Undefined if the history does not record which node responded. */
function historyWithNodes(columns: HistoryColumns): History | undefined {
  const { nodes = [] } = columns.run ?? {};
  return nodes.length === 0 ? undefined : wholeHistoryOf(columns).history;
}
