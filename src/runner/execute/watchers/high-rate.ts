/** Runs on real clusters whose rate is so high that the speed of Clew's own code matters. */

import { optimizeEarly } from '../../../core/optimize-early.ts';
import { rateVerdict, type HarnessLoad } from '../../check/rate-limit.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { Run } from '../run.ts';

/** Operations a second. */
const highRate = 1000;

/** Lets V8 optimize early, and measures how busy Clew is. */
export function highRateWatch({ cluster, plan: { course }, history, end, time }: Run): Watcher | null {
  if (cluster.kind === 'sim' || course.kind !== 'drawn' || course.nemesis === 'trials') return null;
  if (course.rate > 0 && course.rate < highRate) return null;
  const idleTimes = async (): Promise<HarnessLoad['idleMs']> => ({
    control: performance.eventLoopUtilization().idle,
    clients: (await cluster.clients?.idleMs?.()) ?? null,
  });
  let atStart: ReturnType<typeof idleTimes> | undefined;
  return {
    start() {
      optimizeEarly();
      atStart = idleTimes();
    },
    async stop() {
      if (atStart === undefined) return;
      const [from, to] = await Promise.all([atStart, idleTimes()]);
      const clients = from.clients === null || to.clients === null ? null : to.clients - from.clients;
      end.rate = rateVerdict({
        requestedRate: course.rate,
        operations: history.callCount,
        elapsedMs: time.nowMs(),
        idleMs: { control: to.control - from.control, clients },
      });
    },
  };
}
