/** When replicas were offline, and when they may have restarted. Times are in ns since the test started. */

import { addTo, firstWhere } from '../../src/core/arrays.ts';
import { isConnectionChange } from '../../src/history/data-types.ts';
import { baseName, nodesHit, type RecordedFault } from '../../src/history/nemesis-record.ts';
import type { Pair } from '../../src/history/pairs.ts';

export interface Period {
  readonly fromNs: number;
  readonly toNs: number;
}

/** Of periods in the order of their starts, the last that starts before `timeNs`. */
export function lastBefore(periods: readonly Period[], timeNs: number): Period | undefined {
  return periods[firstWhere(0, periods.length, (i) => (periods[i] as Period).fromNs >= timeNs) - 1];
}

/** Joins the periods that overlap. */
export function merged(periods: readonly Period[]): readonly Period[] {
  const all: { fromNs: number; toNs: number }[] = [];
  for (const { fromNs, toNs } of periods.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const last = all.at(-1);
    if (last !== undefined && fromNs <= last.toNs) last.toNs = Math.max(last.toNs, toNs);
    else all.push({ fromNs, toNs });
  }
  return all;
}

/** Any other fault, such as one of the user's, may restart a node. */
const keepsMemory: ReadonlySet<string> = new Set(['partition', 'packet', 'pause', 'clock', 'client', 'quiet']);

export class ReplicaPeriods {
  readonly #faults: readonly RecordedFault[];
  readonly #restarts = new Map<string, readonly Period[]>();
  readonly #offline = new Map<string, { readonly fromNs: number; toNs: number }[]>();

  /** `calls` are in invocation order. */
  constructor(calls: Iterable<Pair>, faults: readonly RecordedFault[]) {
    this.#faults = faults.filter(({ kind }) => !keepsMemory.has(baseName(kind)));
    /** Until when an earlier `goOnline` can take effect. One of unknown outcome can do so at any time. */
    const returnsUntil = new Map<string, number>();
    for (const { invocation, completion } of calls) {
      const { f, node, time } = invocation;
      if (node === undefined || !isConnectionChange(f) || completion?.type === 'fail') continue;
      const endNs = completion?.type === 'ok' ? completion.time : Infinity;
      const pendingNs = returnsUntil.get(node) ?? -Infinity;
      const last = this.#offline.get(node)?.at(-1);
      if (f === 'goOnline') {
        if (last !== undefined) last.toNs = Math.min(last.toNs, time);
        returnsUntil.set(node, Math.max(pendingNs, endNs));
      } else if (endNs < Infinity && pendingNs < time && last?.toNs !== Infinity)
        addTo(this.#offline, node, { fromNs: endNs, toNs: Infinity });
    }
  }

  mayHaveRestarted(node: string, { fromNs, toNs }: Period): boolean {
    let periods = this.#restarts.get(node);
    if (periods === undefined) {
      const own = this.#faults.filter((fault) => nodesHit(fault).length === 0 || nodesHit(fault).includes(node));
      periods = merged(own.map((fault) => ({ fromNs: fault.fromNs, toNs: fault.overNs })));
      this.#restarts.set(node, periods);
    }
    return (lastBefore(periods, toNs + 1)?.toNs ?? -Infinity) >= fromNs;
  }

  /** Whether the node was offline for certain, throughout this period. */
  wasOffline(node: string, { fromNs, toNs }: Period): boolean {
    const period = lastBefore(this.#offline.get(node) ?? [], fromNs);
    return period !== undefined && toNs < period.toNs && !this.mayHaveRestarted(node, { fromNs: period.fromNs, toNs });
  }
}
