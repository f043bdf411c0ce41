/** Starts the cluster of a run, and tells the user what it waits for. */

import { passedInRun } from '../../../checkers/checks.ts';
import { roleOf } from '../../definitions/roles.ts';
import { neededBy } from '../../definitions/server.ts';
import type { Waiting } from '../../cluster/cluster.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { count } from '../../history/format.ts';
import { machinesOf } from '../../store/plan.ts';
import { startFaultCheck } from '../check/fault-checks.ts';
import type { Run } from './run.ts';
import { traitorsOf } from '../plan/planned-faults.ts';

/** The real clock, also while a run has replaced the global one. */
const realNow = performance.now.bind(performance);
/** Minutes of a simulated start may pass in an instant. Its messages matter only once the user has had to wait. */
const simulatedQuietMs = 5000;

/** Resolves when clients and faults may begin. */
export async function startCluster(run: Run, waiting: Waiting = {}): Promise<void> {
  const { plan, underTest, cluster, hooks } = run;
  run.emit({ kind: 'phase', phase: 'start', detail: describeMachines(run) });
  const isSimulated = cluster.kind === 'sim';
  const began = realNow();
  const say = (text: string): void => {
    if (isSimulated && realNow() - began < simulatedQuietMs) return;
    run.say(text);
    hooks.onActivity?.({ text });
  };
  const onFault = (isInjected: boolean): void => {
    const reason = 'its node had not started yet';
    run.faults.effects.set(startFaultCheck, isInjected ? passedInRun : { status: 'not-checked', reason });
  };
  const ofCluster = isSimulated ? omitUndefined({ fault: plan.startFault }) : omitUndefined({ signal: hooks.signal });
  await cluster.start(traitorsOf(plan), { say, onFault, ...ofCluster, ...waiting });
  if (underTest.workload.beforeFaults !== undefined)
    await underTest.workload.beforeFaults(cluster, plan.seed, plan.startSeed ?? plan.seed);
  cluster.endStart?.();
}

/** If the nodes could not start, what they printed still goes to the trace and to `--logs`. */
export function reportFailedStart({ time, feed }: Run): void {
  time.start();
  feed.passWaitingEvents();
}

/** Such as `4 nodes (3 broker, 1 controller), with redis`. */
export function describeMachines({ plan, underTest: { system } }: Pick<Run, 'plan' | 'underTest'>): string {
  const needed = neededBy(system);
  const nodes = machinesOf(plan).filter((node) => !needed.includes(node));
  const roles = [...Map.groupBy(nodes, (node) => roleOf(system, node))].flatMap(([role, { length }]) =>
    role === undefined ? [] : `${length} ${role}`,
  );
  const ofRoles = roles.length === 0 ? '' : ` (${roles.join(', ')})`;
  return `${count(nodes.length, 'node')}${ofRoles}${needed.length === 0 ? '' : `, with ${needed.join(', ')}`}`;
}
