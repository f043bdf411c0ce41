/** The files of a run directory, and their formats. */

import type { KeptFiles } from '../cluster/evidence/kept.ts';
import type { Measured } from '../../checkers/data/data-checker.ts';
import type { Picture } from '../../checkers/picture.ts';
import type { Composed } from '../../checkers/verdict.ts';
import type { ClusterKind, Origin } from '../cluster/cluster.ts';
import type { ActivitiesIdiom } from '../definitions/protocol.ts';
import type { WorldKind } from '../sim/engine/draw-knobs.ts';
import type { Json } from '../history/operation.ts';
import type { WorkloadMix } from '../workloads/workload.ts';
import type { AcceptedFailures } from './acceptance.ts';
import type { DrawnSchedule, RunPlan } from './plan.ts';
import type { Coverage, RoleFaults } from './coverage.ts';
import type { Check } from '../../checkers/checks.ts';
import type { PolledRole } from '../core/roles.ts';
import type { ViolationSubject } from '../history/violation-subject.ts';

/** The names of the files in a run directory. */
export const runFiles = {
  test: 'test.json',
  history: 'history.jsonl',
  trace: 'trace.jsonl',
  results: 'results.json',
  original: 'results.original.json',
  violations: 'violations.json',
  schedule: 'schedule.json',
  listed: 'listed.json',
  failing: 'failing.jsonl',
  explanation: 'explanation.json',
  stacks: 'stacks.json',
  valuePath: 'value-path.json',
  report: 'report.html',
  timeline: 'timeline.html',
  junit: 'junit.xml',
  secretPlaces: 'secret-places.json',
  pack: 'run.clewpack',
} as const;

/** The network, disks, processes and clocks of a simulated run. */
export interface World {
  readonly kind: WorldKind;
  /** How it differs from a plain one, such as `wide network`. */
  readonly traits: readonly string[];
}

/** A protocol's internal invariants, and the guarantee that they protect. */
export interface Rules {
  /** The guarantee to clients, as the system describes it; null if it does not. */
  readonly clients: string | null;
  /** By the name of each invariant: what must hold. */
  readonly promises: Readonly<Record<string, string>>;
  /**
   * By the name of each invariant: what clients could observe if it were violated. Absent if not recorded.
   */
  readonly otherwise?: Readonly<Record<string, string>>;
}

/** The fields that `test.json` shares with the run's plan. */
type OfPlan = Pick<
  RunPlan,
  'clew' | 'system' | 'modules' | 'mutant' | 'workload' | 'concurrency' | 'seed' | 'settings'
>;

/** `test.json`: what a reader has to know of the run. Written before anything starts. */
export interface TestRecord extends OfPlan, Pick<DrawnSchedule, 'rate' | 'schedule'> {
  readonly version: 1;
  readonly runId: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly cluster: ClusterKind;
  /** Why this cluster, when it was chosen by `auto`. */
  readonly clusterReason: string;
  readonly nodes: readonly string[];
  /** The requested operation mix. Absent: the default. */
  readonly mix?: WorkloadMix;
  /** Present for a workload of the user's, whose name may be that of a bundled one. `updates` is absent if it names none. */
  readonly ownWorkload?: { readonly updates?: readonly string[]; readonly extends?: string };
  readonly timeLimitS: number;
  /** Absent for real clusters, or if not recorded. */
  readonly world?: World;
  readonly faults: readonly string[];
  readonly faultIntervalS: number;
  /** Colours of the fault kinds. */
  readonly colours: Readonly<Record<string, string>>;
  /** What a reader of the messages in the trace has to know, in one sentence. */
  readonly legend?: string;
  /** What the system calls a term, such as `view`. */
  readonly term?: string;
  /** Labels for the node states that a simulated run's trace records. */
  readonly holdings?: {
    readonly place: string;
    readonly legend: string;
    readonly labels?: { readonly decided: string; readonly undecided: string };
  };
  /** How the probe `activities` is drawn. */
  readonly activities?: ActivitiesIdiom;
  /** How the probe `block` is drawn. */
  readonly blocks?: ActivitiesIdiom;
  /** How the probe `comes-after` is drawn. */
  readonly dependencies?: ActivitiesIdiom;
  /**
   * The invariants of a simulated protocol. Absent if the system declares none, or if not recorded.
   */
  readonly rules?: Rules;
  /** What the fault kinds do. Absent if not recorded. */
  readonly descriptions?: Readonly<Record<string, string>>;
  /** For each fault that came from a module of the user's: the path of that module, as it was given. */
  readonly faultModules?: Readonly<Record<string, string>>;
  /** Whether the run ends with its first violation. Absent: no. */
  readonly failFast?: boolean;
  /** Whether the history was classified among the consistency models, and which one had to hold. Absent: it was not. */
  readonly consistency?: { readonly atLeast: string | null };
  /** What servers guarantee: a consistency model, its description, and its source. Absent for protocols. */
  readonly promise?: { readonly model: string; readonly words: string | null; readonly source: string | null };
  /** The run's plan. `schedule.json` has it too, with the outcome. */
  readonly plan: RunPlan;
  /** The pack that the run replayed, which alone has its code. Null if the run was shrunk from that of a pack. */
  readonly pack?: string | null;
  /** The command line that repeats the run. */
  readonly command: string;
  readonly host: { readonly node: string; readonly platform: string; readonly cpus: number };
}

