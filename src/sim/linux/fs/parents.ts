/** The paths of directories. */

import type { Directory } from '../../os/fs/entries.ts';

interface Name {
  readonly directory: Directory;
  readonly name: string;
}

/** Where each directory was last seen. The simulated disk has no links to parents. */
export const parents = new WeakMap<Directory, Name>();

export function pathOfDirectory(directory: Directory): string {
  const parent = parents.get(directory);
  return parent === undefined ? '/' : pathOf(parent);
}

export function pathOf({ directory, name }: Name): string {
  const above = pathOfDirectory(directory);
  if (name === '.') return above;
  if (name === '..') return pathOfDirectory(parents.get(directory)?.directory ?? directory);
  return above === '/' ? `/${name}` : `${above}/${name}`;
}

export const isRemoved = (directory: Directory): boolean => directory.links === 0 && parents.has(directory);
