/** Runs the regression files of a system before its campaign. */

import { plainMarkdown } from '../../reports/text/github.ts';
import { systemUnderTestOf } from '../runner/resolve/extensions.ts';
import { runAll } from '../runner/run-test.ts';
import {
  describeRegression,
  regressionFiles,
  regressionsOf,
  type Regression,
} from '../search/fuzz/fixes/regressions.ts';
import type { FuzzOptions } from '../search/fuzz/resolve/campaign-options.ts';
import type { RunPlan } from '../store/plan.ts';
import { silentObserver } from '../runner/execute/run-events.ts';
import { executeAndStore } from '../runner/store/execute-and-store.ts';
import { interruptible } from './interrupt.ts';
import { addToStepSummary, describeReport, runAndReport } from './run-output.ts';
import { say } from './terminal.ts';

const about = { clusterReason: 'as in the regression file' };

/** With `failFast`, it stops at the first file that fails. */
export async function runRegressions({
  system,
  settings,
  mutant,
  workload,
  accept,
  failFast,
}: FuzzOptions): Promise<readonly Regression[]> {
  if ((await regressionFiles(system)).length === 0) return [];
  const checked: Regression[] = [];
  await interruptible(async (signal) => {
    for await (const regression of regressionsOf(system, { settings, mutant, workload, accept, signal })) {
      say(...describeRegression(regression));
      checked.push(regression);
      if (regression.valid === false && failFast === true) break;
    }
    signal.throwIfAborted();
  }, say);
  return checked;
}

/** Stores a failing variation, and prints it like the run of a test. */
export async function printFailingRun(plan: RunPlan, store: string, json: boolean): Promise<void> {
  const run = { plan, underTest: await systemUnderTestOf(plan), about };
  await runAndReport((observer, signal) => runAll(() => run, { total: 1, store, failFast: true }, observer, signal), {
    json,
    system: plan.system,
  });
  say('the campaign was not started because of --fail-fast; --no-regressions skips these files');
}

/** Stores each failing variation. Returns a line about each, which the job summary gets too. */
export async function storeFailingRuns(regressions: readonly Regression[], store: string): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const { file, failure, failing } of regressions) {
    if (failing === null) continue;
    const { directory } = await executeAndStore(failing, await systemUnderTestOf(failing), { store }, silentObserver, {
      about,
    });
    const line = `✗ the regression file ${file} fails with "${failing.found?.failure ?? failure}": ${describeReport(directory)}`;
    await addToStepSummary(() => `**${plainMarkdown(line)}**\n`, { system: failing.system, directories: [directory] });
    lines.push(line);
  }
  return lines;
}
