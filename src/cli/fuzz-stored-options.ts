/** A campaign that is resumed or merged keeps its options. This compares them with those that the user has given. */

import { isDeepStrictEqual } from 'node:util';
import type { Command } from 'commander';
import { UsageError } from '../core/errors.ts';
import { quote } from '../core/shell.ts';
import { isModulePath } from '../runner/resolve/module-path.ts';
import type { RequestedCampaign } from '../store/campaign.ts';
import { optionArgs } from './config-defaults.ts';

/** The options that can't be compared in their resolved form. */
interface Flags {
  readonly workload?: string;
  readonly faults?: readonly string[];
  readonly set?: RequestedCampaign['settings'];
  readonly nights?: string;
}

/** The options that a campaign stores under their own name. */
const plainOptions = [
  'shard',
  'mutant',
  'hints',
  'nodes',
  'trials',
  'consistency',
  'beyondBudget',
  'without',
  'feedback',
  'functionCoverage',
  'policy',
] as const;

/** The user may have to name a module again, and it may have moved. */
function hasSameFaults(given: readonly string[], { faults, hasAllFaults }: RequestedCampaign): boolean {
  if (given[0] === 'all') return faults === null || hasAllFaults === true;
  if (faults === null) return false;
  const bundled = (all: readonly string[]) => new Set(all.filter((name) => name !== 'none' && !isModulePath(name)));
  const [own, stored] = [bundled(given), bundled(faults)];
  return own.isSubsetOf(stored) && (given.some(isModulePath) || own.size === stored.size);
}

function differingOptions(flags: Flags, now: RequestedCampaign, stored: RequestedCampaign): readonly string[] {
  const { workload = '', faults = [], set = {} } = flags;
  // A night shifts its seeds beyond those of earlier nights.
  const shift = flags.nights === undefined ? 0 : stored.firstSeed - now.firstSeed;
  const isSame = {
    ...Object.fromEntries(plainOptions.map((name) => [name, isDeepStrictEqual(now[name], stored[name])])),
    seeds: now.firstSeed + shift === stored.firstSeed && now.lastSeed + shift === stored.lastSeed,
    concurrency: String(now.concurrency) === String(stored.concurrency),
    workload: isModulePath(workload) ? isModulePath(stored.workload ?? '') : workload === stored.workload,
    faults: hasSameFaults(faults, stored),
    set: Object.entries(set).every(([name, value]) => isDeepStrictEqual(value, stored.settings[name])),
  };
  return Object.entries(isSame).flatMap(([name, same]) => (same ? [] : name));
}

/**
 * Throws a UsageError if the command line asks for another campaign than the `stored` one, or if the configuration file
 * asks for another check. Returns a line for other defaults that differ, since the campaign's command may have replaced them.
 */
export function compareWithStored(
  command: Command,
  now: RequestedCampaign,
  stored: RequestedCampaign,
): readonly string[] {
  const differing = differingOptions(command.opts<Flags>(), now, stored);
  const argsOf = (source: 'cli' | 'config', names: readonly string[]): readonly string[] => {
    const others = command.options.map((option) => option.attributeName()).filter((name) => !names.includes(name));
    return optionArgs(command, [source], others).map(quote);
  };
  const checks = differing.filter((name) => name === 'consistency');
  const refused = [...argsOf('cli', differing), ...argsOf('config', checks)];
  if (refused.length > 0)
    throw new UsageError(
      `a campaign keeps its options, and this one was not made with ${refused.join(' ')}: leave that out, or start a new campaign`,
    );
  const defaults = argsOf('config', differing);
  return defaults.length === 0 ? [] : [`the campaign's own options replace the defaults ${defaults.join(' ')}`];
}
