/** `clew check <run…>`: judges stored runs again, each with its own checkers. */

import type { Command } from 'commander';
import { UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { recheckRun } from '../../runner/recheck/recheck-run.ts';
import { sumUp } from '../../runner/run-test.ts';
import type { RunSummary } from '../../runner/store/execute-and-store.ts';
import type { Acceptance } from '../../store/acceptance.ts';
import { optionArgs, refuseUnusedChecks } from '../config-defaults.ts';
import { runAndReport } from '../run-output.ts';

export async function checkRuns(paths: readonly string[], budgetMs: number, command: Command): Promise<void> {
  const [other] = optionArgs(command, ['cli'], ['system', 'workload', 'timeBudget', 'json']);
  if (other !== undefined)
    throw new UsageError(
      `${other} is for a history file; a run takes only --time-budget, --system, --workload and --json`,
    );
  refuseUnusedChecks(command, ['atLeast', 'requireChecks'], 'the check of a run');
  // The system and the workload of a configuration file are those of new runs.
  const typed = (name: string): string | undefined =>
    command.getOptionValueSource(name) === 'cli' ? (command.getOptionValue(name) as string) : undefined;
  const named = omitUndefined({ system: typed('system'), workload: typed('workload') });
  const accept = (command.getOptionValue('accept') ?? []) as readonly Acceptance[];
  const total = paths.length;
  await runAndReport(
    async (observer, signal) => {
      const runs: RunSummary[] = [];
      for (const path of paths) {
        if (signal.aborted) break;
        const run = await recheckRun(path, { ...named, budgetMs, accept }, observer);
        const { valid, reason, directory } = run;
        observer.onEvent({ kind: 'done', number: runs.push(run), total, valid, reason, directory });
      }
      return sumUp(runs, total, signal.aborted);
    },
    {
      json: command.getOptionValue('json') === true,
      verbosity: command.opts(),
      ...omitUndefined({ system: named.system }),
    },
  );
}
