/** Finds the processes of a program or a node in /proc, signals them, and waits until the kernel shows the outcome. */

import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { attempt, RunError } from '../core/errors.ts';

export type ProcessSignal = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT';

export interface ProcessStat {
  readonly pid: number;
  /** As in `ps`: R runs, S sleeps, D sleeps and can't be interrupted, T is stopped, Z has exited. */
  readonly state: string;
  readonly isStopped: boolean;
  readonly parent: number;
  readonly session: number;
  readonly startTime: number;
}

/** Lists the processes that exist now. */
export type FindProcesses = () => readonly number[];

/** Reads `/proc/<pid>/stat`; null if there is no such process, or all its threads have exited. */
export function statOf(pid: number): ProcessStat | null {
  const stat = attempt(() => readFileSync(`/proc/${pid}/stat`, 'utf8'), '');
  if (stat === '') return null;
  // The program's name, in parentheses, may contain any character.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state = ''] = fields;
  const [parent = 0, session = 0, threads = 0, startTime = 0] = [1, 3, 17, 19].map((i) => Number(fields[i]));
  // The state is that of the first thread. The others may still have files and ports open.
  if ('ZX'.includes(state) && threads <= 1) return null;
  return { pid, state, isStopped: 'Tt'.includes(state), parent, session, startTime };
}

/** False without a /proc, or if its pids belong to another pid namespace. */
export const seesProcesses = (): boolean => attempt(() => readlinkSync('/proc/self'), '') === String(process.pid);

/** Whether the process is in the namespace that `path` refers to. */
export function isInNamespace(pid: number, kind: 'net' | 'pid', path: string): boolean {
  const inodeOf = (file: string): number | null => attempt<number | null>(() => statSync(file).ino, null);
  const wanted = inodeOf(path);
  // A thread that has exited has no namespaces.
  const threads = attempt(() => readdirSync(`/proc/${pid}/task`), []);
  return wanted !== null && threads.some((thread) => inodeOf(`/proc/${pid}/task/${thread}/ns/${kind}`) === wanted);
}

const listingsMax = 10;

function allProcesses(): readonly ProcessStat[] {
  const stats = new Map<number, ProcessStat | null>();
  // A process that has exited since the listing may have left a child, as a daemon does when it starts.
  for (let i = 0; i < listingsMax; i++) {
    const listed = readdirSync('/proc').map(Number);
    const fresh = listed.filter((pid) => Number.isInteger(pid) && !stats.has(pid));
    for (const pid of fresh) stats.set(pid, statOf(pid));
    if (fresh.every((pid) => stats.get(pid) !== null)) break;
  }
  return [...stats.values()].filter((stat) => stat !== null);
}

/**
 * The `roots`, the members of the sessions that they lead, the processes that `isMember` accepts, and the descendants
 * of all these. The roots come first. Unless `seesProcesses()`, only they are found.
 */
export function treeOf(roots: readonly number[], isMember?: (stat: ProcessStat) => boolean): readonly number[] {
  if (!seesProcesses()) return roots.filter((pid) => send(pid, 0));
  const all = allProcesses();
  const found = new Set(roots.filter((root) => all.some(({ pid }) => pid === root)));
  for (const stat of all) if (roots.includes(stat.session) || isMember?.(stat) === true) found.add(stat.pid);
  const childrenOf = Map.groupBy(all, ({ parent }) => parent);
  for (const parent of found) for (const { pid } of childrenOf.get(parent) ?? []) found.add(pid);
  return [...found];
}

/** False if the process has exited, or belongs to another user. */
const send = (pid: number, signal: ProcessSignal | 0): boolean =>
  attempt<boolean>(() => process.kill(pid, signal), false);

/** Sends the signal without waiting for its effect, and returns the processes that were found. */
export function sendToAll(find: FindProcesses, signal: Exclude<ProcessSignal, 'SIGTERM'>): readonly number[] {
  const reached = new Set<number>();
  // Stop all processes before a kill, so that none forks, or reacts to the death of another.
  for (let isNews = true; isNews;) {
    const fresh = find().filter((pid) => !reached.has(pid));
    for (const pid of fresh) reached.add(pid);
    const signalled = fresh.filter((pid) => send(pid, signal === 'SIGCONT' ? signal : 'SIGSTOP'));
    isNews = signalled.length > 0 && signal !== 'SIGCONT';
  }
  if (signal === 'SIGKILL') for (const pid of reached) send(pid, signal);
  return [...reached];
}

const effectWithinMs = 9000;

/**
 * Signals the processes. After SIGKILL it resolves when none is left, and after SIGSTOP when none runs. Rejects with a
 * RunError that names a process on which the signal has had no effect.
 */
export async function signalAll(find: FindProcesses, signal: Exclude<ProcessSignal, 'SIGTERM'>): Promise<void> {
  let reached = sendToAll(find, signal);
  if (signal === 'SIGCONT' || !seesProcesses()) return;
  const resists = (pid: number): boolean => {
    const state = statOf(pid)?.state;
    // A process that waits for a disk, or for its child after vfork, stops as soon as it leaves the kernel.
    return state !== undefined && (signal === 'SIGKILL' || 'RS'.includes(state));
  };
  const deadline = performance.now() + effectWithinMs;
  for (let round = 1; ; round++) {
    await sleep(round);
    // An exiting process is no longer found by its parent or namespace. A fork that was under way has a new child.
    const left = [...reached.filter(resists), ...find().filter((pid) => !reached.includes(pid))];
    const [first] = left;
    if (first === undefined) return;
    if (performance.now() >= deadline) throw notReached(first, signal);
    reached = [...new Set([...reached, ...sendToAll(() => left, signal)])];
  }
}

function notReached(pid: number, signal: ProcessSignal): RunError {
  const name = attempt(() => readFileSync(`/proc/${pid}/comm`, 'utf8').trim(), 'unknown');
  const why = send(pid, 0) ? `its state is ${statOf(pid)?.state ?? 'unknown'}` : 'it belongs to another user';
  return new RunError(`${signal} had no effect on process ${pid} (${name}) in ${effectWithinMs / 1000} s: ${why}`);
}

/** Whether any of the processes is not stopped. */
export const isAnyAwake = (pids: readonly number[]): boolean =>
  pids.some((pid) => !seesProcesses() || statOf(pid)?.isStopped === false);
