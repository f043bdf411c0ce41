/** Prepares `clew explore`: the plan of a run without its steps, and the state space to search. */

import type { NodeId, Settings } from '../definitions/protocol.ts';
import { packageVersion } from '../core/package.ts';
import { RunError, UsageError } from '../core/errors.ts';
import type { Bounds } from '../search/explore/bounds.ts';
import { boundsFor, checkExplorable, spaceOf } from '../search/explore/prepare.ts';
import { requestsOf } from '../search/explore/requests.ts';
import type { Space } from '../search/explore/space.ts';
import { requirementsOf } from '../runner/resolve/requirements.ts';
import { loadSystemAndWorkload, systemUnderTestOf, type SystemUnderTest } from '../runner/resolve/extensions.ts';
import type { Omission, RunPlan } from '../store/plan.ts';
import { currentPlanVersion } from '../store/plan-version.ts';
import { explorationRules } from '../runner/plan/rules.ts';

export interface ExplorationOptions {
  /** A name or a path. */
  readonly system: string;
  readonly mutant?: string;
  readonly workload?: string;
  readonly set?: Settings;
  readonly without?: Omission;
  readonly nodes: number;
  readonly requests: number;
  readonly bounds: Bounds;
}

export interface Exploration {
  /** The run without its steps. */
  readonly plan: RunPlan;
  readonly underTest: SystemUnderTest;
  readonly space: Space;
  readonly bounds: Bounds;
  /** Whether client histories are checked. If operations take several requests, only invariants are. */
  readonly checksClients: boolean;
}

/** Histories are short, so a checker that needs longer would not decide anyway. */
const checkBudgetMs = 1000;

/** Throws a UsageError for what can't be explored. */
export async function explorationOf(options: ExplorationOptions): Promise<Exploration> {
  const nodes = Array.from({ length: options.nodes }, (_, i) => `n${i + 1}`);
  const { mutant = null, set: settings = {}, without } = options;
  const { workload, requests, isWhole } = await clientsOf(options, nodes);
  const plan: RunPlan = {
    format: 'clew-schedule',
    version: currentPlanVersion,
    clew: packageVersion(),
    system: options.system,
    mutant,
    workload,
    nodes,
    concurrency: Math.max(1, options.requests),
    seed: 1,
    settings,
    simulator: {},
    progress: null,
    rules: explorationRules,
    ...(without === undefined ? {} : { without: [without] }),
    course: { kind: 'steps', steps: [] },
  };
  const loaded = await systemUnderTestOf(plan);
  const underTest = isWhole ? loaded : { ...loaded, workload: { ...loaded.workload, checkers: () => [] } };
  const { system, module } = underTest;
  if (system.systemKind !== 'protocol') throw new RunError(`${system.name} is not a protocol`);
  if (!isWhole && system.invariants.length === 0) {
    throw new UsageError(
      `can't explore ${system.name} with the workload ${workload}: its operations take several requests, so only invariants can be checked, and the system has none`,
    );
  }
  const { checkers } = isWhole ? requirementsOf(plan, underTest, checkBudgetMs) : { checkers: [] };
  return {
    plan,
    underTest,
    space: await spaceOf({ system, module, mutant, settings, nodes, requests, checkers }),
    bounds: boundsFor(system, options.bounds),
    checksClients: isWhole,
  };
}

/**
 * Takes the requests from the mutant's workload. If that can't be explored, the system's default workload may show the
 * bug too.
 */
async function clientsOf(options: ExplorationOptions, nodes: readonly NodeId[]) {
  const { system, mutant = null, workload = null, set: settings = {} } = options;
  const clients = async (planted: string | null) => {
    const loaded = await loadSystemAndWorkload({ system, mutant: planted, workload, settings });
    // Reject an unsuitable system first, so that the error does not blame its workload.
    if (loaded.system.systemKind === 'protocol') checkExplorable(loaded.system, nodes.length);
    return { workload: loaded.workloadArgument, ...(await requestsOf(loaded.workload, nodes, options.requests)) };
  };
  try {
    return await clients(mutant);
  } catch (thrown) {
    if (mutant === null || workload !== null || !(thrown instanceof UsageError)) throw thrown;
    return clients(null);
  }
}
