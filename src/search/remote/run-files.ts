/** A run directory, or its verdict alone, as one text that fits through a queue. */

import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { RunError } from '../../core/errors.ts';
import { runFiles } from '../../store/run.ts';

/** The limit for all files together. The smallest are packed first, so only a large trace or server log is left out. */
const sizeMax = 50e6;

/** File contents as Latin-1, by path relative to the run's directory. */
type Files = Readonly<Record<string, string>>;

export async function packRun(directory: string, isWhole: boolean): Promise<string> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const verdict: readonly string[] = [runFiles.test, runFiles.schedule, runFiles.results, runFiles.secretPlaces].map(
    (name) => join(directory, name),
  );
  const wanted = files.filter((path) => isWhole || verdict.includes(path));
  const sized = await Promise.all(wanted.map(async (path) => ({ path, size: (await stat(path)).size })));
  const packed: Record<string, string> = {};
  let total = 0;
  for (const { path, size } of sized.sort((a, b) => a.size - b.size)) {
    total += size;
    if (total > sizeMax) break;
    packed[relative(directory, path).replaceAll(sep, '/')] = await readFile(path, 'latin1');
  }
  return (await promisify(gzip)(JSON.stringify(packed))).toString('base64');
}

/** Writes the files into the empty `directory`. Throws a RunError for a path that leads outside it. */
export async function unpackRun(packed: string, directory: string): Promise<void> {
  const text = await promisify(gunzip)(Buffer.from(packed, 'base64'), { maxOutputLength: 4 * sizeMax });
  for (const [path, content] of Object.entries(JSON.parse(text.toString()) as Files)) {
    const isInside = path.split('/').every((part) => /^(?!\.+$)[\w.-]+$/.test(part));
    if (!isInside) throw new RunError(`another machine sent a run with a file that does not belong there: ${path}`);
    await mkdir(dirname(join(directory, path)), { recursive: true });
    // Modes are not sent, and the original of a node's file may be private.
    const mode = /^[^/]+\/(?:data|logs)\//.test(path) || path === runFiles.secretPlaces ? 0o600 : 0o666;
    await writeFile(join(directory, path), content, { encoding: 'latin1', flag: 'wx', mode });
  }
}
