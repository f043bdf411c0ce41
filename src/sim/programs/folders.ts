/** Chooses the working directories of a node's programs. */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';
import type { Settings } from '../../../systems/protocol.ts';
import type { Program, ServerSystem } from '../../../systems/server.ts';
import { goRunOf } from '../../cluster/go/command.ts';
import { envFilesIn, preloadsIn, withPaths } from '../nodejs/node-options.ts';
import { packageOf } from '../nodejs/packages.ts';
import { isClews, programsOfNodes, scriptOf } from './scripts.ts';

/** Whether the script lies in a node_modules of the folder or above it, which may be a link to any other place. */
function isInstalledFor(script: string, folder: string): boolean {
  const modules = join(folder, 'node_modules');
  if (existsSync(modules) && script.startsWith(realpathSync(modules) + sep)) return true;
  return folder !== dirname(folder) && isInstalledFor(script, dirname(folder));
}

/**
 * The package that a script belongs to. For an installed program, such as `node_modules/next/dist/bin/next`, it is the
 * package that installed it. If a workspace installed it for several packages, it is the package of the definition.
 */
function projectOf(script: string, module: string): string {
  const owner = packageOf(script.replace(/[\\/]node_modules[\\/].*/, '/package.json'));
  const own = packageOf(module);
  const isShared = own.startsWith(owner + sep) || isInstalledFor(script, own);
  return script.includes(`${sep}node_modules${sep}`) && isShared ? own : owner;
}

/**
 * Sets the program's `cwd` to an absolute path. A program without one starts in the node's own directory. With
 * `inPackage`, Node.js scripts start in their package by default, and Go programs in the definition's folder.
 */
export function placed(program: Program, module: string, inPackage: boolean): Program {
  const { command, cwd } = program;
  if (cwd !== undefined) return { ...program, cwd: resolve(dirname(module), cwd) };
  if (inPackage && goRunOf(program, module) !== null) return { ...program, cwd: dirname(module) };
  const script = scriptOf(program, module);
  if (script === null || isClews(script.path)) return program;
  if (script.home !== null) return { ...program, cwd: script.home };
  // Node.js and npx resolve packages from the working directory.
  const namesPackage =
    command[0] === 'npx' ||
    preloadsIn(script.node).some(({ value }) => !isAbsolute(value) && !/^(?:\.|\w+:)/.test(value));
  if (!inPackage && !namesPackage) return program;
  // The command's paths are relative to the definition's folder, but the program starts elsewhere, so they become
  // absolute.
  const argv = withPaths(command, script.node, dirname(module)).map((arg, i) =>
    i === script.place ? script.path : arg,
  );
  return { ...program, command: argv, cwd: projectOf(script.path, module) };
}

/** The files that `--env-file` names under these settings. They may lie anywhere. */
export const envFilesOf = (system: ServerSystem, module: string, settings: Settings): readonly string[] =>
  programsOfNodes(system, settings)
    .flatMap((program) => scriptOf(program, module) ?? [])
    .flatMap(({ node }) => envFilesIn(node))
    .filter((file) => existsSync(file));

/**
 * The real folders in which the nodes' programs start under these settings. A definition by workloads names them
 * itself.
 */
export function foldersOf(system: ServerSystem, module: string, settings: Settings): readonly string[] {
  const inPackage = system.promises !== undefined;
  const all = programsOfNodes(system, settings).flatMap((program) => placed(program, module, inPackage).cwd ?? []);
  return [...new Set(all)].filter((folder) => existsSync(folder));
}
