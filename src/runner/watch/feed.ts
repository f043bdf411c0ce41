/** Passes the events of a run to its watchers, in their order. */

import { isPolled } from '../../../checkers/crashes.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunSetup } from './run-setup.ts';
import type { Watcher, StopMoment } from './watcher.ts';

export const pollEveryMs = 500;

export class WatcherFeed {
  readonly #run: RunSetup;
  #watchers: readonly Watcher[] = [];
  /** A long run has millions of events, and most watchers take only one kind. */
  #ofOperations: readonly Watcher[] = [];
  #ofNodeEvents: readonly Watcher[] = [];
  /** The events of the cluster's start. They have to wait, since the time 0 of the test is not known yet. */
  #waiting: NodeEvent[] | null = [];
  #hasStarted = false;

  constructor(run: RunSetup) {
    this.#run = run;
  }

  /** Whether the nodes became ready, and the test began. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /** Call it once, before the cluster starts. */
  connect(rows: readonly (Watcher | null)[]): void {
    this.#watchers = rows.filter((row) => row !== null);
    this.#ofOperations = this.#watchers.filter((watcher) => 'onOperation' in watcher);
    this.#ofNodeEvents = this.#watchers.filter((watcher) => 'onNodeEvent' in watcher);
    this.#run.cluster.onEvent((event) => this.onNodeEvent(event));
  }

  /** Call it when the clock of the run has started. */
  start(): void {
    const { cluster, time } = this.#run;
    this.#hasStarted = true;
    this.passWaitingEvents();
    cluster.onStatus?.((node, status) => {
      const atMs = cluster.clock.now() - time.startMs();
      for (const watcher of this.#watchers) watcher.onStatus?.(node, status, atMs);
    });
    for (const watcher of this.#watchers) watcher.start?.();
  }

  passWaitingEvents(): void {
    const events = this.#waiting ?? [];
    this.#waiting = null;
    for (const event of events) this.onNodeEvent(event);
  }

  /** Returns a function that ends the polls. */
  startPolling(): () => void {
    const { after, aside = after } = this.#run.cluster.clock;
    const polled = this.#watchers.filter((watcher) => 'poll' in watcher);
    let cancel = (): void => undefined;
    const poll = (): void => {
      for (const watcher of polled) watcher.poll?.();
      cancel = aside(pollEveryMs, poll);
    };
    if (polled.length > 0) poll();
    return () => cancel();
  }

  onOperation(operation: Operation): void {
    for (const watcher of this.#ofOperations) watcher.onOperation?.(operation);
  }

  onNodeEvent(event: NodeEvent): void {
    if (this.#waiting !== null) {
      this.#waiting.push(event);
      return;
    }
    if (this.#isIgnored(event)) return;
    const atMs = event.at - this.#run.time.startMs();
    for (const watcher of this.#ofNodeEvents) watcher.onNodeEvent?.(event, atMs);
  }

  /** Stops the watchers that last until this moment. */
  async stop(moment: StopMoment): Promise<void> {
    for (const watcher of this.#watchers) {
      if ((watcher.stopsAt ?? 'last-operation') === moment) await watcher.stop?.();
    }
  }

  /** `--without invariants` also turns off the assertions inside servers, which report them anyway. */
  #isIgnored(event: NodeEvent): boolean {
    const { plan, supports } = this.#run;
    return (
      event.kind === 'violation' &&
      supports.runPrograms &&
      plan.without?.includes('invariants') === true &&
      !isPolled(event)
    );
  }
}
