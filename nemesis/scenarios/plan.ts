/** The part of a run's plan that says which scenarios it plays, and how. */

/** The limits of the scenarios, besides the time in `reactive.untilMs` and the number in `trials.count`. */
export interface Ending {
  /** They end later if the essential ones need that, as on a system with a long lease or many roles. */
  readonly mayOverrun?: boolean;
  /** Each kind of fault has to show an effect before the end. */
  readonly triesEachKind?: boolean;
  /** They go on until clocks have been skewed for a minimum share of the run, and during a partition and a crash. */
  readonly completesSkew?: boolean;
  /** No scenario begins after a program has crashed, or after the run has used up its restarts. */
  readonly limitsRestarts?: boolean;
  /** Under a directed load, none begins after this many calls. */
  readonly callsMax?: number;
  /** After this time, no scenario begins under a directed load, and no kind of fault is tried for `triesEachKind`. */
  readonly lastStartMs?: number;
}

export interface ScenarioPlan {
  /** A directed load makes only the calls that a scenario asks for. Its schedule has `trials`, and a steady one's has `reactive`. */
  readonly load: 'steady' | 'directed';
  /** Bundled faults can be measured. Primitive ones hit a node that is held without asking it for anything first. */
  readonly faults: 'bundled' | 'primitive';
  /** Present if scenarios may stop programs at sites. It has the ids of those that earlier runs have tried. */
  readonly triedSites?: readonly number[];
  /** The pairs of an activity and a fault that earlier runs could observe, and have not had. Scenarios prefer them. */
  readonly emptyPairs?: readonly string[];
  /** The run begins with those of these that a group of its nodes needs, and with each kind of fault at each role. */
  readonly essentials: readonly string[];
  /** These follow in order, without extra steps. */
  readonly first: readonly string[];
  readonly firstConditions: readonly string[];
  /** Those take the hardest fault and no optional step. */
  readonly firstAreHardest: boolean;
  /** The empty rows of the table of faults follow them. Later, its least filled rows come between the random scenarios. */
  readonly fillsTable?: boolean;
  /** The remaining scenarios are drawn from these. */
  readonly random: readonly string[];
  /** The run ends with these, in order and alone, since a node may stay down after them. */
  readonly last?: readonly string[];
  /** The scenarios are played in each phase of an upgrade. Only for a steady load. */
  readonly hasVersionPhases?: boolean;
  /** No fault comes before this time. Only for a steady load. */
  readonly firstFaultMs?: number;
  readonly hasOptionalSteps: boolean;
  readonly extraSteps: readonly string[];
  /** That a situation in a scenario leads to an extra step. */
  readonly extraStepOdds: number;
  readonly conditions: readonly string[];
  /** A majority has to serve throughout. Under a directed load, the replicas are also compared after each scenario. */
  readonly checksReplicas: boolean;
  /** How long a long outage lasts, on a system whose timeouts are unknown. */
  readonly outageMs: number;
  readonly ending: Ending;
}
