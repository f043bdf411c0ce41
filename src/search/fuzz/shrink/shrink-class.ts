/** Chooses which runs of a failure class to shrink, and keeps the shortest result. */

import { messageOf } from '../../../core/errors.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { loadSimulated } from '../../../runner/resolve/extensions.ts';
import { isServerCluster } from '../../../runner/resolve/features.ts';
import type { RequestedCampaign, Smallest } from '../../../store/campaign.ts';
import { describeEach } from './name-holds.ts';
import type { Outcome, Pool } from '../execute/pool.ts';
import type { ShrinkProgress } from '../../shrink/shrinker.ts';
import { byClarity, type FailedRun } from '../check/failure-classes.ts';
import { drawFor, type Shrinking, type ShrunkSeed } from '../execute/work.ts';
import { stalledLines } from '../../shrink/stalls.ts';

/**
 * Up to this many runs of a class are shrunk, until one is short enough. Of equally clear runs, those without `buggify` go first, because they
 * fail for fewer reasons, and among them those with the fewest operations. Each gets at most a third of the remaining
 * time, and one that finishes early leaves its time to the others.
 */
const representatives = 8;
const shares = 3;
const shortEnough = 12;
/** A cluster of servers needs all the time for one run, and often hundreds of operations. */
const fewFaults = 5;
/** With less time than this, shrinking another run is not worth starting. */
const worthwhileMs = 500;

export interface ShrinkClassOptions {
  readonly requested: RequestedCampaign;
  readonly failure: string;
  /** The runs with this failure. */
  readonly runs: readonly FailedRun[];
  /** Workers of a campaign with the same options. */
  readonly workers: Pool;
  readonly budgetMs: number;
  readonly onProgress: (seed: number, progress: ShrinkProgress) => void;
}

/** Shrinks the most promising runs and returns the shortest result, also after an abort, or the reason why there is none. */
export async function shrinkClass(options: ShrinkClassOptions, signal: AbortSignal): Promise<Shrinking> {
  const { failure, workers, budgetMs, onProgress } = options;
  const seeds = await chosen(options);
  const { requested } = options;
  const isCluster = isServerCluster(
    (await loadSimulated(requested.system, requested.settings)).system,
    requested.nodes,
  );
  let leftMs = budgetMs;
  let soFar: Outcome | null = null;
  const aborted = new Promise<Outcome | null>((resolve) =>
    signal.addEventListener('abort', () => resolve(soFar), { once: true }),
  );
  let best: ShrunkSeed | null = null;
  let why = 'it was interrupted';
  for (const [index, seed] of seeds.entries()) {
    if (signal.aborted || (best !== null && leftMs < worthwhileMs)) break;
    const began = performance.now();
    const assigned = workers.assign(
      {
        kind: 'shrink',
        seed,
        failure,
        budgetMs: Math.max(0, leftMs) / Math.min(isCluster ? 1 : shares, seeds.length - index),
      },
      (message) => {
        if (message.kind === 'smaller') soFar = { kind: 'shrunk', shrunk: message.shrunk };
        if (message.kind === 'shrinking') onProgress(seed, message.progress);
      },
    );
    // One that can't be shrunk leaves its time to the others.
    const report = await Promise.race([assigned, aborted]).catch((thrown: unknown) => {
      why = messageOf(thrown);
      return null;
    });
    // The budget is CPU time, which only a finished shrinking reports.
    leftMs -= (report?.kind === 'shrunk' ? report.shrunk?.tookMs : undefined) ?? performance.now() - began;
    if (report?.kind !== 'shrunk') continue;
    if (report.shrunk === null) {
      why = report.why;
      continue;
    }
    if (best === null || lengthOf(report.shrunk) < lengthOf(best)) best = report.shrunk;
    if (lengthOf(best) <= shortEnough || (isCluster && best.plan.course.faults.length <= fewFaults)) break;
  }
  return best === null ? { shrunk: null, why } : { shrunk: best };
}

async function chosen({ requested, runs }: ShrinkClassOptions): Promise<readonly number[]> {
  const draw = await drawFor(requested);
  const isUnusual = (seed: number): number => ((draw(seed).simulator.buggify?.live ?? 0) > 0 ? 1 : 0);
  return runs
    .map((run) => ({ ...run, unusual: isUnusual(run.plan?.seed ?? run.seed) }))
    .sort((a, b) => byClarity(a, b) || a.unusual - b.unusual || a.operations - b.operations || a.seed - b.seed)
    .slice(0, representatives)
    .map(({ seed }) => seed);
}

const lengthOf = ({ plan: { course } }: ShrunkSeed): number => course.operations.length + course.faults.length;

/** For the record of a campaign; `directory` has the run. */
export function smallestFrom(
  { plan, seed, isMinimal, narrowClass, hasRestoredName = true }: ShrunkSeed,
  directory: string,
): Smallest {
  const { operations, faults } = plan.course;
  const sizes = { operations: operations.length, faults: faults.length, nodes: plan.nodes.length };
  const hasPowerCut = faults.some(({ kind }) => kind === 'power');
  const syncScope =
    hasRestoredName && hasPowerCut && plan.simulator.os?.syncScope === 'file' ? ('file' as const) : undefined;
  const lines = stalledLines(faults);
  const stallsAt = lines.length === 0 ? undefined : lines;
  return {
    seed,
    directory,
    ...sizes,
    faultKinds: [...new Set(faults.map(({ kind }) => kind))],
    isMinimal,
    ...omitUndefined({
      narrowClass,
      reason: plan.found?.reason,
      syncScope,
      stallsAt,
      holds: describeEach('hold', faults),
      damage: describeEach('damage', faults),
    }),
  };
}
