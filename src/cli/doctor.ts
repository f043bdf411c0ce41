/** `clew doctor`: shows which clusters and tools work on this machine, and removes leftovers of killed runs. With a system, it checks that definition. */

import { podOptionNames } from '../runner/resolve/kubernetes.ts';
import { Command, Option } from 'commander';
import type { Leftovers } from '../cluster/docker/clean.ts';
import { messageOf, UsageError } from '../core/errors.ts';
import { clewCommand } from '../core/shell.ts';
import { coloursOf, type Colours } from './colours.ts';
import type { MachineFinding } from '../runner/doctor/machine.ts';
import { joinLines, stderr, stdout } from './terminal.ts';
import { optionsOf } from './test.ts';
import type { SystemFlags } from './doctor-system.ts';

/** Formats each finding with its purpose and, if it is missing, how to get it. */
export function describeFindings(findings: readonly MachineFinding[], colours: Colours): string {
  const width = Math.max(...findings.map(({ name }) => name.length));
  return findings
    .map(({ name, there, detail, neededFor, get }) => {
      const mark = there === true ? colours.green('yes') : colours.yellow(there === null ? '?  ' : 'no ');
      const indent = ' '.repeat(width + 7);
      const how = there !== false || get === '' ? '' : `\n${indent}get it: ${get}`;
      return `${name.padEnd(width)}  ${mark}  ${detail}\n${indent}${colours.dim(`for ${neededFor}`)}${how}`;
    })
    .join('\n');
}

/** What earlier runs have left on this machine. */
export function describeLeftovers({ left, cached }: Leftovers): string {
  const listed = (title: string, all: readonly string[]): readonly string[] => [
    `${title} ("${clewCommand()} doctor --clean" removes it):`,
    ...all.map((what) => `  ${what}`),
  ];
  return joinLines([
    ...(left.length === 0
      ? ['nothing was left behind by runs that were killed']
      : listed('left behind by earlier runs', left)),
    ...(cached.length === 0 ? [] : listed('cached for later runs', cached)),
  ]);
}

async function clean(): Promise<void> {
  const [{ cleanDocker }, { cleanWorkspaces }, { openEngine }] = await Promise.all([
    import('../cluster/docker/clean.ts'),
    import('../cluster/workspace.ts'),
    import('../cluster/docker/engine.ts'),
  ]);
  const removed = [...cleanWorkspaces(), ...(await cleanDocker({ images: true }))];
  const engine = await openEngine().then(() => true as const, messageOf);
  if (engine !== true) stderr.write(`containers were not looked for: ${engine}\n`);
  for (const what of removed) stdout.write(`removed ${what}\n`);
  if (removed.length === 0) stdout.write('nothing was left behind\n');
}

/** The options of `test` that apply to the check of a definition. */
const sharedOptions = ['workload', 'nodes', 'set', 'seed', 'logs', 'json'];

type DoctorFlags = SystemFlags & { readonly clean?: boolean; readonly remove?: string };

export function doctorCommand(): Command {
  const command = new Command('doctor')
    .argument('[system]', 'the definition to check: the path of a module, a bundled server, or a compose file')
    .option('--cluster <kind>', 'netns, docker, sim or kubernetes (default: real processes, as in a test)')
    .option('--from <step>', 'begin at this step, such as the one that failed')
    .addOption(new Option('--only <step>', 'run only this step').conflicts('from'));
  for (const [name, option] of optionsOf())
    if (sharedOptions.includes(option.name()) || podOptionNames.some((one) => one === name)) command.addOption(option);
  return command
    .option(
      '--clean',
      'remove what killed runs left behind (containers, networks, volumes, images, files); nothing else',
    )
    .option('--remove <id>', 'remove a cluster that "test --keep" has left running')
    .action(async (system: string | undefined, { clean: cleans, remove, ...flags }: DoctorFlags) => {
      if (system !== undefined) {
        if (cleans === true || remove !== undefined) throw new UsageError('--clean and --remove take no system');
        await (await import('./doctor-system.ts')).checkSystem(system, flags);
        return;
      }
      const stray = Object.keys(flags).find((name) => command.getOptionValueSource(name) === 'cli');
      if (stray !== undefined)
        throw new UsageError(`--${stray} needs a system, as in "${clewCommand()} doctor ./system.ts"`);
      const { describeLeftRunning, removeCluster } = await import('./keep-cluster.ts');
      if (remove !== undefined) await removeCluster(remove);
      if (remove !== undefined && cleans !== true) return;
      if (cleans === true) {
        await clean();
        return;
      }
      const { inspect, leftBehind, runProgram } = await import('../runner/doctor/machine.ts');
      // Before the engine's probe, whose images would be listed.
      const left = await leftBehind();
      const findings = [...(await inspect(runProgram, process.getuid?.() === 0))];
      const docker = findings.findIndex(({ name, there }) => name === 'docker' && there === true);
      if (docker >= 0)
        findings.splice(docker + 1, 0, ...(await (await import('./engine-findings.ts')).engineFindings()));
      stdout.write(`${describeFindings(findings, coloursOf(process.stdout))}\n`);
      stdout.write(
        `\n${[describeLeftovers(left), ...describeLeftRunning().map((line) => joinLines([line]))].join('\n')}\n`,
      );
    });
}
