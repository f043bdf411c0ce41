/** Reads the files of a container through its engine. That needs no root, and works while the container is down. */

import { posix } from 'node:path';
import { pipeline } from 'node:stream';

import type Docker from 'dockerode';
import { extract } from 'tar-stream';

import { isPrivateMode, localFiles, type NodeEntry } from '../storage/node-files.ts';
import { engineDoes } from './engine.ts';

/** `NodeFiles` for a node's first container. `folder` is where this machine has its `volume`, if it does. */
export async function* nodeFiles(
  container: Docker.Container | undefined,
  volume: string | undefined,
  folder: string | undefined,
  root: string,
): AsyncIterable<NodeEntry> {
  const base = posix.isAbsolute(root) ? '/' : volume;
  if (folder !== undefined && !posix.isAbsolute(root)) yield* localFiles(folder)(root);
  else if (container !== undefined && base !== undefined) yield* containerFiles(container, base, root);
}

/** `base` is where relative names begin in the container. A `root` that does not exist has no entries. */
async function* containerFiles(container: Docker.Container, base: string, root: string): AsyncIterable<NodeEntry> {
  const path = posix.resolve(base, root);
  const request = container.getArchive({ path }).catch((thrown: unknown) => {
    if ((thrown as { readonly statusCode?: number }).statusCode !== 404) throw thrown;
    return null;
  });
  const archive = await engineDoes(`reading ${path} in a container`, request);
  if (archive === null) return;
  const entries = extract();
  pipeline(archive, entries, () => undefined);
  const privateNames = new Set<string>();
  for await (const entry of entries) {
    const { type, size: bytes, mode } = entry.header;
    const inside = posix.join(posix.dirname(path), entry.header.name);
    const name = posix.isAbsolute(root) ? inside : posix.relative(base, inside);
    const isBelow = name !== '' && !name.split('/').includes('..');
    const isPrivate = privateNames.has(posix.dirname(inside)) || isPrivateMode(mode, type === 'directory');
    if (isPrivate) privateNames.add(inside.replace(/\/$/, ''));
    if (isBelow && type === 'file') yield { name, bytes, isPrivate, content: () => entry as AsyncIterable<Buffer> };
    if (isBelow && type === 'directory') yield { name, bytes: 0, isPrivate, content: null };
    entry.resume();
  }
}
