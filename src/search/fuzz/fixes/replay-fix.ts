/** Replays a run, and tries variations if its failure does not show again. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Settings } from '../../../definitions/protocol.ts';
import { exitCodes, messageOf, UsageError } from '../../../core/errors.ts';
import { systemUnderTestOf, type SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { executeAndStore } from '../../../runner/store/execute-and-store.ts';
import { replayPlan, type ReplayOptions } from '../../../runner/replay/replay.ts';
import type { RunObserver } from '../../../runner/execute/run-events.ts';
import { sumUp } from '../../../runner/run-test.ts';
import { defaults } from '../../../runner/resolve/test-options.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { checkFix, hasVariations, type CheckFixOptions, type FixCheck } from './check-fix.ts';
import { ratesOf } from './failure-rate.ts';
import { checkOriginal, readRegression, regressionPath } from './regressions.ts';

export type ReplayedFix = Awaited<ReturnType<typeof replayPlan>> & { readonly fix?: FixCheck };

const progressEveryMs = 5000;

/**
 * A variation that fails is stored, and is the last run of the result. With `variations` of null, none is tried. Without a
 * measured rate, passing variations give no verdict.
 */
export async function replayFix(
  options: ReplayOptions,
  variations: CheckFixOptions | null,
  observer: RunObserver,
  signal: AbortSignal,
): Promise<ReplayedFix> {
  const replayed = await replayPlan(options, observer, signal);
  const { plan, valid, exitCode, runs } = replayed;
  if (variations === null || plan.found === undefined || !hasVariations(plan)) return replayed;
  if (valid === false || exitCode === exitCodes.crash) return replayed;
  const say = (text: string): void => observer.onEvent({ kind: 'message', level: 'info', text });
  say('the stored schedule no longer fails: trying variations');
  const underTest = await systemUnderTestOf(plan);
  let saidMs = performance.now();
  await checkOriginal(plan, options.run, options.named);
  const kept = ratesOf(plan).length > 0 ? null : await keptPlan(plan, plan.found.failure, underTest, options.settings);
  if (kept !== null) say(`using the failure rate in ${kept.file}`);
  const checked = await checkFix(
    kept?.plan ?? plan,
    underTest,
    plan.found.failure,
    { ...variations, signal },
    (tried) => {
      if (performance.now() < saidMs + progressEveryMs) return;
      saidMs = performance.now();
      say(`variations tried: ${tried}`);
    },
  );
  const fix: FixCheck = checked.valid === true && !checked.isMeasured ? { ...checked, valid: 'unknown' } : checked;
  const store = resolve(options.storeDirectory ?? defaults.storeDirectory);
  const all =
    fix.failing === null
      ? runs
      : [...runs, await executeAndStore(fix.failing, underTest, { store }, observer, { signal })];
  const result = { ...replayed, ...sumUp(all, all.length, signal.aborted), fix };
  const isUnproven = result.exitCode === exitCodes.valid && fix.valid !== true;
  return isUnproven ? { ...result, valid: 'unknown', exitCode: exitCodes.unknown } : result;
}

/** What `clew keep` has measured for this run, with the run's mutant, the settings that shrinking has not removed, and those `given`. */
async function keptPlan(run: RunPlan, failure: string, { system }: SystemUnderTest, given: Settings = {}) {
  const file = await regressionPath(run, failure);
  if (!existsSync(file)) return null;
  const kept = await readRegression(file, run.system, run.workload, run.settings).catch((cause: unknown) => {
    throw cause instanceof UsageError
      ? new UsageError(`can't run the regression file ${file}: ${messageOf(cause)}`, { cause })
      : cause;
  });
  if (ratesOf(kept).length === 0 || kept.workload !== run.workload) return null;
  const settings = Object.entries(run.settings).filter(
    ([name]) => name in kept.settings || !(name in system.variations),
  );
  return { file, plan: { ...kept, mutant: run.mutant, settings: { ...Object.fromEntries(settings), ...given } } };
}
