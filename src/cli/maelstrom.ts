/** `clew maelstrom test`: translates the options of Maelstrom into those of `clew test` or `clew fuzz`. */

import { Command, Option as Flag } from 'commander';
import { implied, modelFor, transactionLattice } from '../../checkers/spectrum/lattice.ts';
import { storedPath, whyNotRun } from '../../systems/servers/maelstrom-program.ts';
import { topologies } from '../../systems/servers/maelstrom-topologies.ts';
import { latencyDistributions } from '../cluster/local/latencies.ts';
import { durationIn } from '../core/duration.ts';
import { unknownName, UsageError } from '../core/errors.ts';
import { listed } from '../history/format.ts';
import { modelNamed } from '../runner/resolve/requirements.ts';

/** Maelstrom's workloads, and what Clew calls them. */
const workloads: Readonly<Record<string, string>> = {
  'lin-kv': 'register',
  ...Object.fromEntries(
    [
      ...['broadcast', 'echo', 'g-counter', 'g-set', 'kafka', 'pn-counter'],
      ...['txn-list-append', 'txn-rw-register', 'unique-ids'],
    ].map((name) => [name, name]),
  ),
};

type Flags = (value: string) => readonly string[];

interface Option {
  readonly flag: string;
  readonly help: string;
  /** The default value. */
  readonly defaultValue?: string;
  /** The arguments for `clew test`. Absent: the option is for simulated runs only. */
  readonly toArgs?: Flags;
  /** The arguments for `clew fuzz`. Absent: each seed draws the value, or it has no meaning there. */
  readonly simulated?: Flags;
  /** The workloads that have it. Absent: all. */
  readonly of?: readonly string[];
}

const as =
  (...before: readonly string[]): Flags =>
  (value) => [...before, value];
const set =
  (name: string): Flags =>
  (value) => ['--set', `${name}=${value}`];
const mix =
  (name: string): Flags =>
  (value) => ['--mix', `${name}=${value}`];
const both = (toArgs: Flags) => ({ toArgs, simulated: toArgs });

/** Accepts one of `known`; otherwise the error suggests the nearest. */
const oneOf =
  (what: string, known: readonly string[], toArgs: Flags): Flags =>
  (value) => {
    if (!known.includes(value)) throw unknownName(what, value, known);
    return toArgs(value);
  };

/** Accepts a number that `fits`; otherwise the error states `rule`. */
const numeric =
  (rule: string, fits: (value: number) => boolean, toArgs: Flags): Flags =>
  (value) => {
    if (value.trim() === '' || !Number.isFinite(Number(value)) || !fits(Number(value)))
      throw new UsageError(`${rule}, not "${value}"`);
    return toArgs(String(Number(value)));
  };

const share = numeric(
  '--availability is "total" or a number from 0 to 1',
  (n) => n >= 0 && n <= 1,
  set('availability'),
);

function latency(text: string): readonly string[] {
  const ms = durationIn('ms', text);
  if (ms === null || ms < 0) throw new UsageError(`--latency is a number of ms from 0 on, not "${text}"`);
  return set('latency')(String(ms));
}

/** `n1,n2,n3`, or the same from `n0`. */
function namedNodes(list: string): readonly string[] {
  const names = list.split(',').map((name) => name.trim());
  const first = names[0] === 'n0' ? 0 : 1;
  if (names.some((name, i) => name !== `n${first + i}`))
    throw new UsageError(`--nodes takes consecutive names from n0 or n1, such as n1,n2,n3, not "${list}"`);
  return ['--nodes', String(names.length), ...(first === 0 ? set('first')('0') : [])];
}

/** Picks the model that implies all others in the list. */
function strongestModel(list: string): readonly string[] {
  const models = list.split(',').map((name) => modelFor(modelNamed(name), 'transactions'));
  const strongest = models.find((one) =>
    models.every((other) => other === one || implied(transactionLattice, one).has(other)),
  );
  if (strongest !== undefined) return set('models')(strongest);
  throw new UsageError(
    `--consistency-models: none of ${listed(models)} implies the others, so run the test once for each`,
  );
}

