/** Shrinks a library's failure, writes a standalone script for it, and verifies that script on real processes. */

import { execFile, spawnSync } from 'node:child_process';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, relative, resolve, sep } from 'node:path';
import { RunError, UsageError } from '../../core/errors.ts';
import { beginsWith, requireReplaceable } from '../../core/output-file.ts';
import { systemUnderTestOf } from '../../runner/resolve/extensions.ts';
import type { NamedExtensions } from '../../runner/resolve/modules.ts';
import { planOfRun, toExplain } from '../fuzz/explain/explain.ts';
import { shrinkListed } from '../fuzz/shrink/shrink-listed.ts';
import { CannotForce, libraryOf, playOf, shownFor, withoutUnsupportedFaults } from './play.ts';
import { endedText, scriptHeading, scriptOf } from './script.ts';

export interface ReproducerOptions extends NamedExtensions {
  /** The path of the script. */
  readonly out: string;
  /** In seconds of CPU time. */
  readonly shrinkBudget: number;
}

/** Extra duration of faults in each attempt, in ms. Real TCP waits before it retransmits after a partition. */
const margins = [0, 500, 1000, 2000, 5000];
/** Added to the script's own waiting time to get its timeout. */
const spareMs = 120_000;

/** Resolves to the script's verdict. If no script reproduces the failure, it keeps none and rejects with a CannotForce. */
export async function writeReproducer(
  path: string,
  options: ReproducerOptions,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<string> {
  const given = await planOfRun(path, options);
  const underTest = await systemUnderTestOf(given);
  const { system, module } = underTest;
  const library = libraryOf(system.systemKind === 'servers' ? system : null, given);
  if (library.servers.length > 0 && spawnSync('redis-server', ['--version']).error !== undefined)
    throw new RunError('the script needs the program redis-server (apt install redis-server)');
  const out = resolve(options.out);
  if (!out.endsWith('.mjs'))
    throw new UsageError(`--out ${options.out}: the script is a module, so its name ends with .mjs`);
  await requireReplaceable(options.out, {
    name: 'a script',
    isOwn: beginsWith(new RegExp(`^${RegExp.escape(scriptHeading)}`)),
  });
  const [budgetMs, quiet] = [1000 * options.shrinkBudget, (): void => undefined];
  const { plan, failure, isShrunk, run } = await toExplain(given, underTest, budgetMs, quiet, signal);
  const shows = shownFor(failure);
  // A plan that is short enough to be explained may still have steps that the script does not need.
  const isSmallest = isShrunk || plan.course.kind !== 'listed';
  const { nodes, course } = isSmallest
    ? plan
    : (await shrinkListed(run, underTest, failure, { budgetMs, onProgress: quiet, signal })).plan;
  signal.throwIfAborted();
  if (course.kind !== 'listed') throw new CannotForce('the failure has no list of operations and faults');
  // Shrinking keeps a fault even if it only changes a crash message. The real processes show whether it is needed.
  const { course: forced, refusal } = withoutUnsupportedFaults(course);
  const attempt = `${out}.${process.pid}.mjs`;
  await mkdir(dirname(out), { recursive: true });
  try {
    for (const longerMs of margins) {
      const play = playOf(library, module, { nodes, course: forced, shows }, longerMs);
      const adapter = `./${relative(dirname(out), play.adapter).replaceAll(sep, '/')}`;
      await writeFile(attempt, scriptOf({ ...play, adapter }));
      if (longerMs === 0) say('running the script on real processes; this may take minutes');
      const verdict = await verdictOf(
        attempt,
        Math.ceil((play.steps.at(-1)?.atMs ?? 0) + 1000 * play.withinS + spareMs),
        signal,
      );
      signal.throwIfAborted();
      if (verdict.startsWith('broken') && verdict.includes(endedText) === (shows === 'crash')) {
        await rename(attempt, out);
        return verdict;
      }
      say(`real processes${longerMs === 0 ? '' : `, with faults that last ${longerMs / 1000} s longer`}: ${verdict}`);
    }
  } finally {
    await rm(attempt, { force: true });
  }
  if (refusal !== null) throw refusal;
  throw new CannotForce(
    `real processes did not show the failure in ${margins.length} attempts; it may need more precise timing than timers give`,
  );
}

const verdictOf = (script: string, timeout: number, signal: AbortSignal): Promise<string> =>
  new Promise((answer) => {
    execFile(process.execPath, [script], { timeout, signal, maxBuffer: 2 ** 28 }, (_error, printed, errors) => {
      answer(
        /^(?:broken: .*|holds)$/m.exec(printed)?.[0] ??
          `no verdict: ${errors.trim().split('\n').slice(-5).join(' | ')}`,
      );
    });
  });
