/** Decides which of the paths on a command line are one history. */

import { basename, dirname, join, resolve } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import type { MergedFiles } from '../../history/read-merged.ts';
import { historyIn, unreadable } from '../../history/readers/bytes.ts';

/** A path, `-`, or the files of a merged history. */
export type HistorySource = string | MergedFiles;

export const nameOf = (source: HistorySource): string => (typeof source === 'string' ? source : source.name);

export const pathsOf = (source: HistorySource): readonly string[] =>
  typeof source === 'string' ? [source] : source.paths;

// An import would also load `fs.promises`.
const { existsSync, readdirSync, statSync } = process.getBuiltinModule('node:fs');

/** Each path is a history of its own, unless `merges`. A report of etcd's robustness tests is always one. */
export function historiesIn(paths: readonly string[], merges: boolean): readonly HistorySource[] {
  if (merges) return [merged(paths, paths.flatMap(filesOf))];
  const reports = new Set(paths.map((path) => dirname(dirname(path))));
  if (reports.size === 1 && paths.every(isEtcdLog)) return [merged([...reports], paths)];
  return paths.map((path) => {
    const logs = etcdLogsIn(path);
    return logs.length === 0 ? path : merged([path], logs);
  });
}

/** `given` is what the user has named. */
function merged(given: readonly string[], paths: readonly string[]): HistorySource {
  const seen = new Set<string>();
  for (const path of paths) {
    if (seen.has(resolve(path))) throw new UsageError(`${path} would be merged twice: name it only once`);
    seen.add(resolve(path));
  }
  const [first = '', second] = given;
  if (paths.length === 1) return paths[0] as string;
  if (second === undefined) return { name: first, paths };
  return { name: `${first} and ${given.length === 2 ? second : `${given.length - 1} more`}`, paths };
}

/** The file itself, or the files of a folder. Throws a UsageError if there is none. */
function filesOf(path: string): readonly string[] {
  if (!isFolder(path)) return [path];
  const logs = etcdLogsIn(path);
  if (logs.length > 0) return logs;
  const ofRun = historyIn(path);
  if (ofRun !== undefined) throw new UsageError(`${path} is the folder of a run, whose whole history is ${ofRun}`);
  const files = filesBelow(path);
  if (files.length === 0) throw new UsageError(`cannot read the history ${path}: the folder has no files`);
  return files;
}

/** Links to folders are not followed, since they may form a cycle. */
const filesBelow = (folder: string): readonly string[] =>
  entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? filesBelow(path) : path;
  });

/** Without the hidden ones and a README, and with `client-2` before `client-10`. */
function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter(({ name }) => !name.startsWith('.') && !/^readme\b/i.test(name))
      .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  } catch (thrown) {
    throw unreadable(folder, thrown);
  }
}

function isFolder(path: string): boolean {
  return path !== '-' && existsSync(path) && statSync(path).isDirectory();
}

const etcdLog = 'operations.json';

const isEtcdLog = (path: string): boolean => basename(path) === etcdLog && /^client-\d+$/.test(basename(dirname(path)));

/** A report also has the servers' data and the clients' watches, which are no operations. */
function etcdLogsIn(path: string): readonly string[] {
  if (!isFolder(path)) return [];
  return entriesOf(path)
    .map(({ name }) => join(path, name, etcdLog))
    .filter((log) => isEtcdLog(log) && existsSync(log));
}
