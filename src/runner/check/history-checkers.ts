/** Chooses the checkers that judge the history of a finished run. */

import type { Traffic } from '../../../checkers/costs.ts';
import type { ServerInvariants } from '../../../checkers/crashes.ts';
import { duplicateRows } from '../../../checkers/duplicate-rows.ts';
import { everyRun, type Observed } from '../../../checkers/every-run.ts';
import { hungCalls } from '../../../checkers/hung-calls.ts';
import { serverErrors } from '../../../checkers/server-errors.ts';
import { lattice, modelFor } from '../../../checkers/spectrum/lattice.ts';
import { isUndeclared } from '../../workloads/declared.ts';
import { notApplicable, type Checker } from '../../../checkers/verdict.ts';
import { isModelFree } from '../../definitions/operations/promises.ts';
import type { Definition } from '../../definitions/definition.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import type { CompactHistory } from '../../history/compact-history.ts';
import { healingOf } from '../../history/nemesis-record.ts';
import type { Operation } from '../../history/operation.ts';
import { callText } from '../../workloads/service/call-text.ts';
import { parseInvocation } from '../../workloads/service/calls.ts';
import type { FinishedRun } from './finished-run.ts';
import { recoveryMs } from '../resolve/recovery-time.ts';
import { serverInvariants } from './server-invariants.ts';
import { contentionChecker } from '../../workloads/contention.ts';
import { finalConflicts } from '../../../checkers/eventual/final-conflicts.ts';
import { availabilityOf } from '../../definitions/server.ts';
import { hasLastingFaults, drawnPart } from '../../store/plan.ts';

/** What a run has seen, as far as its checkers depend on it. */
interface Observations extends Pick<Observed, 'crashes' | 'broken'> {
  readonly history: CompactHistory;
  readonly invariants: ServerInvariants;
  readonly restarts: Readonly<Record<string, number>>;
  readonly hasStatements: boolean;
  readonly stoppedNodes: readonly string[];
  readonly traffic?: Traffic;
}

/** The checkers of the workload, and those that every run has. */
export function historyCheckers(run: FinishedRun): readonly Checker[] {
  const { kind, underTest, cluster, cutoff, history, statements, watchers, end } = run;
  const { crashes, broken, restarts } = watchers.failures;
  const messages = cluster.messages?.();
  const timeLimitS = kind.name === 'test' ? kind.timeLimitS : run.time.nowMs() / 1000;
  const invariants = serverInvariants(run);
  const hasAssertions = run.supports.runPrograms && broken.length + invariants.assertions.length > 0;
  const loadS = Math.min(timeLimitS, (cutoff.atMs + recoveryMs(timeLimitS)) / 1000);
  return checkersOfRun(run, {
    history,
    crashes,
    broken: hasInvariants(underTest.system, cluster.kind) || hasAssertions ? broken : null,
    invariants,
    restarts,
    hasStatements: statements.size > 0,
    stoppedNodes: end.stopped,
    ...(messages !== undefined && { traffic: { messages, timeLimitS: loadS } }),
  });
}

/** The same without a cluster, so also for a stored run. */
export function checkersOfRun(
  run: Pick<FinishedRun, 'plan' | 'rules' | 'underTest' | 'requirements' | 'timeouts' | 'supports'>,
  { history, crashes, broken, invariants, restarts, hasStatements, stoppedNodes, traffic }: Observations,
): readonly Checker[] {
  const { plan, rules, underTest, requirements } = run;
  const { system } = underTest;
  const isServer = run.supports.runPrograms;
  const { isPlaced, atLeast, alsoPromised, budgetMs, settling } = requirements;
  const { asked: requestedFaults = [] } = drawnPart(plan);
  const { contention } = underTest.workload;
  const coverage = rules.requiresCoverage && contention !== undefined ? [contentionChecker(contention)] : [];
  const ofSql = hasStatements ? [duplicateRows] : [];
  const misfit = inapplicableModel(run, history);
  return everyRun([...ofSql, ...requirements.checkers, ...misfit, ...coverage, ...conflictCounts(run)], {
    crashes,
    broken,
    servers: isServer
      ? {
          invariants,
          runsTests: underTest.workload.name === testsWorkload,
          restarts,
          ...omitUndefined({ availability: availabilityOf(system, plan.settings) }),
        }
      : null,
    measured: rules.requiresCoverage
      ? {
          faults: requestedFaults,
          background: underTest.workload.background,
          endsEarly: healingOf(history) === undefined,
          ...omitUndefined({ traffic }),
        }
      : null,
    consistency:
      isPlaced && misfit.length === 0
        ? { atLeast, alsoPromised, timeBudgetMs: budgetMs, stoppedNodes, ...settling, ...modelsToPlace(run) }
        : null,
  });
}