const transactions = ['txn-list-append', 'txn-rw-register'];

const options: Readonly<Record<string, Option>> = {
  workload: {
    flag: '-w, --workload <name>',
    help: `what clients do: ${Object.keys(workloads).join(', ')}`,
    defaultValue: 'lin-kv',
    ...both(oneOf('workload', Object.keys(workloads), (name) => ['--workload', workloads[name] ?? name])),
  },
  bin: { flag: '--bin <file>', help: 'the program of a node', ...both((file) => set('bin')(storedPath(file))) },
  nodeCount: {
    flag: '--node-count <n>',
    help: 'how many nodes, named from n0 on; it overrides --nodes',
    ...both((count) => ['--nodes', count, ...set('first')('0')]),
  },
  nodes: { flag: '--nodes <names>', help: 'the nodes', defaultValue: 'n1,n2,n3,n4,n5', ...both(namedNodes) },
  timeLimit: {
    flag: '--time-limit <time>',
    help: 'how long clients send requests',
    defaultValue: '60',
    toArgs: as('--time-limit'),
  },
  rate: {
    flag: '--rate <n>',
    help: 'requests per second',
    defaultValue: '5',
    // To `clew test`, 0 is no limit; to Maelstrom, it is no requests.
    toArgs: numeric('a run without requests has no verdict: --rate is a number above 0', (n) => n > 0, as('--rate')),
  },
  concurrency: {
    flag: '--concurrency <n>',
    help: 'clients; 2n: two for each node',
    defaultValue: '1n',
    toArgs: as('--concurrency'),
  },
  latency: {
    flag: '--latency <ms>',
    help: 'how long a message between nodes takes: a number of ms, or a time such as 2s (default: 0)',
    toArgs: latency,
  },
  latencyDist: {
    flag: '--latency-dist <kind>',
    help: `${latencyDistributions.join(', ')} (default: constant)`,
    toArgs: oneOf('distribution', latencyDistributions, set('latencyDist')),
  },
  nemesis: {
    flag: '--nemesis <faults>',
    help: 'partition, or any other fault of Clew',
    defaultValue: 'none',
    ...both(as('--faults')),
  },
  nemesisInterval: {
    flag: '--nemesis-interval <time>',
    help: 'time between faults',
    defaultValue: '10',
    toArgs: as('--fault-interval'),
  },
  topology: {
    flag: '--topology <kind>',
    help: `neighbours in broadcast: ${topologies.join(', ')} (default: grid)`,
    ...both(oneOf('topology', topologies, set('topology'))),
  },
  availability: {
    flag: '--availability <share>',
    help: 'the share of requests that have to succeed: total, or from 0 to 1',
    defaultValue: '0',
    ...both((value) => share(value === 'total' ? '1' : value)),
  },
  consistencyModels: {
    flag: '--consistency-models <models>',
    help: 'consistency models that transactions must satisfy (default: strict-serializable)',
    ...both(strongestModel),
    of: transactions,
  },
  keyCount: {
    flag: '--key-count <n>',
    help: 'keys in use at a time',
    toArgs: mix('activeKeys'),
    of: [...transactions, 'lin-kv'],
  },
  maxTxnLength: {
    flag: '--max-txn-length <n>',
    help: 'operations in a transaction',
    toArgs: mix('transactionLength'),
    of: transactions,
  },
  maxWritesPerKey: {
    flag: '--max-writes-per-key <n>',
    help: 'writes to a key',
    toArgs: mix('operationsPerKey'),
    of: [...transactions, 'lin-kv'],
  },
  testCount: { flag: '--test-count <n>', help: 'how many runs', toArgs: as('--runs') },
  logStderr: { flag: '--log-stderr', help: 'show the logs of nodes while they run', toArgs: () => ['--logs'] },
  logNetSend: {
    flag: '--log-net-send',
    help: 'log and show each message that is sent',
    toArgs: () => ['--logs', ...set('logSent')('true')],
  },
  logNetRecv: {
    flag: '--log-net-recv',
    help: 'log and show each message that arrives',
    toArgs: () => ['--logs', ...set('logReceived')('true')],
  },
  store: { flag: '--store <dir>', help: 'where runs are kept', ...both(as('--store')) },
  jobs: { flag: '--jobs <n>', help: 'with --seeds: threads (default: one for each core)', simulated: as('--jobs') },
};

