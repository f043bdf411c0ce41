/** `clew debug <run>`: stops a replay at one moment, for a debugger, or to get the nodes' stacks or files. */

import { Command, InvalidArgumentError, Option } from 'commander';
import { durationIn } from '../core/duration.ts';
import type { Moment } from '../runner/replay/stopped-replay.ts';
import { debuggerNames, type DebugOptions } from './debug/options.ts';
import { interruptible } from './interrupt.ts';
import { withOpenOptions } from './option-values.ts';
import { say } from './terminal.ts';

function parseMoment(text: string): Moment {
  if (text === 'end') return { kind: 'end' };
  const [, index] = /^op:(\d+)$/.exec(text) ?? [];
  if (index !== undefined) return { kind: 'operation', index: Number(index) };
  const seconds = durationIn('s', text);
  if (seconds === null) throw new InvalidArgumentError('expected a time such as 12.4s, op:INDEX, or end.');
  if (seconds < 0) throw new InvalidArgumentError('the earliest moment is 0s, when all nodes are ready.');
  return { kind: 'time', ms: 1000 * seconds };
}

function parsePort(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > 65_535) throw new InvalidArgumentError('expected a port from 0 to 65535.');
  return Number(text);
}

export function debugCommand(): Command {
  return withOpenOptions(new Command('debug'))
    .argument('<run>', 'a simulated run, as for "replay"')
    .argument('[arguments...]', 'after --: more arguments for gdb or Delve')
    .requiredOption(
      '--at <moment>',
      'a time of the report (12.4s), the index of an operation (op:17), or end',
      parseMoment,
    )
    .option('--node <name>', 'the node to debug (default: that of the operation; for --stacks and --disk, all nodes)')
    .option('--stacks', 'print the stacks of all threads and goroutines, instead of starting a debugger')
    .option('--disk <folder>', "copy the nodes' files into this new folder, instead of starting a debugger")
    .addOption(new Option('--debugger <name>', 'default: the one for the language of the node').choices(debuggerNames))
    .option(
      '--port <port>',
      'wait on this port of 127.0.0.1 for a debugger or an editor; 0 takes a free one',
      parsePort,
    )
    .option('--process <name>', "the name or pid of one of the node's processes (default: the first that listens)")
    .option('--symbols <file>', 'an unstripped build of the executable, with the same code')
    .action(async (run: string, args: readonly string[], flags: Omit<DebugOptions, 'run' | 'args'>) => {
      const { debugRun } = await import('./debug/session.ts');
      process.exitCode = await interruptible((signal) => debugRun({ ...flags, run, args }, signal), say);
    });
}
