/** The script's child processes, and the faults that hit them. */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';

export const processes: Record<string, ChildProcess> = {};
process.on('exit', () => Object.values(processes).forEach((child) => child.kill('SIGKILL')));
process.on('SIGTERM', () => process.exit(2));

export async function kill(name: string): Promise<void> {
  const child = processes[name] as ChildProcess;
  // This exit is no crash.
  child.removeAllListeners('exit');
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

export function pause(name: string): void {
  processes[name]?.kill('SIGSTOP');
}

export function resume(name: string): void {
  processes[name]?.kill('SIGCONT');
}
