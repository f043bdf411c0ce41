/** `clew doctor`: shows which clusters and tools work on this machine, and removes leftovers of killed runs. */

import { Command } from 'commander';
import { clewCommand } from '../core/shell.ts';
import { coloursOf, type Colours } from './colours.ts';
import type { MachineFinding } from './machine.ts';
import { joinLines, stderr, stdout } from './terminal.ts';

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

/** What killed runs left on this machine. */
export function describeLeftovers(left: readonly string[]): string {
  if (left.length === 0) return 'nothing was left behind by runs that were killed';
  return joinLines([
    `left behind by earlier runs ("${clewCommand()} doctor --clean" removes it):`,
    ...left.map((what) => `  ${what}`),
  ]);
}

async function clean(): Promise<void> {
  const [{ cleanDocker }, { cleanWorkspaces }, { clusterSupport }] = await Promise.all([
    import('../cluster/docker/clean.ts'),
    import('../cluster/workspace.ts'),
    import('../runner/select-cluster.ts'),
  ]);
  const removed = [...cleanWorkspaces(), ...(await cleanDocker({ images: true }))];
  const engine = await clusterSupport('docker');
  if (engine !== true) stderr.write(`containers were not looked for: ${engine}\n`);
  for (const what of removed) stdout.write(`removed ${what}\n`);
  if (removed.length === 0) stdout.write('nothing was left behind\n');
}

export function doctorCommand(): Command {
  return new Command('doctor')
    .option(
      '--clean',
      'remove what killed runs left behind (containers, networks, volumes, images, files); nothing else',
    )
    .option('--remove <id>', 'remove a cluster that "test --keep" has left running')
    .action(async ({ clean: cleans, remove }: { readonly clean?: boolean; readonly remove?: string }) => {
      const { describeLeftRunning, removeCluster } = await import('./keep-cluster.ts');
      if (remove !== undefined) await removeCluster(remove);
      if (remove !== undefined && cleans !== true) return;
      if (cleans === true) {
        await clean();
        return;
      }
      const { inspect, leftBehind, runProgram } = await import('./machine.ts');
      const findings = await inspect(runProgram, process.getuid?.() === 0);
      stdout.write(`${describeFindings(findings, coloursOf(process.stdout))}\n`);
      const left = await leftBehind();
      stdout.write(
        `\n${[describeLeftovers(left), ...describeLeftRunning().map((line) => joinLines([line]))].join('\n')}\n`,
      );
    });
}
