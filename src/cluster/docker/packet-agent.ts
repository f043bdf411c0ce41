/** The program of the container that `packet-helper.ts` starts. It exits at the end of its input. */

import { writeFileSync } from 'node:fs';

import { callsByLine } from '../calls-by-line.ts';
import { runCommand, serveCommand, type Command } from '../tools.ts';

export interface PacketOrders {
  readonly run: (command: Command) => Promise<string>;
  /** Runs Node.js with this source after `prefix`, as `serveCommand` does. Resolves to a number for `kill`. */
  readonly serve: (prefix: Command['argv'], source: string) => Promise<number>;
  readonly kill: (program: number) => void;
}

const scriptPath = '/tmp/program.cjs';

export function runPacketAgent(): void {
  const kills: (() => void)[] = [];
  const orders: PacketOrders = {
    run: runCommand,
    async serve(prefix, source) {
      writeFileSync(scriptPath, source);
      return kills.push(await serveCommand([...prefix, process.execPath, scriptPath])) - 1;
    },
    kill: (program) => kills[program]?.(),
  };
  callsByLine(orders, process.stdin, process.stdout);
  process.stdin.on('end', () => process.exit());
}
