/** Finds and runs the system tools that build networks and inject faults, such as `ip`, `nft` and `tc`. */

import { execFile, spawn, type ExecException } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';

import { RunError } from '../core/errors.ts';

/** The directories of system tools, which an ordinary user's PATH may lack. */
const toolDirectories = ['/usr/sbin', '/sbin', '/usr/local/sbin', '/usr/bin', '/bin'];

/** The environment in which the tools are found. */
export function toolEnvironment(): NodeJS.ProcessEnv {
  const path = [process.env['PATH'] ?? '', ...toolDirectories].filter((part) => part !== '').join(delimiter);
  return { ...process.env, PATH: path };
}

/** The same for probes, whose first line of errors is their result. Perl would first warn of a locale that is not installed. */
export const probeEnvironment = (): NodeJS.ProcessEnv => ({ ...toolEnvironment(), LC_ALL: 'C' });

/** The path of a program that is installed; null if it is not. */
export function findTool(name: string, path = toolEnvironment()['PATH'] ?? ''): string | null {
  const directories = path.split(delimiter);
  const files = process.platform === 'win32' ? [`${name}.exe`, name] : [name];
  return (
    directories.flatMap((directory) => files.map((file) => join(directory, file))).find((path) => existsSync(path)) ??
    null
  );
}

/** A command line, and its standard input. */
export interface Command {
  readonly argv: readonly [string, ...string[]];
  readonly input: string;
}

const execute = promisify(execFile);

/**
 * Runs a command to completion, and resolves to its stdout. Rejects with a RunError that quotes its stderr unless it
 * exits with code 0.
 */
export async function runCommand({ argv, input }: Command): Promise<string> {
  const [program, ...args] = argv;
  const running = execute(program, args, { env: toolEnvironment() });
  // Ignore EPIPE: a command that does not read its input explains why on stderr.
  running.child.stdin?.on('error', () => undefined).end(input);
  try {
    return (await running).stdout;
  } catch (thrown) {
    const { code, signal, stderr = '' } = thrown as ExecException;
    throw endOf(argv.join(' '), code, signal, String(stderr));
  }
}

/**
 * Starts a program that exits when its stdin closes, and so with this process. Once it has printed `ready`, resolves to
 * a function that kills it. Rejects with a RunError that quotes its stderr if it exits first.
 */
export async function serveCommand([program, ...args]: Command['argv']): Promise<() => void> {
  // Not in the terminal's process group: a Ctrl-C leaves it to the cluster to end it.
  const child = spawn(program, args, { env: toolEnvironment(), detached: true, stdio: 'pipe' });
  const errorOutput = text(child.stderr);
  const ended = once(child, 'close') as Promise<[code: number | null, signal: string | null]>;
  const end = await Promise.race([once(child.stdout, 'data').then(() => null), ended]);
  if (end === null) return () => void child.kill('SIGKILL');
  throw endOf(args.at(-1), ...end, await errorOutput);
}

const endOf = (name = '', code: unknown, signal: string | null | undefined, errorOutput: string): RunError =>
  new RunError(`${name} ended with ${signal ?? `code ${String(code)}`}: ${oneLine(errorOutput)}`);

/** Joins lines with semicolons. For nft, this makes a script one transaction. */
export function oneLine(script: string): string {
  return script.trim().replaceAll(/\s*\n\s*/g, '; ');
}
