/** Ends the faults and the load of a run ahead of its plan. Unlike after an interrupt, healing and the final reads follow. */

import type { Cutoff } from '../../store/plan.ts';

/** Clients may wait a minute for the system to recover, and must not use up what is left meanwhile. */
const callsPerMs = 0.5;

export class CutoffState {
  #record: Cutoff | null = null;
  #calls = 0;

  /** Null while the run follows its plan. */
  get record(): Cutoff | null {
    return this.#record;
  }

  /** Infinity while the run follows its plan. */
  get atMs(): number {
    return this.#record?.atMs ?? Infinity;
  }

  /** `calls`: how many the clients have made so far. */
  begin(record: Cutoff, calls: number): void {
    this.#record = record;
    this.#calls = calls;
  }

  /** Whether clients have to wait before their next call. */
  throttles(nowMs: number, calls: number): boolean {
    return this.#record !== null && calls - this.#calls > callsPerMs * (nowMs - this.#record.atMs);
  }
}
