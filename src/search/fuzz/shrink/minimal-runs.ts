/** Shrinks each failure class of a campaign, and stores its minimal schedule as a run with a report. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { messageOf } from '../../../core/errors.ts';
import type { Smallest } from '../../../store/campaign.ts';
import type { Losses } from '../../../store/recording.ts';
import type { CampaignOptions, CampaignProgress, Shrunk } from '../campaign-api.ts';
import type { KeptSmallest } from '../store/keep-smallest.ts';
import type { Pool } from '../execute/pool.ts';
import { shrinkClass, smallestFrom } from './shrink-class.ts';
import type { ShrinkProgress } from '../../shrink/shrinker.ts';
import type { FailedRun } from '../check/failure-classes.ts';
import type { ShrunkSeed } from '../execute/work.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { causeIn, withCause, withoutCause } from '../../../core/subclass.ts';

export interface StoreOptions extends CampaignOptions {
  readonly lost: Losses;
  readonly workers: Pool;
  readonly onProgress: (progress: CampaignProgress) => void;
  readonly signal: AbortSignal;
}

interface MinimalRunsOptions extends StoreOptions, Shrunk {
  readonly runsOf: (failure: string) => readonly FailedRun[];
}

/** Finds the smallest schedule of each class of failures that it is given, once, and keeps the run. Never rejects. */
export function minimalRuns(options: MinimalRunsOptions): (failure: string) => Promise<void> {
  const { asked, shrinkMs, workers, smallest, problems, onProgress, signal } = options;
  const shrinking = new Map<string, Promise<void>>();
  /** Folders, by class of failure. */
  const folders = new Map<string, string>();
  /** Minimal schedules of other classes that also show this one. */
  const shared = new Map<string, ShrunkSeed>();
  return (failure) => {
    const begun = shrinking.get(failure) ?? attempt(failure);
    shrinking.set(failure, begun);
    return begun;
  };

  /** An error affects only its own class: the other classes and all runs are still reported. */
  async function attempt(failure: string): Promise<void> {
    if (shrinkMs === null) return;
    const why = await smallestOf(failure, shrinkMs).catch(messageOf);
    if (why === null || signal.aborted) return;
    problems.set(failure, why);
    onProgress({ kind: 'problem', failure, why });
  }

  /** Returns the problem, or null on success. */
  async function smallestOf(failure: string, budgetMs: number): Promise<string | null> {
    const failing = { asked, failure, runs: options.runsOf(failure), workers, budgetMs };
    const onShrinking = (seed: number, progress: ShrinkProgress): void =>
      onProgress({ kind: 'shrinking', failure, seed, progress });
    const known = shared.get(failure);
    const found = known ? { shrunk: known } : await shrinkClass({ ...failing, onProgress: onShrinking }, signal);
    if (found.shrunk === null) {
      const earlier = options.found?.get(failure);
      if (earlier !== undefined) smallest.set(failure, earlier);
      return found.why;
    }
    const ofOthers = [...(options.found ?? [])].flatMap(([other, { directory }]) =>
      other === failure ? [] : directory,
    );
    const name = folderOf(failure, [...folders.values(), ...ofOthers]);
    folders.set(failure, name);
    // A worker may still be shrinking.
    if (signal.aborted) workers.abandon?.();
    const { shrunk, problem, failures } = await store(failure, found.shrunk, name);
    // A class that never occurs without this one, and survives its shrinking, is another symptom of the same bug.
    const seeds = new Set(failing.runs.map(({ seed }) => seed));
    const { narrowClass: _own, ...common } = shrunk;
    for (const one of failures) {
      const narrow = withCause(one.failure, causeIn(failure));
      const other = { ...one, failure: options.runsOf(narrow).length > 0 ? narrow : one.failure };
      if (other.failure === withoutCause(failure)) continue;
      if (!options.runsOf(other.failure).every(({ seed }) => seeds.has(seed))) continue;
      shared.set(other.failure, { ...common, plan: { ...shrunk.plan, found: other } });
    }
    return problem;
  }

  async function store(
    failure: string,
    { fallback, ...shrunk }: ShrunkSeed,
    folder: string,
  ): Promise<KeptSmallest & { readonly shrunk: ShrunkSeed }> {
    const note = (kept: Smallest): void => {
      smallest.set(failure, kept);
      onProgress({ kind: 'shrunk', failure, smallest: kept });
    };
    if (fallback === undefined) {
      note(smallestFrom(shrunk, folder));
      return { ...(await storeRun(shrunk, folder, options)), shrunk };
    }
    // Shrinking has ended early, so this run is the plan's first full check.
    const kept = await storeRun(shrunk, folder, options);
    const same = kept.failures.find((one) => one.failure === withoutCause(failure));
    if (same === undefined) return store(failure, { ...shrunk, plan: fallback }, folder);
    note({ ...smallestFrom(shrunk, folder), reason: same.reason });
    return { ...kept, shrunk };
  }
}

/** Runs a plan, and stores it in this folder of the campaign. */
export async function storeRun(
  { seed, plan }: { readonly seed: number; readonly plan: RunPlan },
  folder: string,
  { farm, workers, lost, signal, ...campaign }: StoreOptions,
): Promise<KeptSmallest> {
  const directory = join(campaign.directory, folder);
  const isInterrupted = (): boolean => signal.aborted;
  // A worker thread has the system loaded already, which takes this thread seconds for a service.
  if (farm === undefined && !isInterrupted()) {
    const report = await workers.assign({ kind: 'keep', seed, plan, directory }).catch(() => null);
    if (report?.kind === 'kept') return { problem: null, failures: report.failures };
    if (isInterrupted()) return { problem: 'it was interrupted', failures: [] };
  }
  // After any trouble the run is stored from here, where errors keep their details.
  const kept = await (await import('../store/keep-smallest.ts')).keepSmallest(plan, directory, !isInterrupted());
  if (kept.lost !== undefined) lost.note(kept.lost.problem);
  return kept;
}

const nameMax = 60;

/**
 * The folder of a failure class, relative to its campaign. It is named after the class, with a hash appended if the
 * name loses information or is `taken`. The first cause of a class gets the folder of that class.
 */
export function folderOf(failure: string, taken: readonly string[] = []): string {
  const ofClass = causeIn(failure) === undefined ? undefined : folderOf(withoutCause(failure));
  if (ofClass !== undefined && !taken.includes(ofClass)) return ofClass;
  const name = failure.replaceAll(/[^A-Za-z0-9]+/g, '-').replaceAll(/^-|-$/g, '');
  const isWhole = name.length <= nameMax && /^[a-z0-9-]+(: [a-z0-9-]+)?$/.test(failure);
  const plain = join('failures', name);
  if (isWhole && !taken.includes(plain)) return plain;
  const hash = createHash('sha256').update(failure).digest('hex').slice(0, 8);
  const hashed = join('failures', `${name.slice(0, nameMax - hash.length - 1)}-${hash}`);
  return taken.includes(hashed) ? `${hashed}-other` : hashed;
}
