/** `clew replay <run>`: repeats an earlier run, and checks a fix of its failure. */

import { realpath } from 'node:fs/promises';
import { Command } from 'commander';
import type { Settings } from '../definitions/protocol.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { isPack } from '../runner/pack/name.ts';
import type { OpenOptions } from '../runner/replay/replay.ts';
import type { ReplayedFix } from '../search/fuzz/fixes/replay-fix.ts';
import { parseCount, parseList, parseNumber, parseSeconds, parseSetting, withOpenOptions } from './option-values.ts';
import { runAndReport, shortPath } from './run-output.ts';
import { verboseOption, wrapped, type Verbosity } from './screen.ts';
import { joinLines, stdout } from './terminal.ts';
import type { NamedPods } from '../cluster/kubernetes/named-pods.ts';
import { podOptionNames, podOptionsIn } from '../runner/resolve/kubernetes.ts';
import { testOptions } from '../runner/resolve/test-options.ts';

interface Flags extends OpenOptions, Partial<NamedPods> {
  readonly set?: Settings;
  readonly hosts?: readonly string[];
  readonly sshConfig?: string;
  readonly runs?: number;
  readonly failFast?: boolean;
  readonly variations?: number | false;
  readonly budget?: number;
  readonly accept?: readonly string[];
  readonly bisect?: string | true;
  readonly store?: string;
  readonly json?: boolean;
}

export function replayCommand(): Command {
  const command = withOpenOptions(new Command('replay'));
  for (const name of podOptionNames) command.option(testOptions[name].flag, testOptions[name].help);
  return command
    .argument('<run>', 'the directory of the run, e.g. store/latest, a schedule file, or a pack')
    .option(
      '--set <name=value>',
      'a setting in place of the stored one, so that the replay is not exact; can be repeated',
      parseSetting,
    )
    .option('--hosts <hosts>', 'required for the clusters ssh and existing: the hosts, as for "test"', parseList)
    .option('--ssh-config <file>', 'the configuration file of ssh (default: your own)')
    .option('--runs <count>', 'number of runs (default: 1)', parseNumber)
    .option('--fail-fast', 'start no more runs after an invalid one')
    .option(
      '--variations <count>',
      'if a failure no longer shows: least number of other seeds and timings to try (default: 200; for programs, 20)',
      parseCount,
    )
    .option('--no-variations', 'run only the stored schedule')
    .option(
      '--budget <time>',
      'CPU time for the variations (default: 10m for a kept failure, otherwise 2m)',
      parseSeconds,
    )
    .option(
      '--bisect [build]',
      'for "git bisect run": run this build command, and exit with 0 (good), 1 (has this failure) or 125 (skip)',
    )
    .option('--store <dir>', 'directory for the files of the new runs (default: store)')
    .option(
      '--accept <class>',
      'another class of failure that variations may have; * stands for any text; can be repeated',
      (failure: string, before: readonly string[] | undefined) => [...(before ?? []), failure],
    )
    .option('--json', 'print the result as one JSON document; progress and errors go to stderr')
    .option(...verboseOption)
    .action(replayRun);
}

async function replayRun(run: string, given: Flags & Verbosity): Promise<void> {
  const { bisect, set: settings = {}, verbose = false, ...flags } = given;
  const { hosts, sshConfig, runs, failFast, variations, budget, accept = [], store, json = false, ...rest } = flags;
  const pods = podOptionsIn(rest);
  const named: OpenOptions = Object.fromEntries(Object.entries(rest).filter(([name]) => !(name in pods)));
  if (bisect !== undefined) {
    const { bisectStep } = await import('./replay-bisect.ts');
    return bisectStep(run, { ...named, settings }, bisect === true ? null : bisect, {
      variations: variations === false ? undefined : variations,
      budgetS: budget,
    });
  }
  const { replayFix } = await import('../search/fuzz/fixes/replay-fix.ts');
  const { describeReplayedFix } = await import('../search/fuzz/fixes/describe-fix.ts');
  const options = {
    run,
    named,
    settings,
    ...pods,
    ...omitUndefined({ hosts, sshConfig, runs, failFast, storeDirectory: store }),
  };
  const known = accept.map((failure) => ({ failure, reason: '--accept' }));
  // A pack has the old code, so its variations could not show a fix.
  const isOldCode = isPack(run) && named.system === undefined;
  const varying = variations === false || isOldCode ? null : { variations, budgetS: budget, accept: known };
  // The replay moves `store/latest`, so the suggested commands need the run's own path.
  const path = await realpath(run).then(shortPath, () => run);
  const result = await runAndReport((observer, signal) => replayFix(options, varying, observer, signal), {
    json,
    verbosity: { verbose },
    jsonFields,
  });
  if (json) return;
  const { fix, outcome } = result;
  const lines = [
    ...(outcome === null ? [] : [outcome.sentence]),
    ...(fix === undefined ? [] : describeReplayedFix(fix, path, { ...named, settings })),
  ];
  if (lines.length > 0) stdout.write(`${wrapped(joinLines(lines), process.stdout)}\n`);
}

function jsonFields(result: ReplayedFix): object {
  const { fix, outcome, changed } = result;
  const changedSettings = Object.keys(changed).length === 0 ? undefined : changed;
  const variations = fix && { valid: fix.valid, tried: fix.tried, passed: fix.passed, needed: fix.evidence?.needed };
  return { same: outcome?.same ?? null, outcome: outcome?.kind ?? null, variations, changedSettings };
}
