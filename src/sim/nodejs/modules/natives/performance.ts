/** The binding below Node's `performance`, backed by the simulated host's clock. */

import { constants as ofEntries } from 'node:perf_hooks';
import type { Process } from '../../../os/process.ts';

/** Entry types that are never reported: they come from native code, or from parts of Node that all processes share. */
const unreported = ['gc', 'http', 'http2', 'net', 'quic'];
const types = [...unreported, 'dns'];
const moments = ['TIME_ORIGIN', 'TIME_ORIGIN_TIMESTAMP', 'ENVIRONMENT', 'NODE_START', 'V8_START', 'BOOTSTRAP_COMPLETE'];

const numbered = (prefix: string, names: readonly string[]): object =>
  Object.fromEntries(names.map((name, i) => [`NODE_PERFORMANCE_${prefix}_${name.toUpperCase()}`, i]));
const constants = {
  ...ofEntries,
  ...numbered('ENTRY_TYPE', types),
  ...numbered('MILESTONE', [...moments, 'LOOP_START', 'LOOP_EXIT']),
};

const nothing = (): undefined => undefined;

export function performanceBinding(process: Process): object {
  const sinceUs = (): number => process.clocks().monotonicUs() - process.startedUs;
  let lastMs = -1;
  const set = (counts: number[], place: string, count: number): boolean => {
    const type = unreported[Number(place)];
    if (type !== undefined) process.announce(`a PerformanceObserver of ${type}`, 'it gets no entries');
    return Reflect.set(counts, place, count);
  };
  return {
    // Strictly increasing: no simulated time passes between two statements, but programs order events by this clock and
    // divide by durations.
    now: () => (lastMs = Math.max(sinceUs() / 1000, lastMs + 1e-6)),
    // Report the event loop as not started, so that its utilization is 0.
    milestones: [0, process.host.wallUs() - sinceUs(), 0, 0, 0, 0, -1, -1],
    observerCounts: new Proxy(Array<number>(types.length).fill(0), { set }),
    constants,
    loopIdleTime: () => 0,
    uvMetricsInfo: nothing,
    uvMetricsBuffer: [0, 0, 0],
    uvMetricsBigIntBuffer: [0n, 0n, 0n],
    setupObservers: nothing,
    updateGarbageCollectionTracking: nothing,
  };
}
