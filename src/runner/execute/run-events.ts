/** The events that a run sends to its observers. Observers cannot affect a run. */

import type { Valid, Verdict } from '../../../checkers/verdict.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { Operation } from '../../history/operation.ts';
import type { Cutoff } from '../../store/plan.ts';
import type { CheckHooks } from '../check/finished-run.ts';

/** The phases of a run, in order. */
export type Phase = 'cluster' | 'start' | 'run' | 'heal' | 'check' | 'report';

/** A violation that was found while the run was in progress. */
export interface LiveViolation {
  /** The name of the checker, such as `linearizable`, `invariants` or `crashes`. */
  readonly check: string;
  /** When it was found, in seconds of the cluster's clock since the test started. */
  readonly timeS: number;
  readonly reason: string;
}

/** The progress of a run. Counts are of client operations since the run began. */
export interface Tick {
  readonly kind: 'tick';
  /** Seconds of the cluster's clock since the test started. */
  readonly timeS: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Completed operations per second, over about the last second. */
  readonly rate: number;
  /** Kinds of the faults in force now. */
  readonly faults: readonly string[];
  /** The node that says it leads, with the highest term when several do; null when none does. Absent until one has. */
  readonly leader?: string | null;
  /** What keeps the run from ending, such as `the final reads`. Absent until its faults should be over. */
  readonly waitingFor?: string;
  /** The first violation that has been found so far. */
  readonly violation?: LiveViolation;
  /** Finished runs, and requested runs. */
  readonly done: number;
  readonly total: number;
}

/** A report of a test's progress, as a `RunObserver` gets it. */
export type RunEvent =
  /** One run of several begins (`number` counts from 1). */
  | { readonly kind: 'run'; readonly number: number; readonly total: number; readonly seed: number }
  /** `detail` is for display, e.g. `docker (engine 20.10.24 answers)`. */
  | { readonly kind: 'phase'; readonly phase: Phase; readonly detail?: string }
  /** About every 100 ms of the cluster's clock. */
  | Tick
  /** A fault begins or ends; `text` describes it. */
  | { readonly kind: 'fault'; readonly action: 'start' | 'stop'; readonly fault: string; readonly text: string }
  /** A message to show to the user now. */
  | {
      readonly kind: 'message';
      readonly level: 'info' | 'warning';
      readonly text: string;
      /** The text explains why a run broke, which the result also reports. */
      readonly isInResult?: true;
      /** The text reports this violation. A run reports the first of each class, for up to ten classes of a check. */
      readonly violation?: LiveViolation;
    }
  /** A run is over. `directory` is null when none was written. */
  | {
      readonly kind: 'done';
      readonly number: number;
      readonly total: number;
      readonly valid: Valid;
      readonly reason: string | null;
      readonly directory: string | null;
    };

/** Gets the progress of `runTest` or `replay`. */
export interface RunObserver {
  onEvent(event: RunEvent): void;
}

/** Ignores all events. */
export const silentObserver: RunObserver = { onEvent: () => undefined };

/** How far a run has grown, `nowMs` after the test started. */
export interface RunSize {
  readonly nowMs: number;
  readonly calls: number;
  /** One of its checkers takes an object for each operation. */
  readonly needsObjects: boolean;
}

/** Callbacks that observe a run. Only `signal` and `shortage` can affect it. */
export interface RunHooks extends CheckHooks {
  /** For a simulated run: notes which activities its faults interrupt. That does not change the run. */
  readonly countsPairs?: boolean;
  /** Receives every node event, with its time in ms since the test's start; negative while nodes start. */
  readonly onEvent?: (event: NodeEvent, atMs: number) => void;
  /** Receives every operation as it is recorded. */
  readonly onOperation?: (operation: Operation) => void;
  /** Called when all nodes are ready, before clients and faults begin. */
  readonly onStart?: () => void;
  /** Called before each step of the nemesis once a check of progress has failed. That step may end the stall. */
  readonly onStall?: (atMs: number) => void;
  /** Receives the verdict of a check of a test whenever it has a new class of violation, long before the run's verdict. */
  readonly onViolation?: (check: string, verdict: Verdict) => void;
  readonly observer?: RunObserver;
  /** Which run of how many this is, for the observer. */
  readonly place?: { readonly number: number; readonly total: number };
  /** Polled until the healing, which begins at once when it names a resource. */
  readonly shortage?: (size: RunSize) => Cutoff['resource'] | null;
  /** How long checkers may take, each. */
  readonly checkBudgetMs?: number;
  /** Saves or shortens the comparison of the replicas, which waits a minute for those that differ. */
  readonly replicas?: 'skip' | { readonly timeoutMs: number };
}
