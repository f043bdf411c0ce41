/** Chooses how a `go run` command is simulated: as WebAssembly if it builds for that, and else as a Linux program. */

import { basename } from 'node:path';
import type { Program } from '../../definitions/server.ts';
import { builtForm, NoWebAssembly, printNotice } from '../../cluster/go/build.ts';
import { goRunOf } from '../../cluster/go/command.ts';
import type { RealFiles } from '../../cluster/real-files/view.ts';
import { whyNoLinux } from '../linux/support.ts';

export const isGo = (program: Program, module: string): boolean => goRunOf(program, module) !== null;

const sourceOf = (program: Program, module: string): string => JSON.stringify(goRunOf(program, module)?.source ?? null);

/**
 * Replaces a `go run` command with its executable, as `build` makes it or a pack has it. `purpose` tells the builds of one
 * source apart. A Linux program gets a path that is the same on every machine.
 */
export async function goExecutable(
  realFiles: RealFiles,
  program: Program,
  { module, purpose }: { readonly module: string; readonly purpose: string },
  build: () => Promise<Program>,
): Promise<Program> {
  const run = goRunOf(program, module);
  if (run === null) return program;
  const source = realFiles.withoutProject(sourceOf(program, module));
  const key = `go ${purpose} ${source}`;
  const [path = ''] = realFiles.noteFound(key, realFiles.found(key) ?? (await build()).command.slice(0, 1));
  return { ...program, command: [path.endsWith('.wasm') ? path : realFiles.showBuild(path, source), ...run.given] };
}

const linuxSources = new Set<string>();

/** Whether `linuxForm` has found that this program runs as machine code. */
export const isLinuxGo = (program: Program, module: string): boolean => linuxSources.has(sourceOf(program, module));

/** Builds the program. Returns the command of its executable for Linux; null if it runs as WebAssembly. */
export async function linuxForm(program: Program, module: string): Promise<Program | null> {
  try {
    await builtForm(program, module, 'wasm');
    return null;
  } catch (thrown) {
    if (!(thrown instanceof NoWebAssembly) || whyNoLinux() !== null) throw thrown;
    const built = await builtForm(program, module, 'linux');
    const [name, [why]] = [basename(built.command[0] ?? ''), thrown.why.split('\n')];
    if (!isLinuxGo(program, module))
      printNotice(`note: ${name} is simulated as a Linux program, without source lines and stalls: ${why}`);
    linuxSources.add(sourceOf(program, module));
    return built;
  }
}
