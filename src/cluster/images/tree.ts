/** The files of an image, as an index. Names, owners and links exist only here, so reading an image needs no root. */

import { posix } from 'node:path';
import { checkLimit } from './limits.ts';

export interface Attributes {
  /** With the type bits of a FIFO. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeMs: number;
}

interface Inode extends Attributes {
  /** Unique in its tree, once `numberInodes` has run. */
  inode?: number;
  links?: number;
}

export interface ImageFile extends Inode {
  readonly kind: 'file';
  readonly size: number;
  /** Of its content, which is in the store. */
  readonly digest: string;
}

export interface ImageLink extends Inode {
  readonly kind: 'link';
  readonly target: string;
}

export interface ImageDirectory extends Inode {
  readonly kind: 'directory';
  readonly children: Map<string, ImageNode>;
}

/** Hard links are one object. */
export type ImageNode = ImageFile | ImageLink | ImageDirectory;

/** For files that are in no image. Their real times differ between checkouts, and would change the run. */
export const fixedAttributes = (mode: number): Attributes => ({ mode, uid: 0, gid: 0, mtimeMs: Date.UTC(2025, 0) });

export const emptyDirectory = (mode = 0o755): ImageDirectory => ({
  kind: 'directory',
  ...fixedAttributes(mode),
  children: new Map(),
});

const symlinksMax = 40;

export const checkDepth = (path: string, depth: number): void =>
  checkLimit(`the path ${path.slice(0, 60)}…`, depth, 'levels of folders');

/** Follows symbolic links, which never lead out of `root`. With `creates`, missing names become directories. */
export function nodeAt(root: ImageNode, path: string, creates = false, symlinks = 0): ImageNode | undefined {
  const names = posix.resolve('/', path).split('/').filter(Boolean);
  checkDepth(path, names.length);
  let node = root;
  for (const [i, name] of names.entries()) {
    if (node.kind !== 'directory' || symlinks > symlinksMax) return undefined;
    if (creates && !node.children.has(name)) node.children.set(name, emptyDirectory());
    const child = node.children.get(name);
    if (child === undefined) return undefined;
    if (child.kind === 'link')
      return nodeAt(root, posix.resolve('/', ...names.with(i, child.target)), creates, symlinks + 1);
    node = child;
  }
  return node;
}

export function childrenAt(root: ImageNode, path: string, creates = false): Map<string, ImageNode> | undefined {
  const node = nodeAt(root, path, creates);
  return node?.kind === 'directory' ? node.children : undefined;
}

/** Gives each node its inode number and its count of links. */
export function numberInodes<Root extends ImageNode>(root: Root): Root {
  const seen = new Set<ImageNode>();
  const queue: ImageNode[] = [root];
  for (const node of queue) {
    if (seen.has(node)) node.links = (node.links ?? 1) + 1;
    else Object.assign(node, { inode: seen.add(node).size, links: 1 });
    if (node.kind === 'directory') for (const child of node.children.values()) queue.push(child);
  }
  return root;
}
