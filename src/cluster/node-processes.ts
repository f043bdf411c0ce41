/** All processes of one node: its programs, the commands that run on it, and whatever these have started. */

import type { ChildProcess } from 'node:child_process';

import { processClock } from './process-clock.ts';
import { isAnyAwake, sendToAll, signalAll, treeOf, type ProcessSignal, type ProcessStat } from './process-tree.ts';

/** The node is up while one of its programs runs. A command is not paused with it, since Clew waits for its result. */
export type ProcessRole = 'program' | 'command';

export type NodeProcesses = ReturnType<typeof nodeProcesses>;

const pidsOf = (children: readonly ChildProcess[]): readonly number[] => children.flatMap(({ pid }) => pid ?? []);

/** `isOrphan` recognises the node's processes that have lost their parent, such as daemons. */
export function nodeProcesses(isOrphan?: (stat: ProcessStat) => boolean) {
  const children = new Map<ChildProcess, { readonly role: ProcessRole; readonly gone: Promise<void> }>();
  /** The programs that have got SIGTERM, and have not exited yet. */
  const terminating = new Set<ChildProcess>();
  const closed = new WeakSet<ChildProcess>();
  const programs = (): readonly ChildProcess[] =>
    [...children].flatMap(([child, { role }]) => (role === 'program' ? [child] : []));
  const servers = (): readonly number[] => treeOf(pidsOf(programs()), isOrphan);
  const everything = (): readonly number[] => treeOf(pidsOf([...children.keys()]), isOrphan);
  const clock = processClock(servers);

  /** As in a container, the node's other processes end with its last program. */
  const afterProgram = async (child: ChildProcess): Promise<void> => {
    closed.add(child);
    if (!programs().every((program) => closed.has(program))) return;
    clock.stop();
    // The exit has to be reported in any case. A kill reports a process that is left.
    await signalAll(servers, 'SIGKILL').catch(() => undefined);
  };

  /** Only the programs get the signal. Without the kill, their daemons could keep their output open. */
  const terminate = (): void => {
    for (const child of programs()) {
      if (!child.kill('SIGTERM')) continue;
      terminating.add(child);
      child.once('exit', () => {
        terminating.delete(child);
        if (terminating.size === 0) sendToAll(servers, 'SIGKILL');
      });
    }
  };

  return {
    clock,
    /** Those of its programs, and of whatever they have started. */
    pids: servers,
    /** `onExit` gets `code 0` or the name of a signal, after the process's last output. */
    add(child: ChildProcess, role: ProcessRole, onExit: (how: string) => void): void {
      const exit = new Promise<string>((resolve) => {
        child.once('close', (code, signal) => resolve(signal ?? `code ${code}`));
      });
      const gone = exit.then(async (how) => {
        if (role === 'program') await afterProgram(child);
        children.delete(child);
        onExit(how);
      });
      children.set(child, { role, gone });
    },
    /** As `signalAll`. After SIGKILL, all exits have also been reported. */
    async signal(signal: ProcessSignal): Promise<void> {
      if (signal === 'SIGTERM') terminate();
      else await signalAll(signal === 'SIGKILL' ? everything : servers, signal);
      if (signal === 'SIGKILL') await Promise.all([...children.values()].map(({ gone }) => gone));
    },
    /** For a process that is about to exit, and can't wait. */
    killNow: (): void => void sendToAll(everything, 'SIGKILL'),
    /** Whether the kernel shows a process that is not stopped. */
    isAwake: (): boolean => isAnyAwake(pidsOf(programs())) || isAnyAwake(servers()),
  };
}
