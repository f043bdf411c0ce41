/** What checks may know of a run. They only read it: whatever sends a request or waits belongs in `execute`. */

import type { CheckResult } from '../../../checkers/checks.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import type { RecordingTarget } from '../../../nemesis/target/records.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { SqlStatement } from '../../definitions/sql-statement.ts';
import type { CompactHistory } from '../../history/compact-history.ts';
import type { Cutoff } from '../../store/plan.ts';
import type { CommandWatch } from '../watch/commands.ts';
import type { FaultStarts } from '../watch/fault-starts.ts';
import type { ExceptionWatch } from '../watch/logged-exceptions.ts';
import type { FailureWatch } from '../watch/node-failures.ts';
import type { ReferenceInstance } from './races/instance.ts';
import type { ReplicationWatch } from '../watch/replication/watch.ts';
import type { RunSetup } from '../watch/run-setup.ts';
import type { ServiceWatch } from '../watch/service/watch.ts';
import type { DowntimeReads } from '../watch/downtime-reads.ts';

/** A run and its records. The checks that report a violation early get it while those still grow. */
export interface FinishedRun extends RunSetup {
  /** The operations of the clients and of the nemesis. */
  readonly history: CompactHistory;
  /** The SQL of the completed operations, by the indices of their invocations. */
  readonly statements: Statements;
  /** What was injected, apart from what the history says. */
  readonly faults: InjectedFaults;
  /** What was observed while the run went on. */
  readonly watchers: Observers;
  /** What became of the workload's generator. */
  readonly load: Readonly<LoadRecord>;
  /** What the last phases have found. */
  readonly end: Readonly<RunEnd>;
  /** Whether and when an interrupt or a violation stopped the run. `atMs` is Infinity if none did. */
  readonly abort: { readonly signal: AbortSignal; readonly atMs: () => number };
  /** Whether and when the run went on to its healing early, because memory or disk was running out. */
  readonly cutoff: { readonly record: Cutoff | null; readonly atMs: number };
  /** The caller's options for the checks. */
  readonly hooks: CheckHooks;
}

export interface LoadRecord {
  /** The operations that were left out, because a server's client has no method for them. */
  readonly withoutMethod: Set<string>;
  /** After how many calls a generator of the user's had no more. Null if it still had some. */
  endedAfterCalls: number | null;
  /** When the latest call of a steady load has ended, in ns since the test started. */
  latestEndNs: number;
  /** The rows of the table of loads that were played, each with the number of its calls. */
  readonly rows: Map<string, number>;
}

export type Statements = Pick<ReadonlyMap<number, readonly SqlStatement[]>, 'size' | 'has' | 'get'>;

export interface InjectedFaults {
  /** Has each primitive fault so far, and the state in which they have left each node. */
  readonly target: RecordingTarget;
  /** By kind of fault, the results that the history does not show. */
  readonly effects: ReadonlyMap<string, CheckResult>;
  /** How the commands of the user's faults have ended. */
  readonly commands: CommandWatch;
}

/** The watchers whose results checks read. */
export interface Observers {
  /** Crashes and broken invariants. */
  readonly failures: FailureWatch;
  /** Exceptions that servers have logged. */
  readonly exceptions: ExceptionWatch;
  /** Leaders, terms and the digests of replicas. */
  readonly replication: ReplicationWatch;
  /** How things stood when each fault began. */
  readonly faultStarts: FaultStarts;
  /** Whether reads at a node succeeded while it was down. */
  readonly downtimeReads: DowntimeReads;
  /** Which calls were served, and which outages a fault excuses. */
  readonly service: ServiceWatch;
  /** The violations that incremental checkers have found. Null if the history is checked only at the end. */
  readonly live: { watchedViolation(check: string): Verdict | undefined } | null;
}

/** What happens after the healing. Times are in ms since the test started. */
export interface RunEnd {
  /** The clients have made all their calls: no interrupt or violation has ended the run before. */
  isComplete: boolean;
  /** Where the latest final reads begin in the history. */
  finalPhaseIndex: number | null;
  /** When the first final reads began. */
  finalPhaseMs: number | null;
  /** The result of comparing the replicas. */
  replicas: Verdict;
  /** The reads of single keys that the comparisons have made, for lack of a `replicaDigest`. */
  replicaReads: number;
  /** When that comparison began, if the final restart has followed it. */
  comparedAtMs: number | null;
  /** The nodes that the final restart has hit, and why it has not hit others. */
  readonly restart: { readonly nodes: NodeId[]; obstacle: string };
  /** The restarted node that the run is waiting for, and until when. */
  awaited: { readonly node: NodeId; readonly untilMs: number } | null;
  /** The nodes with a bad disk that no longer serve. */
  stopped: readonly NodeId[];
  /** A listed plan has to last until this time, at which a violation showed without any operation. */
  violationMs: number | null;
  /** A warning if Clew, and not the system, has limited the rate of operations. */
  rate: Verdict | null;
  /** The hash of a simulated protocol at its last operation. */
  hash: string | null;
}

/** What a run of trials is doing. */
export interface Activity {
  readonly text: string;
  /** A failure that is not confirmed yet. */
  readonly suspect?: { readonly failure: string; readonly reason: string };
}

/** The hooks of a run that concern its checks. */
export interface CheckHooks {
  /** Ends the run early. */
  readonly signal?: AbortSignal;
  /** Receives what a checker throws, and lets the other checkers go on. Absent: the run rejects with the error. */
  readonly onCheckerError?: (thrown: unknown) => void;
  /** Tries the user's checkers on altered results, if only they judge the data. */
  readonly triesCheckers?: boolean;
  /** Saves fresh starts for a service without a model: its trials are not judged, or a failure is not confirmed. */
  readonly races?: 'skip' | 'unconfirmed';
  /** Confirms a failure of such a service even if the plan has it as `found`. */
  readonly confirms?: boolean;
  /** An unconfirmed suspect leaves the verdict as it is: the caller reads `compared`, and knows what is accepted. */
  readonly countsSuspects?: boolean;
  /**
   * Compares no further trials once a race is confirmed. That reports it sooner, and may hide others. `if-costly`: only
   * in a campaign's opening runs, and if each trial needs a fresh start.
   */
  readonly stopsAtFirstRace?: 'always' | 'if-costly';
  /** The instance for its sequential calls, which the caller stops. Absent: the run starts its own. */
  readonly reference?: ReferenceInstance;
  readonly onActivity?: (activity: Activity) => void;
}
