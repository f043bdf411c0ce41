/** Regression files: the schedules of fixed failures, which a project commits beside its definition. */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Settings } from '../../../definitions/protocol.ts';
import { messageOf, UsageError } from '../../../core/errors.ts';
import { clewCommand, quote } from '../../../core/shell.ts';
import { loadAnySystem, systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import { isModulePath, moduleRecords, type NamedExtensions } from '../../../runner/resolve/modules.ts';
import { refuseChosenCommands } from '../../../runner/build/native-programs.ts';
import { checkPlan, planAt } from '../../../runner/replay/replay.ts';
import { acceptanceOf, acceptedFor } from '../../../store/acceptance.ts';
import { originalPlan } from '../../../store/original-plan.ts';
import { extensionsOf, formatPlan, type RunPlan } from '../../../store/plan.ts';
import { readPlan } from '../../../store/read-plan.ts';
import { writeAtomically } from '../../../store/write.ts';
import { checkFix, type CheckFixOptions, type FixCheck } from './check-fix.ts';
import { describeFix } from './describe-fix.ts';

/** Beside the module of the system; for a bundled one, in the working directory. */
async function regressionsFolder(reference: string): Promise<string> {
  const { name } = (await loadAnySystem(reference)).system;
  return join(isModulePath(reference) ? dirname(reference) : '.', 'clew-regressions', encodeURIComponent(name));
}

/** Where the failure of this run is kept, whether shrunk or not. The same seed and schedule get the same path. */
export async function regressionPath({ system, seed, course }: RunPlan, failure: string): Promise<string> {
  // A replay changes these two.
  const same = course.kind === 'drawn' ? { ...course, lastCallMs: undefined, faultModules: undefined } : course;
  const hash = createHash('sha256')
    .update(JSON.stringify([seed, same]))
    .digest('hex')
    .slice(0, 8);
  const name = failure
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, 50)
    .replace(/-$/, '');
  return join(await regressionsFolder(system), `${name}-${hash}.json`);
}

export async function saveRegression(plan: RunPlan, file: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeAtomically(file, formatPlan({ ...plan, ...(await moduleRecords(extensionsOf(plan))) }));
}

/**
 * Throws a UsageError if the file does not fit the system. `workload` is the module for a file that was recorded with one,
 * and `settings` are those that will replace the file's.
 */
export async function readRegression(file: string, system: string, workload?: string, settings: Settings = {}) {
  const recorded = await readPlan(file);
  const { found, cluster = 'sim' } = recorded;
  if (found === undefined || cluster !== 'sim') throw new UsageError('it has no failure of a simulated run');
  if (!isModulePath(system) && recorded.system !== system) throw new UsageError(`it is for ${recorded.system}`);
  const hasOwnProgram =
    system === 'maelstrom' && 'bin' in settings && ('args' in settings || !('args' in recorded.settings));
  const named = {
    // Files beside a module are trusted as it is. Those of a bundled system must not choose its commands.
    ...((isModulePath(system) || hasOwnProgram) && { system }),
    ...(workload !== undefined && [workload, recorded.workload].every(isModulePath) && { workload }),
  };
  const plan = await planAt(file, named);
  await checkOriginal(plan, file, named);
  return { ...plan, found };
}

/** A scenario needs the same checks as its plan, but only before it is run. Throws a UsageError. */
export async function checkOriginal(plan: RunPlan, path: string, named: NamedExtensions = {}): Promise<void> {
  const scenario = originalPlan(plan);
  if (scenario === null) return;
  const source = `the original run of ${path}`;
  if (named.system === undefined) await refuseChosenCommands(scenario, await systemUnderTestOf(scenario), source);
  await checkPlan(scenario, source);
}

/** The options of `checkRegressions`. */
export interface RegressionOptions extends CheckFixOptions {
  /** They replace the stored settings of the same names. */
  readonly settings?: Settings | undefined;
  /** The planted bug to run with. The default is none, even if the failure was found with one. */
  readonly mutant?: string | undefined;
  /** The module of the workload, for the files that were recorded with one. */
  readonly workload?: string | undefined;
}

export interface Regression extends FixCheck {
  readonly file: string;
  readonly modules: NamedExtensions;
}

export async function regressionFiles(system: string): Promise<readonly string[]> {
  const folder = await regressionsFolder(system);
  const names = existsSync(folder) ? await readdir(folder) : [];
  return names
    .filter((name) => name.endsWith('.json'))
    .toSorted()
    .map((name) => join(folder, name));
}

/** Checks each regression file of a system, unless its failure is accepted. Throws a UsageError for a file that no longer fits the system. */
export async function* regressionsOf(system: string, options: RegressionOptions): AsyncGenerator<Regression> {
  const { settings, mutant = null, workload, accept = [], signal } = options;
  for (const file of await regressionFiles(system)) {
    if (signal?.aborted === true) return;
    try {
      const stored = await readRegression(file, system, workload, settings);
      const { found } = stored;
      const plan = { ...stored, mutant, settings: { ...stored.settings, ...settings } };
      const underTest = await systemUnderTestOf(plan);
      const known = acceptedFor(accept, underTest.system.name);
      if (acceptanceOf(known, found.failure) !== undefined) continue;
      const check = await checkFix(plan, underTest, found.failure, { ...options, accept: known });
      // The file may have been kept without its cause.
      const again = check.failing?.found;
      if (again !== undefined && acceptanceOf(known, again.failure) !== undefined) continue;
      yield { ...check, file, modules: { system, workload: plan.workload } };
    } catch (cause) {
      if (!(cause instanceof UsageError)) throw cause;
      throw new UsageError(`can't run the regression file ${file}: ${messageOf(cause)}`, { cause });
    }
  }
}

export function describeRegression(regression: Regression): readonly string[] {
  const { file, failing } = regression;
  return [
    file,
    ...[
      ...describeFix(regression, file, regression.modules),
      ...(failing?.found === undefined ? [] : [failing.found.reason]),
    ].map((line) => `  ${line}`),
  ];
}

/**
 * Runs the files that `clew keep` has written for a system, each with the variations of `clew replay`. `system` is the path
 * of its module, from the working directory, or a bundled name. Writes no files. Rejects if a variation fails, or if too
 * few passed for a file's measured failure rate; with a UsageError if there is no file. A file without a rate passes if its
 * failure does not recur, which does not show a fix.
 *
 * @example
 * test('fixed races stay fixed', () => checkRegressions('./shop.clew.ts'), 600_000);
 */
export async function checkRegressions(system: string, options: RegressionOptions = {}): Promise<void> {
  const folder = await regressionsFolder(system);
  if ((await regressionFiles(system)).length === 0)
    throw new UsageError(`no regression files in ${folder}: "${clewCommand()} keep <run>" writes one`);
  const lines: string[] = [];
  for await (const regression of regressionsOf(system, options)) {
    if (regression.valid !== true) lines.push(...describeRegression(regression));
  }
  options.signal?.throwIfAborted();
  if (lines.length > 0) throw new Error([...lines, `for a report: ${clewCommand()} fuzz ${quote(system)}`].join('\n'));
}
