/**
 * Identifies the process that created a directory, container, network, volume or nftables table, even if its pid is
 * reused. A resource whose owner is dead is a leftover; one without an owner is not ours.
 */

import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';

import { attempt } from '../core/errors.ts';
import { statOf } from './process-tree.ts';

/** Its label has the form `<pid>:<start time>@<hostname>/<boot>/<pid namespace>`. */
export interface Owner {
  readonly pid: number;
  /** In clock ticks since boot (`/proc/<pid>/stat`, field 22); 0 where that is unavailable. */
  readonly startTime: number;
  readonly hostname: string;
  readonly boot: string;
  /** The inode of the pid namespace that `pid` belongs to. */
  readonly pidNamespace: string;
}

/** This process, and a way to inspect others. */
export interface Machine {
  readonly self: Owner;
  /** When the process with this pid started; null if there is none, or it is a zombie. */
  startTimeOf(pid: number): number | null;
  /** Whether the pid is that of another user's process, which /proc hides (`hidepid`). */
  isHidden?(pid: number): boolean;
}

export function thisMachine(): Machine {
  const startTimeOf = process.platform === 'linux' ? startTimeFromProc : existsAtAll;
  return {
    self: {
      pid: process.pid,
      startTime: startTimeOf(process.pid) ?? 0,
      hostname: hostname(),
      boot: attempt(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim(), ''),
      pidNamespace: attempt(() => readlinkSync('/proc/self/ns/pid').replaceAll(/\D/g, ''), ''),
    },
    startTimeOf,
    isHidden,
  };
}

export function formatOwner(owner: Owner): string {
  return `${owner.pid}:${owner.startTime}@${owner.hostname}/${owner.boot}/${owner.pidNamespace}`;
}

/** Null if the text is not an owner label. */
export function parseOwner(text: string): Owner | null {
  const match = /^(\d+):(\d+)@([^/]*)\/([^/]*)\/([^/]*)$/.exec(text);
  if (match === null) return null;
  const [, pid, startTime, host = '', boot = '', pidNamespace = ''] = match;
  return { pid: Number(pid), startTime: Number(startTime), hostname: host, boot, pidNamespace };
}

/** Whether the owner is known to be dead. False for one that can't be seen from here (another machine, a container). */
export function isDead(owner: Owner, machine: Machine): boolean {
  const { self } = machine;
  if (owner.hostname !== self.hostname) return false;
  if (owner.boot !== self.boot) return true;
  if (owner.pidNamespace !== self.pidNamespace || machine.isHidden?.(owner.pid) === true) return false;
  return machine.startTimeOf(owner.pid) !== owner.startTime;
}

const startTimeFromProc = (pid: number): number | null => statOf(pid)?.startTime ?? null;

const isHidden = (pid: number): boolean =>
  process.platform === 'linux' &&
  attempt(() => readFileSync(`/proc/${pid}/stat`, 'utf8'), '') === '' &&
  existsAtAll(pid) !== null;

function existsAtAll(pid: number): number | null {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return null;
  }
  return 0;
}
