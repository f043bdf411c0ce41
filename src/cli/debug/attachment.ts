/** What all debuggers need of Clew's process while they are attached. */

import { spawn } from 'node:child_process';
import { setDebugged } from '../../sim/programs/index.ts';

export interface Attachment {
  /** Call it when the run is over. Resolves when the user has left the debugger. */
  end(): Promise<void>;
}

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * A debugger stops Clew's thread for any length of time, and no listener can run then. So until the returned function is
 * called, the watchdog rests, and signals end the process at once. If the debugger has the terminal, Ctrl-C is its own.
 */
export function allowStops({ hasTerminal }: { readonly hasTerminal: boolean }): () => void {
  const listeners = signals.map((name) => [name, process.listeners(name)] as const);
  const ignore = (): void => undefined;
  if (hasTerminal) process.on('SIGINT', ignore);
  for (const [name, all] of listeners) for (const listener of all) process.off(name, listener);
  setDebugged(true);
  let isOver = false;
  return () => {
    if (isOver) return;
    isOver = true;
    setDebugged(false);
    for (const [name, all] of listeners) for (const listener of all) process.on(name, listener);
    process.off('SIGINT', ignore);
  };
}

/** Resolves when the debugger has exited, or could not be started. */
export function startDebugger(
  [program = '', ...args]: readonly string[],
  { hasTerminal, env = process.env }: { readonly hasTerminal: boolean; readonly env?: NodeJS.ProcessEnv },
): Promise<void> {
  const child = spawn(program, args, { stdio: [hasTerminal ? 'inherit' : 'ignore', 'inherit', 'inherit'], env });
  const kill = (): void => void child.kill();
  process.once('exit', kill);
  return new Promise<void>((resolve) => child.on('exit', () => resolve()).on('error', () => resolve())).finally(() =>
    process.off('exit', kill),
  );
}
