/**
 * What Clew can do with one system, workload and cluster. Plans, runs and shrinking ask for these abilities, and not for
 * the kind of system. The manual's table of what works where is generated from `abilitiesOf`.
 */

import type { Definition } from '../../systems/definition.ts';
import { isModelFree } from '../../systems/operations/promises.ts';
import type { ClusterKind } from '../cluster/cluster.ts';
import { testsWorkload } from '../core/tests-workload.ts';
import type { RunPlan } from '../store/plan.ts';
import type { Workload } from '../workloads/workload.ts';

export interface TestTarget {
  readonly system: Definition;
  readonly workload: Pick<Workload, 'name' | 'reads'>;
  readonly nodes: number;
  readonly cluster: ClusterKind;
  /** The nodes have a program that the simulated Linux kernel can run on this machine. */
  readonly isNative: boolean;
}

export type Abilities = ReturnType<typeof abilitiesOf>;

export function abilitiesOf({ system, workload, nodes, cluster, isNative }: TestTarget) {
  const servers = system.systemKind === 'servers' ? system : null;
  const hasTests = workload.name === testsWorkload;
  const hasStatus = servers === null || servers.status !== undefined;
  const judgeLongRuns = !isModelFree(system.promises);
  // The nodes of a service with `needs` keep their state elsewhere. A share of successes holds only with pauses between faults.
  const playScenarios =
    judgeLongRuns && (system.needs === undefined || hasStatus) && servers?.availability === undefined;
  const failOver = playScenarios && nodes > 1;
  const holdCalls = cluster === 'sim' && servers !== null && !hasTests;
  return {
    /** The nodes are programs: each has its own clients, they talk over TCP, and a run costs as much as a hundred of a protocol. */
    runPrograms: servers !== null,
    /** The nodes report their roles. */
    readStatus: hasStatus,
    /** The results of operations show which nodes serve. Those of test commands don't. */
    observeService: !hasTests,
    /** Without a model, only the few calls of a trial can be judged. */
    judgeLongRuns,
    /** Otherwise one model has all the data, and a few unknown outcomes make it too slow to check. */
    checkByKey: system.promises === undefined || system.promises.each !== undefined,
    /** Scenarios take nodes out until the others have taken over. */
    failOver,
    /** Where nothing shows a failover, faults last for minutes. A compose project may have a standby that is no node. */
    outlastTimeouts: !hasStatus && (failOver || (playScenarios && system.compose !== undefined)),
    /** Trials stop a call at one of its steps. */
    holdCalls,
    /** Scenarios choose when and where each call is made. */
    directLoad: holdCalls && playScenarios && workload.reads !== undefined,
    /** Scenarios stop a program at a system call or a function. */
    stopAtSites: cluster === 'sim' && isNative && playScenarios,
  };
}

/** The plan has already decided on sites, which is the only ability that depends on the machine. */
export const abilitiesOfPlan = (
  { nodes, cluster = 'sim' }: Pick<RunPlan, 'nodes' | 'cluster'>,
  { system, workload }: Pick<TestTarget, 'system' | 'workload'>,
): Omit<Abilities, 'stopAtSites'> => abilitiesOf({ system, workload, nodes: nodes.length, cluster, isNative: false });

/** Replicated programs, whose simulated runs take seconds each. `nodes` is null for the system's own sizes. */
export function isServerCluster(system: Definition, nodes: number | null): boolean {
  const workload = { name: system.workloads[0] ?? '' };
  const can = abilitiesOf({
    system,
    workload,
    nodes: nodes ?? Math.max(...(system.sizes ?? [Infinity])),
    cluster: 'sim',
    isNative: false,
  });
  return (
    can.runPrograms &&
    can.failOver &&
    (can.readStatus || (system.promises === undefined && system.compose === undefined))
  );
}
