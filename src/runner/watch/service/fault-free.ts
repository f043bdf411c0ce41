/** Says what a cluster without faults owes, and from when on. A node that is starting owes nothing. */

import type { Definition } from '../../../definitions/definition.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { Timeouts } from '../../plan/timeouts.ts';
import type { RestartWatch } from './restart-watch.ts';
import type { ServiceRequirement, ServiceTable } from './table.ts';
import type { Timeline } from './timeline.ts';

/** What a cluster without faults owes. */
export interface FaultFreePeriod extends ServiceRequirement {
  /** When the faults ended. TCP's backoff lies between this and `fromMs`. */
  readonly sinceMs: number;
  /** The servers that are up and have clients. */
  readonly tried: readonly NodeId[];
  /** False if an earlier fault may explain an outage. Then only an operation that stops matters, and is no violation. */
  readonly isStrict: boolean;
  /** False while the whole cluster has yet to recover, and the definition does not say how long that may take. */
  readonly isDue: boolean;
  /** The limit without the grace of a default. An outage beyond it gets a warning, or ends the wait for a node that may be a standby. */
  readonly expectedMs: number;
}

export interface Observations {
  readonly system: Pick<Definition, 'recoversWithinS' | 'startsWithinS'>;
  readonly timeouts: Timeouts;
  /** The servers with clients. */
  readonly servers: readonly NodeId[];
  readonly timeline: Timeline;
  readonly table: ServiceTable;
  readonly restarts: RestartWatch;
}

/** When each restarted node was started that has neither reported a status nor served a call. */
const unservingSinceMs = ({ restarts, table }: Observations): readonly number[] =>
  [...restarts.silentSinceMs].flatMap(([node, atMs]) => (table.nodes.get(node)?.hasServedSince(atMs) ? [] : atMs));

/**
 * When the last of these nodes had started, or at the latest has to. Without a status, a node that refuses calls counts as
 * starting only within a declared time.
 */
export function startedAtMs(seen: Observations, nodes = seen.timeline.nodes): number {
  const { system, restarts } = seen;
  return Math.max(restarts.statusAtMs(nodes), system.startsWithinS === undefined ? 0 : restarts.servedAtMs(nodes));
}

/** `sinceMs` is when the faults ended. With `isDamaged`, an earlier fault or crash may explain an outage. */
export function faultFreeSince(seen: Observations, sinceMs: number, isDamaged: boolean): FaultFreePeriod {
  const { system, timeouts, servers, timeline, table, restarts } = seen;
  // A node that serves some calls may still be starting, but only the definition can ask for time for that.
  const isSlow = system.startsWithinS !== undefined;
  const startsMs = isSlow ? [...restarts.silentSinceMs.values()] : unservingSinceMs(seen);
  const limitMs = timeouts.grace.unserved * timeouts.unservedMs;
  // By default, the limit of a silent node ends together with its time to start.
  const silentUntilMs = Math.max(...startsMs) + restarts.limitMs() - (isSlow ? 0 : limitMs);
  const ready = servers.filter((node) => !restarts.silentSinceMs.has(node));
  return {
    sinceMs,
    fromMs: Math.max(sinceMs + timeline.backoffMs(sinceMs), silentUntilMs, restarts.statusAtMs(ready)),
    limitMs,
    expectedMs: timeouts.unservedMs,
    tried: servers.filter((node) => !timeline.isOut(node)),
    isDue:
      system.recoversWithinS !== undefined ||
      (isSlow && startsMs.length > 0) ||
      table.phase.name !== 'old' ||
      table.all.hasServedSince(sinceMs),
    isStrict: !isDamaged,
  };
}
