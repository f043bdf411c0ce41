/** The kinds of program that the simulator runs, and whether it can run all programs of a system. */

import { dirname, resolve } from 'node:path';
import { faultActionsOf } from '../../definitions/fault-commands.ts';
import type { Settings } from '../../definitions/protocol.ts';
import { definitionsOf } from '../../definitions/roles.ts';
import { type Program, type ServerSystem } from '../../definitions/server.ts';
import { builtForm } from '../../cluster/go/build.ts';
import { programsOfNodes, samplePrograms } from '../../cluster/servers/defined-programs.ts';
import { missingProgram } from '../../cluster/servers/programs.ts';
import { attempt, UsageError } from '../../core/errors.ts';
import { scriptOf } from '../../cluster/nodejs/scripts.ts';
import { whyNoLinux } from '../linux/support.ts';
import { lackingScript, shellScript } from '../../cluster/nodejs/command-lines.ts';
import { unsimulatedOption } from '../nodejs/node-options.ts';
import { isGo, linuxForm } from './go.ts';
import { launchGo, launchLinux, launchScript, launchWasi, type Launch, type LaunchContext } from './launch.ts';
import { isNative, wasmOf } from './scripts.ts';
import { programOfClient } from '../../cluster/servers/client-program.ts';

interface ProgramKind {
  /** `module` defines the system. Relative paths begin at its folder. */
  matches(program: Program, module: string): boolean;
  /** Why a program of this kind can't be simulated after all; null if it can. */
  whyNot?(program: Program, module: string, system: ServerSystem): string | null;
  /** Slow preparation before the first run. */
  build?(program: Program, module: string): Promise<unknown>;
  launch(context: LaunchContext, program: Program): Promise<Launch>;
}

const nodejs: ProgramKind = {
  matches: (program, module) => scriptOf(program, module) !== null,
  whyNot(program, module) {
    const script = scriptOf(program, module);
    const option = script === null ? null : unsimulatedOption(script.node);
    return option === null ? null : `it starts node with ${option}, which the simulator ignores`;
  },
  // A script may have an inner program in Go.
  build: (program, module) => builtForm(program, module, 'wasm'),
  launch: launchScript,
};

const webAssembly: ProgramKind = { matches: (program, module) => wasmOf(program, module) !== null, launch: launchWasi };

const go: ProgramKind = {
  matches: isGo,
  build: linuxForm,
  launch: launchGo,
};

const linux: ProgramKind = {
  matches: isNative,
  whyNot(program, _module, system) {
    const [name = ''] = program.command;
    const why = whyNoLinux();
    if (why !== null) return `it runs "${name}", but ${why}`;
    const needed = Object.values(system.needs ?? {}).flatMap((one) =>
      typeof one === 'function' ? [] : (one.paths ?? []),
    );
    const own = definitionsOf(system).flatMap((one) => one.paths ?? []);
    const paths = [...own, ...needed, ...(program.env?.['PATH']?.split(':') ?? [])];
    if (missingProgram({ run: () => program, paths }) === null) return null;
    const hint = system.install === undefined ? '' : ` (to install it: ${system.install})`;
    return `it runs "${name}", which is not on this machine${hint}`;
  },
  launch: launchLinux,
};

const kindOf = (program: Program, module: string): ProgramKind | undefined =>
  [nodejs, webAssembly, go, linux].find((kind) => kind.matches(program, module));

export async function launchOf(context: LaunchContext, program: Program): Promise<Launch> {
  const kind = kindOf(program, context.module);
  if (kind === undefined) throw new UsageError(`${program.command.join(' ')} can't be simulated`);
  return kind.launch(context, program);
}

/** Builds programs before the first run. A run could not explain the delay, and its threads may not start processes. */
export async function buildSimulated(
  system: ServerSystem,
  module: string,
  settings: Settings,
  isNativeGo = false,
): Promise<void> {
  const client = programOfClient(system.client);
  if (client !== undefined) await builtForm({ ...client, cwd: resolve(client.cwd ?? '') }, module, 'linux');
  if (system.compose !== undefined)
    return (await import('./containers/load.ts')).loadContainers(system.compose, module);
  const programs = samplePrograms(system, settings);
  for (const program of [...programs, ...faultPrograms(system, ['n1', 'n2', 'n3'])]) {
    const kind = kindOf(program, module);
    await (kind === go && isNativeGo ? builtForm(program, module, 'linux') : kind?.build?.(program, module));
  }
}

/** Whether the nodes have a program that can run as a Linux program on this machine. */
export function hasSites(system: ServerSystem, module: string, settings: Settings): boolean {
  if (system.compose !== undefined) return true;
  const kinds = programsOfNodes(system, settings).map((program) => kindOf(program, module));
  return kinds.some((kind) => kind === go || kind === linux) && whyNoLinux() === null;
}

/** Whether the nodes have a Linux program, apart from what `go run` may become. */
export const hasLinuxPrograms = (system: ServerSystem, module: string, settings: Settings): boolean =>
  system.compose !== undefined || programsOfNodes(system, settings).some((one) => kindOf(one, module) === linux);

/** For a command of Node.js or Go in a form that the simulator does not understand. */
function whyNoKind(program: Program, module: string): string {
  const command = program.command.join(' ');
  const folder = resolve(dirname(module), program.cwd ?? '');
  const lacking = lackingScript(program, folder);
  if (lacking !== null) return `it runs "${command}", and ${lacking} has no such script`;
  const shell = shellScript(program, folder);
  if (shell !== null)
    return `it runs "${command}", which is "${shell}": name the last program in "run", and what comes before it in "prepare"`;
  return `it runs "${command}", but the simulator needs the script or program itself, such as ["node", "service.ts"], ["go", "run", "."] or ["./server"]`;
}

/** Why a system can't be simulated; null if it can. */
export function whyNotSimulated(system: ServerSystem, module: string, settings: Settings = {}): string | null {
  if (system.compose !== undefined)
    return system.needs === undefined ? whyNoLinux() : 'it has both "compose" and "needs"';
  if (definitionsOf(system).some(({ run }) => run === undefined))
    return 'it runs in containers, which are simulated only as a compose project';
  return whyNotAll(samplePrograms(system, settings), system, module);
}

/** The command lines of `faultCommands`. One that can't be made for these nodes is left to its fault to report. */
function faultPrograms(system: ServerSystem, names: readonly string[]): readonly Program[] {
  const nodes = names.map((name) => ({ name, host: '10.0.0.1', directory: '/' }));
  const lines = Object.values(faultActionsOf(system)).flatMap(({ start, stop }) =>
    nodes
      .slice(0, 1)
      .flatMap((node) => [start, stop].map((line) => attempt(() => line?.({ ...node, nodes }), undefined))),
  );
  return lines.flatMap((command) => (Array.isArray(command) && typeof command[0] === 'string' ? [{ command }] : []));
}

/** Why the command lines of the system's faults can't be simulated; null if they can. */
export const whyNoCommands = (system: ServerSystem, module: string, nodes: readonly string[]): string | null =>
  system.compose === undefined ? whyNotAll(faultPrograms(system, nodes), system, module) : null;

function whyNotAll(programs: readonly Program[], system: ServerSystem, module: string): string | null {
  const reasons = programs.map((program) => {
    const kind = kindOf(program, module);
    return kind === undefined ? whyNoKind(program, module) : (kind.whyNot?.(program, module, system) ?? null);
  });
  return reasons.find((reason) => reason !== null) ?? null;
}
