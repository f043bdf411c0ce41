/** Cuts a run short when memory or disk is running out, or where the run that it replays was cut short. */

import { takesCompact } from '../../../../checkers/verdict.ts';
import { describeCutoff } from '../../check/cutoff.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { Run } from '../run.ts';
import { drawnPart } from '../../../store/plan.ts';

export function cutoffWatch(run: Run): Watcher | null {
  const { plan, kind, underTest, cluster, hooks, cutoff, faults, history, time, emit } = run;
  const recorded = drawnPart(plan).cutoff;
  // The replay of a simulated run comes as close to the limit as the run did, and must not end a moment sooner.
  const shortage = recorded !== undefined && cluster.kind === 'sim' ? undefined : hooks.shortage;
  // Other runs are short, and their liveness phase has a fixed time.
  const mayBeLong = kind.name === 'test' || kind.name === 'trials';
  if (!mayBeLong || (recorded ?? shortage) === undefined) return null;
  const needsObjects = underTest.workload.picture !== undefined || !run.requirements.checkers.every(takesCompact);
  return {
    poll() {
      if (cutoff.record !== null || faults.healMs.length > 0) return;
      const nowMs = time.nowMs();
      const calls = history.callCount;
      const isDue = recorded !== undefined && nowMs >= recorded.atMs;
      const resource = isDue ? recorded.resource : (shortage?.({ nowMs, calls, needsObjects }) ?? null);
      if (resource === null) return;
      const record = { atMs: nowMs, resource };
      cutoff.begin(record, calls);
      run.clients.wake();
      emit({ kind: 'message', level: 'warning', text: describeCutoff(record) });
    },
  };
}
