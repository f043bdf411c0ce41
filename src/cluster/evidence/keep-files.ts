/** Copies the log files and the data of nodes into a run's directory, within a size. A private file stays private. */

import { mkdir, open } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';

import { messageOf } from '../../core/errors.ts';
import { matchesAny, matching, type NodeEntry, type NodeFiles } from '../storage/node-files.ts';
import type { KeptNode } from './kept.ts';

export interface KeepFilesOptions {
  /** The run's directory. */
  readonly directory: string;
  readonly logFiles: readonly string[];
  /** For this node, by the lengths of the files. */
  readonly bytesMax: number;
}

const omittedMax = 100;

/** Logs come first, and of one that is too long the end is kept. A data file is kept whole or not at all. Never rejects. */
export async function keepFiles(node: string, files: NodeFiles, options: KeepFilesOptions): Promise<KeptNode> {
  const { directory, logFiles } = options;
  const logs: KeptNode['logs'][number][] = [];
  const omitted: KeptNode['omitted'][number][] = [];
  const data = { path: `${node}/data`, files: 0, bytes: 0 };
  let room = options.bytesMax;
  const omit = ({ name, bytes }: NodeEntry): void => {
    if (omitted.length < omittedMax) omitted.push({ name, bytes });
  };
  const result = (): KeptNode => ({ node, logs, data: data.files === 0 ? null : data, omitted });
  try {
    for await (const entry of matching(files, logFiles)) {
      const bytes = Math.min(entry.bytes, room);
      if (bytes === 0 && entry.bytes > 0) {
        omit(entry);
        continue;
      }
      const path = posix.join(node, 'logs', entry.name);
      await copyEnd(entry, bytes, join(directory, path));
      logs.push({ path, bytes, cutBytes: entry.bytes - bytes });
      room -= bytes;
    }
    for await (const entry of files('.')) {
      const path = join(directory, data.path, entry.name);
      // Servers may refuse to start without their empty folders.
      if (entry.content === null) await makeFolder(entry, path);
      if (entry.content === null || matchesAny(entry.name, logFiles)) continue;
      if (entry.bytes > room) {
        omit(entry);
        continue;
      }
      await copyEnd(entry, entry.bytes, path);
      room -= entry.bytes;
      data.files++;
      data.bytes += entry.bytes;
    }
    return result();
  } catch (thrown) {
    return { ...result(), error: messageOf(thrown) };
  }
}

async function makeFolder({ isPrivate }: NodeEntry, path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await mkdir(path, { recursive: true, mode: isPrivate ? 0o700 : 0o777 });
}

/** Copies the last `bytes` of a file. Runs of zeros become holes, since servers preallocate large files. */
async function copyEnd(entry: NodeEntry, bytes: number, path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const copy = await open(path, 'w', entry.isPrivate ? 0o600 : 0o666);
  try {
    let position = bytes - entry.bytes;
    for await (const chunk of entry.content?.() ?? []) {
      // The file of a running node may have grown.
      const part = chunk.subarray(Math.max(0, -position), Math.max(0, bytes - position));
      if (!isZero(part)) await copy.write(part, 0, part.length, Math.max(0, position));
      position += chunk.length;
    }
    await copy.truncate(bytes);
  } finally {
    await copy.close();
  }
}

const isZero = (part: Buffer): boolean => (part[0] ?? 0) === 0 && part.subarray(1).equals(part.subarray(0, -1));
