/** Dispatches the commands of `clew` by the first argument, and sets the exit code. */

import { join } from 'node:path';
import type { Command, CommanderError } from 'commander';
import { exitCodes, unknownName, UsageError } from '../core/errors.ts';
import { packageRoot, packageVersion } from '../core/package.ts';
import { followLatest } from '../store/latest.ts';
import { clewCommand } from '../core/shell.ts';
import { listNames, listText, rowsOf } from './catalogue.ts';
import { printError } from './error-line.ts';
import { Interrupted } from './interrupt.ts';
import { checkNpmOptions } from './npm-options.ts';
import { wrapped } from './screen.ts';
import { stderr, stdout } from './terminal.ts';

/** A command's description for the help, and its loader. A command is loaded only when it runs. */
interface Entry {
  readonly about: string;
  readonly load: () => Promise<Command>;
}

/** The commands under the headings of the help, in its order. */
const groups: Readonly<Record<string, Readonly<Record<string, Entry>>>> = {
  'Find failures': {
    test: {
      about: 'run a system, inject faults, and check the history of its clients',
      load: async () => (await import('./test.ts')).testCommand(),
    },
    fuzz: {
      about: 'simulate a system with many seeds and mixes of faults, and shrink each failure',
      load: async () => (await import('./fuzz.ts')).fuzzCommand(),
    },
    check: {
      about: 'check a history for linearizability or another consistency model, and explain violations',
      load: async () => (await import('./check.ts')).checkCommand(),
    },
    'test-all': {
      about: 'run a test for each combination of workloads, faults and settings',
      load: async () => (await import('./test-all.ts')).testAllCommand(),
    },
  },
  'Understand and fix a failure': {
    replay: {
      about: 'repeat an earlier run: exactly in the simulator, with the same seed and faults elsewhere',
      load: async () => (await import('./replay.ts')).replayCommand(),
    },
    explain: {
      about: 'find the event that caused the failure of a simulated run',
      load: async () => (await import('./explain.ts')).explainCommand(),
    },
    debug: {
      about: "stop a simulated run at one moment: for gdb, Delve or Node's inspector, or to get stacks and files",
      load: async () => (await import('./debug.ts')).debugCommand(),
    },
    keep: {
      about: 'before a fix: measure a failure, and write a regression file that fuzz runs first',
      load: async () => (await import('./keep.ts')).keepCommand(),
    },
    pack: {
      about: 'write one file with a simulated run and all that it read, to replay it on another machine',
      load: async () => (await import('./pack.ts')).packCommand(),
    },
    archive: {
      about: 'write a store into one file for CI to upload, with its secrets masked or left out',
      load: async () => (await import('./archive.ts')).archiveCommand(),
    },
    reproduce: {
      about: 'write a script that shows the failure of a library on real processes, without Clew',
      load: async () => (await import('./reproduce.ts')).reproduceCommand(),
    },
    report: {
      about: 'render the report of a run again, from the files in its directory',
      load: async () => (await import('./report.ts')).reportCommand(),
    },
    ui: {
      about: 'show all runs of a store in the browser',
      load: async () => (await import('./ui.ts')).uiCommand(),
    },
  },
  'Set up': {
    init: {
      about: 'write a definition for a cluster or an existing service, a nightly workflow, or a sample project',
      load: async () => (await import('./init.ts')).initCommand(),
    },
    doctor: {
      about: 'check a definition step by step, or show which clusters and tools work here',
      load: async () => (await import('./doctor.ts')).doctorCommand(),
    },
    list: {
      about: `list ${listNames.join(', ')}`,
      load: async () => (await import('./list.ts')).listCommand(),
    },
    record: {
      about: 'record the HTTP requests of a test command in a HAR file, for fromHar',
      load: async () => (await import('./record.ts')).recordCommand(),
    },
  },
  'Other ways to run': {
    maelstrom: {
      about: 'test a Maelstrom node, with the options of Maelstrom',
      load: async () => (await import('./maelstrom.ts')).maelstromCommand(),
    },
    explore: {
      about: 'model-check a protocol: try every order of events, up to a bound',
      load: async () => (await import('./explore.ts')).exploreCommand(),
    },
    work: {
      about: 'execute runs that other machines submit with --queue',
      load: async () => (await import('./work.ts')).workCommand(),
    },
  },
};

const commands = Object.fromEntries(Object.values(groups).flatMap((group) => Object.entries(group)));

/**
 * The commands that share `clew.config.ts`, and whether they search for it. Only those that run the project's code do.
 */
const searchesConfig: Readonly<Record<string, boolean>> = { test: true, 'test-all': true, fuzz: true, check: false };

const sharingConfig = (): Promise<readonly Command[]> =>
  Promise.all(Object.keys(searchesConfig).flatMap((name) => commands[name]?.load() ?? []));

function commandList(): string {
  const width = Math.max(...commandNames.map((name) => name.length));
  const sections = Object.entries(groups).map(([heading, group]) => {
    const rows = Object.entries(group).map(([name, { about }]) => `  ${name.padEnd(width)}  ${about}`);
    return [`${heading}:`, ...rows].join('\n');
  });
  return sections.join('\n\n');
}

