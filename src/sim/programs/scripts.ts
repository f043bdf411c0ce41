/** Parses the commands of a system's programs. `kinds.ts` decides how each is simulated. */

import { basename, dirname, resolve } from 'node:path';
import type { Settings } from '../../definitions/protocol.ts';
import { programsOf, type Program, type ServerSystem } from '../../definitions/server.ts';
import { samplePrograms, programsIn, allParts } from '../../cluster/servers/defined-programs.ts';
import { attempt, UsageError } from '../../core/errors.ts';
import { readsTypeScript } from '../../core/typescript/registers.ts';
import { isClews, scriptOf, type Script } from '../../cluster/nodejs/scripts.ts';
import { preloadsIn, type NodeOptions } from '../../cluster/nodejs/options.ts';
import { fileOf } from '../nodejs/loader/names.ts';
import { simulatedTool } from './tools.ts';
import { withDefaultSettings } from '../../definitions/settings.ts';

/**
 * The path of the WebAssembly module that a program runs; null for any other program. It is resolved as in `scriptOf`.
 */
export const wasmOf = ({ command: [file = ''], cwd = '' }: Program, module: string): string | null =>
  file.endsWith('.wasm') ? resolve(dirname(module), cwd, file) : null;

/** Whether a program runs as machine code. The tools of Node.js and Go never do: the simulator has runtimes for their programs. */
export const isNative = (program: Program, module: string): boolean =>
  !/^(?:node|npm|npx|yarn|pnpm|go|)$/.test(basename(program.command[0] ?? '')) &&
  (scriptOf(program, module) ?? wasmOf(program, module)) === null;

/** Skips a missing file, which the program reports itself when it starts. */
const preloadedBy = (node: NodeOptions): readonly string[] =>
  preloadsIn(node).flatMap(({ name, value }) => {
    const verb = name === '--import' ? 'import' : 'require';
    return readsTypeScript(value) ? [] : attempt(() => [fileOf(value, resolve(node.folder, 'preload.mjs'), verb)], []);
  });

/** A node's directory, and the definition's `files` in it. */
export interface NodeFiles {
  readonly directory: string;
  readonly files: Readonly<Record<string, string>>;
}

/** The path of the program's script on its node, if it is one of these files. */
export function scriptAmong(
  { directory, files }: NodeFiles,
  { command, cwd = directory }: Program,
  { place }: Script,
): string | undefined {
  const path = resolve(cwd, command[place] ?? '');
  return Object.keys(files).some((name) => resolve(directory, name) === path) ? path : undefined;
}

/** The real scripts and preloaded files of the nodes and their needed servers under these settings, except Clew's own. */
export function scriptsOf(system: ServerSystem, module: string, settings: Settings): readonly string[] {
  const parts = allParts(system, settings);
  // `files` may throw for a node that its cluster never has.
  const files = parts.flatMap(({ server, runs }) => attempt(() => Object.entries(runs.files?.(server) ?? {}), []));
  const paths = programsIn(parts).flatMap((program) => {
    const script = scriptOf(program, module);
    if (script === null) return [];
    const isWritten = scriptAmong({ directory: '/', files: Object.fromEntries(files) }, program, script) !== undefined;
    return [...(isWritten ? [] : [simulatedTool(script).path]), ...preloadedBy(script.node)];
  });
  return [...new Set(paths)].filter((path) => !isClews(path));
}

/** Whether a node or a needed server runs a Node.js program of the user's. */
export const runsScripts = (system: ServerSystem, module: string, settings: Settings): boolean =>
  samplePrograms(system, settings).some((program) => {
    const script = scriptOf(program, module);
    return script !== null && !isClews(script.path);
  });

/** How each machine with a native program starts under these settings, as text that can be compared. `isAlso` adds other programs. */
export function nativeStartsOf(
  system: ServerSystem,
  module: string,
  settings: Settings,
  isSimulated: boolean,
  isAlso: typeof isNative,
): readonly string[] {
  return allParts(system, settings, isSimulated).flatMap(({ server, runs }) => {
    const versions = [runs, runs.upgrade ?? {}].filter((version) => version.run !== undefined);
    const run = versions.flatMap((one) => [false, true].flatMap((isRestart) => programsOf(one, server, isRestart)));
    const all = [...(runs.prepare?.(server) ?? []), ...run, ...(runs.afterStart?.(server) ?? [])];
    if ('checksSettings' in runs) return [];
    const native = all
      .map((program) => (isSimulated ? (program.simulated ?? program) : program))
      .filter((program) => isNative(program, module) || isAlso(program, module));
    return native.length === 0 ? [] : [JSON.stringify([native, runs.files?.(server)])];
  });
}

/** Prepares on this machine what the system's needed servers require in simulated runs, such as a template database. */
export async function loadNeeds(system: ServerSystem, given: Settings): Promise<void> {
  const settings = withDefaultSettings(system, given);
  for (const needed of Object.values(system.needs ?? {}))
    if (typeof needed !== 'function') await needed.simulated?.load?.(settings);
}

/**
 * Simulated programs run on Linux, and find the project's files at their real paths. That can't work for a path with a
 * drive letter.
 */
export function checkPlatform(platform: NodeJS.Platform = process.platform): void {
  if (platform === 'win32')
    throw new UsageError(
      "services, libraries and Go programs can't be simulated on Windows, because the simulated disk has POSIX paths: run Clew in WSL 2",
    );
}
