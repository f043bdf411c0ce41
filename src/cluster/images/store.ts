/** The cache of images. Each file in it is named by a hash that Clew has computed, and never by anything in an archive. */

import { createHash, randomUUID } from 'node:crypto';
import { createWriteStream, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { deserialize, serialize } from 'node:v8';
import { userCache } from '../../core/cache-folders.ts';
import { attempt } from '../../core/errors.ts';
import { replaceFileSync } from '../../core/replace-file.ts';
import type { ImageNode } from './tree.ts';

export type Chunks = AsyncIterable<Buffer>;

/** Larger files are streamed to the disk. */
const bufferedBytesMax = 2 ** 20;

let folder: string | undefined;

export function contentPath(digest: string): string {
  if (folder === undefined) {
    folder = join(userCache(), 'images-1');
    mkdirSync(folder, { recursive: true });
  }
  return join(folder, digest);
}

export const digestOf = (content: Buffer | string): string => createHash('sha256').update(content).digest('hex');

/** Of plain data and trees. */
export const digestOfValue = (value: unknown): string =>
  digestOf(JSON.stringify(value, (_key, part: unknown) => (part instanceof Map ? [...part] : part)));

/** Passes the chunks on. `digest` is valid after the last one. */
export function hashing(source: Chunks): { readonly chunks: Chunks; readonly digest: () => string } {
  const hash = createHash('sha256');
  async function* pass(): Chunks {
    for await (const chunk of source) {
      hash.update(chunk);
      yield chunk;
    }
  }
  return { chunks: pass(), digest: () => hash.digest('hex') };
}

/** Returns the digest. */
export function storeBytes(bytes: Buffer): string {
  const digest = digestOf(bytes);
  if (!existsSync(contentPath(digest))) replaceFileSync(contentPath(digest), bytes, 0o600);
  return digest;
}

export async function storeStream(source: Chunks, size: number): Promise<string> {
  if (size <= bufferedBytesMax) {
    const parts: Buffer[] = [];
    for await (const chunk of source) parts.push(chunk);
    return storeBytes(Buffer.concat(parts));
  }
  const draft = contentPath(`${randomUUID()}.part`);
  try {
    const hashed = hashing(source);
    await pipeline(hashed.chunks, createWriteStream(draft, { mode: 0o600 }));
    const digest = hashed.digest();
    if (!existsSync(contentPath(digest))) renameSync(draft, contentPath(digest));
    return digest;
  } finally {
    rmSync(draft, { force: true });
  }
}

/** The system's cleaning of temporary files may have removed a part of the cache. */
export function isStored(node: ImageNode): boolean {
  if (node.kind === 'directory') return [...node.children.values()].every(isStored);
  return node.kind === 'link' || existsSync(contentPath(node.digest));
}

/** Values in the cache, by any text. */
export function recordsOf<Value>(kind: string) {
  const pathOf = (key: string): string => contentPath(`${digestOf(key)}.${kind}`);
  return {
    get: (key: string) => attempt<Value | undefined>(() => deserialize(readFileSync(pathOf(key))) as Value, undefined),
    set: (key: string, value: Value): void => replaceFileSync(pathOf(key), serialize(value), 0o600),
  };
}
