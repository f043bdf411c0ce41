/**
 * Runs nftables scripts in the namespace of the cluster's bridge. One `nft -i` serves a whole run, here or in a
 * container. A cut then takes about a millisecond, where a new process takes ten on a busy machine.
 */

import { spawn } from 'node:child_process';
import type { Duplex } from 'node:stream';

import { duplexOf } from '../core/duplex-of.ts';
import { RunError } from '../core/errors.ts';
import { oneLine, toolEnvironment } from './tools.ts';
import { onTimeout } from './timeouts.ts';

export interface Nft {
  /**
   * Runs the script in one transaction, and resolves to nft's output. Rejects with a RunError if nft reports an error.
   */
  run(script: string): Promise<string>;
  /** Ends nft, which removes the table that it was started for. */
  close(): Promise<void>;
}

/**
 * A shell script that feeds its input to nft line by line. When the input ends, as it does when the control process
 * exits, it removes the table named by $1. An nft without interactive mode is started once per line.
 */
export const nftScript = `
if nft -i </dev/null >/dev/null 2>&1; then nft -i 2>&1
else while IFS= read -r line; do printf '%s\\n' "$line" | nft -f - 2>&1; done
fi
nft delete table bridge "$1" 2>/dev/null
exit 0
`;

/** A command that needs no kernel. Its response marks the end of the previous command's output. */
const endCommand = 'describe meta mark';
const endAnswer = /meta expression, datatype mark .*\n/;
const answersWithinMs = 5_000;

/** Talks to a running `nftScript`, one script at a time. `name` is for messages. */
export function converse(name: string, line: Duplex): Nft {
  line.on('error', () => undefined);
  const printed = line[Symbol.asyncIterator]() as AsyncIterator<unknown, undefined>;
  /** Resolves to the next output of nft; null when nft has closed its side. */
  const read = async (): Promise<string | null> => {
    const { done = false, value } = await printed.next().catch(() => ({ done: true, value: null }));
    return done ? null : String(value);
  };

  const ask = async (script: string): Promise<string> => {
    let why = 'has ended';
    const cancel = onTimeout(answersWithinMs, () => {
      why = `did not answer within ${answersWithinMs / 1000} s`;
      // A late response would be mistaken for that of the next script.
      line.destroy();
    });
    line.write(`${oneLine(script)}\n${endCommand}\n`);
    let output = '';
    let chunk: string | null;
    do {
      chunk = await read();
      output += chunk ?? '';
    } while (chunk !== null && !endAnswer.test(output));
    cancel();
    if (chunk === null) throw new RunError(`${name} ${why}${output && `: ${output.trim()}`}`);
    const [errorLine] = /.*Error: .*/.exec(output) ?? [];
    if (errorLine !== undefined) throw new RunError(`${name} refused: ${errorLine}`);
    return output.slice(0, output.lastIndexOf('meta expression'));
  };

  let last: Promise<unknown> = Promise.resolve();
  return {
    run(script) {
      const next = last.then(() => ask(script));
      last = next.catch(() => undefined);
      return next;
    },
    async close() {
      line.end();
      const cancel = onTimeout(answersWithinMs, () => line.destroy());
      while ((await read()) !== null);
      cancel();
    },
  };
}

/** Runs nft in this process's network namespace, which needs root there. */
export function hostNft(table: string): Nft {
  // Not in the terminal's process group, or a Ctrl-C would end it before the cluster has healed.
  const { stdin, stdout } = spawn('sh', ['-c', nftScript, 'sh', table], {
    env: toolEnvironment(),
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  return converse('nft', duplexOf(stdout, stdin));
}
