/** Whether this machine can simulate Linux programs. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { arch, platform } from 'node:os';
import { join } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { attempt } from './errors.ts';
import { packageRoot } from './package.ts';

export const stubFile = (): string => join(packageRoot, 'src/sim/linux/stub/stub-x64');

let cpuinfo: string | undefined;

/** A field of the real processor in /proc/cpuinfo; empty if there is none. */
export function processorField(name: 'flags' | 'model name'): string {
  cpuinfo ??= attempt(() => readFileSync('/proc/cpuinfo', 'latin1'), '');
  return new RegExp(`^${name}\\s*: (.*)$`, 'm').exec(cpuinfo)?.[1] ?? '';
}

/** By the exit code of the stub's probe. */
const missingTraps: Readonly<Record<number, string>> = { 2: 'seccomp filters', 3: 'a trap on rdtsc' };

/** Starts the stub, which tries its traps and exits. Returns why it can't run here, or null. */
export function probeStub(file = stubFile()): string | null {
  const { error, status, signal } = spawnSync(file, ['0'], { stdio: 'ignore', env: {} });
  if (status === 0) return null;
  if (error !== undefined)
    return `native programs can't be simulated (${error.message}): make sure that this file is executable, and not on a noexec mount`;
  const trap = missingTraps[status ?? 0];
  const problem =
    trap === undefined
      ? `Clew's stub ended with ${signal ?? `code ${String(status)}`}`
      : `this machine refuses ${trap}`;
  return `native programs can't be simulated: ${problem}, as in a sandbox or under emulation of x86-64 (Rosetta, QEMU); use a real x86-64 machine`;
}

/** Worker threads inherit the result: those that execute runs may start no process. */
function stubProblem(): string | null {
  const key = 'clew: stub problem';
  if ((getEnvironmentData(key) as unknown) === undefined) setEnvironmentData(key, { problem: probeStub() });
  return (getEnvironmentData(key) as { readonly problem: string | null }).problem;
}

/** Why Linux programs can't be simulated here, and what to do instead; null if they can. */
export function whyNoLinux(system: string = platform(), processor: string = arch()): string | null {
  if (system !== 'linux' || processor !== 'x64')
    return `native programs are simulated only on Linux with x86-64, and this is ${system} on ${processor}: use such a machine`;
  const problem = stubProblem();
  if (problem !== null) return problem;
  if (processorField('flags').split(' ').includes('fsgsbase')) return null;
  return 'native programs are simulated only on Linux 5.9 or newer, with /proc and the processor feature fsgsbase, which emulators of x86-64 may lack: use such a machine';
}
