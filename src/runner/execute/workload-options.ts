/** What a run tells its workload's generators. */

import { shareOf } from '../../../nemesis/selection/shares.ts';
import { beginsHealing } from '../../history/nemesis-record.ts';
import { loadOptionsOf, type DrawnSchedule } from '../../store/plan.ts';
import type { WorkloadOptions } from '../../workloads/workload.ts';
import { traitorsOf } from '../plan/planned-faults.ts';
import { settingsFor } from '../resolve/requirements.ts';
import type { Run } from './run.ts';

export function optionsOf(
  { plan, underTest: { system, workload }, cluster, supports, requirements, history, watchers, timeouts }: Run,
  mix: DrawnSchedule['mix'],
): WorkloadOptions {
  const { isConvergence, isWeakerModel, settling } = requirements;
  const { seed, concurrency, nodes } = plan;
  const hostile = shareOf(Object.keys(traitorsOf(plan)), nodes, system.budget?.power?.(nodes.length));
  // Final reads that follow the last update at once may be stale, and can't show that it was lost.
  const isLess = isWeakerModel && (supports.runPrograms || workload.operatesOn === 'transactions');
  const promised = { isConvergence, isLess, ...settling };
  const tests = cluster.tests && {
    tests: cluster.tests.commands,
    isHealed: () => history.nemesis.some(beginsHealing),
  };
  const failover = { isServer: supports.runPrograms, recoversWithinS: system.recoversWithinS ?? 0 };
  const onWait = (tookS: number, defaultS: number): void => {
    const times = { tookMs: 1000 * tookS, defaultMs: 1000 * defaultS };
    watchers.service.slow.add({ field: 'settlesWithinS', what: 'The final reads had to wait', ...times });
  };
  return {
    seed,
    concurrency,
    nodes,
    mix,
    hostile,
    settings: settingsFor(system, plan.settings),
    valueOffset: loadOptionsOf(plan)?.valueOffset,
    methods: cluster.clients?.methods,
    ...promised,
    ...failover,
    ...(timeouts.grace.settling > 1 && { settlingGrace: { factor: timeouts.grace.settling, onWait } }),
    ...tests,
  };
}
