/** Runs the command line as a user does, and returns its output. */

import { resolve } from 'node:path';
import { execa } from 'execa';
import { commandHosts, type Said } from './command-hosts.ts';

export type { Said };

export const main = resolve(import.meta.dirname, '../../src/cli/clew.mjs');

const timeoutMs = 100_000;
const hosts = commandHosts(main, timeoutMs);
export const endIdleHosts = hosts.endIdle;

/**
 * A command, in a process that may have run others before: most of what a short one takes is starting. One that gets `input` has a
 * process of its own, as with `clewAlone`.
 */
export async function clew(
  words: readonly string[],
  env: Readonly<Record<string, string>> = {},
  input?: string,
  cwd: string = process.cwd(),
): Promise<Said> {
  if (input !== undefined) return clewAlone(words, env, input, cwd);
  return hosts.run({ words, env: { ...process.env, ...env }, cwd });
}

/** A command that gets Ctrl-C before its first run, so that it does only what precedes a run. */
export const clewInterrupted = (words: readonly string[], env: NodeJS.ProcessEnv, cwd: string): Promise<Said> =>
  hosts.run({ words, env: { ...process.env, ...env }, cwd, isInterrupted: true });

/** The command in a new process. */
export async function clewAlone(
  words: readonly string[],
  env: Readonly<Record<string, string>> = {},
  input?: string,
  cwd: string = process.cwd(),
): Promise<Said> {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [main, ...words], {
    reject: false,
    cwd,
    ...(input === undefined ? { stdin: 'ignore' } : { input }),
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
    env,
  });
  return { code: exitCode, stdout, stderr };
}
