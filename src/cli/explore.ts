/** `clew explore <system>`: tries every order of events up to a bound, and stores a failing one as a run. */

import { Command } from 'commander';
import type { Settings } from '../definitions/protocol.ts';
import { durationIn, parseDuration } from '../core/duration.ts';
import { exitCodes, UsageError } from '../core/errors.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { clewCommand, quote } from '../core/shell.ts';
import type { SearchResult } from '../search/explore/run-search.ts';
import type { Omission } from '../store/plan.ts';
import type { Exploration, ExplorationOptions } from './exploration.ts';
import { interruptible } from './interrupt.ts';
import { liveLine, onStderr } from './live-line.ts';
import { parseCount, parseOmission, parseSetting } from './option-values.ts';
import { joinLines, stdout } from './terminal.ts';

interface Flags {
  readonly nodes: number;
  readonly requests?: number;
  readonly deviations?: number;
  readonly depth?: number;
  readonly crashes?: number;
  readonly timers?: number;
  readonly slowSyncs?: number;
  readonly after?: string;
  readonly mutant?: string;
  readonly set?: Settings;
  readonly workload?: string;
  readonly without?: Omission;
  readonly budget: string;
  readonly store?: string;
  readonly write?: string;
}

export function exploreCommand(): Command {
  return new Command('explore')
    .argument(
      '<system>',
      `a bundled protocol (${clewCommand()} list systems), or the path of a module that exports "system"`,
    )
    .option('--nodes <count>', 'number of nodes', parseCount, 3)
    .option(
      '--requests <count>',
      'number of client requests, each sent to any node (default: 3, or 2 with --depth)',
      parseWhole,
    )
    .option(
      '--deviations <count>',
      'stop after all runs with this many deviations from the fault-free schedule',
      parseWhole,
    )
    .option('--depth <steps>', 'instead of --deviations: try every order of events up to this many steps', parseCount)
    .option(
      '--crashes <count>',
      'maximum crashes per run (default: the number of deviations, or 1 with --depth)',
      parseWhole,
    )
    .option(
      '--timers <count>',
      'maximum timers that fire per run (default: the number of deviations, or 1 with --depth)',
      parseWhole,
    )
    .option('--slow-syncs <count>', 'maximum slow disk syncs per run (default: 1)', parseWhole)
    .option(
      '--after <time>',
      'first run the system this long without faults, such as 1500ms (default: 0s, or 1500ms if the system serves more requests by then)',
    )
    .option(
      '--mutant <name>',
      `plant a known bug (${clewCommand()} list mutants); all: try each bug in turn, each with the full --budget`,
    )
    .option('--set <name=value>', 'a setting of the system; can be repeated', parseSetting)
    .option('--workload <name>', 'clients send the first operations of this workload (default: the first one)')
    .option(
      '--without <checks>',
      'with "invariants": skip the invariants and check only the client history',
      parseOmission,
    )
    .option('--budget <time>', 'stop after this much CPU time, such as 20s or 10m', '60s')
    .option('--store <dir>', 'directory for the failing run (default: store)')
    .option('--write <file>', 'with --mutant all: write the result into a Markdown file, such as mutants.md')
    .action(explore);
}

function parseWhole(text: string): number {
  return text.trim() === '0' ? 0 : parseCount(text);
}

/** Null if the flag is absent. Unlike other durations, it may be 0. */
function parseAfter(after: string | undefined): number | null {
  if (after === undefined) return null;
  return durationIn('s', after) === 0 ? 0 : parseDuration(after, '--after');
}

/** What to explore. `--depth` tries every order, and so has smaller defaults. */
function requestOf(system: string, flags: Flags): ExplorationOptions {
  const hasDepth = flags.depth !== undefined;
  const faultsMax = hasDepth ? 1 : Infinity;
  const { crashes = faultsMax, timers = faultsMax, slowSyncs = 1, requests = hasDepth ? 2 : 3 } = flags;
  const { nodes, set, workload, without } = flags;
  return {
    system,
    nodes,
    requests,
    bounds: { crashes, timers, slowSyncs },
    ...omitUndefined({ set, workload, without }),
  };
}

