/** Looks for violations while a run is in progress, and reports them to its observer. The final check gives the verdict. */

import type { BrokenInvariant, Crash } from '../../../checkers/crashes.ts';
import { consistency } from '../../../checkers/spectrum/spectrum.ts';
import type { Checker } from '../../../checkers/verdict.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunPlan } from '../../store/plan.ts';
import type { RunRules } from '../../store/rules.ts';
import { isFatalCheck } from '../check/early-end.ts';
import type { Demands } from '../resolve/demands.ts';
import type { Subject } from '../resolve/extensions.ts';
import type { LiveViolation, RunEvent, RunHooks } from './run-events.ts';

interface RunParts {
  readonly plan: RunPlan;
  readonly subject: Subject;
  readonly rules: RunRules;
  readonly cluster: Cluster;
  readonly demands: Demands;
  readonly hooks: RunHooks;
  readonly emit: (event: RunEvent) => void;
}

interface NodeFailures {
  readonly broken: readonly BrokenInvariant[];
  readonly crashes: readonly Crash[];
}

/** A simulated test within both of these is over so soon that an early report would only repeat its verdict. */
const shortTest = { timeLimitS: 60, realMs: 5000 } as const;

/** Null if the run is checked only at its end. */
export function liveCheck(run: RunParts, nodes: NodeFailures) {
  const { plan, rules, cluster, emit, hooks } = run;
  const isSimulated = cluster.kind === 'sim';
  const onlyReports = rules.checksIncrementally && rules.onViolation === 'continue';
  if (onlyReports && hooks.observer === undefined) return null;
  // Where a simulated run ends must not depend on how fast this machine is.
  const watchers = watchersOf(run, isSimulated && !onlyReports ? () => cluster.clock.now() : () => performance.now());
  if (!rules.checksIncrementally && watchers.length === 0) return null;
  const { timeLimitS = 0 } = plan.course.kind === 'drawn' ? plan.course : {};
  const isShort = onlyReports && isSimulated && timeLimitS <= shortTest.timeLimitS;
  const firstLookMs = isShort ? performance.now() + shortTest.realMs : -Infinity;
  const found = new Map<string, LiveViolation>();
  let isViolated = false;

  const report = (violation: LiveViolation): void => {
    const { check, timeS, reason } = violation;
    found.set(check, violation);
    const text = `violation found after ${timeS.toFixed(1)} s: ${reason}`;
    emit({ kind: 'message', level: 'warning', text, violation });
  };
  const lookAtNodes = (): void => {
    const [broken] = nodes.broken;
    if (broken !== undefined && !found.has('invariants'))
      report({
        check: 'invariants',
        timeS: Math.max(0, broken.atMs / 1000),
        reason: `${broken.name}: ${broken.message}`,
      });
    const [crash] = nodes.crashes;
    if (crash !== undefined && !found.has('crashes'))
      report({
        check: 'crashes',
        timeS: Math.max(0, crash.atMs / 1000),
        reason: `${crash.node} crashed: ${crash.message}`,
      });
  };
  return {
    record(operation: Operation): void {
      for (const { watcher } of watchers) watcher.record(operation);
    },
    /** Checks again, `timeS` seconds after the test started. Returns true from the first violation in the history on. */
    look(timeS: number): boolean {
      if (performance.now() < firstLookMs) return false;
      if (onlyReports) lookAtNodes();
      for (const { check, watcher } of watchers) {
        const reason = watcher.violation();
        if (reason === null) continue;
        isViolated = true;
        watchers.length = 0;
        report({ check, timeS, reason });
      }
      return isViolated;
    },
    first: (): LiveViolation | undefined => found.values().next().value,
  };
}

function watchersOf(run: RunParts, now: () => number) {
  const { plan, rules, demands } = run;
  const watching = (all: readonly Checker[]) =>
    all.flatMap((checker) => (checker.watch === undefined ? [] : { check: checker.name, watcher: checker.watch(now) }));
  if (rules.checksIncrementally) {
    const own = watching(demands.checkers);
    // If no checker of the workload is incremental, the system's consistency model may be.
    return own.length > 0 ? own : watching([consistency(demands.atLeast, { timeBudgetMs: demands.budgetMs })]);
  }
  // Trials and directed loads check the history themselves, and a list ends where its run did.
  const hasSteadyLoad = plan.course.kind === 'drawn' && plan.course.trials === undefined;
  return watching(demands.checkers.filter(({ name }) => hasSteadyLoad && isFatalCheck(run, name)));
}
