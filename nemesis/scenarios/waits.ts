/** Waits for a cluster to respond to a fault, with timeouts that are learned from its earlier responses. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { ClusterView } from './view.ts';

const pollMs = 10;
/** The assumed duration of a failover until one has been seen. */
const initialFailoverMs = 1000;
const shortestFailoverMs = 300;
/** Clients that try no update for this long, and for the time of this many calls, are not waited for. */
const idle = { ms: 2000, calls: 20 } as const;
/** A wait for recovery lasts this much longer than an outage may, so that the outage can be judged. */
export const overrunMs = 500;

export interface WaitOptions {
  readonly view: ClusterView;
  readonly nowMs: () => number;
  /** Resolves to false if the run has ended. It may resolve early, once `isDone` holds. */
  readonly pause: (ms: number, isDone?: () => boolean) => Promise<boolean>;
  /** The system may have a leader that no node reports. Otherwise faults are short until an outage has shown its timeouts. */
  readonly mayHideLeader: boolean;
  /** How long the system may take to serve again. */
  readonly recoveryMs: number;
  /** How much longer it may take now, because TCP has backed off. */
  readonly backoffMs: () => number;
  /** On a starved machine the timeouts of calls last this many times as long. A fault must not pass while its clients hang. */
  readonly slowdownSince?: (fromMs: number) => number;
  /** The mean time between two calls of a steady load. */
  readonly callEveryMs?: number;
  /** Whether an outage can't be judged yet after that time, since a node is starting, or the limit is only a default. */
  readonly needsTime?: () => boolean;
}

export class Waits {
  /** All waits end at this time. */
  deadlineMs = Infinity;
  readonly #options: WaitOptions;
  readonly #failoversMs: number[] = [];
  /** How many failovers in a row have not come. */
  #missedFailovers = 0;
  /** The longest wait for a failover that did not come. */
  #longestMissMs = 0;
  #isStopped = false;

  constructor(options: WaitOptions) {
    this.#options = options;
  }

  isOver(): boolean {
    return this.#isStopped || this.#options.nowMs() >= this.deadlineMs;
  }

  /** The median time that the system has needed to replace a leader. */
  failoverMs(): number {
    const { view, mayHideLeader } = this.#options;
    const mayFailOver = view.hasLeaders || mayHideLeader;
    const recent = this.#failoversMs.slice(-15).sort((a, b) => a - b);
    // Leaders that take turns succeed each other without any timeout.
    return Math.max(shortestFailoverMs, recent[recent.length >> 1] ?? (mayFailOver ? initialFailoverMs : 0));
  }

  /** Whether no failover has been seen, and none was given this much time. */
  mayFailOverAfter(ms: number): boolean {
    return !this.#options.view.hasFailedOver && this.#failoversMs.length === 0 && this.#longestMissMs < ms;
  }

  /** A little longer than the system may take to recover. */
  beyondRecoveryMs(): number {
    return this.#options.recoveryMs + this.#options.backoffMs() + overrunMs;
  }

  /** Long enough for any node to notice that it has lost its peers. */
  electionMs(): number {
    return 3 * this.failoverMs();
  }

  async sleep(ms: number, isDone?: () => boolean): Promise<void> {
    if (this.isOver()) return;
    const { pause, nowMs } = this.#options;
    if (!(await pause(Math.ceil(Math.min(ms, this.deadlineMs - nowMs())), isDone))) this.#isStopped = true;
  }

