/** The parts of a run that are fixed before it starts. */

import type { ScenarioPlan } from '../../../nemesis/scenarios/plan.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { RunPlan } from '../../store/plan.ts';
import type { RunRules } from '../../store/rules.ts';
import type { RunKind } from '../plan/run-kind.ts';
import type { Timeouts } from '../plan/timeouts.ts';
import type { Features } from '../resolve/features.ts';
import type { Requirements } from '../resolve/requirements.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';

export interface RunSetup {
  /** The nodes, the operations and the faults of the run, as `schedule.json` stores them. */
  readonly plan: RunPlan;
  /** The code that the plan names: the system under test, the workload and the kinds of fault. */
  readonly underTest: SystemUnderTest;
  /** The nodes, real or simulated. */
  readonly cluster: Cluster;
  /** Whether this is a test, a run of a campaign, or the replay of a list. */
  readonly kind: RunKind;
  /** What Clew can do with this system, workload and cluster. */
  readonly supports: Omit<Features, 'stopAtSites'>;
  /** The optional checks of the run, and what happens at a violation or a crash. */
  readonly rules: RunRules;
  /** How long the system may take to fail over, to recover and to agree. */
  readonly timeouts: Timeouts;
  /** The checkers and the consistency model that the history has to satisfy. */
  readonly requirements: Requirements;
  /** Null unless scenarios choose the faults while the run goes on. */
  readonly scenarios: ScenarioPlan | null;
  /** The clock of the history. */
  readonly time: RunTime;
}

/** Counts from the moment at which all nodes are ready. */
export interface RunTime {
  /** That moment on the cluster's clock; 0 until then. */
  readonly startMs: () => number;
  /** From that moment to now, or to the last operation; 0 until the test starts. */
  readonly nowMs: () => number;
}
