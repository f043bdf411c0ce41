/** What `executePlan` returns: the results of a run's checks, and its records. */

import type { FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import type { NativeUsage } from '../../cluster/cluster.ts';
import type { PolledRole } from '../../core/roles.ts';
import type { CompactHistory } from '../../history/compact-history.ts';
import type { History } from '../../history/operation.ts';
import type { RoleFaults, Coverage } from '../../store/coverage.ts';
import type { SiteCoverage } from '../../store/observations.ts';
import type { RunPairs } from '../../store/pairs.ts';
import { loadOptionsOf, type RunPlan, type ListedSchedule, type Cutoff } from '../../store/plan.ts';
import type { ResultsRecord, ScenarioPeriod } from '../../store/run.ts';
import { cameTrue } from '../../workloads/service/statements.ts';
import type { CheckedRun } from '../check/check-run.ts';
import type { Election } from '../watch/replication/watch.ts';
import { faultsByRole } from '../check/fault-table.ts';
import { listedPlan } from './listed-plan.ts';
import { longestRemovalMs } from './run-faults.ts';
import type { Played, Run } from './run.ts';
import type { LoggedLine } from '../watch/last-lines.ts';
import type { ProbeWatch } from './watchers/probes.ts';

/** Unless a field says otherwise, times are in ms since the test started. */
export interface Outcome extends CheckedRun {
  /** Ms of real time for each checker. `run` covers everything before the checkers. */
  readonly tookMs: { readonly run: number } & CheckedRun['tookMs'];
  /** The start of the test, on the cluster's clock. */
  readonly startMs: number;
  /** From the test's start to its last operation. */
  readonly lastedMs: number;
  /** The hash of all events of a deterministic run; null otherwise. */
  readonly hash: string | null;
  /** The operations of the clients and of the nemesis. */
  readonly compactHistory: CompactHistory;
  /** The same as objects, which are made on demand. Code that long runs reach reads `compactHistory`, and does not spread the outcome. */
  readonly history: History;
  /** The plan that repeats this run without drawing anything. */
  readonly listed: () => RunPlan;
  /** The options of the workload's generator, and when its calls gave way to the final reads. */
  readonly load: { readonly options: ListedSchedule['generated']; readonly endMs: number };
  /** Null unless the run was cut short at a limit of memory or disk. */
  readonly cutoff: Cutoff | null;
  /** How the run ended, as `results.json` stores it. */
  readonly end: NonNullable<ResultsRecord['end']>;
  /** The faults as they were injected. */
  readonly injected: () => readonly FaultRecord[];
  /** The longest time for which a fault took a node out. Null where a status shows the failovers. */
  readonly longestOutageMs: number | null;
  /** How many reads of single keys it took to compare the replicas. */
  readonly replicaReads: number;
  /** When each trial began; empty unless the run consists of trials. */
  readonly trialStartsMs: number[];
  /** The scenarios that the plan and the system allow. */
  readonly playable: readonly string[];
  /** The scenarios and extra steps that the run has begun. */
  readonly played: Played['steps'];
  /** When each scenario began and ended. */
  readonly scenarios: readonly ScenarioPeriod[];
  /** The system calls and functions at which scenarios have stopped a program. Null unless they may. */
  readonly sites: SiteCoverage | null;
  /** The roles that servers have reported in their statuses. */
  readonly polledRoles: readonly PolledRole[] | undefined;
  /** When a node reported that it leads. */
  readonly elections: readonly Election[];
  /** What the nodes printed before the end of the final checks, or of a liveness phase without progress. */
  readonly lastLines: () => readonly LoggedLine[];
  /** Null unless native Linux programs were simulated. */
  readonly native: NativeUsage | null;
  /** When a power cut first undid a rename or a removal. Infinity if none has. */
  readonly nameRestoredMs: number;
  /** How often each probe was reached. */
  readonly coverage: Readonly<Record<string, number>>;
  /** For the probe of each of the system's figures, how often it had each value. */
  readonly figures: ProbeWatch['figures'];
  /** How often the cluster was in each situation, such as a crash during an election; null if they were not counted. */
  readonly situations: Coverage | null;
  /** Which activities the faults have interrupted. Null unless `countsPairs` was set, and the system is a cluster. */
  readonly pairs: RunPairs | null;
  /** The faults that each role has met. Undefined for a system with one role. */
  readonly roles: readonly RoleFaults[] | undefined;
}

export function outcomeOf(run: Run, ranMs: number, checked: CheckedRun): Outcome {
  const { cluster, time, faults, history, watchers, played, end } = run;
  const startMs = time.startMs();
  const probeCounts = [...watchers.probes.counts, ...satisfiedSometimes(run)];
  return {
    ...checked,
    tookMs: { run: ranMs, ...checked.tookMs },
    startMs,
    lastedMs: time.nowMs(),
    hash: end.hash ?? cluster.hash(),
    compactHistory: history,
    get history() {
      return history.toArray();
    },
    listed: () => listedPlan(run),
    load: { options: loadOptionsOf(run.plan), endMs: end.finalPhaseMs ?? Infinity },
    cutoff: run.cutoff.record,
    end: { historyLength: history.length, isComplete: end.isComplete, stoppedNodes: end.stopped },
    injected: () => faults.listed().faults,
    longestOutageMs: run.supports.outlastTimeouts ? longestRemovalMs(faults.listed().faults) : null,
    replicaReads: end.replicaReads,
    trialStartsMs: played.trialStartsMs,
    playable: played.possible,
    played: played.steps,
    scenarios: played.scenarios,
    sites: played.sites,
    polledRoles: cluster
      .polledRoles?.()
      .map((one) => ({ ...one, fromMs: one.fromMs - startMs, toMs: one.toMs - startMs })),
    elections: watchers.replication.elections,
    lastLines: watchers.lastLines.lines,
    native: cluster.native?.() ?? null,
    nameRestoredMs: (cluster.nameRestoredMs?.() ?? Infinity) - startMs,
    coverage: Object.fromEntries(probeCounts.sort(([a], [b]) => (a < b ? -1 : 1))),
    figures: watchers.probes.figures,
    situations: watchers.replication.coverage(),
    pairs: watchers.pairs?.result() ?? null,
    roles: faultsByRole(run),
  };
}

/** The `sometimes` statements of a service that came true in this run. */
function satisfiedSometimes({ underTest: { system }, history }: Run): readonly (readonly [string, number])[] {
  const { promises } = system;
  return promises === undefined ? [] : cameTrue(promises, history.toArray()).map((sentence) => [sentence, 1]);
}
