/** Decides which rows of the table of loads a run has. */

import { loadRowNames } from '../../../nemesis/scenarios/loads.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import type { Definition } from '../../definitions/definition.ts';
import type { DrawnFields, DrawnSchedule } from '../../store/plan.ts';
import type { Features } from '../resolve/features.ts';
import type { SearchPolicy } from './policy.ts';
import type { ResolvedOptions } from '../resolve/resolve-test.ts';

/** These may be in use by others, who have agreed to the rate and to nothing more. */
const sharedClusters: readonly ClusterKind[] = ['existing', 'kubernetes', 'ssh'];

interface LoadTarget {
  readonly system: Definition;
  readonly supports: Pick<Features, 'varyLoad' | 'checkByKey'>;
  readonly cluster: ClusterKind;
  /** The user has set the rate. */
  readonly hasRate?: boolean;
}

export function loadsFor({ off }: Pick<SearchPolicy, 'off'>, target: LoadTarget): Pick<DrawnFields, 'loads'> {
  const { system, supports, cluster, hasRate = false } = target;
  // A declared share of successes holds for the declared load, and a read that waits would look like a call that hangs.
  const limitsCalls = system.availability !== undefined || system.everyCallReturns === true;
  if (!supports.varyLoad || hasRate || limitsCalls || sharedClusters.includes(cluster)) return {};
  return { loads: loadRowNames.filter((row) => !off.includes(row) && (row !== 'denseBurst' || supports.checkByKey)) };
}

/** A burst needs several updates in flight at one node. */
const threadsForRows = { perNode: 4, least: 8 } as const;

/**
 * How many clients a test adds for its rows. Only scenarios play a burst, and only workloads with `readers` don't mind which
 * clients call.
 */
export function spareThreadsOf({ plan, workload, hasConcurrency }: ResolvedOptions, drawn: DrawnSchedule): number {
  const { length: nodes } = plan.nodes;
  const hasBurst = drawn.nemesis === 'scenarios' && drawn.loads?.includes('denseBurst') === true;
  if (!hasBurst || hasConcurrency || workload.mixes?.includes('readers') !== true) return 0;
  const wanted = nodes * Math.max(threadsForRows.perNode, Math.ceil(threadsForRows.least / nodes));
  return Math.max(0, wanted - plan.concurrency);
}
