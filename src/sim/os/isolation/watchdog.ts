/**
 * Detects infinite loops in simulated programs. Such a loop blocks the whole thread: no timer fires, and Ctrl-C is not
 * handled. So a second thread watches a turn counter, and warns when a turn does not end.
 */

import { getHeapStatistics } from 'node:v8';
import { isMainThread, Worker } from 'node:worker_threads';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { modulePath } from '../../../core/package.ts';

export interface Watch {
  /** Incremented at the start and the end of each turn, so it is odd during one. */
  readonly turns: Int32Array;
  /** 1 while a debugger may stop a turn for any length of time. */
  readonly isDebugged: Int32Array;
  readonly limitS: number;
  /** The most that the watched thread's heap can hold. */
  readonly heapBytes: number;
  /** Only the main thread can be inspected for its stack. Campaigns time out their own threads. */
  readonly isMain: boolean;
}

const turns = new Int32Array(new SharedArrayBuffer(4));
const isDebugged = new Int32Array(new SharedArrayBuffer(4));
let isWatching = false;

export const countTurn = (): void => void ((turns[0] as number) += 1);

export const setDebugged = (is: boolean): void => void Atomics.store(isDebugged, 0, Number(is));

export function watchTurns(): void {
  if (isWatching) return;
  isWatching = true;
  // A user in a debugger may pause for any length of time.
  if (process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined) return;
  const limitS = Number(process.env['CLEW_TURN_LIMIT']) || 120;
  const heapBytes = getHeapStatistics().heap_size_limit;
  const workerData: Watch = { turns, isDebugged, limitS, heapBytes, isMain: isMainThread };
  // Without the compile cache, a checkout would load Node's type stripper for this one file.
  const env = omitUndefined({ NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] });
  new Worker(modulePath(import.meta.url, './watchdog-thread'), { workerData, execArgv: [], env })
    // Runs work without the watchdog.
    .on('error', () => undefined)
    .unref();
}