/** A definition's level of isolation says nothing about a user's workload without transactions, whose own checkers then decide. */
function inapplicableModel(
  {
    plan,
    underTest: { workload },
    requirements: { atLeast, checkers },
  }: Pick<FinishedRun, 'plan' | 'underTest' | 'requirements'>,
  history: CompactHistory,
): readonly Checker[] {
  if (atLeast === null || plan.consistency !== undefined || !isUndeclared(workload) || checkers.length === 0) return [];
  const isForOperations = lattice.some(({ model }) => model === modelFor(atLeast, 'operations'));
  if (isForOperations || history.some(({ f }) => f === 'txn')) return [];
  const verdict = notApplicable(`${atLeast} is for transactions, and the workload has made none`);
  return [{ name: 'consistency', check: () => verdict }];
}

const conflictCounts = ({
  rules,
  requirements,
  underTest,
}: Pick<FinishedRun, 'rules' | 'requirements' | 'underTest'>): readonly Checker[] =>
  rules.requiresCoverage && requirements.isConvergence && underTest.workload.finalConflicts !== undefined
    ? [finalConflicts]
    : [];

/** The models that were not promised would take the operations of replicated data types for those of registers. */
const modelsToPlace = ({
  underTest: { workload },
  requirements: { atLeast, alsoPromised },
}: Pick<FinishedRun, 'underTest' | 'requirements'>) =>
  workload.operatesOn === 'other' && workload.defaultConsistency !== undefined && atLeast !== null
    ? { only: [atLeast, ...alsoPromised] }
    : {};

/** Checks the errors and timeouts of servers. */
export function errorCheckers({
  plan,
  timeouts,
  underTest: { system },
  cluster,
  watchers,
}: FinishedRun): readonly Checker[] {
  const operations = system.promises?.operations;
  const mayFail = Object.keys(operations ?? {}).filter((name) => operations?.[name]?.mayFail === true);
  // The history does not record the lasting faults of the liveness phase.
  const untilMs = hasLastingFaults(plan) ? (plan.progress?.fromMs ?? 0) : Infinity;
  const describe = ({ f, value }: Operation): string =>
    operations === undefined ? f : callText(f, parseInvocation(value).args);
  const errors = serverErrors({
    mayFail,
    disturbedAtMs: Math.min(watchers.failures.crashes[0]?.atMs ?? Infinity, untilMs),
    onlyTimeouts: isModelFree(system.promises),
    isSingleNode: plan.nodes.length === 1,
    isTimeVirtual: cluster.kind === 'sim',
    describe,
  });
  const withinMs = timeouts.hungCallMs;
  return [
    ...(operations !== undefined ? [errors] : []),
    ...(system.everyCallReturns === true && plan.course.kind !== 'steps'
      ? [hungCalls({ withinMs, mayFail, untilMs, describe })]
      : []),
  ];
}

/** Whether invariants were checked during the run. Those of a protocol on a real cluster are checked after it. */
const hasInvariants = (system: Definition, cluster: ClusterKind): boolean =>
  system.invariant !== undefined || (cluster === 'sim' && system.invariants.length > 0);
