/** Passes the events of a run on to the caller's hooks and to the workload. */

import { beginsHealing } from '../../../history/nemesis-record.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { Run } from '../run.ts';

export function hookCaller({ hooks, watchers: { service }, time }: Run): Watcher {
  const hasStalled = (): boolean => service.hasStalled() || (service.progress?.failure(time.nowMs()) ?? null) !== null;
  return {
    start: () => hooks.onStart?.(),
    onOperation(operation) {
      hooks.onOperation?.(operation);
      if (operation.process === 'nemesis' && hooks.onStall !== undefined && hasStalled()) hooks.onStall(time.nowMs());
    },
    onNodeEvent: (event, atMs) => hooks.onEvent?.(event, atMs),
  };
}

export function healingWatch({ plan, underTest: { workload }, cluster }: Run): Watcher | null {
  if (workload.onHealing === undefined) return null;
  return {
    onOperation(operation) {
      if (beginsHealing(operation)) workload.onHealing?.(cluster, plan.seed);
    },
  };
}
