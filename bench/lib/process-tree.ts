/** A process and its descendants, as Linux shows them. A campaign's time includes that of the PostgreSQL that it runs. */

import { readdirSync, readFileSync } from 'node:fs';
import { execa } from 'execa';
import { sum } from './statistics.ts';

/** The unit of times in /proc, on every architecture that Node.js runs on. */
const ticksPerSecond = 100;
/** A sample of a campaign reads some fifty processes, so more frequent ones would be a load of their own. */
const sampleMs = 200;

export interface ProcessTimes {
  readonly pid: number;
  /** Of all its threads, and of the children that it has waited for. */
  readonly cpuSeconds: number;
}

/** Parses /proc/PID/stat. The name of the program, in parentheses, may contain anything. */
export function parseStat(stat: string): ProcessTimes {
  const fields = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number);
  const ticks = fields.slice(11, 15).reduce((sum, each) => sum + each, 0);
  return { pid: Number.parseInt(stat, 10), cpuSeconds: ticks / ticksPerSecond };
}

/** Empty if the process has ended, or never started and so has no pid. */
export function processTree(pid: number | undefined): readonly ProcessTimes[] {
  if (pid === undefined) return [];
  try {
    // The parent is read first: a child that ends meanwhile is then left out once, but never counted twice.
    const own = parseStat(readFileSync(`/proc/${pid}/stat`, 'utf8'));
    const children = readdirSync(`/proc/${pid}/task`).flatMap((thread) => childrenOf(`/proc/${pid}/task/${thread}`));
    return [own, ...children.flatMap(processTree)];
  } catch {
    return [];
  }
}

/** The CPU time that a process and its descendants have used so far. */
export function treeCpuSeconds(pid: number | undefined): number {
  return sum(processTree(pid).map((each) => each.cpuSeconds));
}

/**
 * Runs a command to its end, and returns its CPU time with that of its descendants, up to the last sample. A shell's
 * `time` would leave out simulated Linux programs: their real parent ends after Clew, so nothing waits for it.
 */
export async function cpuSecondsOf(file: string, args: readonly string[], cwd: string): Promise<number> {
  const child = execa(file, args, { cwd, stdio: 'ignore', reject: false });
  let cpuSeconds = 0;
  const timer = setInterval(() => {
    cpuSeconds = Math.max(cpuSeconds, treeCpuSeconds(child.pid));
  }, sampleMs);
  await child;
  clearInterval(timer);
  return cpuSeconds;
}

function childrenOf(thread: string): readonly number[] {
  try {
    return readFileSync(`${thread}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
  } catch {
    // The thread has ended since the directory was read.
    return [];
  }
}
