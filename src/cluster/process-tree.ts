/**
 * Inspects and signals process trees. In a pid namespace without its own /proc, which not every kernel allows, only the
 * root process is seen.
 */

import type { ChildProcess } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

import { attempt } from '../core/errors.ts';

export type ProcessSignal = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT';

/** The state of a process and its descendants. `stopped`: all of them are. */
export type ProcessState = 'running' | 'stopped' | 'gone';

/** Reads `/proc/<pid>/stat`; null if there is no such process, or it is a zombie. */
export function statOf(pid: number) {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The program's name, in parentheses, may contain any character.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [state = '', parent, startTime] = [fields[0], fields[1], fields[19]];
    if ('ZX'.includes(state)) return null;
    return { isStopped: 'Tt'.includes(state), parent: Number(parent), startTime: Number(startTime) };
  } catch {
    return null;
  }
}

/** The process and its descendants, without processes that have ended. */
export function treeOf(root: number): readonly { readonly pid: number; readonly isStopped: boolean }[] {
  // Otherwise the pids in /proc belong to another namespace.
  const hasOwnProc = attempt(() => readlinkSync('/proc/self'), '') === String(process.pid);
  const pids = hasOwnProc ? readdirSync('/proc').map(Number).filter(Number.isInteger) : [];
  if (pids.length === 0) return [{ pid: root, isStopped: false }];
  const stats = new Map(pids.map((pid) => [pid, statOf(pid)]));
  const descends = (pid: number | undefined): boolean =>
    pid !== undefined && (pid === root || descends(stats.get(pid)?.parent));
  return [...stats].flatMap(([pid, stat]) => (stat !== null && descends(pid) ? [{ pid, ...stat }] : []));
}

/** Sends SIGTERM to the process alone. As in a container, its descendants end with it: a later kill could not find them. */
export function terminate(child: ChildProcess): void {
  const tree = child.pid === undefined ? [] : treeOf(child.pid);
  const startTimes = new Map(tree.map(({ pid }) => [pid, statOf(pid)?.startTime]));
  child.once('exit', () => {
    for (const [pid, startTime] of startTimes)
      if (pid !== child.pid && startTime !== undefined && statOf(pid)?.startTime === startTime)
        signalTree(pid, 'SIGKILL');
  });
  child.kill('SIGTERM');
}

export function signalTree(root: number, signal: Exclude<ProcessSignal, 'SIGTERM'>): void {
  /** False if the process has exited meanwhile. */
  const send = (pid: number, name: ProcessSignal): boolean => attempt<boolean>(() => process.kill(pid, name), false);
  const reached = new Set<number>();
  // Stop the processes first, so that they can't fork. Children forked meanwhile are found in the next round.
  for (let isNews = true; isNews;) {
    isNews = false;
    for (const { pid } of treeOf(root)) {
      if (reached.has(pid)) continue;
      reached.add(pid);
      send(pid, signal === 'SIGCONT' ? signal : 'SIGSTOP');
      isNews = true;
    }
  }
  if (signal === 'SIGKILL') for (const pid of reached) send(pid, signal);
}

export function stateOfTree(root: number | undefined): ProcessState {
  const tree = root === undefined ? [] : treeOf(root);
  if (tree.length === 0) return 'gone';
  return tree.every(({ isStopped }) => isStopped) ? 'stopped' : 'running';
}
