/**
 * Warns of an option that the rest of the command line leaves without effect. It is no error, because released command
 * lines keep working. Defaults from a configuration file apply to every use of a command, so they get no warning.
 */

import type { Command } from 'commander';
import { isModulePath } from '../runner/resolve/module-path.ts';
import { stderr } from './terminal.ts';

interface Rule {
  readonly flags: readonly string[];
  /** Completes "--flag has no effect". */
  readonly reason: string;
  readonly applies: (values: Readonly<Record<string, unknown>>) => boolean;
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
  },
];

const hasCheck: Rule['applies'] = ({ model, checker, consistency }) => (model ?? checker ?? consistency) !== undefined;

/** What a campaign stores of its command line. */
const campaignFlags = [
  '--seeds',
  '--shard',
  '--mutant',
  '--no-hints',
  '--nodes',
  '--concurrency',
  '--set',
  '--trials',
  '--consistency',
  '--beyond-budget',
  '--without',
  '--feedback',
  '--policy',
];
const storedOptions = 'with --resume or --merge: a campaign keeps its options';
const continues: Rule['applies'] = ({ resume, merge, checkDeterminism }) =>
  (resume ?? merge) !== undefined && checkDeterminism !== true;
const hasModule = (names: unknown): boolean => [names].flat().some((name) => isModulePath(String(name)));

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
      flags: [
        '--jobs',
        '--json',
        '--feedback',
        '--no-shrink',
        '--shrink-budget',
        '--resume',
        '--merge',
        '--store',
        '--require-checks',
      ],
      reason: 'with --check-determinism',
      applies: ({ checkDeterminism }) => checkDeterminism === true,
    },
    { flags: campaignFlags, reason: storedOptions, applies: continues },
    // A module has to be named again to be trusted.
    {
      flags: ['--workload'],
      reason: storedOptions,
      applies: (values) => continues(values) && !hasModule(values['workload']),
    },
    {
      flags: ['--faults'],
      reason: storedOptions,
      applies: (values) => continues(values) && !hasModule(values['faults']),
    },
    { flags: ['--budget', '--fail-fast'], reason: 'with --merge', applies: ({ merge }) => merge !== undefined },
    { flags: ['--shrink-budget'], reason: 'with --no-shrink', applies: ({ shrink }) => shrink === false },
    { flags: ['--no-hints'], reason: 'without --mutant', applies: ({ mutant }) => mutant === undefined },
    { ...withoutFaults, flags: ['--beyond-budget'] },
  ],
  check: [
    { flags: ['--system', '--workload'], reason: 'on a history file', applies: hasCheck },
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
      flags: ['--runs', '--no-variations', '--accept', '--store', '--json'],
      reason: 'with --bisect',
      applies: ({ bisect }) => bisect !== undefined,
    },
    { flags: ['--fail-fast'], reason: 'on a single run', applies: ({ runs = 1 }) => runs === 1 },
  ],
  ui: [{ flags: ['--port'], reason: 'with --export', applies: (values) => values['export'] !== undefined }],
};

/** A second use of these lists replaces the first, where a user may expect it to add to it. */
const listOptions = ['faults', 'mix', 'hosts', 'nemesis', 'consistency-models'];

/** Call it after `takesConfig`, so that the rules see the defaults of the configuration file. */
export function warnOfIneffectiveOptions(command: Command): void {
  const warnings: string[] = [];
  for (const name of listOptions) {
    if (name === 'faults' && command.name() === 'test-all') continue;
    let previous: string | undefined;
    command.on(`option:${name}`, (value: string) => {
      if (previous !== undefined && previous !== value)
        warnings.push(`--${name} ${previous} has no effect before another --${name}: join them with a comma`);
      previous = value;
    });
  }
  command.hook('preAction', () => {
    const typed = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli');
    for (const option of typed) {
      // --variations and --no-variations share one value, so its source does not say which of them was typed.
      if (option.negate !== (command.getOptionValue(option.attributeName()) === false)) continue;
      const { long = '' } = option;
      const rule = rules[command.name()]?.find(({ flags, applies }) => flags.includes(long) && applies(command.opts()));
      if (rule !== undefined) warnings.push(`${long} has no effect ${rule.reason}`);
    }
    for (const warning of warnings) stderr.write(`warning: ${warning}\n`);
  });
}
