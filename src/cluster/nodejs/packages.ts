/** Finds the package of a file, and the monorepo around it. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { manifestIn, workspacesOf } from '../../core/workspaces.ts';

/** The nearest folder above the file that has a package.json; the file's own folder if there is none. */
export function packageOf(file: string): string {
  let directory = dirname(file);
  while (!existsSync(join(directory, 'package.json'))) {
    const above = dirname(directory);
    if (above === directory) return dirname(file);
    directory = above;
  }
  return directory;
}

/** The innermost installed package that a file lies in: `ioredis` or `@redis/client`. */
export const installedAs = (path: string): string | null =>
  /.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(path)?.[1]?.replace('\\', '/') ?? null;

interface Described {
  readonly scripts?: Readonly<Record<string, string>>;
}

/** The folder's package.json, or an empty object. */
export const described = (folder: string): Described => {
  const file = join(folder, 'package.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Described) : {};
};

/** Whether the folder is the root of a monorepo. */
const hasWorkspaces = (folder: string): boolean =>
  existsSync(join(folder, 'pnpm-workspace.yaml')) || 'workspaces' in manifestIn(folder);

const trees = new Map<string, string>();

/**
 * The root of the real files that a program at `file` can read: the repository, else the monorepo, else the package.
 */
export const treeOf = (file: string): string =>
  trees.getOrInsertComputed(dirname(file), () => {
    let found = packageOf(file);
    for (let at = found; ; at = dirname(at)) {
      const isRepository = existsSync(join(at, '.git'));
      if (isRepository || hasWorkspaces(at)) found = at;
      if (isRepository || at === dirname(at)) return found;
    }
  });

/** The folder of a package of the monorepo, by its name or its path from `folder`; null if there is none. */
export function workspaceNamed(name: string, folder: string): string | null {
  const near = resolve(folder, name);
  if (existsSync(join(near, 'package.json'))) return near;
  return workspacesOf(treeOf(join(folder, 'package.json'))).find((path) => manifestIn(path)['name'] === name) ?? null;
}
