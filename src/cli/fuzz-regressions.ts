/** Runs the regression files of a system before its campaign. */

import { exitCodes } from '../core/errors.ts';
import { subjectOf } from '../runner/resolve/extensions.ts';
import { runAll } from '../runner/run-test.ts';
import {
  describeRegression,
  regressionFiles,
  regressionsOf,
  type Regression,
} from '../search/fuzz/fixes/regressions.ts';
import type { FuzzOptions } from '../search/fuzz/resolve/campaign-options.ts';
import { interruptible } from './interrupt.ts';
import { runAndReport } from './run-output.ts';
import { say } from './terminal.ts';

/** Returns the exit code for the files. The first variation that fails is stored, and printed like the run of a test. */
export async function runRegressions(
  { system, settings, mutant, workload, accept }: FuzzOptions,
  store: string,
  json: boolean,
): Promise<number> {
  if ((await regressionFiles(system)).length === 0) return exitCodes.valid;
  const checked: Regression[] = [];
  await interruptible(async (signal) => {
    for await (const regression of regressionsOf(system, { settings, mutant, workload, accept, signal })) {
      say(...describeRegression(regression));
      checked.push(regression);
      if (regression.valid === false) break;
    }
    signal.throwIfAborted();
  }, say);
  const plan = checked.at(-1)?.failing ?? null;
  if (plan === null) return checked.every(({ valid }) => valid === true) ? exitCodes.valid : exitCodes.unknown;
  const run = { plan, subject: await subjectOf(plan), about: { clusterReason: 'as in the regression file' } };
  await runAndReport((observer, signal) => runAll(() => run, { total: 1, store, failFast: true }, observer, signal), {
    json,
  });
  say('the campaign was not started; --no-regressions skips these files');
  return exitCodes.invalid;
}
