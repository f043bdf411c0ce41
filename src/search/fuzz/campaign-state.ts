/** The state that the steps of a campaign share. A resumed campaign restores it from the stored results. */

import { clewCode } from '../../core/code.ts';
import { campaignFile, hasSeed, seedCount } from '../../store/campaign.ts';
import type { ProgramCoverage } from '../../store/function-coverage.ts';
import type { RunPlan } from '../../store/plan.ts';
import { plansOf } from '../../store/proposed-plan.ts';
import { losses, type Losses } from '../../store/recording.ts';
import { addSeedResults, sortSeedResults, type SeedResult } from '../../store/seed-results.ts';
import type { CampaignOptions, OnProgress, Shrunk } from './campaign-api.ts';
import { emptyStatistics } from './check/empty-statistics.ts';
import { suspectList, type SuspectList } from './check/suspects.ts';
import type { CampaignStatistics } from './check/statistics.ts';
import { withActivities, type FollowedPool } from './execute/activities.ts';
import { withPlans } from './execute/hand-out.ts';
import { oneThreadFirst, pool, type Pool } from './execute/pool.ts';
import { learningStrategies } from './plan/learning.ts';
import { proposals, type Proposals } from './plan/proposals.ts';
import { drawFor, withProposed, type Draw, type LearningStrategy } from './plan/strategy.ts';

/** A session is one call of `runCampaign`. A campaign that was resumed has several. */
export interface CampaignState {
  /** What to run, with which limits, and where to store it. */
  readonly options: CampaignOptions;
  /** Tells the user what happens. */
  readonly onProgress: OnProgress;
  /** Aborts when the user interrupts the campaign. */
  readonly signal: AbortSignal;
  /** Identifies the code of the running Clew. */
  readonly code: string;
  /** When this session began, in ISO 8601. */
  readonly startedAt: string;
  /** The wall-clock time since then. */
  readonly elapsedMs: () => number;
  /** Draws the plan that a seed alone determines. */
  readonly draw: Draw;
  /** The plans that strategies have made from earlier results. They take the place of drawn ones. */
  readonly proposals: Proposals;
  /** The threads or machines that run, probe and shrink plans. */
  readonly workers: FollowedPool;
  /** The seeds that have a result from an earlier session, and are not run again. */
  readonly restoredSeeds: ReadonlySet<number>;
  /** The sums of all results, and the classes of their failures. */
  readonly statistics: CampaignStatistics;
  /** The trials that looked like races, but that no run has confirmed. */
  readonly suspects: SuspectList;
  /** For each class, the runs that are stored, or why there is none. */
  readonly shrunk: Required<Shrunk>;
  /** Has the first write that failed, which ends the campaign. */
  readonly writeErrors: Losses;
  /** The time that workers have spent on runs in this session. */
  busyMs: number;
  /** Which functions of Linux programs have run. It is empty until the last seed has run. */
  functions: readonly ProgramCoverage[];
}

/** Loads the system, and the results that the campaign's directory already has. It starts no run. */
export async function openCampaign(
  options: CampaignOptions,
  onProgress: OnProgress,
  signal: AbortSignal,
): Promise<CampaignState> {
  const startedAt = new Date().toISOString();
  const code = await clewCode();
  const beganMs = performance.now();
  const statistics = await emptyStatistics(options.requested, options.accept ?? [], options.requiredChecks);
  const draw = await drawFor(options.requested);
  const proposedPlans = proposals(options.requested, draw, await strategiesOf(options, draw, statistics));
  const results = { statistics, suspects: suspectList(statistics.isAccepted), proposals: proposedPlans };
  const restoredSeeds = await restoreResults(options, results);
  return {
    options,
    onProgress,
    signal,
    code,
    startedAt,
    elapsedMs: () => performance.now() - beganMs,
    draw,
    ...results,
    restoredSeeds,
    workers: withActivities(withPlans(workersFor(options), proposedPlans), statistics.isAccepted, onProgress),
    shrunk: { smallest: new Map(), problems: new Map(), firstRuns: new Map() },
    writeErrors: options.lost ?? losses(),
    busyMs: 0,
    functions: [],
  };
}

/** False after an interrupt or a failed write. */
export const mayContinue = ({ signal, writeErrors }: CampaignState): boolean =>
  !signal.aborted && writeErrors.first() === null;

export const isComplete = ({ options, statistics }: CampaignState): boolean =>
  statistics.runs() - statistics.broke() === seedCount(options.requested);

/** The plan of a run that has failed or has no verdict: the proposed one, or else the one that its seed draws. */
export function executedPlan(state: CampaignState, seed: number): RunPlan {
  const { plans } = plansOf([seed], state.proposals.planOf);
  return withProposed(state.draw, plans)(seed);
}

async function strategiesOf(
  options: CampaignOptions,
  draw: Draw,
  statistics: CampaignStatistics,
): Promise<readonly LearningStrategy[]> {
  // A budget of 0 only merges results.
  if (options.budgetMs === 0) return [];
  const { strategies, triedSites, accept } = options;
  return strategies ?? learningStrategies(options.requested, draw, statistics.isAccepted, triedSites, accept);
}

/** Adds the results of earlier sessions, from the directory and from the queue of remote workers. Returns their seeds. */
async function restoreResults(
  options: CampaignOptions,
  state: Pick<CampaignState, 'statistics' | 'suspects' | 'proposals'>,
): Promise<ReadonlySet<number>> {
  const { directory, remoteWorkers, budgetMs } = options;
  const seeds = new Set<number>();
  const restore = (stored: SeedResult, source: string): SeedResult => {
    const result = state.proposals.restored(stored, source);
    seeds.add(result.seed);
    state.statistics.add(result);
    state.suspects.add(result);
    return result;
  };
  const stoppedAtAccepted = ({ compared, failures }: SeedResult): boolean =>
    compared?.skipped !== undefined && failures.every(({ failure }) => state.statistics.isAccepted(failure));
  // Broken and incomplete runs are repeated, unless no runs are started at all.
  const isKept = (result: SeedResult): boolean =>
    (result.broke !== true && !stoppedAtAccepted(result)) || budgetMs === 0;

  const resultsFile = campaignFile(directory, 'results');
  await sortSeedResults(directory, options.requested, (result) => restore(result, resultsFile), isKept);
  for (const result of remoteWorkers?.left.toSorted((a, b) => a.seed - b.seed) ?? []) {
    if (!hasSeed(options.requested, result.seed) || seeds.has(result.seed) || !isKept(result)) continue;
    await addSeedResults(directory, [restore(result, 'the queue')]);
  }
  return seeds;
}

/** They learn whether a failure may be accepted, since a run that stopped at an accepted race would hide the others. */
function workersFor(options: CampaignOptions): Pool {
  const workers = options.remoteWorkers ?? threadsFor(options);
  const { accept = [] } = options;
  return { ...workers, assign: (work, onReport) => workers.assign({ ...work, accept }, onReport) };
}

/** A budget asks for as many runs as fit into it, so all threads start at once. */
function threadsFor(options: CampaignOptions): Pool {
  const threads = pool(options.requested, options.jobs);
  return options.failFast && options.budgetMs === null ? oneThreadFirst(threads) : threads;
}
