/**
 * Finds the options that the rest of the command line leaves without effect. Defaults from a configuration file apply to
 * every use of a command, so they are not checked here.
 */

import type { Command } from 'commander';
import { UsageError } from '../core/errors.ts';
import { stderr } from './terminal.ts';

interface Rule {
  readonly flags: readonly string[];
  /** Completes "--flag has no effect". */
  readonly reason: string;
  readonly applies: (values: Readonly<Record<string, unknown>>) => boolean;
  /** The option asks for another test than the one that would run, so it is refused. Others get a warning. */
  readonly changesVerdict?: true;
}

const withoutFaults: Rule = {
  flags: ['--fault-interval'],
  reason: 'with --faults none',
  applies: ({ faults }) => [faults].flat(2).every((name) => name === 'none'),
};

const withoutFiles: Rule = {
  flags: ['--keep-files'],
  reason: 'on this cluster: Clew has no files of its nodes',
  applies: ({ cluster }) => cluster === 'sim' || cluster === 'existing' || cluster === 'kubernetes',
};

const nightRules: readonly Rule[] = [
  {
    flags: ['--fail-fast'],
    reason: 'with --nights: a known failure would end the search',
    applies: ({ nights }) => nights !== undefined,
  },
  {
    flags: ['--allow-known', '--check-budget', '--bisect-build', '--match-by-name'],
    reason: 'without --nights',
    applies: ({ nights }) => nights === undefined,
  },
  {
    flags: ['--allow-known', '--check-budget', '--bisect-build', '--match-by-name'],
    reason: 'on a shard: give it to the merge',
    applies: ({ shard }) => shard !== undefined,
  },
  {
    flags: ['--nights'],
    reason: 'with --check-determinism',
    applies: ({ checkDeterminism }) => checkDeterminism === true,
    changesVerdict: true,
  },
];

const hasCheck: Rule['applies'] = ({ model, checker, consistency }) => (model ?? checker ?? consistency) !== undefined;

const rules: Readonly<Record<string, readonly Rule[]>> = {
  test: [
    ...nightRules,
    withoutFaults,
    withoutFiles,
    { flags: ['--logs'], reason: 'with --queue', applies: ({ queue }) => queue !== undefined },
  ],
  'test-all': [withoutFaults, withoutFiles],
  fuzz: [
    ...nightRules,
    {
      flags: ['--jobs', '--json', '--feedback', '--no-shrink', '--shrink-budget', '--store'],
      reason: 'with --check-determinism',
      applies: ({ checkDeterminism }) => checkDeterminism === true,
    },
    {
      flags: ['--resume', '--merge', '--require-checks'],
      reason: 'with --check-determinism',
      applies: ({ checkDeterminism }) => checkDeterminism === true,
      changesVerdict: true,
    },
    { flags: ['--budget', '--fail-fast'], reason: 'with --merge', applies: ({ merge }) => merge !== undefined },
    { flags: ['--shrink-budget'], reason: 'with --no-shrink', applies: ({ shrink }) => shrink === false },
    { flags: ['--no-hints'], reason: 'without --mutant', applies: ({ mutant }) => mutant === undefined },
    { ...withoutFaults, flags: ['--beyond-budget'] },
  ],
  check: [
    { flags: ['--system', '--workload'], reason: 'on a history file', applies: hasCheck, changesVerdict: true },
    {
      flags: ['--jobs', '--replay-witness', '--no-replay-witness', '--no-evidence'],
      reason: 'with --checker',
      applies: ({ checker }) => checker !== undefined,
    },
    {
      flags: ['--jobs', '--no-replay-witness'],
      reason: 'with --consistency',
      applies: ({ consistency }) => consistency !== undefined,
    },
    { flags: ['--show'], reason: 'with --json', applies: (values) => hasCheck(values) && values['json'] === true },
    {
      flags: [
        '--init',
        '--jobs',
        '--replay-witness',
        '--no-replay-witness',
        '--no-evidence',
        '--json',
        '--report',
        '--failing',
      ],
      reason: 'without --model, --checker or --consistency',
      applies: (values) => !hasCheck(values) && values['show'] !== undefined,
    },
  ],
  maelstrom: [
    { flags: ['--nodes'], reason: 'with --node-count', applies: ({ nodeCount }) => nodeCount !== undefined },
    {
      flags: ['--nemesis-interval'],
      reason: 'without --nemesis',
      applies: ({ nemesis = 'none' }) => nemesis === 'none',
    },
    { flags: ['--latency-dist'], reason: 'without --latency', applies: ({ latency }) => latency === undefined },
    { flags: ['--topology'], reason: 'without -w broadcast', applies: ({ workload }) => workload !== 'broadcast' },
  ],
  replay: [
    {
      flags: ['--runs', '--no-variations', '--accept'],
      reason: 'with --bisect',
      applies: ({ bisect }) => bisect !== undefined,
      changesVerdict: true,
    },
    { flags: ['--store', '--json'], reason: 'with --bisect', applies: ({ bisect }) => bisect !== undefined },
    { flags: ['--fail-fast'], reason: 'on a single run', applies: ({ runs = 1 }) => runs === 1 },
  ],
  ui: [{ flags: ['--port'], reason: 'with --export', applies: (values) => values['export'] !== undefined }],
};

/** Call it after `takesConfig`, so that the rules see the defaults of the configuration file. */
export function checkIneffectiveOptions(command: Command): void {
  command.hook('preAction', () => {
    const typed = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli');
    for (const option of typed) {
      // --variations and --no-variations share one value, so its source does not say which of them was typed.
      if (option.negate !== (command.getOptionValue(option.attributeName()) === false)) continue;
      const { long = '' } = option;
      const rule = rules[command.name()]?.find(({ flags, applies }) => flags.includes(long) && applies(command.opts()));
      if (rule === undefined) continue;
      if (rule.changesVerdict === true) throw new UsageError(`${long} has no effect ${rule.reason}: leave it out`);
      stderr.write(`warning: ${long} has no effect ${rule.reason}\n`);
    }
  });
}
