/** Reports the progress of a run, and what it is waiting for once its faults should be over. */

import { duration, shorten, visibleLine } from '../../../reports/format/values.ts';
import type { Run } from './run.ts';

const tickMs = 100;
const errorLengthMax = 60;

/** Sends ticks to the run's observer until `work` has ended. They name what the run is waiting for. */
export async function withTicks<Result>(
  run: Run,
  awaited: string | typeof pendingWork,
  work: () => Promise<Result>,
): Promise<Result> {
  const { cluster, hooks, watchers, time } = run;
  if (hooks.observer === undefined) return work();
  const waitingFor = (): string | undefined => {
    const work = typeof awaited === 'string' ? awaited : awaited(run);
    const node = run.end.awaited ?? (work === undefined ? null : startingNode(run));
    return node === null ? work : describeAwaited(run, node);
  };
  const { after, aside = after } = cluster.clock;
  let cancel = (): void => undefined;
  const tick = (): void => {
    watchers.progressLine.tick((cluster.clock.now() - time.startMs()) / 1000, waitingFor(), watchers.live?.first());
    cancel = aside(tickMs, tick);
  };
  // Most waits are over at once, and are not worth showing.
  if (waitingFor() === undefined) tick();
  else cancel = aside(tickMs, tick);
  try {
    return await work();
  } finally {
    cancel();
  }
}

type AwaitedNode = NonNullable<Run['end']['awaited']>;

/** A restarted node that holds up healing or recovery: it has not responded in any way. */
function startingNode({ cluster, watchers }: Run): AwaitedNode | null {
  const { restarts, table } = watchers.service;
  for (const [node, sinceMs] of restarts.silentSinceMs) {
    const untilMs = sinceMs + restarts.limitMs();
    const hasServed = table.nodes.get(node)?.hasServedSince(sinceMs) === true;
    const state = cluster.starts?.stateOf(node);
    if (state?.is === 'starting' && state.lastError !== null && !hasServed) return { node, untilMs };
  }
  return null;
}

function describeAwaited({ cluster, time }: Run, { node, untilMs }: AwaitedNode): string {
  const state = cluster.starts?.stateOf(node);
  const error =
    state?.is === 'starting' && state.lastError !== null
      ? ` (${shorten(visibleLine(state.lastError), errorLengthMax)})`
      : '';
  const deadline = time.nowMs() <= untilMs ? 'until' : 'which was due at';
  return `${node} to become ready${error}, ${deadline} ${duration(untilMs * 1e6)}`;
}

/** What keeps the clients and the nemesis from ending. Undefined while the run is on schedule. */
export function pendingWork({ kind, end, history, time, watchers }: Run): string | undefined {
  if (end.comparedAtMs !== null) return 'the final restart';
  if (end.finalPhaseIndex !== null) return 'the final reads';
  if (kind.name !== 'test' || time.nowMs() <= kind.healAtMs) return undefined;
  const last = history.nemesis.at(-1);
  if (last?.f !== 'heal')
    return watchers.activeFaults.any() ? 'the last faults' : 'the system to be ready for the next fault';
  if (last.type === 'invoke') return 'all nodes to respond';
  return time.nowMs() > 1000 * kind.timeLimitS ? 'the system to recover' : undefined;
}