  /** Returns whether the condition came true in time. */
  async until(condition: () => boolean, timeoutMs = this.#timeoutMs()): Promise<boolean> {
    const { nowMs } = this.#options;
    const fromMs = nowMs();
    while (!condition()) {
      if (this.isOver() || this.#hasLasted(timeoutMs, fromMs)) return false;
      await this.sleep(pollMs, condition);
    }
    return true;
  }

  /** Waits for `count` updates to succeed, one of them invoked from now on and acknowledged by an available node. */
  updates(count = 1, timeoutMs = this.#timeoutMs()): Promise<boolean> {
    const { view, nowMs, callEveryMs = 0 } = this.#options;
    const idleMs = Math.max(idle.ms, idle.calls * callEveryMs);
    const sinceMs = nowMs();
    const wanted = view.updates + count;
    const isDone = () => view.updates >= wanted && view.isServing(sinceMs);
    return this.until(() => isDone() || view.isIdle(nowMs() - idleMs), timeoutMs);
  }

  /** Waits for an update to succeed, a little longer than the system may take to recover. */
  async recovery(): Promise<boolean> {
    const { view, nowMs, needsTime } = this.#options;
    const sinceMs = nowMs();
    if (await this.updates(1, this.beyondRecoveryMs())) return true;
    if (this.isOver() || needsTime?.() !== true) return false;
    // A deadline that ended this wait would leave a real outage without a verdict.
    const { deadlineMs } = this;
    this.deadlineMs = Infinity;
    await this.until(() => view.isServing(sinceMs) || !needsTime(), Infinity);
    this.deadlineMs = deadlineMs;
    return view.isServing(sinceMs);
  }

  /**
   * Waits until another node has taken over from `victims`, and returns it. Where nodes report no roles, waits for the
   * end of the outage that clients see, and returns null.
   */
  async failover(victims: readonly NodeId[], timeoutMs?: number): Promise<NodeId | null> {
    const { view, nowMs } = this.#options;
    if (!view.hasLeaders) return this.#outage();
    const sinceMs = nowMs();
    const successor = view.watchSuccessor(victims);
    if (await this.until(() => successor() !== undefined, timeoutMs)) {
      this.#failoversMs.push(nowMs() - sinceMs);
      this.#missedFailovers = 0;
    } else {
      this.#missedFailovers++;
      this.#longestMissMs = Math.max(this.#longestMissMs, nowMs() - sinceMs);
    }
    return successor() ?? null;
  }

  /**
   * Learns from a failover for which a directed load waits. That load tries one node after the other, so a status may show
   * the successor earlier. Resolves to `served`.
   */
  async measureFailover(victims: readonly NodeId[], served: Promise<boolean>): Promise<boolean> {
    const { view, nowMs } = this.#options;
    const sinceMs = nowMs();
    const successor = view.watchSuccessor(victims);
    let hasEnded = false;
    const [isServed, tookMs] = await Promise.all([
      served.finally(() => (hasEnded = true)),
      this.until(() => hasEnded || successor() !== undefined, Infinity).then(() => nowMs() - sinceMs),
    ]);
    // Without an outage, no timeout has fired.
    if (isServed && tookMs > shortestFailoverMs / 2) this.#failoversMs.push(tookMs);
    return isServed;
  }

  #hasLasted(ms: number, fromMs: number): boolean {
    const { nowMs, slowdownSince } = this.#options;
    return nowMs() >= fromMs + ms && nowMs() >= fromMs + ms * (slowdownSince?.(fromMs) ?? 1);
  }

  async #outage(): Promise<null> {
    const { nowMs } = this.#options;
    const sinceMs = nowMs();
    const hasEnded = await this.updates();
    const tookMs = nowMs() - sinceMs;
    if (hasEnded && tookMs > this.failoverMs() / 2) this.#failoversMs.push(tookMs);
    // Without an outage the system's timeout may be yet to come, so faults of several lengths take turns.
    else await this.sleep(this.failoverMs() * 2 ** (this.#missedFailovers++ % 3) - tookMs);
    return null;
  }

  /** The first failover may take the whole time for recovery. After one that never came, the next gets less. */
  #timeoutMs(): number {
    const { recoveryMs } = this.#options;
    const hasLearned = this.#failoversMs.length > 0;
    const learnedMs = Math.max(2000, 4 * (hasLearned ? this.failoverMs() : initialFailoverMs));
    const fullMs = hasLearned ? Math.min(recoveryMs, learnedMs) : recoveryMs;
    return Math.max(learnedMs / 2, fullMs / 3 ** this.#missedFailovers);
  }
}
