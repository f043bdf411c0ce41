/** Finds the local programs that servers run as. */

import { existsSync, globSync } from 'node:fs';
import { delimiter, isAbsolute, resolve } from 'node:path';

import {
  programsOf,
  serverNodes,
  simulatedForm,
  type NeededServer,
  type Runs,
  type ServerNode,
  type ServerPart,
  type ServerSystem,
} from '../../definitions/server.ts';
import { UsageError } from '../../core/errors.ts';
import { findTool, toolEnvironment } from '../tools.ts';

/** The first of the programs that is not on this machine. */
export function missingProgram(runs: ServerPart['runs'], server: ServerNode = anywhere()): string | null {
  const upgraded = runs.upgrade?.run === undefined ? [] : programsOf(runs.upgrade, server);
  const programs = [...(runs.prepare?.(server) ?? []), ...programsOf(runs, server), ...upgraded];
  const names = programs.map(({ command: [program = ''] }) => program);
  const path = searchPath(runs);
  const isMissing = (name: string): boolean =>
    isAbsolute(name) ? !existsSync(name) : !name.includes('/') && findTool(name, path) === null;
  return names.find(isMissing) ?? null;
}

/** The directories that a system's `paths` match, higher versions first. */
export function foldersMatching(paths: readonly string[]): readonly string[] {
  const newestFirst = (a: string, b: string): number => b.localeCompare(a, 'en', { numeric: true });
  return paths.flatMap((pattern) => globSync(pattern).toSorted(newestFirst)).map((directory) => resolve(directory));
}

/** PATH plus the directories that the system names. */
export const searchPath = ({ paths = [] }: Runs): string =>
  [toolEnvironment()['PATH'], ...foldersMatching(paths)].join(delimiter);

const anywhere = (): ServerNode =>
  serverNodes([{ name: 'n1', host: '127.0.0.1', directory: '/' }], {})[0] as ServerNode;

/** A server that nodes need, in the form that this machine can run. */
export const neededHere = (needed: NeededServer, server: ServerNode): Runs =>
  needed.simulated !== undefined && missingProgram(needed, server) !== null ? simulatedForm(needed) : needed;

/** Throws a UsageError with installation advice if a program is missing. */
export function findPrograms(system: ServerSystem, { server, runs, isNeeded }: ServerPart): void {
  const missing = missingProgram(runs, server);
  if (missing === null) return;
  if (isNeeded) {
    throw new UsageError(`${system.name} needs ${server.name}, but its program "${missing}" is not on this machine`);
  }
  const hint = system.install === undefined ? '' : `; to install it: ${system.install}`;
  throw new UsageError(`${system.name} needs the program "${missing}", which is not on this machine${hint}`);
}
