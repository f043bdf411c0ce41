/** Replays a simulated run, and calls back at one moment of it. It stores nothing. */

import type { Cluster } from '../../cluster/cluster.ts';
import { UsageError } from '../../core/errors.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunPlan } from '../../store/plan.ts';
import { executePlan } from '../execute/execute-plan.ts';
import type { Outcome } from '../execute/outcome.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import { clusterOf } from '../build/create-cluster.ts';

export type Moment =
  /** On the clock of the history, which begins when all nodes are ready. */
  | { readonly kind: 'time'; readonly ms: number }
  /** When the history gets the invocation or completion with this index. */
  | { readonly kind: 'operation'; readonly index: number }
  | { readonly kind: 'end' };

export interface StoppedRun {
  readonly cluster: Cluster;
  /** All operations so far. */
  readonly history: readonly Operation[];
  /** The clock of the history. */
  readonly nowMs: () => number;
}

export interface ReplayStop {
  readonly moment: Moment;
  /** Called between two events. The simulation goes on when it returns, but does not end before its promise. */
  readonly visit: (run: StoppedRun) => Promise<void> | void;
}

/** `12.4s`, exact to the microsecond. */
export const formatMoment = (ms: number): string => `${Number((ms / 1000).toFixed(6))}s`;

/** Rejects with a UsageError if the run has no such moment, with the error of `visit`, and with the reason of `signal`. */
export async function replayWithStop(
  plan: RunPlan,
  underTest: SystemUnderTest,
  { moment, visit }: ReplayStop,
  signal: AbortSignal,
): Promise<Outcome> {
  const cluster = await clusterOf(plan, underTest, { runId: 'debug', directory: null });
  const { clock } = cluster;
  const history: Operation[] = [];
  const failure = Promise.withResolvers<never>();
  let startMs = 0;
  let visited: Promise<void> | undefined;
  const nowMs = (): number => clock.now() - startMs;
  const stop = (): void => {
    visited ??= (async () => visit({ cluster, history, nowMs }))().catch(failure.reject);
  };
  // The hash leaves out such events.
  const stopAfter = (ms: number): void => void clock.aside?.(ms, stop);

  const finish = async (): Promise<void> => {
    if (moment.kind === 'time' && moment.ms > nowMs() + 1e-6)
      throw new UsageError(`the run ends at ${formatMoment(nowMs())}: name an earlier moment, or --at end`);
    if (moment.kind === 'operation' && moment.index >= history.length)
      throw new UsageError(
        `the run has no operation ${moment.index}: its history has ${history.length}, which count from 0`,
      );
    stop();
    await visited;
  };
  const drive = cluster.drive.bind(cluster);
  cluster.drive = (work) => {
    const untilEnd = async () => {
      const result = await work();
      await finish();
      return result;
    };
    return drive(() => Promise.race([failure.promise, untilEnd()]));
  };

  const abort = (): void => failure.reject(signal.reason);
  signal.throwIfAborted();
  signal.addEventListener('abort', abort);
  try {
    return await executePlan(plan, underTest, cluster, {
      races: 'skip',
      onStart() {
        startMs = clock.now();
        if (moment.kind === 'time') stopAfter(moment.ms);
      },
      onOperation(operation) {
        history.push(operation);
        if (moment.kind === 'operation' && operation.index === moment.index) stopAfter(0);
      },
    });
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
