/** Runs searches in slices, within time and memory limits. Each search is a generator that yields often. */

import { setImmediate as pause } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';

/** The time between two pauses, in which Ctrl-C is handled. */
const workMs = 50;
/** Stop at this share of the heap limit, before the process runs out of memory. */
const heapShare = 0.8;

export type StopReason = 'time' | 'memory' | 'interrupt';

export class Work {
  readonly #signal: AbortSignal;
  readonly #began = cpuMs();

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  /** The CPU time of this thread so far, which does not depend on the machine's load. */
  spentMs(): number {
    return cpuMs() - this.#began;
  }

  /**
   * Runs `search` until it ends or `isOver` returns true, and then returns null. Otherwise returns why it was stopped.
   */
  async run<T>(search: Iterable<T>, untilMs: number, isOver: (step: T) => boolean): Promise<StopReason | null> {
    let pausedAt = performance.now();
    for (const step of search) {
      if (isOver(step)) return null;
      if (performance.now() - pausedAt < workMs) continue;
      if (this.spentMs() > untilMs) return 'time';
      const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
      if (used > heapShare * limit) return 'memory';
      await pause();
      if (this.#signal.aborted) return 'interrupt';
      pausedAt = performance.now();
    }
    return null;
  }
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}
