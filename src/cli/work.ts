/** `clew work <queue>`: executes runs from a queue on this machine. */

import { availableParallelism } from 'node:os';
import { Command, InvalidArgumentError } from 'commander';
import { count } from '../../reports/format/values.ts';
import { parseQueue, type QueueAddress } from '../search/remote/address.ts';
import { interruptible } from './interrupt.ts';
import { liveLine, onStderr } from './live-line.ts';
import { parseCount, parseSeconds } from './option-values.ts';
import { stdout } from './terminal.ts';

interface WorkFlags {
  readonly jobs?: number;
  readonly lease: number;
}

function parseLease(text: string): number {
  const seconds = parseSeconds(text);
  if (seconds < 1) throw new InvalidArgumentError('expected at least 1s.');
  return seconds;
}

export function workCommand(): Command {
  return new Command('work')
    .argument(
      '<queue>',
      'the URL that campaigns were given as --queue: redis://host or postgres://host/database',
      parseQueue,
    )
    .option('--jobs <count>', 'number of worker threads (default: one per core)', parseCount)
    .option(
      '--lease <time>',
      'time without contact after which other machines retry the runs of this one',
      parseLease,
      30,
    )
    .action(async (address: QueueAddress, { jobs = availableParallelism(), lease }: WorkFlags) => {
      const [{ connect }, { work }] = await Promise.all([
        import('../search/remote/queue.ts'),
        import('../search/remote/work.ts'),
      ]);
      const line = liveLine(onStderr());
      const connection = await connect(address, line.say);
      line.say(
        `working for ${String(address)} with ${count(jobs, 'thread')}. Anyone who can write to that queue can run code on this machine. Ctrl-C ends it.`,
      );
      let runs = 0;
      const onRuns = (more: number): void => {
        runs += more;
        line.show(() => count(runs, 'run'));
      };
      try {
        await interruptible(
          (signal) => work(connection, { jobs, leaseMs: Math.round(lease * 1000) }, onRuns, signal),
          line.say,
        );
      } finally {
        line.end();
      }
      stdout.write(`made ${count(runs, 'run')}\n`);
    });
}
