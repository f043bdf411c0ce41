/** Runs Node.js programs on one simulated machine, and in real Node.js for comparison. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { omitUndefined } from '../../../src/core/omit-undefined.ts';
import type { SimulatorKnobs } from '../../../src/sim/engine/knobs.ts';
import { realFilesFor } from '../../../src/sim/programs/cluster.ts';
import { servicePlatform } from '../../../src/sim/programs/platform.ts';
import { defineSystem } from '../../../src/definitions/define.ts';

const nothing = fileURLToPath(new URL('./nothing.clew.ts', import.meta.url));

export interface Ran {
  /** What it printed. */
  readonly lines: readonly string[];
  /** `code 0`, a signal, or null if it still ran at the end. */
  readonly how: string | null;
  readonly hash: string;
}

export interface RunOptions {
  readonly seed?: number;
  readonly seconds?: number;
  readonly env?: Readonly<Record<string, string>>;
  /** Another program, which runs on the same machine when the first one has ended. */
  readonly next?: string;
  /** Where the definition of the system is: the program sees the files of that package. */
  readonly module?: string;
  readonly memoryLimitMb?: number;
  /** Shows the installed files as the runs of `test` and `fuzz` do. */
  readonly portable?: boolean;
  readonly simulator?: SimulatorKnobs;
}

/** A script for Node.js, or a command line. */
type Asked = string | readonly string[];
const commandOf = (asked: Asked, node = 'node'): readonly string[] =>
  typeof asked === 'string' ? [node, asked] : asked;

/** Until it ends, or for so many virtual seconds. */
export async function simulated(
  path: Asked,
  {
    seed = 1,
    seconds = 10,
    env = {},
    next,
    module = nothing,
    simulator = {},
    memoryLimitMb,
    portable,
  }: RunOptions = {},
): Promise<Ran> {
  const system = defineSystem({
    name: 'program',
    workloads: [],
    client: () => ({}),
    ...omitUndefined({ memoryLimitMb }),
  });
  const deployment = { system, module, mutant: null, settings: {} };
  const platform = servicePlatform({
    deployment,
    runId: 'test',
    nodes: ['n1'],
    seed,
    directory: null,
    simulator,
    realFiles: portable === true ? realFilesFor({}, deployment) : undefined,
  });
  const lines: string[] = [];
  let how: string | null = null;
  let machines: Awaited<ReturnType<typeof platform.open>> | null = null;
  try {
    await platform.drive(async () => {
      const ended = Promise.withResolvers<null>();
      machines = await platform.open({
        line: (_machine, text) => void lines.push(text),
        exit(_machine, _program, end) {
          how = end;
          ended.resolve(null);
        },
      });
      const [machine] = machines.all;
      await machine?.write({});
      await machine?.run([{ command: commandOf(path), env }]);
      await Promise.race([ended.promise, platform.clock.sleep(seconds * 1000)]);
      if (next === undefined) return;
      await machine?.run([{ command: ['node', next], env }]);
      await platform.clock.sleep(seconds * 1000);
    });
  } finally {
    // Outside: where a program was refused something, nothing goes on in there.
    await (machines as Awaited<ReturnType<typeof platform.open>> | null)?.stop();
  }
  return { lines, how, hash: platform.hash() };
}

/** The same in a process of this machine, in an empty directory of its own. */
export async function real(path: Asked, { env = {} }: RunOptions = {}): Promise<Omit<Ran, 'hash'>> {
  const directory = mkdtempSync(join(tmpdir(), 'clew-program-'));
  try {
    // One file for both, so that lines stay in their order.
    const output = join(directory, '.output');
    const fd = openSync(output, 'a');
    const [program = '', ...given] = commandOf(path, process.execPath);
    const child = spawn(program, given, {
      stdio: ['ignore', fd, fd],
      cwd: directory,
      env: { PATH: process.env['PATH'], TZ: 'UTC', ...env },
      timeout: 60_000,
    });
    const [code, signal] = (await once(child, 'close')) as [number | null, string | null];
    closeSync(fd);
    const text = readFileSync(output, 'utf8');
    return { lines: text.replace(/\n$/, '').split('\n'), how: signal ?? `code ${code}` };
  } finally {
    rmSync(directory, { recursive: true });
  }
}
