/**
 * What Clew can do with one system, workload and cluster. Plans, runs and shrinking ask for these features, and not for
 * the kind of system. The manual's table of what works where is generated from `featuresOf`.
 */

import type { Definition } from '../../definitions/definition.ts';
import { isModelFree } from '../../definitions/operations/promises.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import { plannedFaults, type RunPlan } from '../../store/plan.ts';
import type { Workload } from '../../workloads/workload.ts';
import { isRemoval } from '../../../nemesis/scenarios/context.ts';
import { definitionsOf, rolesOf } from '../../definitions/roles.ts';
import { canUpgrade } from '../../../nemesis/faults/upgrade.ts';

export interface TestTarget {
  readonly system: Definition;
  readonly workload: Pick<Workload, 'name' | 'reads' | 'hasMovingSessions'>;
  readonly nodes: number;
  readonly cluster: ClusterKind;
  /** The nodes have a program that the simulated Linux kernel can run on this machine. */
  readonly isNative: boolean;
  /** The kinds of fault that are selected, and that the cluster can inject. Default: none. */
  readonly faults?: readonly string[];
}

export type Features = ReturnType<typeof featuresOf>;

/** The features that hold under any workload, on any cluster. */
export function featuresOfSystem(system: Definition) {
  const runPrograms = system.systemKind === 'servers';
  return {
    /** The nodes are programs: each has its own clients, and they talk over TCP. */
    runPrograms,
    /** A simulated run of a protocol costs a hundredth of one of programs. */
    affordManyRuns: !runPrograms,
    /** Invariants and feedback read the memory of the nodes. */
    inspectState: !runPrograms,
    /** The nodes report their roles. */
    readStatus: !runPrograms || definitionsOf(system).some(({ status }) => status !== undefined),
    /** A compose project names its nodes. */
    chooseSize: system.compose === undefined,
    /** A restart loses what a kill loses. If the system does not claim to survive that, later results mean nothing. */
    restartAfterCrash: runPrograms && system.survives.includes('kill') && system.budget?.amnesia === undefined,
    /** Without a model, only the few calls of a trial can be judged. */
    checkLongRuns: !isModelFree(system.promises),
    /** Otherwise one model has all the data, and a few unknown outcomes make it too slow to check. */
    checkByKey: system.promises === undefined || system.promises.each !== undefined,
  };
}

/** A node with a bad disk may stay down, so a single one gets timed faults, which damage it last. */
const isAlone = ({ needs, compose, badDisk, damage }: Definition): boolean =>
  (needs ?? compose ?? badDisk ?? damage) === undefined;

export function featuresOf({ system, workload, nodes, cluster, isNative, faults = [] }: TestTarget) {
  const ofSystem = featuresOfSystem(system);
  const { runPrograms, readStatus: hasStatus, checkLongRuns } = ofSystem;
  const hasTests = workload.name === testsWorkload;
  // The nodes of a service with `needs` keep their state elsewhere. A share of successes holds only with pauses between faults.
  const playScenarios = checkLongRuns && (system.needs === undefined || hasStatus) && system.availability === undefined;
  // One proxy may stand before a cluster. A service with one database is none.
  const hasTiers = Object.keys(rolesOf(system)).length > 1 || (system.compose?.others?.length ?? 0) > 1;
  const failOver = playScenarios && (nodes > 1 || hasTiers);
  const holdCalls = cluster === 'sim' && runPrograms && !hasTests;
  return {
    ...ofSystem,
    inject: (kind: string): boolean => faults.includes(kind),
    /** Some fault takes a node out of its cluster. */
    removeNodes: faults.some(isRemoval),
    changeMembers: faults.includes('membership'),
    /** The results of operations show which nodes serve. Those of test commands don't. */
    observeService: !hasTests,
    /** Scenarios take nodes out until the others have taken over. */
    failOver,
    /** Each fault waits until the system serves again. A single server needs no failover for that. */
    waitForRecovery: failOver || (playScenarios && runPrograms && !hasTests && isAlone(system)),
    /** Scenarios are played in each phase of an upgrade, also on a single node. */
    playVersionPhases: playScenarios && canUpgrade(system),
    /** Where nothing shows a failover, faults last for minutes. A compose project may have a standby that is no node. */
    outlastTimeouts: !hasStatus && (failOver || (playScenarios && system.compose !== undefined)),
    /** Clew may add calls to a steady load, and choose their clients. A generator of the user's own is left as it is. */
    varyLoad: runPrograms && !hasTests && workload.reads !== undefined && workload.hasMovingSessions !== true,
    /** Trials stop a call at one of its steps. */
    holdCalls,
    /** Scenarios choose when and where each call is made. */
    directLoad: holdCalls && playScenarios && workload.reads !== undefined,
    /** Scenarios stop a program at a system call or a function. */
    stopAtSites: cluster === 'sim' && isNative && playScenarios,
  };
}

/** The plan has already decided on sites, which is the only feature that depends on the machine. */
export function featuresOfPlan(
  plan: Pick<RunPlan, 'nodes' | 'cluster' | 'course'>,
  { system, workload }: Pick<TestTarget, 'system' | 'workload'>,
): Omit<Features, 'stopAtSites'> {
  const { nodes, cluster = 'sim' } = plan;
  return featuresOf({ system, workload, nodes: nodes.length, cluster, isNative: false, faults: plannedFaults(plan) });
}

/** Replicated programs, whose simulated runs take seconds each. `nodes` is null for the system's own sizes. */
export function isServerCluster(system: Definition, nodes: number | null): boolean {
  const workload = { name: system.workloads[0] ?? '' };
  const supports = featuresOf({
    system,
    workload,
    nodes: nodes ?? Math.max(...(system.sizes ?? [Infinity])),
    cluster: 'sim',
    isNative: false,
  });
  return (
    supports.runPrograms &&
    supports.failOver &&
    (supports.readStatus || (system.promises === undefined && supports.chooseSize))
  );
}
