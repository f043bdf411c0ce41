/** Parses values of options and arguments. Their ranges are checked by the runner. */

import { InvalidArgumentError, type Command } from 'commander';
import type { Json } from '../definitions/protocol.ts';
import { durationIn, expectedDuration } from '../core/duration.ts';
import { UsageError } from '../core/errors.ts';
import { clewCommand } from '../core/shell.ts';
import type { Omission } from '../store/plan.ts';
import type { WorkloadMix } from '../workloads/workload.ts';
import { canonical, isDeeperThan, parseExact } from '../core/json.ts';

/** Adds `--system`, `--workload` and `--faults` to a command that repeats an earlier run. */
export function withExtensions(command: Command): Command {
  return command
    .option(
      '--system <system>',
      'a name or a module that exports "system", instead of the recorded one; required if the module has changed',
    )
    .option('--workload <workload>', 'like --system, for the workload')
    .option('--faults <modules>', 'like --system, for fault modules (comma-separated)', parseFaults);
}

/** The options of `openRun`, for a command that takes a pack. */
export function withOpenOptions(command: Command): Command {
  return withExtensions(command)
    .option('--trust', 'allow the code in a pack to run, with all your rights')
    .option('--current-files', "show programs the files that were added to the project's folders after the run");
}

/** `12`, `0.5`, `1e3`; everything else is an error that names the option. */
export function parseNumber(text: string): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isFinite(value)) throw new InvalidArgumentError('expected a number.');
  return value;
}

/** A duration in seconds, which is the unit of a bare number. */
export function parseSeconds(text: string): number {
  const seconds = durationIn('s', text);
  if (seconds === null) throw new InvalidArgumentError(`${expectedDuration}.`);
  return seconds;
}

/** A positive integer. */
export function parseCount(text: string): number {
  const value = parseNumber(text);
  if (!Number.isInteger(value) || value < 1) throw new InvalidArgumentError('expected a positive integer.');
  return value;
}

export function parseWhole(text: string): number {
  const value = parseNumber(text);
  if (!Number.isInteger(value) || value < 0) throw new InvalidArgumentError('expected 0 or a positive integer.');
  return value;
}

/** `partition,./mine.ts` as a list; `all` and `none` stand alone. */
export function parseFaults(text: string): readonly string[] {
  const names = text.split(',').map((name) => name.trim());
  if (names.includes(''))
    throw new UsageError(`--faults ${JSON.stringify(text)}: expected kinds with commas between, all or none`);
  const alone = names.find((name) => name === 'all' || name === 'none');
  if (alone !== undefined && names.length > 1) throw new UsageError(`--faults ${text}: "${alone}" stands alone`);
  return names;
}

export const parseList = (text: string): readonly string[] => text.split(',').map((name) => name.trim());

/** Adds `name=value` to the settings `before` it. A value that is not JSON is taken as a string. */
export function parseSetting(
  text: string,
  before: Readonly<Record<string, Json>> = {},
): Readonly<Record<string, Json>> {
  const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('expected name=value.');
  const setting = jsonOrText(value);
  if (Object.hasOwn(before, name) && canonical(before[name] ?? null) !== canonical(setting))
    throw new UsageError(`--set ${name} has two values: drop one of them, or try each with "test-all"`);
  if (isDeeperThan(setting, settingDepthMax))
    throw new UsageError(`--set ${name}: expected at most ${settingDepthMax} lists and objects inside each other`);
  return { ...before, [name]: setting };
}

/** Well below the limit of a schedule, which holds the settings. */
const settingDepthMax = 100;

function jsonOrText(text: string): Json {
  try {
    return parseExact(text, String) as Json;
  } catch {
    return text;
  }
}

/** `reads=0.2,activeKeys=3`. The valid names depend on the workload. */
export function parseMix(text: string): WorkloadMix {
  const parts = text.split(',').map((part): readonly [string, number] => {
    const [, name, value] = /^\s*(\w+)=([\d.e+-]+)\s*$/i.exec(part) ?? [];
    if (name === undefined) throw new UsageError(`--mix ${text}: expected name=number with commas between`);
    return [name, Number(value)];
  });
  const mix = Object.fromEntries(parts);
  const twice = parts.find(([name, value]) => !Object.is(mix[name], value));
  if (twice !== undefined) throw new UsageError(`--mix ${text}: ${twice[0]} has two values`);
  return mix;
}

export function parseOmission(text: string): Omission {
  if (text !== 'invariants') throw new InvalidArgumentError('expected invariants.');
  return text;
}

export function parseTrials(text: string): 'only' | 'none' {
  if (text !== 'only' && text !== 'none') throw new InvalidArgumentError('expected only or none.');
  return text;
}

/** The system to run: a UsageError where neither the command line nor the configuration file names one. */
export function requiredSystem(command: string, system: string | undefined): string {
  if (system !== undefined) return system;
  throw new UsageError(`missing required argument 'system' (see ${clewCommand()} ${command} --help)`);
}