const help = (): string => `Usage: clew <command> [options]

Runs a distributed system, injects faults, and checks whether it kept its guarantees.

${commandList()}

Options of a command: ${clewCommand()} <command> --help
Exit codes: 0 valid, 1 invalid, 2 unknown, 254 wrong arguments, 255 the run broke.
`;

/** Commander takes as long to load as Node takes to start, so the simplest commands avoid it. */
async function run([name, ...args]: readonly string[]): Promise<void> {
  const [first = ''] = args;
  if (name === undefined) {
    stderr.write(wrapped(help(), process.stderr));
    process.exitCode = exitCodes.usage;
  } else if (['--help', '-h', 'help'].includes(name)) {
    if (Object.hasOwn(commands, first)) await runCommand(first, ['--help']);
    else stdout.write(wrapped(help(), process.stdout));
  } else if (['--version', '-V'].includes(name)) {
    stdout.write(`${packageVersion()}\n`);
  } else if (name === 'list' && listNames.includes(first) && args.length === 1) {
    stdout.write(`${wrapped(listText(await rowsOf(first), true), process.stdout)}\n`);
  } else {
    await runCommand(name, args);
  }
}

export const commandNames: readonly string[] = Object.keys(commands);

/** Loads a command with all its options and its help. Throws a UsageError for an unknown name. */
export async function loadCommand(name: string): Promise<Command> {
  const entry = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (entry === undefined) throw unknownName('command', name, commandNames, jepsenCommands.get(name));
  const [command, { layOutHelp }, { checkIneffectiveOptions }, { handleRepeatedOptions }] = await Promise.all([
    entry.load(),
    import('./help.ts'),
    import('./ineffective-options.ts'),
    import('./repeated-options.ts'),
  ]);
  command
    .description(entry.about)
    .exitOverride(misuse(name, command))
    .configureOutput({ outputError: () => undefined });
  const searches = searchesConfig[name];
  if (searches !== undefined) (await import('./config-defaults.ts')).takesConfig(command, searches, sharingConfig);
  handleRepeatedOptions(command);
  checkIneffectiveOptions(command);
  layOutHelp(command);
  return command;
}

async function runCommand(name: string, args: readonly string[]): Promise<void> {
  const [{ Command }, command] = await Promise.all([import('commander'), loadCommand(name)]);
  const warning = checkNpmOptions(command, [name, ...args], jepsenOptions);
  if (warning !== null) stderr.write(`warning: ${warning}\n`);
  await new Command('clew')
    .addCommand(command)
    .parseAsync([name, ...args.map(withExamples).map(followLatest)], { from: 'user' });
}

/** Resolves a missing `examples/` path to Clew's bundled example, so that the docs' commands work in any project. */
function withExamples(word: string): string {
  if (word.includes(',')) return word.split(',').map(withExamples).join(',');
  if (!/^(\.\/)?examples\/./.test(word)) return word;
  const { existsSync } = process.getBuiltinModule('node:fs');
  const own = join(packageRoot, word);
  return existsSync(word) || !existsSync(own) ? word : own;
}

/** Clew's names for the commands of Jepsen's tests. */
const jepsenCommands: ReadonlyMap<string, string> = new Map([
  ['serve', 'ui'],
  ['analyze', 'check'],
]);

/** Clew's names for the options of Jepsen's tests. */
const jepsenOptions: Readonly<Record<string, string>> = {
  '--nemesis': '--faults',
  '--nemesis-interval': '--fault-interval',
  '--node-count': '--nodes',
  '--test-count': '--runs',
  '--leave-db-running': '--keep',
};

/** Turns commander's errors about wrong arguments into a UsageError; requests for help pass through. */
function misuse(command: string, { options }: Command): (error: CommanderError) => never {
  return (error) => {
    if (error.exitCode === 0) throw error;
    const [, written = ''] = /unknown option '(--[\w-]+)/.exec(error.message) ?? [];
    const meant = jepsenOptions[written];
    const problem =
      meant !== undefined && options.some(({ long }) => long === meant)
        ? `unknown option '${written}' (Did you mean ${meant}?)`
        : error.message.replace(/^error: /, '').replaceAll(/\s*\n\s*/g, ' ');
    throw new UsageError(`${problem} (see ${clewCommand()} ${command} --help)`);
  };
}

const writeError = (line: string): void => {
  stderr.write(`${line}\n`);
};

export async function runCommandLine(args: readonly string[]): Promise<void> {
  try {
    await run(args);
  } catch (thrown) {
    // Commander also throws this after it has printed the requested help.
    const isHelp = thrown instanceof Error && thrown.name === 'CommanderError';
    if (thrown instanceof Interrupted) {
      stdout.write(`${thrown.message} before the end\n`);
      process.exit(exitCodes.crash);
    }
    process.exitCode = isHelp ? exitCodes.valid : printError(thrown, writeError);
  }
}
