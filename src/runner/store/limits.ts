/** Says when a run has to end so that its check and its report still fit into memory and onto the disk. */

import { statfsSync, statSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { availableMemory } from '../../core/available-memory.ts';
import { collectGarbage } from '../../core/collect-garbage.ts';
import { MiB } from '../../core/real-memory.ts';
import { runFile } from '../../store/layout.ts';
import type { Cutoff } from '../../store/plan.ts';
import type { RunSize } from '../execute/run-events.ts';

/** Sizes are in bytes. */
export interface Gauges {
  /** Real time. */
  readonly nowMs: () => number;
  /** `used` includes garbage. */
  readonly heap: () => { readonly used: number; readonly limit: number };
  readonly collectGarbage: () => void;
  readonly freeMemory: () => number;
  readonly disk: () => { readonly free: number; readonly history: number };
}

/** V8's limit includes up to this much for young objects, which lasting data can't use. */
const youngBytes = 192 * MiB;

/** The bound of a trace. */
const traceBytes = 200e6;

/** `tracesLater`: the trace is written after the verdict, from the inputs that the nodes have recorded. */
export const gaugesOf = (directory: string, tracesLater: boolean): Gauges => ({
  nowMs: () => performance.now(),
  heap() {
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    return { used, limit: Math.max(limit / 4, limit - youngBytes) };
  },
  collectGarbage,
  freeMemory: availableMemory,
  disk() {
    try {
      const history = statSync(runFile(directory, 'history')).size;
      const { bavail, bsize, blocks } = statfsSync(directory);
      // Some network and virtual file systems report no size.
      return { free: blocks === 0 ? Infinity : bavail * bsize - (tracesLater ? traceBytes : 0), history };
    } catch {
      // The recording reports a directory that can't be written.
      return { free: Infinity, history: 0 };
    }
  },
});

/** Estimates of what the checkers and the report take, for each call and for each byte of the history's file. */
const costs = {
  compact: { heap: { call: 100, byte: 0.3 }, memory: { call: 200, byte: 0.6 } },
  objects: { heap: { call: 600, byte: 3 }, memory: { call: 900, byte: 4.5 } },
} as const;
/** What a report takes however short its run is. */
const reportBytes = { heap: 64 * MiB, memory: 192 * MiB, disk: 48 * MiB } as const;
/** `listed.json` repeats the invocations. */
const listedShare = 0.5;
/** A list of more transactions would exceed the size of a schedule that `replay` reads. */
export const listedCallsMax = 500_000;
/** Beyond the first share of the heap, garbage is collected. The run goes on only below the second, so collections stay rare. */
const heapShares = { collects: 0.9, ends: 0.75 } as const;
/** A run below both has little to lose, and is not what fills the machine. */
const shortRun = { calls: 10_000, ms: 60_000 } as const;
const lookEveryMs = 200;

/** Returns a function that names the resource which is running out, or null. */
export function limitWatch(gauges: Gauges): (size: RunSize) => Cutoff['resource'] | null {
  let lookedMs = -Infinity;
  return ({ calls, nowMs, needsObjects }) => {
    if ((calls < shortRun.calls && nowMs < shortRun.ms) || gauges.nowMs() < lookedMs + lookEveryMs) return null;
    lookedMs = gauges.nowMs();
    const disk = gauges.disk();
    const needed = (resource: 'heap' | 'memory'): number => {
      const { call, byte } = costs[needsObjects ? 'objects' : 'compact'][resource];
      return reportBytes[resource] + call * calls + byte * disk.history;
    };
    const heapShare = (): number => {
      const { used, limit } = gauges.heap();
      return (used + needed('heap')) / limit;
    };
    const listedBytes = listedShare * disk.history * Math.min(1, listedCallsMax / calls);
    if (disk.free < reportBytes.disk + listedBytes) return 'disk';
    if (gauges.freeMemory() < needed('memory')) return 'memory';
    if (heapShare() < heapShares.collects) return null;
    gauges.collectGarbage();
    return heapShare() < heapShares.ends ? null : 'heap';
  };
}
