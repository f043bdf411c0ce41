/** Connects the watches of activities to a simulated run, and collects the pairs that it has had. */

import type { FaultListener } from '../../../../nemesis/activities/fault-events.ts';
import { GroupState } from '../../../../nemesis/activities/group-state.ts';
import { ActivityWatch } from '../../../../nemesis/activities/watch.ts';
import type { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import type { ScenarioPlan } from '../../../../nemesis/scenarios/plan.ts';
import { familyOf } from '../../../definitions/families.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { RunPairs } from '../../../store/pairs.ts';
import type { Features } from '../../resolve/features.ts';
import type { SystemUnderTest } from '../../resolve/extensions.ts';
import type { Watcher } from '../watcher.ts';

interface WatchedRun {
  readonly underTest: SystemUnderTest;
  readonly cluster: Cluster;
  readonly supports: Pick<Features, 'runPrograms' | 'failOver' | 'observeService'>;
  readonly scenarios: Pick<ScenarioPlan, 'triedSites'> | null;
  readonly faults: { readonly listeners: FaultListener[] };
}

export interface PairsWatch extends Watcher {
  /** The first call ends the watch, and has to come while the nodes still run. */
  result(): RunPairs;
}

const distinct = <Name extends string>(names: readonly Name[]): readonly Name[] => [...new Set(names)].sort();

/** Null unless the system is a cluster. Call it before the nodes start. */
export function pairsWatch(
  { underTest, cluster, supports, scenarios, faults }: WatchedRun,
  tiers: readonly ClusterView[],
): PairsWatch | null {
  const groups = tiers.filter(({ nodes }) => nodes.length > 1);
  const [first] = groups;
  if (first === undefined || !supports.failOver) return null;
  const family = familyOf(underTest.system);
  const readings = { ...cluster.faults, listens: (node: string) => cluster.listens?.(node) };
  const watches = groups.map(
    ({ nodes }) => new ActivityWatch(new GroupState(nodes, readings, supports.runPrograms), family),
  );
  let pairs: RunPairs | null = null;
  const each = (action: (watch: ActivityWatch) => void): void => {
    if (pairs === null) for (const watch of watches) action(watch);
  };
  faults.listeners.push((event) => each((watch) => watch.onFault(event)));
  cluster.onEvent((event) => each((watch) => watch.onNodeEvent(event)));
  let stopListening: (() => void) | undefined;
  const self: PairsWatch = {
    start() {
      cluster.onStatus?.((node, status, sentMs = -Infinity) => each((watch) => watch.onStatus(node, status, sentMs)));
      const { sites } = cluster.faults;
      sites?.listen({
        onHeld: (held, site) => each((watch) => site && watch.onHeld(held, site)),
        onReleased: (held) => each((watch) => watch.onReleased(held)),
      });
      // Sites are costly, so only the runs that name them anyway look at each.
      if (scenarios?.triedSites !== undefined)
        stopListening = sites?.listen({ onSite: (node, site) => each((watch) => watch.onSite(node, site)) });
    },
    onOperation(operation) {
      if (operation.f === 'heal' && operation.process === 'nemesis') stopListening?.();
      if (supports.observeService) for (const watch of watches) watch.onOperation(operation, first.isUpdate);
    },
    stop: () => void self.result(),
    result() {
      if (pairs !== null) return pairs;
      const results = watches.map((watch) => watch.result());
      const seen = distinct(results.flatMap(({ proven }) => proven));
      const uncertain = distinct(results.flatMap((one) => one.uncertain)).filter((pair) => !seen.includes(pair));
      const observable = distinct(results.flatMap((one) => one.observable));
      pairs = {
        seen,
        ...(uncertain.length > 0 && { uncertain }),
        observable,
        hasLeaders: watches.some(({ hasLeaders }) => hasLeaders),
      };
      return pairs;
    },
  };
  return self;
}
