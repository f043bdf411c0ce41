/** Writes files at paths that users name. A slip, such as `--report *.csv`, must not cost them a file of their own. */

import { createReadStream } from 'node:fs';
import { chmod, mkdir, realpath, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { UsageError } from './errors.ts';
import { replaceFile } from './replace-file.ts';

/** A kind of file that Clew writes. */
export interface OutputKind {
  /** With its article, such as "a report". */
  readonly name: string;
  /** Whether some release of Clew has written this file, which is not empty. */
  readonly isOwn: (path: string) => Promise<boolean>;
}

/** For `isOwn` of a text file. */
export const beginsWith =
  (pattern: RegExp) =>
  async (path: string): Promise<boolean> =>
    pattern.test(await text(createReadStream(path, { end: 65_535 })));

/** False for a missing or empty file, and for a device. `/dev/stdout` is a link, which may lead to a log. */
export async function hasContent(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => null);
  return found !== null && found.isFile() && found.size > 0 && !/^\/dev\/(?:std|fd\/)/.test(path);
}

/** Throws a UsageError if writing to `path` would destroy anything but an earlier output of this kind. */
export async function requireReplaceable(path: string, { name, isOwn }: OutputKind): Promise<void> {
  if ((await hasContent(path)) && !(await isOwn(path).catch(() => false)))
    throw new UsageError(`${path} exists and is not ${name} that Clew has written: name another file, or remove it`);
}

/** Creates missing folders. With `mode`, a file gets these permissions, even if it exists. */
export async function writeOutput(path: string, content: string, kind: OutputKind, mode?: number): Promise<void> {
  await requireReplaceable(path, kind);
  if (await hasContent(path)) return replaceFile(await realpath(path), content, mode ?? (await stat(path)).mode);
  await mkdir(dirname(path), { recursive: true });
  if (mode !== undefined && (await stat(path).catch(() => null))?.isFile() === true) await chmod(path, mode);
  await writeFile(path, content, { mode });
}
