/** A worker thread of a campaign, which executes one assignment at a time. */

import { parentPort } from 'node:worker_threads';
import type { Activity } from '../../../runner/check/finished-run.ts';
import { thread } from '../../../sim/thread.ts';
import { messageOf } from '../../../core/errors.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { placeOf, seedCount, type RequestedCampaign } from '../../../store/campaign.ts';
import { placeInOpening } from '../../../store/opening.ts';
import type { RunPlan } from '../../../store/plan.ts';
import type { ProposedPlans } from '../../../store/proposed-plan.ts';
import { brokenRun, type SeedResult } from '../../../store/seed-results.ts';
import type { KeptSmallest } from '../store/keep-smallest.ts';
import type { ShrinkProgress } from '../../shrink/shrinker.ts';
import { drawFor, withProposed, type Draw } from '../plan/strategy.ts';
import { runSeed, shrinkSeed, type ShrunkSeed, type Shrinking } from './work.ts';
import type { Acceptance } from '../../../store/acceptance.ts';
import { probePlan, type ProbedPlan } from '../check/seed-causes.ts';

/** A seed that has no entry in `plans` draws its own plan. */
export type CampaignAssignment = {
  readonly plans?: ProposedPlans;
  /** If it is empty, any race fails the campaign, and a run may stop there. Absent outside campaigns, where runs get no causes or logs. */
  readonly accept?: readonly Acceptance[];
} &
  /** With `sliceMs`, the worker reports early: after a run that fails, or once so much time has passed. */
  (
    | { readonly kind: 'seeds'; readonly seeds: readonly number[]; readonly sliceMs?: number }
    | { readonly kind: 'shrink'; readonly seed: number; readonly failure: string; readonly budgetMs: number }
    | { readonly kind: 'probe'; readonly seed: number }
    /** Stores the plan that was shrunk from this seed. Only for threads of this machine. */
    | { readonly kind: 'keep'; readonly seed: number; readonly plan: RunPlan; readonly directory: string }
  );

/** What a worker is sent. */
export interface CampaignWork {
  readonly requested: RequestedCampaign;
  readonly assignment: CampaignAssignment;
}

export interface Results {
  readonly results: readonly SeedResult[];
  /** Of the failing runs, by seed. */
  readonly logs?: Readonly<Record<number, string>>;
  readonly tookMs: number;
}

export type CampaignMessage =
  /** `left`: the seeds that were not run, if the worker reports early. */
  | ({ readonly kind: 'ran'; readonly left?: readonly number[] } & Results)
  /** The results so far, which count if the campaign stops before `ran`. */
  | ({ readonly kind: 'provisional' } & Results)
  | ({ readonly kind: 'probed' } & ProbedPlan)
  | { readonly kind: 'shrinking'; readonly progress: ShrinkProgress }
  /** The smallest schedule so far. It is the result if the next run ends this thread, or after an interrupt. */
  | { readonly kind: 'smaller'; readonly shrunk: ShrunkSeed }
  | ({ readonly kind: 'shrunk' } & Shrinking)
  /** The run has failed again, and all its files are written. */
  | ({ readonly kind: 'kept' } & Pick<KeptSmallest, 'failures'>)
  | ({ readonly kind: 'activity'; readonly seed: number } & Activity)
  /** A heartbeat. */
  | { readonly kind: 'alive' }
  /** The assignment could not be done. */
  | { readonly kind: 'broke'; readonly message: string };

thread.isForRuns = true;

/** The interval between progress messages. */
const progressIntervalMs = 100;
/** The interval between heartbeats during runs. */
const aliveMs = 10_000;
/** Optimizing early costs a protocol more than it saves in its first hundred runs. */
const longCampaignSeeds = 200;
/** The real clock, also while a run has replaced the global one. */
const realNow = performance.now.bind(performance);

/** Caches each campaign's plan generator, by its options. */
const draws = new Map<string, Promise<Draw>>();
const post = (report: CampaignMessage): void => parentPort?.postMessage(report);

let aliveAt = realNow();
thread.onProgress = (): void => {
  if (realNow() - aliveAt < aliveMs) return;
  aliveAt = realNow();
  post({ kind: 'alive' });
};

parentPort?.on('message', (sent: CampaignWork) => {
  work(sent).catch((thrown: unknown) => {
    post({ kind: 'broke', message: messageOf(thrown) });
  });
});

async function work({ requested, assignment }: CampaignWork): Promise<void> {
  if (assignment.kind === 'keep') {
    const { keepSmallest } = await import('../store/keep-smallest.ts');
    const { problem, failures, lost } = await keepSmallest(assignment.plan, assignment.directory);
    if (problem === null && lost === undefined) post({ kind: 'kept', failures });
    else post({ kind: 'broke', message: problem ?? messageOf(lost?.problem) });
    return;
  }
  const campaign = JSON.stringify(requested);
  const drawing = draws.get(campaign) ?? drawFor(requested);
  draws.set(campaign, drawing);
  const draw = withProposed(await drawing, assignment.plans);
  if (assignment.kind === 'probe') {
    post({ kind: 'probed', ...(await probePlan(draw(assignment.seed))) });
    return;
  }
  if (assignment.kind === 'shrink') {
    const { seed, failure, budgetMs } = assignment;
    let reportedAt = 0;
    const done = await shrinkSeed(draw, seed, failure, budgetMs, (progress, shrunk) => {
      post({ kind: 'smaller', shrunk });
      const now = performance.now();
      if (now - reportedAt < progressIntervalMs) return;
      reportedAt = now;
      post({ kind: 'shrinking', progress });
    });
    post({ kind: 'shrunk', ...done });
    return;
  }
  const began = performance.now();
  const results: SeedResult[] = [];
  const logs: Record<number, string> = {};
  const { seeds, sliceMs, accept } = assignment;
  const options = {
    hasFeedback: requested.feedback !== undefined,
    measuresFunctions: requested.functionCoverage !== false,
    isOfLongCampaign: seedCount(requested) >= longCampaignSeeds,
  };
  for (const seed of seeds) {
    const isFirst = placeOf(requested, seed) === 0;
    const onActivity = (activity: Activity): void => post({ kind: 'activity', seed, ...activity });
    const stopsAtFirstRace = isFirst ? ('always' as const) : ('if-costly' as const);
    const first = {
      checksExactness: isFirst,
      openingPlace: placeInOpening(requested, seed),
      ...(accept?.length === 0 && { stopsAtFirstRace }),
    };
    // A result that waits in a queue for a resumed campaign must bring its plan along.
    const withPlan = (result: SeedResult) => ({ ...result, ...omitUndefined({ plan: assignment.plans?.[seed] }) });
    const onProvisional = (result: SeedResult): void =>
      post({ kind: 'provisional', results: [...results, withPlan(result)], logs, tookMs: performance.now() - began });
    const ofCampaign = accept && { accept, onLog: (text: string) => void (logs[seed] = text) };
    const result = await runSeed(draw, seed, { ...options, ...first, ...ofCampaign, onActivity, onProvisional }).catch(
      (thrown: unknown) => brokenRun(seed, thrown),
    );
    results.push(withPlan(result));
    if (sliceMs !== undefined && (result.failures.length > 0 || performance.now() - began >= sliceMs)) break;
    thread.onProgress();
  }
  const left = seeds.slice(results.length);
  post({ kind: 'ran', results, logs, tookMs: performance.now() - began, ...(left.length === 0 ? {} : { left }) });
}