/** When a fault scenario was played, with its extra steps and conditions, in ms since the test started. */
export interface ScenarioPeriod {
  readonly name: string;
  readonly fromMs: number;
  /** Null if the run ended first. */
  readonly toMs: number | null;
}

/** How one node of a server was started. */
export interface ServerRecord {
  readonly node: string;
  /** A command line for each program, with secrets masked. */
  readonly commands: readonly string[];
  /** The names of the definition's `files`. */
  readonly files: readonly string[];
  readonly image?: string;
  readonly version?: string;
}

/** `results.json`: the verdicts and, for deterministic runs, the hash of all events. */
export interface ResultsRecord extends Composed {
  readonly version: 1;
  /** Each claim, assertion, checker and kind of fault, with its result. Absent if not recorded. */
  readonly checks?: readonly Check[];
  /** How long the parts of the run took, ms of real time. */
  readonly tookMs: Readonly<Record<string, number>>;
  readonly hash: string | null;
  /** What a workload of the user's, or its checkers, drew when the run ended. Absent: nothing. */
  readonly pictures?: readonly Picture[];
  /**
   * The percentage of keys on which replicas agreed, over time. Absent if they must always agree, or the nodes could
   * not be inspected.
   */
  readonly agreement?: readonly Measured[];
  /** The situations that the cluster has been in. Absent for a single node, or if not recorded. */
  readonly coverage?: Coverage;
  /** Absent for a system with one role, or if not recorded. */
  readonly roles?: readonly RoleFaults[];
  /** In ms since the test started. Absent for protocols, which report each change, or if not recorded. */
  readonly polledRoles?: readonly PolledRole[];
  /** Absent if the run played none, or if not recorded. */
  readonly scenarios?: readonly ScenarioPeriod[];
  /** The run's failures that the project accepts. Absent if there are none. `valid` does not depend on them. */
  readonly accepted?: AcceptedFailures;
  /** The files of real nodes, and their packets, in the run's directory. Absent if there are none. */
  readonly kept?: KeptFiles;
  /** The first node of each role. Only invalid runs of servers that Clew has started have it. */
  readonly servers?: readonly ServerRecord[];
  /** The lines of the history, whether the clients made all their calls, and who had stopped on a bad disk. Absent in broken runs, or if not recorded. */
  readonly end?: {
    readonly historyLength: number;
    readonly isComplete: boolean;
    readonly stoppedNodes: readonly string[];
  };
  /** When `clew check` wrote these results (ISO 8601), and its version. `original` is the run's own verdict, or null if it had none. */
  readonly rechecked?: { readonly at: string; readonly clew: string; readonly original: Composed['valid'] | null };
}

/** `violations.json`: the invalid verdicts of a run in progress. Its results replace the file. */
export interface ViolationsRecord extends Pick<Composed, 'checkers'> {
  readonly version: 1;
}

export type { KeptFiles };

export type { Origin, SourceLine } from '../cluster/cluster.ts';

/**
 * A record of the kind `held` has a list of these: everything the node now holds at the location in the record's name.
 */
export type { ActivitiesIdiom, Holding } from '../definitions/protocol.ts';

/** One line of `trace.jsonl`. `time` is in ns since the test started, and may be negative while nodes start. */
export interface TraceRecord {
  readonly time: number;
  readonly node: string;
  readonly kind: string;
  readonly name: string;
  readonly detail?: Json;
  /** What a violation or a failed assertion is about, if it states that. */
  readonly subject?: ViolationSubject;
  /** A message in a few words, as its system shows it. */
  readonly brief?: string;
  /** The source line of a simulated program that caused the record. */
  readonly origin?: Origin;
}
