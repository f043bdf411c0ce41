/** `node:perf_hooks`: Node's own code, evaluated for each process that imports it. */

import realHooks from 'node:perf_hooks';
import type { Process } from '../../os/process.ts';
import { basicsOf, natives, type Exports } from './natives/index.ts';
import { performanceBinding } from './natives/performance.ts';

function createHistogram(...given: Parameters<typeof realHooks.createHistogram>): realHooks.RecordableHistogram {
  const histogram = realHooks.createHistogram(...given);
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
  modules: { 'internal/histogram': () => ({ createHistogram }), 'internal/perf/event_loop_delay': () => delays },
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
