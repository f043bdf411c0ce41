/** `clew reproduce <failure>`: writes a standalone script that reproduces a library's failure, and verifies it. */

import { Command } from 'commander';
import { exitCodes } from '../core/errors.ts';
import { CannotForce } from '../search/reproduce/play.ts';
import { writeReproducer, type ReproducerOptions } from '../search/reproduce/write.ts';
import { interruptible } from './interrupt.ts';
import { parseSeconds, withExtensions } from './option-values.ts';
import { say, stdout } from './terminal.ts';

export function reproduceCommand(): Command {
  return withExtensions(new Command('reproduce'))
    .argument('<failure>', 'the directory of a failure of a campaign, or its schedule file')
    .option('--out <file>', 'path of the script to write', 'reproduce.mjs')
    .option('--shrink-budget <time>', 'CPU time to shrink the failure first', parseSeconds, 60)
    .action(async (failure: string, flags: ReproducerOptions) => {
      try {
        const verdict = await interruptible((signal) => writeReproducer(failure, flags, say, signal), say);
        stdout.write(`${verdict}\n  script  node ${flags.out}\n`);
      } catch (thrown) {
        if (!(thrown instanceof CannotForce)) throw thrown;
        stdout.write(`no script: ${thrown.message}\n`);
        process.exitCode = exitCodes.unknown;
      }
    });
}
