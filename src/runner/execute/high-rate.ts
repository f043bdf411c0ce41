/** Runs on real clusters whose rate is so high that the speed of Clew's own code matters. */

import { optimizeEarly } from '../../core/optimize-early.ts';
import { rateVerdict } from '../check/rate-limit.ts';
import type { Run } from './run.ts';

/** Operations a second. */
const highRate = 1000;

/**
 * Lets V8 optimize early, and measures how busy Clew is until the returned function is called. Returns null for other
 * runs.
 */
export function beginHighRate({ cluster, plan: { course }, notes, time }: Run): (() => Promise<void>) | null {
  if (cluster.kind === 'sim' || course.kind !== 'drawn' || course.trials !== undefined) return null;
  if (course.rate > 0 && course.rate < highRate) return null;
  optimizeEarly();
  const idleTimes = async () => ({
    control: performance.eventLoopUtilization().idle,
    clients: (await cluster.clients?.idleMs?.()) ?? null,
  });
  const atStart = idleTimes();
  return async () => {
    const [from, to] = await Promise.all([atStart, idleTimes()]);
    const clients = from.clients === null || to.clients === null ? null : to.clients - from.clients;
    notes.end.rate = rateVerdict({
      requestedRate: course.rate,
      operations: notes.log.history.callCount,
      elapsedMs: time.nowMs(),
      idleMs: { control: to.control - from.control, clients },
    });
  };
}
