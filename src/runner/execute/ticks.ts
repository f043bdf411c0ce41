/** Reports the progress of a run, and what it is waiting for once its faults should be over. */

import { recoveryMs } from '../resolve/recovery-time.ts';
import type { Run } from './run.ts';

const tickMs = 100;

/** Sends ticks to the run's observer until `work` has ended. */
export async function withTicks<Result>(
  { cluster: { clock }, hooks, notes, time }: Run,
  waitingFor: () => string | undefined,
  work: () => Promise<Result>,
): Promise<Result> {
  if (hooks.observer === undefined) return work();
  const { after, aside = after } = clock;
  let cancel = (): void => undefined;
  const tick = (): void => {
    notes.watched.tick((clock.now() - time.startMs()) / 1000, waitingFor(), notes.live?.first());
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

/** What keeps the clients and the nemesis from ending. Undefined while the run is on schedule. */
export function pendingWork({ plan: { course }, notes, time }: Run): string | undefined {
  if (notes.end.comparedAtMs !== null) return 'the final restart';
  if (notes.end.finalPhaseIndex !== null) return 'the final reads';
  const timeLimitS = course.kind === 'drawn' ? course.timeLimitS : undefined;
  if (timeLimitS === undefined || time.nowMs() <= 1000 * timeLimitS - recoveryMs(timeLimitS)) return undefined;
  const last = notes.log.history.nemesis.at(-1);
  if (last?.f !== 'heal') return 'the last faults';
  if (last.type === 'invoke') return 'all nodes to respond';
  return time.nowMs() > 1000 * timeLimitS ? 'the system to recover' : undefined;
}
