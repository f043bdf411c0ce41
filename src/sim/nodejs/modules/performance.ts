/** `node:perf_hooks`: Node's own code, evaluated for each process that imports it. */

import realHooks from 'node:perf_hooks';
import type { Process } from '../../os/process.ts';
import { basicsOf, natives, type Exports } from './natives/index.ts';
import { performanceBinding } from './natives/performance.ts';

type Histogram = realHooks.RecordableHistogram;
const { createSlidingWindowHistogram: realWindow, importHistogram: realImport } = realHooks as unknown as {
  readonly createSlidingWindowHistogram: (options: WindowOptions) => SlidingWindow;
  readonly importHistogram: (data: Uint8Array) => Histogram;
};

/** Makes `recordDelta` use the simulated clock. */
function withDeltas(histogram: Histogram): Histogram {
  let lastMs = NaN;
  return Object.assign(histogram, {
    recordDelta() {
      const nowMs = performance.now();
      // A histogram rejects zero.
      if (nowMs > lastMs) histogram.record(Math.max(1, Math.round((nowMs - lastMs) * 1e6)));
      lastMs = nowMs;
    },
  });
}

const createHistogram = (options?: realHooks.CreateHistogramOptions): Histogram =>
  withDeltas(realHooks.createHistogram(options));
const importHistogram = (data: Uint8Array): Histogram => withDeltas(realImport(data));

interface WindowOptions extends realHooks.CreateHistogramOptions {
  readonly chunks: number;
  /** In ms. Without it, a chunk ends after a number of records. */
  readonly chunkDuration?: number;
}
interface SlidingWindow {
  record(value: number | bigint): void;
  reset(): void;
  snapshot(): realHooks.Histogram;
}

function createSlidingWindowHistogram(options: WindowOptions): SlidingWindow {
  const window = realWindow(options);
  const { chunks, chunkDuration } = options;
  if (chunkDuration === undefined) return window;
  const byNumber = new Map<number, Histogram>();
  let beganMs = performance.now();
  /** Drops the chunks that have left the window, and returns the number of the current one. */
  const advance = (): number => {
    const current = Math.floor((performance.now() - beganMs) / chunkDuration);
    for (const number of byNumber.keys()) if (number <= current - chunks) byNumber.delete(number);
    return current;
  };
  return Object.assign(window, {
    record: (value: number | bigint) =>
      byNumber.getOrInsertComputed(advance(), () => createHistogram(options)).record(value),
    reset() {
      byNumber.clear();
      beganMs = performance.now();
    },
    snapshot() {
      advance();
      const all = createHistogram(options);
      for (const chunk of byNumber.values()) all.add(chunk);
      return all;
    },
  });
}

/**
 * Handling an event takes no simulated time, so every sample would equal the resolution, and one stands for all. Without
 * any, the mean is NaN, which load shedders take for a blocked event loop.
 */
function delays({ resolution = 10 } = {}): object {
  const histogram = createHistogram();
  const reset = histogram.reset.bind(histogram);
  let isEnabled = false;
  const sample = (): void => {
    if (isEnabled) histogram.record(resolution * 1e6);
  };
  const setEnabled = (wanted: boolean): boolean => {
    if (wanted === isEnabled) return false;
    isEnabled = wanted;
    sample();
    return true;
  };
  return Object.assign(histogram, {
    enable: () => setEnabled(true),
    disable: () => setEnabled(false),
    reset() {
      reset();
      sample();
    },
  });
}

const hooksOf = natives('perf_hooks', (process) => ({
  own: ['perf_hooks'],
  modules: {
    'internal/histogram': () => ({ createHistogram, createSlidingWindowHistogram, importHistogram }),
    'internal/perf/event_loop_delay': () => delays,
  },
  bindings: { performance: () => performanceBinding(process) },
}));
export const perfHooks = (process: Process): Exports => hooksOf(process)('perf_hooks');

const classes = ['', 'Entry', 'Mark', 'Measure', 'Observer', 'ObserverEntryList', 'ResourceTiming'];

/** The globals that come from `perf_hooks`. */
export const performanceGlobals = {
  ...Object.fromEntries(
    classes.map((name) => [`Performance${name}`, (process: Process) => perfHooks(process)[`Performance${name}`]]),
  ),
  performance: (process: Process) => basicsOf(process)('internal/perf/performance')['performance'],
};
