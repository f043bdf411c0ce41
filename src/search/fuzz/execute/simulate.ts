/** Executes a plan in the simulator, in this process, without writing any files. */

import type { ClusterState } from '../../../definitions/protocol.ts';
import type { FunctionCoverage, SiteListener } from '../../../cluster/sites.ts';
import type { OnStep } from '../../../sim/engine/timeline.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { executePlan } from '../../../runner/execute/execute-plan.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import type { RunHooks } from '../../../runner/execute/run-events.ts';
import { exactCluster, simulatorOf } from '../../../runner/build/create-cluster.ts';
import type { RunPlan } from '../../../store/plan.ts';

export interface SimulateOptions extends RunHooks {
  /** `full` also reports every message, timer and sync. */
  readonly trace?: 'state' | 'full';
  /** Redraws all random choices from `atMs` on, using `salt`. */
  readonly anew?: { readonly atMs: number; readonly salt: number };
  /** Receives a live view of the nodes, before they start. */
  readonly onNodes?: (nodes: ClusterState) => void;
  readonly onSite?: SiteListener['onSite'];
  readonly functions?: FunctionCoverage | undefined;
  /** Called in an event of its own, after a hold has stopped a program at a site. */
  readonly afterHold?: () => void;
  /** Called after each event and its immediate consequences. */
  readonly onStep?: OnStep;
  /** Receives a function that gives the hash of the run so far, before the nodes start. */
  readonly onHash?: (hash: () => string) => void;
}

export async function simulate(
  plan: RunPlan,
  underTest: SystemUnderTest,
  { trace = 'state', anew, onNodes, onStep, onHash, onSite, afterHold, functions, ...hooks }: SimulateOptions = {},
) {
  const simulator = simulatorOf(plan, trace);
  const own = { runId: 'fuzz', directory: null, simulator, ...omitUndefined({ onStep }) };
  const cluster = await exactCluster(plan, underTest, own);
  if (cluster.state !== undefined) onNodes?.(cluster.state);
  if (functions !== undefined) cluster.measureFunctions?.(functions);
  onHash?.(() => cluster.hash());
  const onStart = (): void => {
    if (onSite !== undefined) cluster.faults.sites?.listen({ onSite });
    if (afterHold !== undefined) cluster.faults.sites?.listen({ onHeld: () => void cluster.clock.after(0, afterHold) });
    if (anew !== undefined) cluster.clock.after(anew.atMs, () => cluster.rng.reseed(anew.salt));
  };
  const outcome = await executePlan(plan, underTest, cluster, { ...hooks, onStart });
  return { ...outcome, hash: outcome.hash ?? cluster.hash(), events: cluster.events() };
}
