/** Follows the runs in progress, since one run of a large service takes minutes. */

import type { Suspect } from '../../../store/campaign.ts';
import type { OnProgress } from '../campaign-api.ts';
import type { Pool } from './pool.ts';

export interface FollowedPool extends Pool {
  /** That of the oldest run. */
  activity(): string | undefined;
  /** One for each class, from the runs that have not ended with a result. */
  pendingSuspects(): readonly Suspect[];
}

/** The same workers. Each class of suspects is reported once, unless it is accepted. */
export function withActivities(
  workers: Pool,
  isAccepted: (failure: string) => boolean,
  onProgress: OnProgress,
): FollowedPool {
  const pending = new Map<object, readonly Suspect[]>();
  const suspected = new Set<string>();
  const activities = new Map<object, string>();
  return {
    ...workers,
    activity: () => activities.values().next().value,
    pendingSuspects: () => [...new Map([...pending.values()].flat().map((one) => [one.failure, one])).values()],
    assign: (assignment, onReport) =>
      workers
        .assign(assignment, (report) => {
          onReport?.(report);
          if (report.kind === 'ran') pending.delete(assignment);
          if (report.kind !== 'activity') return;
          const { seed, text, suspect } = report;
          activities.set(assignment, `seed ${seed}: ${text}`);
          if (suspect === undefined || isAccepted(suspect.failure)) return;
          pending.set(assignment, [...(pending.get(assignment) ?? []), { seed, ...suspect }]);
          if (suspected.has(suspect.failure)) return;
          suspected.add(suspect.failure);
          onProgress({ kind: 'suspect', seed, ...suspect });
        })
        .finally(() => activities.delete(assignment)),
  };
}
