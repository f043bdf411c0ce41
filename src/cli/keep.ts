/** `clew keep <run>`: turns a failure into a regression file, and measures how often its variations fail. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { Command } from 'commander';
import { count } from '../../reports/format/values.ts';
import { UsageError } from '../core/errors.ts';
import type { NamedExtensions } from '../runner/resolve/modules.ts';
import type { Measurement } from '../search/fuzz/fixes/measure.ts';
import { withOriginal } from '../store/original-plan.ts';
import type { RunPlan } from '../store/plan.ts';
import { interruptible } from './interrupt.ts';
import { liveLine, onStderr } from './live-line.ts';
import { parseSeconds, withExtensions } from './option-values.ts';
import { joinLines, stdout } from './terminal.ts';

interface Flags extends NamedExtensions {
  readonly shrinkBudget: number;
  readonly trust?: boolean;
  readonly budget?: number;
}

export function keepCommand(): Command {
  return withExtensions(new Command('keep'))
    .argument('<run>', 'the directory of a simulated run that failed, or its schedule file')
    .option('--trust', 'allow the settings in a pack to choose the programs of a bundled --system')
    .option('--shrink-budget <time>', 'CPU time to shrink a long run first', parseSeconds, 60)
    .option(
      '--budget <time>',
      'CPU time to measure how often variations fail (default: 60s; 5m for replicated servers)',
      parseSeconds,
    )
    .action(keep);
}

async function keep(run: string, flags: Flags): Promise<void> {
  const { planAt } = await import('../runner/replay/replay.ts');
  const { readPlan } = await import('../store/read-plan.ts');
  const { checkOriginal, regressionPath, saveRegression } = await import('../search/fuzz/fixes/regressions.ts');
  const { describeMeasurement } = await import('../search/fuzz/fixes/describe-fix.ts');
  const { ratesOf } = await import('../search/fuzz/fixes/failure-rate.ts');
  if (flags.trust === true && flags.system === undefined)
    throw new UsageError('--trust needs --system here: a regression file is for your own code');
  const plan = await planAt(run, flags);
  const { found, cluster = 'sim' } = plan;
  if (cluster !== 'sim')
    throw new UsageError(`can't keep ${run}, a run on ${cluster}: only a simulated run can be repeated exactly`);
  if (found === undefined) throw new UsageError(`${run} did not fail, so there is nothing to keep`);
  await checkOriginal(plan, run, flags);
  const path = await regressionPath(plan, found.failure);
  // A regression file is measured again in its place.
  const file = resolve(dirname(run)) === resolve(dirname(path)) && run.endsWith('.json') ? run : path;
  const earlier = existsSync(file) ? await readPlan(file).catch(() => null) : null;
  const line = liveLine(onStderr());
  await interruptible(async (signal) => {
    const short = withOriginal(file === run ? plan : await shortPlan(plan, found.failure, flags, line, signal), plan);
    const measured = signal.aborted ? null : await measure(short, found.failure, flags, line, signal).finally(line.end);
    const isWorse = signal.aborted || measured === null || ratesOf(measured.plan).length === 0;
    if (isWorse && earlier !== null && ratesOf(earlier).length > 0) {
      signal.throwIfAborted();
      stdout.write(`${joinLines([`no variation fails now, so ${file} keeps its earlier rate`])}\n`);
      return;
    }
    await saveRegression(measured?.plan ?? short, file);
    const rate = measured === null ? [] : describeMeasurement(measured, file, flags);
    stdout.write(
      `${joinLines([`wrote ${file}`, ...rate, `commit it: fuzz now first checks for "${found.failure}"`])}\n`,
    );
    signal.throwIfAborted();
  }, line.say);
}

/** Null for a list of steps, which has no variations. */
async function measure(
  plan: RunPlan,
  failure: string,
  { budget }: Flags,
  line: ReturnType<typeof liveLine>,
  signal: AbortSignal,
): Promise<Measurement | null> {
  if (plan.course.kind === 'steps') return null;
  const { systemUnderTestOf } = await import('../runner/resolve/extensions.ts');
  const { defaultMeasureMs, measureFailure } = await import('../search/fuzz/fixes/measure.ts');
  const underTest = await systemUnderTestOf(plan);
  return measureFailure(plan, underTest, failure, {
    budgetMs: budget === undefined ? defaultMeasureMs(plan, underTest) : 1000 * budget,
    signal,
    onProgress: (runs, failures) => line.show(() => `measuring: ${failures} of ${count(runs, 'variation')} failed`),
  });
}

/** A listed plan with at most this many operations and faults is kept as it is, also after the fix. */
const recordsMax = 40;

/** After an interrupt, it is the smallest plan so far. */
async function shortPlan(
  plan: RunPlan,
  failure: string,
  { shrinkBudget }: Flags,
  line: ReturnType<typeof liveLine>,
  signal: AbortSignal,
): Promise<RunPlan> {
  const { course } = plan;
  if (
    course.kind === 'steps' ||
    (course.kind === 'listed' && course.operations.length + course.faults.length <= recordsMax)
  )
    return plan;
  const { systemUnderTestOf } = await import('../runner/resolve/extensions.ts');
  const { simulate } = await import('../search/fuzz/execute/simulate.ts');
  const { shrinkListed } = await import('../search/fuzz/shrink/shrink-listed.ts');
  const { DoesNotFail } = await import('../search/shrink/shrinker.ts');
  const underTest = await systemUnderTestOf(plan);
  try {
    const shrunk = await shrinkListed(await simulate(plan, underTest, { signal }), underTest, failure, {
      budgetMs: 1000 * shrinkBudget,
      signal,
      onProgress: ({ operations, faults }) =>
        line.show(() => `shrinking: ${count(operations, 'operation')}, ${count(faults, 'fault')}`),
    });
    return shrunk.plan;
  } catch (cause) {
    if (!(cause instanceof DoesNotFail)) throw cause;
    throw new UsageError(
      `the run is long, and can't be shrunk since it no longer fails with "${failure}": keep it before the fix`,
      { cause },
    );
  } finally {
    line.end();
  }
}
