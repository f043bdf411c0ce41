/** Finds the script that a program runs, and its working directory, which is the same on every cluster. */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';
import type { Program } from '../../definitions/server.ts';
import { isCheckout, packageRoot } from '../../core/package.ts';
import { goRunOf } from '../go/command.ts';
import { asNode, mainFile } from './command-lines.ts';
import { optionsIn, preloadsIn, splitNodeOptions, withPaths, type NodeOptions } from './options.ts';
import { packageOf } from './packages.ts';

export interface Script {
  readonly path: string;
  /** The index of the script in the command; -1 if the command does not name it. */
  readonly place: number;
  /** The script's arguments. */
  readonly given: readonly string[];
  readonly node: NodeOptions;
  readonly env: Readonly<Record<string, string>>;
  /** The package folder in which npm starts it; null if npm does not start it. */
  readonly home: string | null;
}

/**
 * The script that a program runs with `node`; null for any other program. Relative paths are resolved from `cwd` if it
 * is set, and otherwise from the module's folder.
 */
export function scriptOf(program: Program, module: string): Script | null {
  const nodeCommand = asNode(program, resolve(dirname(module), program.cwd ?? ''));
  if (nodeCommand === null) return null;
  const { command, env, folder, isMoved, implied = [] } = nodeCommand;
  const { options, place } = optionsIn(command, 1);
  const scriptArg = command[place];
  if (scriptArg === undefined) return null;
  const before = program.command.length - command.length;
  const isInCommand = program.command[place + before] === scriptArg;
  const more = splitNodeOptions(env['NODE_OPTIONS']);
  const all = [
    ...optionsIn([...more, ...implied], 0).options.map((option) => ({ ...option, place: -1 })),
    ...options.map((option) => ({ ...option, place: isInCommand ? option.place + before : -1 })),
  ];
  return {
    path: mainFile(resolve(folder, scriptArg)),
    place: isInCommand ? place + before : -1,
    given: command.slice(place + 1),
    node: { words: [...implied, ...command.slice(1, place)], options: all, folder },
    env,
    home: isMoved ? folder : null,
  };
}

const ownFolder = resolve(packageRoot, isCheckout ? 'src' : 'dist') + sep;
/** Whether a script comes with Clew. */
export const isClews = (path: string): boolean => path.startsWith(ownFolder);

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
