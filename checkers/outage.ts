/**
 * What an outage is, for `availability`, a campaign's liveness phase and `majority-progress`: a time in which clients
 * keep trying and get no success. It counts from the healing, or from the first attempt after the latest success.
 */

import type { Operation } from '../src/history/operation.ts';

/** Times are ms since the test started. */
export interface OutageRule {
  /** When the system was healed, plus any time that it is given beyond `limitMs`. */
  readonly fromMs: number;
  /** An outage of this length is too long. */
  readonly limitMs: number;
  /** Attempts in this first part of an outage prove nothing, since they fail in an ordinary failover too. Default: half of the limit. */
  readonly failoverMs?: number;
}

/** An operation that has been in flight for less than this may still succeed. */
export const pendingMarginMs = (limitMs: number): number => Math.min(2600, limitMs / 3);

export class OutageWatch {
  readonly #rule: OutageRule;
  /** Null from a success until the next attempt: idle clients see no outage. */
  #startMs: number | null;
  #attempts: Operation[] = [];
  readonly #inFlight = new Map<Operation['process'], Operation>();

  constructor(rule: OutageRule) {
    this.#rule = rule;
    this.#startMs = rule.fromMs;
  }

  /** The invocations of the current outage. */
  get attempts(): readonly Operation[] {
    return this.#attempts;
  }

  onAttempt(invocation: Operation): void {
    if (invocation.time / 1e6 < this.#rule.fromMs) return;
    this.#startMs ??= invocation.time / 1e6;
    this.#attempts.push(invocation);
    this.#inFlight.set(invocation.process, invocation);
  }

  onFailure({ process }: Operation): void {
    this.#inFlight.delete(process);
  }

  onSuccess(atMs: number): void {
    if (atMs < this.#rule.fromMs) return;
    this.#startMs = null;
    this.#attempts = [];
    this.#inFlight.clear();
  }

  lengthMs(nowMs: number): number {
    return Math.max(0, nowMs - (this.#startMs ?? nowMs));
  }

  /**
   * The attempts that prove an outage beyond the limit; empty if there is none. Clients must have tried each of `nodes`,
   * since the only one that serves may have got no request.
   */
  evidence(nowMs: number, nodes: readonly string[] = []): readonly Operation[] {
    const { limitMs, failoverMs = limitMs / 2 } = this.#rule;
    const startMs = this.#startMs;
    // A sum of fractional times may be a rounding error short of the limit.
    if (startMs === null || nowMs - startMs < limitMs - 1e-6) return [];
    const failed = this.#attempts.filter(
      (one) => this.#inFlight.get(one.process) !== one || one.time / 1e6 <= nowMs - pendingMarginMs(limitMs),
    );
    if (!nodes.every((node) => failed.some((one) => one.node === node))) return [];
    return failed.filter(({ time }) => time / 1e6 >= startMs + failoverMs);
  }
}
