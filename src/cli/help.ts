/** The layout of each command's `--help`, from which docs/reference/options.md is generated too. */

import type { Command, Option } from 'commander';
import { clewCommand } from '../core/shell.ts';

interface Layout {
  /** The long names of the options under each heading, the usual ones first. */
  readonly groups?: Readonly<Record<string, string>>;
  /** What follows the command's name. */
  readonly examples: readonly [string, string];
}

const kubernetes = {
  Kubernetes: 'namespace selector agent-image container context operator-selector operator-namespace',
};

const testGroups = {
  'Usual options': 'faults time-limit cluster nodes set seed runs fail-fast',
  'Clients and faults': 'workload concurrency rate mix fault-interval world mutant no-hints',
  Checks: 'consistency at-least without require-checks',
  Debugging: 'logs watch keep keep-files capture',
  'Other machines': 'hosts ssh-config queue allow-secrets',
  ...kubernetes,
  'Nightly runs': 'nights allow-known',
};

const changedModules = { 'If a module has changed': 'system workload faults' };

export const layouts: Readonly<Record<string, Layout>> = {
  test: {
    groups: testGroups,
    examples: ['raft --cluster sim', 'etcd --faults partition,kill --time-limit 2m'],
  },
  'test-all': {
    groups: { ...testGroups, 'Usual options': 'workload faults set time-limit cluster nodes seed runs fail-fast' },
    examples: ['raft --cluster sim --faults each', 'etcd --set reads=linearizable --set reads=serializable'],
  },
  fuzz: {
    groups: {
      'Usual options': 'seeds budget fail-fast faults set jobs resume',
      'What runs do': 'workload nodes concurrency trials feedback no-function-coverage beyond-budget',
      'Checks and shrinking':
        'consistency without require-checks check-determinism no-regressions no-shrink shrink-budget',
      'Planted bugs': 'mutant no-hints campaigns kill-budget control write',
      'Other machines': 'shard merge queue allow-secrets',
      'Nightly runs': 'nights allow-known check-budget bisect-build match-by-name',
    },
    examples: ['./examples/services/seats.clew.ts --fail-fast', 'raft --seeds 1..10000 --budget 10m'],
  },
  archive: {
    examples: ['store', 'store --nights nights.json --output night.tar.gz'],
  },
  maelstrom: {
    groups: {
      'Usual options': 'workload bin node-count time-limit rate nemesis seeds',
      'Nodes and network': 'nodes latency latency-dist topology nemesis-interval',
      'Clients and checks': 'concurrency key-count max-txn-length max-writes-per-key availability consistency-models',
      Logs: 'log-stderr log-net-send log-net-recv',
    },
    examples: [
      'test -w echo --bin ./examples/maelstrom/echo.ts --time-limit 10s',
      'test -w broadcast --bin ./examples/maelstrom/broadcast.ts --nemesis partition --seeds 1..100',
    ],
  },
  explore: {
    groups: {
      'Usual options': 'budget nodes requests workload set',
      Bounds: 'deviations depth crashes timers slow-syncs after',
      'Planted bugs': 'mutant write',
    },
    examples: ['paxos --budget 2m', 'paxos --mutant own-value'],
  },
  work: { examples: ['redis://10.0.0.5', 'postgres://10.0.0.5/clew --jobs 4 --lease 2m'] },
  explain: {
    groups: { 'Usual options': 'full budget shrink-budget futures', ...changedModules },
    examples: ['store/latest', 'store/latest --full --budget 5m'],
  },
  reproduce: {
    groups: { 'Usual options': 'out shrink-budget', ...changedModules },
    examples: ['<failure>', '<failure> --out lost-job.mjs --shrink-budget 2m'],
  },
  check: {
    groups: {
      'Usual options': 'model consistency checker init report',
      'Details of the check': 'set at-least allow assume order replay-witness no-replay-witness',
      'Reading the files':
        'merge format show key nil failed-cas concurrent-ties rename ignore transform read tolerate-cut',
      'Stored runs': 'system workload',
      Limits: 'time-budget memory-budget jobs',
    },
    examples: [
      './examples/histories/register.jsonl --model cas-register',
      'history.edn --consistency snapshot-isolation --report report.html',
    ],
  },
  replay: {
    groups: {
      'Usual options': 'runs fail-fast trust',
      'After a fix': 'set variations no-variations budget current-files bisect',
      ...changedModules,
      'Other machines': 'hosts ssh-config',
      ...kubernetes,
    },
    examples: ['store/latest', 'store/latest --system ./mine.ts'],
  },
  pack: {
    groups: { 'Usual options': 'output list include', ...changedModules },
    examples: ['store/latest --output failure.clewpack', 'failure.clewpack --list'],
  },
  debug: {
    groups: {
      'Usual options': 'at node stacks disk trust',
      'The debugger': 'debugger port process symbols',
      ...changedModules,
    },
    examples: ['store/latest --node n2 --at 12.4s', 'store/latest --at op:17 --stacks'],
  },
  keep: {
    groups: { 'Usual options': 'budget shrink-budget', ...changedModules },
    examples: ['store/latest', 'store/latest --system ./mine.ts'],
  },
  report: { examples: ['', 'store/latest --json'] },
  ui: { examples: ['--port 8000', '--export pages'] },
  init: { groups: { 'Usual options': 'cluster service ci build real' }, examples: ['./backend', '--cluster'] },
  record: { examples: ['-- npm test', '--proxy 3000:8080 -- pytest'] },
  list: { examples: ['systems', 'workloads etcd'] },
  doctor: {
    groups: { 'Usual options': 'cluster set workload nodes logs', ...kubernetes, 'Cleaning up': 'clean remove' },
    examples: ['', './examples/etcd.ts'],
  },
};

/** Groups `options` by heading, in the order of the layout. Those that it does not name come last. */
export function optionGroups(name: string, options: readonly Option[]): Map<string, Option[]> {
  const remaining = new Set(options);
  const groups = new Map<string, Option[]>();
  for (const [heading, names] of Object.entries(layouts[name]?.groups ?? {})) {
    const members = names.split(' ').flatMap((long) => [...remaining].filter((option) => option.name() === long));
    for (const option of members) remaining.delete(option);
    if (members.length > 0) groups.set(heading, members);
  }
  if (remaining.size > 0) groups.set(groups.size === 0 ? 'Options' : 'Other options', [...remaining]);
  return groups;
}

export const examplesOf = (name: string): readonly string[] =>
  layouts[name]?.examples.map((args) => `${clewCommand()} ${name} ${args}`.trimEnd()) ?? [];

export const durationNote = 'A <time> is 500ms, 90s, 2m or 8h; a bare number is seconds.';

/** Gives the help of `command` its groups and examples. */
export function layOutHelp(command: Command): void {
  const name = command.name();
  command.configureHelp({
    groupItems<Item>(_all: Item[], visible: Item[]) {
      // No command has subcommands, so the only items are options.
      const groups = optionGroups(name, visible as Option[]);
      return new Map([...groups].map(([heading, options]) => [`${heading}:`, options as Item[]]));
    },
  });
  command.addHelpText('after', () => {
    const note = command.options.some(({ flags }) => flags.endsWith('<time>')) ? ['', durationNote] : [];
    return [...note, '', 'Examples:', ...examplesOf(name).map((line) => `  ${line}`)].join('\n');
  });
}
