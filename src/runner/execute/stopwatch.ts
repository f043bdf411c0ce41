/** The clock of a run's history. */

import type { Clock } from '../../cluster/clock.ts';
import type { RunTime } from '../watch/run-setup.ts';

export interface Stopwatch extends RunTime {
  /** Returns the time on the cluster's clock. */
  start(): number;
  /** Only the first call has an effect. `atMs` is on the cluster's clock. */
  stop(atMs?: number): void;
}

export function stopwatch(clock: Clock): Stopwatch {
  let startMs: number | null = null;
  let endMs: number | null = null;
  return {
    start: () => (startMs = clock.now()),
    stop: (atMs = clock.now()) => void (endMs ??= atMs),
    startMs: () => startMs ?? 0,
    nowMs: () => (startMs === null ? 0 : (endMs ?? clock.now()) - startMs),
  };
}
