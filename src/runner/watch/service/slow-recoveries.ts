/** Warns of what took longer than a default of Clew's, and still came in time. Only a declared limit makes slowness a violation. */

import type { Verdict } from '../../../../checkers/verdict.ts';
import { duration } from '../../../history/format.ts';
import type { LimitField } from '../../plan/timeouts.ts';

export interface SlowRecovery {
  readonly field: LimitField;
  /** A clause that "for 12 s" can follow. */
  readonly what: string;
  readonly tookMs: number;
  readonly defaultMs: number;
}

export class SlowRecoveries {
  /** The longest for each field. */
  readonly #longest = new Map<LimitField, SlowRecovery>();

  /** Ignores a time within its default. */
  add(recovery: SlowRecovery): void {
    const { field, tookMs, defaultMs } = recovery;
    if (tookMs > Math.max(defaultMs, this.#longest.get(field)?.tookMs ?? 0)) this.#longest.set(field, recovery);
  }

  /** Null if nothing was slow. */
  verdict(): Verdict | null {
    if (this.#longest.size === 0) return null;
    const warnings = [...this.#longest.values()].map(
      ({ field, what, tookMs, defaultMs }) =>
        `${what} for ${duration(tookMs * 1e6)}, and Clew expects at most ${defaultMs / 1000} s. Set "${field}" to the time that the system promises.`,
    );
    return { valid: true, summary: 'The system recovered, but slowly.', warning: warnings.join(' ') };
  }
}
