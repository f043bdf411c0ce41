/** Measures how much of a run has had skewed wall clocks, and which faults have begun under them. */

import type { FaultPlan } from '../fault.ts';

export class SkewCoverage {
  readonly #nowMs: () => number;
  readonly #kinds = new Set<string>();
  readonly #active = new Set<symbol>();
  #endedMs = 0;
  #sinceMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Call it when a fault has begun, and call the result when that fault ends. */
  onFault(kind: string, { shape }: FaultPlan): () => void {
    if (this.#active.size > 0) this.#kinds.add(kind);
    const fault = Symbol();
    if (kind === 'clock' && shape !== 'timers') {
      if (this.#active.size === 0) this.#sinceMs = this.#nowMs();
      this.#active.add(fault);
    }
    return () => {
      if (this.#active.delete(fault) && this.#active.size === 0) this.#endedMs += this.#nowMs() - this.#sinceMs;
    };
  }

  /** Whether a fault of this kind has begun while a clock was skewed. */
  hasOverlapped(kind: string): boolean {
    return this.#kinds.has(kind);
  }

  /** How much longer clocks have to be skewed to reach `share` of a run that then goes on for `afterwardsMs` with true clocks. */
  missingMs(share: number, afterwardsMs: number): number {
    const nowMs = this.#nowMs();
    const skewedMs = this.#endedMs + (this.#active.size > 0 ? nowMs - this.#sinceMs : 0);
    return Math.max(0, (share * (nowMs + afterwardsMs) - skewedMs) / (1 - share));
  }
}