async function explore(system: string, flags: Flags, command: Command): Promise<void> {
  const { depth, deviations, mutant, write } = flags;
  if (depth !== undefined && deviations !== undefined) throw new UsageError('--depth does not go with --deviations');
  const budgetMs = parseDuration(flags.budget);
  const afterMs = parseAfter(flags.after);
  const request = requestOf(system, flags);
  if (mutant === 'all') return exploreAllMutants(request, flags, budgetMs, command);
  if (write !== undefined) throw new UsageError('--write goes with --mutant all');
  return exploreOnce({ ...request, ...omitUndefined({ mutant }) }, flags, budgetMs, afterMs);
}

async function exploreAllMutants(
  request: ExplorationOptions,
  flags: Flags,
  budgetMs: number,
  command: Command,
): Promise<void> {
  const conflict = (['depth', 'deviations', 'after', 'store'] as const).find((name) => flags[name] !== undefined);
  if (conflict !== undefined) throw new UsageError(`--${conflict} does not go with --mutant all`);
  const [{ exploreMutants }, { optionArgs }] = await Promise.all([
    import('./explore-matrix.ts'),
    import('./config-defaults.ts'),
  ]);
  const line = [clewCommand(), 'explore', ...[request.system, ...optionArgs(command, ['cli'])].map(quote)].join(' ');
  await exploreMutants({ options: request, budgetMs, write: flags.write ?? null, command: line });
}

async function exploreOnce(
  request: ExplorationOptions,
  flags: Flags,
  budgetMs: number,
  chosenAfterMs: number | null,
): Promise<void> {
  const [{ explorationOf }, { runSearch }, { defaultStartMs }, text] = await Promise.all([
    import('./exploration.ts'),
    import('../search/explore/run-search.ts'),
    import('../search/explore/start.ts'),
    import('./explore-text.ts'),
  ]);
  const exploration = await explorationOf(request);
  const { space, bounds } = exploration;
  const afterMs = chosenAfterMs ?? defaultStartMs(space);
  stdout.write(`${joinLines([text.titleOf(exploration, afterMs)])}\n`);

  const line = liveLine(onStderr());
  const unit = flags.depth === undefined ? 'deviation' : 'step';
  const boundMax = flags.depth ?? flags.deviations ?? Infinity;
  const result = await interruptible(
    (signal) =>
      runSearch(space, bounds, {
        afterMs,
        budgetMs,
        boundMax,
        unit,
        signal,
        onBound(seen) {
          line.end();
          stdout.write(`${text.rowOf(seen, unit)}\n`);
        },
        onProgress: (progress) => line.show(() => text.describeProgress(progress)),
      }),
    line.say,
  ).finally(line.end);
  if (result.finding === null)
    stdout.write(`${text.nothingFound(result, unit, text.limitsOf(space.underTest.requests.length, bounds))}\n`);
  const exitCode = await conclude(exploration, result, boundMax, flags.store);
  if (exitCode !== undefined) process.exitCode = exitCode;
}

/** How many merged states are compared, to see whether merging them was sound. */
const comparisonsMax = 300;

/** Reports what the search has found, and returns the exit code; undefined if the system has passed. */
async function conclude(
  exploration: Exploration,
  { finding, suspicion, exhausted, stoppedBy }: SearchResult,
  boundMax: number,
  store: string | undefined,
): Promise<number | undefined> {
  if (finding !== null) return (await import('./explore-finding.ts')).reportFinding(exploration, finding, store);
  const { compareMerged } = await import('../search/explore/identity.ts');
  const { difference } = compareMerged(exploration.space.table, comparisonsMax);
  if (difference !== null) {
    stdout.write(
      `This result is unreliable: two states that look equal behave differently. ${joinLines([difference])}.\nDoes the protocol keep state outside of its objects?\n`,
    );
    return exitCodes.unknown;
  }
  if (suspicion !== null) return (await import('./explore-finding.ts')).reportSuspicion(exploration, suspicion, store);
  if (stoppedBy === 'interrupt') return exitCodes.crash;
  // A search without a bound always ends with its budget.
  const hasMissedBound = stoppedBy !== null && boundMax !== Infinity;
  return exhausted === null || hasMissedBound ? exitCodes.unknown : undefined;
}
