/** Runs this machine's `go` command. */

import { execFile, type ExecException } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { RunError, UsageError } from '../../core/errors.ts';

const execute = promisify(execFile);

/** The path of `go`; null if Go is not installed. */
export function findGo(): string | null {
  const name = process.platform === 'win32' ? 'go.exe' : 'go';
  const paths = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, name));
  return paths.find((path) => existsSync(path)) ?? null;
}

/** How `go` is run for one build. */
export interface Tool {
  readonly path: string;
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  /** Kills `go`; the call then rejects with the signal's reason. */
  readonly signal: AbortSignal;
}

/** `go` failed. The message is its output. */
export class GoError extends UsageError {}

/** Runs `go`, and resolves to its stdout. */
export async function go({ path, folder, env, signal }: Tool, ...args: readonly string[]): Promise<string> {
  const options = { cwd: folder, env: { ...process.env, PWD: folder, ...env }, maxBuffer: 2 ** 28, signal };
  try {
    return (await execute(path, args, options)).stdout;
  } catch (thrown) {
    signal.throwIfAborted();
    const { stderr = '', message, signal: endedBy } = thrown as ExecException;
    // Not a compile error: a Ctrl-C may reach `go` before it reaches this process.
    if (typeof endedBy === 'string') throw new RunError(`the build was interrupted by ${endedBy}`);
    const lines = String(stderr)
      .split('\n')
      .filter((line) => !/^go: (?:downloading|finding)|^$/.test(line));
    throw new GoError(lines.join('\n') || message);
  }
}

export interface GoModule {
  readonly Path: string;
  readonly Version?: string;
  readonly Dir?: string;
  readonly GoMod?: string;
}

/** A package as `go list` describes it. */
export interface GoPackage {
  readonly ImportPath: string;
  readonly Name?: string;
  readonly Dir?: string;
  readonly Standard?: true;
  readonly Module?: GoModule;
  readonly GoFiles?: readonly string[];
  /** Files that build constraints exclude. */
  readonly IgnoredGoFiles?: readonly string[];
  readonly EmbedFiles?: readonly string[];
  readonly Imports?: readonly string[];
  /** Not from `go list`: the files to build instead of `GoFiles`, if those don't compile. */
  readonly unixFiles?: readonly string[];
}

const fields = 'ImportPath,Name,Dir,Standard,Module,GoFiles,IgnoredGoFiles,EmbedFiles,Imports';

/** The packages of a program, including those that don't compile. The main package comes last. */
export async function packagesOf(tool: Tool, args: readonly string[]): Promise<readonly GoPackage[]> {
  const text = await go(tool, 'list', '-e', '-deps', `-json=${fields}`, ...args);
  return JSON.parse(`[${text.replaceAll(/^\}\r?\n\{/gm, '},{')}]`) as readonly GoPackage[];
}

/** The import paths of the program's packages that use cgo on this machine. */
export async function cgoPackages(tool: Tool, args: readonly string[]): Promise<readonly string[]> {
  const format = '-f={{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}';
  return (await go({ ...tool, env: { ...tool.env, CGO_ENABLED: '1' } }, 'list', '-e', '-deps', format, ...args)).split(
    '\n',
  );
}

const settings = ['GOROOT', 'GOVERSION', 'GOMODCACHE', 'GOMOD', 'GOWORK'] as const;
export type GoSettings = Readonly<Record<(typeof settings)[number], string>>;

export const settingsOf = async (tool: Tool): Promise<GoSettings> =>
  JSON.parse(await go(tool, 'env', '-json', ...settings)) as GoSettings;
