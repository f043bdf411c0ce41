/** Whether this machine can simulate Linux programs. */

import { readFileSync } from 'node:fs';
import { arch, platform } from 'node:os';
import { attempt } from './errors.ts';

let cpuinfo: string | undefined;

/** A field of the real processor in /proc/cpuinfo; empty if there is none. */
export function processorField(name: 'flags' | 'model name'): string {
  cpuinfo ??= attempt(() => readFileSync('/proc/cpuinfo', 'latin1'), '');
  return new RegExp(`^${name}\\s*: (.*)$`, 'm').exec(cpuinfo)?.[1] ?? '';
}

/** Why Linux programs can't be simulated here, and what to do instead; null if they can. */
export function whyNoLinux(system: string = platform(), processor: string = arch()): string | null {
  if (system !== 'linux' || processor !== 'x64')
    return `native programs are simulated only on Linux with x86-64, and this is ${system} on ${processor}: use such a machine, or --cluster docker`;
  if (processorField('flags').split(' ').includes('fsgsbase')) return null;
  return 'native programs are simulated only on Linux 5.9 or newer, with /proc and the processor feature fsgsbase: use --cluster netns';
}