/** Maelstrom inherits these from Jepsen, where they configure SSH access to real machines, or Jepsen's own log. */
const ofJepsen = [
  ...['-n, --node <name>', '--nodes-file <file>', '--username <name>', '--password <word>', '--ssh-private-key <file>'],
  ...['--strict-host-key-checking', '--no-ssh', '--leave-db-running', '--logging-json'],
];

const nameOf = (flag: string): string => /--[\w-]+/.exec(flag)?.[0] ?? flag;

type Values = Readonly<Record<string, string | undefined>>;

/** Translates one option. Throws a UsageError if it was given but does not apply. */
function argsOf(option: Option, given: string | undefined, { seeds, workload = 'lin-kv' }: Values): readonly string[] {
  const { flag, defaultValue, of } = option;
  const make = seeds === undefined ? option.toArgs : option.simulated;
  if (given === undefined) return defaultValue === undefined ? [] : (make?.(defaultValue) ?? []);
  if (make === undefined) {
    const why =
      seeds === undefined
        ? 'goes with --seeds'
        : 'does not go with --seeds: each seed draws its own load and network, and reports have the logs';
    throw new UsageError(`${nameOf(flag)} ${why}`);
  }
  if (of?.includes(workload) === false)
    throw new UsageError(`${nameOf(flag)} is for ${listed(of)}, not for ${workload}`);
  return make(given);
}

/** Merges all `--mix` arguments into one. */
function withOneMix(all: readonly (readonly string[])[]): readonly string[] {
  const { mixes = [], others = [] } = Object.groupBy(all, ([flag]) => (flag === '--mix' ? 'mixes' : 'others'));
  return [...others.flat(), ...(mixes.length === 0 ? [] : ['--mix', mixes.map(([, part]) => part).join(',')])];
}

/** The command line for `clew test`, or for `clew fuzz` if seeds are given. */
export function wordsFor(values: Values, args: readonly string[]): readonly string[] {
  const { seeds, nodeCount } = values;
  const translated = Object.entries(options)
    .filter(([name]) => name !== 'nodes' || nodeCount === undefined)
    .map(([name, option]) => argsOf(option, values[name], values));
  const own = args.length === 0 ? [] : ['--set', `args=${JSON.stringify(args)}`];
  return ['maelstrom', ...withOneMix(translated), ...own, ...(seeds === undefined ? [] : ['--seeds', seeds])];
}

export function maelstromCommand(): Command {
  const command = new Command('maelstrom')
    .argument('<what>', 'test')
    .argument('[arguments...]', 'arguments for the program, after --')
    .option(
      '--seeds <range>',
      'simulate one deterministic run per seed, such as 1..100 (for nodes in Node.js, Go or WebAssembly)',
    );
  for (const { flag, help, defaultValue } of Object.values(options))
    command.option(flag, defaultValue === undefined ? help : `${help} (default: ${defaultValue})`);
  for (const flag of ofJepsen) {
    const option = new Flag(flag).hideHelp();
    command.addOption(option).on(`option:${option.name()}`, () => {
      throw new UsageError(
        `${nameOf(flag)} has no counterpart in Clew: --node-count says how many nodes run, all on this machine`,
      );
    });
  }
  return command.action(async (what: string, args: readonly string[], values: Values) => {
    if (what !== 'test') throw new UsageError(`clew maelstrom ${what} is not supported: only "test" is`);
    const { bin, seeds } = values;
    if (bin === undefined) throw new UsageError('--bin names the program of a node: --bin ./node');
    const why = whyNotRun(bin, seeds !== undefined);
    if (why !== null) throw new UsageError(why);
    const translated = wordsFor(values, args);
    const inner =
      seeds === undefined ? (await import('./test.ts')).testCommand() : (await import('./fuzz.ts')).fuzzCommand();
    await inner.exitOverride().parseAsync(translated, { from: 'user' });
  });
}
