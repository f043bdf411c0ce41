/** `clew replay <run>`: repeats an earlier run, and checks a fix of its failure. */

import { Command } from 'commander';
import { outOfMemory } from '../core/printed.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import type { NamedExtensions } from '../runner/modules.ts';
import type { ReplayedFix } from '../search/fuzz/fixes/replay-fix.ts';
import { planOfTest } from '../store/run.ts';
import { parseCount, parseList, parseNumber, parseSeconds, withExtensions } from './option-values.ts';
import { runAndReport } from './run-output.ts';
import { joinLines, stdout } from './terminal.ts';

interface Flags extends NamedExtensions {
  readonly hosts?: readonly string[];
  readonly sshConfig?: string;
  readonly runs?: number;
  readonly failFast?: boolean;
  readonly variations?: number | false;
  readonly budget?: number;
  readonly accept?: readonly string[];
  readonly store?: string;
  readonly json?: boolean;
}

/**
 * Compares the event hashes of the original and the repeated runs. Null if a run is not deterministic or did not
 * finish.
 */
export function sameness(
  original: string | null,
  again: readonly (string | null)[],
): { readonly same: boolean; readonly sentence: string } | null {
  if (original === null || again.length === 0 || again.includes(null)) return null;
  const other = again.find((hash) => hash !== original);
  if (other === undefined) return { same: true, sentence: `the same run, event by event: hash ${original}` };
  const sentence = `not the same run: hash ${other ?? ''}, before it was ${original}; has the code or the version of Clew changed since?`;
  return { same: false, sentence };
}

/**
 * Compares by hash where possible. Hashes are not comparable for old runs without a plan, whose hash included progress
 * events, nor for interrupted runs, which are replayed to their end. For those, the failure has to recur.
 */
function samenessOf({ original, runs, found, fix }: ReplayedFix): ReturnType<typeof sameness> {
  const hasPlan = original !== null && planOfTest(original.test) !== undefined;
  const isComparable = hasPlan && original.results?.checkers['interrupted'] === undefined;
  const hash = isComparable ? (original.results?.hash ?? null) : null;
  const compared = sameness(
    hash,
    runs.map((run) => run.hash),
  );
  const ranOutOfMemory = runs.every(({ failures }) =>
    failures?.some(({ failure }) => failure === `crashes: ${outOfMemory}`),
  );
  if (compared?.same === false && ranOutOfMemory)
    return { same: false, sentence: 'not the same hash: the moment at which memory runs out differs between runs' };
  const isGone =
    found !== undefined && runs.length > 0 && (fix !== undefined || runs.every(({ valid }) => valid === true));
  if (compared !== null || !isGone) return compared;
  return {
    same: false,
    sentence: `it failed with "${found.failure}" before, and passes now: the code or the version of Clew has changed since; one schedule does not show a fix`,
  };
}

export function replayCommand(): Command {
  return withExtensions(new Command('replay'))
    .argument('<run>', 'the directory of the run, e.g. store/latest, or a schedule file of a campaign')
    .option('--hosts <hosts>', 'required for the clusters ssh and existing: the hosts, as for "test"', parseList)
    .option('--ssh-config <file>', 'the configuration file of ssh (default: your own)')
    .option('--runs <count>', 'number of runs (default: 1)', parseNumber)
    .option('--fail-fast', 'start no more runs after an invalid one')
    .option(
      '--variations <count>',
      'if a failure no longer shows: number of other seeds and timings to try (default: 200; for programs, 20)',
      parseCount,
    )
    .option('--no-variations', 'run only the stored schedule')
    .option('--budget <time>', 'CPU time for the variations (default: 2m)', parseSeconds)
    .option('--store <dir>', 'directory for the files of the new runs (default: store)')
    .option(
      '--accept <class>',
      'another class of failure that variations may have; * stands for any text; can be repeated',
      (failure: string, before: readonly string[] | undefined) => [...(before ?? []), failure],
    )
    .option('--json', 'print the result as one JSON document; progress and errors go to stderr')
    .action(replayRun);
}

async function replayRun(run: string, flags: Flags): Promise<void> {
  const { hosts, sshConfig, runs, failFast, variations, budget, accept = [], store, json = false, ...named } = flags;
  const { replayFix } = await import('../search/fuzz/fixes/replay-fix.ts');
  const { describeFix } = await import('../search/fuzz/fixes/check-fix.ts');
  const options = { run, named, ...omitUndefined({ hosts, sshConfig, runs, failFast, storeDirectory: store }) };
  const known = accept.map((failure) => ({ failure, reason: '--accept' }));
  const varying = variations === false ? null : { variations, budgetS: budget, accept: known };
  const result = await runAndReport((observer, signal) => replayFix(options, varying, observer, signal), {
    json,
    jsonFields,
  });
  if (json) return;
  const { fix } = result;
  const lines = fix === undefined ? [samenessOf(result)?.sentence ?? []].flat() : describeFix(fix);
  const advice = fix?.isOutOfTime === true ? ['to try them all, raise --budget'] : [];
  if (lines.length > 0) stdout.write(`${joinLines([...lines, ...advice])}\n`);
}

function jsonFields(result: ReplayedFix): object {
  const { fix } = result;
  const variations = fix && { valid: fix.valid, tried: fix.tried, passed: fix.passed };
  return { same: samenessOf(result)?.same ?? null, variations };
}
