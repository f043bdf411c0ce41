/** Shrinks each failure class of a campaign, and stores its minimal schedule as a run with a report. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { messageOf } from '../../../core/errors.ts';
import type { Smallest } from '../../../store/campaign.ts';
import type { CampaignState } from '../campaign-state.ts';
import type { KeptSmallest } from '../store/keep-smallest.ts';
import { shrinkClass, smallestFrom } from './shrink-class.ts';
import type { ShrinkProgress } from '../../shrink/shrinker.ts';
import type { ShrunkSeed } from '../execute/work.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { causeIn, withCause, withoutCause } from '../../../core/subclass.ts';

interface StoredSchedule extends KeptSmallest {
  /** The schedule whose run was stored. */
  readonly shrunk: ShrunkSeed;
}

/**
 * Returns a function that finds the smallest schedule of a class, and stores its run. That function does so only once for
 * each class, and never rejects.
 */
export function minimalRuns(state: CampaignState): (failure: string) => Promise<void> {
  const { options, statistics, workers, onProgress, signal } = state;
  const { smallest, problems } = state.shrunk;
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
    if (options.shrinkMs === null) return;
    const why = await shrinkAndStore(failure, options.shrinkMs).catch(messageOf);
    if (why === null || signal.aborted) return;
    problems.set(failure, why);
    onProgress({ kind: 'problem', failure, why });
  }

  /** Returns the problem, or null on success. */
  async function shrinkAndStore(failure: string, budgetMs: number): Promise<string | null> {
    const runs = statistics.failed(failure);
    const failing = { requested: options.requested, failure, runs, workers, budgetMs };
    const onShrinking = (seed: number, progress: ShrinkProgress): void =>
      onProgress({ kind: 'shrinking', failure, seed, progress });
    const known = shared.get(failure);
    const found = known ? { shrunk: known } : await shrinkClass({ ...failing, onProgress: onShrinking }, signal);
    if (found.shrunk === null) {
      const earlier = options.found?.get(failure);
      if (earlier !== undefined) smallest.set(failure, earlier);
      return found.why;
    }
    const folder = reserveFolder(failure);
    // A worker may still be shrinking.
    if (signal.aborted) workers.abandon?.();
    const stored = await store(failure, found.shrunk, folder);
    shareWithSymptoms(failure, new Set(runs.map(({ seed }) => seed)), stored);
    return stored.problem;
  }

  /** Takes no folder that another class has, in this session or from an earlier one. */
  function reserveFolder(failure: string): string {
    const earlier = [...(options.found ?? [])].filter(([other]) => other !== failure);
    const taken = [...folders.values(), ...earlier.map(([, { directory }]) => directory)];
    const folder = folderOf(failure, taken);
    folders.set(failure, folder);
    return folder;
  }

  /** A class that occurs only in the `seeds` of this one, and survives its shrinking, is another symptom of the same bug. */
  function shareWithSymptoms(failure: string, seeds: ReadonlySet<number>, { shrunk, failures }: StoredSchedule): void {
    const { narrowClass: _own, ...common } = shrunk;
    for (const one of failures) {
      const withSameCause = withCause(one.failure, causeIn(failure));
      const other = statistics.failed(withSameCause).length > 0 ? withSameCause : one.failure;
      if (other === withoutCause(failure)) continue;
      if (!statistics.failed(other).every(({ seed }) => seeds.has(seed))) continue;
      shared.set(other, { ...common, plan: { ...shrunk.plan, found: { ...one, failure: other } } });
    }
  }

  async function store(failure: string, { fallback, ...shrunk }: ShrunkSeed, folder: string): Promise<StoredSchedule> {
    const note = (kept: Smallest): void => {
      smallest.set(failure, kept);
      onProgress({ kind: 'shrunk', failure, smallest: kept });
    };
    if (fallback === undefined) {
      note(smallestFrom(shrunk, folder));
      return { ...(await storeRun(shrunk, folder, state)), shrunk };
    }
    // Shrinking has ended early, so this run is the plan's first full check.
    const kept = await storeRun(shrunk, folder, state);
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
  { options, workers, writeErrors, signal }: CampaignState,
): Promise<KeptSmallest> {
  const directory = join(options.directory, folder);
  const isInterrupted = (): boolean => signal.aborted;
  // A worker thread has the system loaded already, which takes this thread seconds for a service.
  if (options.remoteWorkers === undefined && !isInterrupted()) {
    const report = await workers.assign({ kind: 'keep', seed, plan, directory }).catch(() => null);
    if (report?.kind === 'kept') return { problem: null, failures: report.failures };
    if (isInterrupted()) return { problem: 'it was interrupted', failures: [] };
  }
  // After any trouble the run is stored from here, where errors keep their details.
  const { keepSmallest } = await import('../store/keep-smallest.ts');
  const kept = await keepSmallest(plan, directory, !isInterrupted());
  if (kept.lost !== undefined) writeErrors.note(kept.lost.problem);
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
