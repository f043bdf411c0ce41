/** Decides which folders of this machine a node gets as overlays, which it shares, and which it can only read. */

import { accessSync, constants, readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';

import { attempt } from '../../core/errors.ts';
import { isWithin } from '../../core/paths.ts';
import { mountsOf } from '../workspace.ts';

export interface PlannedMount {
  readonly path: string;
  readonly kind: 'overlay' | 'shared' | 'read-only';
}

/** All paths are real ones. */
export interface MountNeeds {
  /** A process in the mount namespace that the node's is copied from. */
  readonly pid: number;
  /** The cluster's workspace and the definition's `sharedFolders`. */
  readonly shared: readonly string[];
  /** The user's project and home, and the programs' working directories. These are private even in a temporary folder. */
  readonly projects: readonly string[];
  /** Other folders that the node may want to write to. */
  readonly targets: readonly string[];
}

/** These hold no files of the user. The last two are the cluster's own. */
const systemPaths = ['/proc', '/sys', '/dev', '/run/netns', '/etc/hosts'];

/** Null if there is no such file. */
const realPath = (path: string): string | null => attempt<string | null>(() => realpathSync.native(path), null);

/** Without those that don't exist. */
export const realPaths = (paths: readonly string[]): readonly string[] => paths.flatMap((path) => realPath(path) ?? []);

const isFolder = (path: string): boolean => attempt(() => statSync(path).isDirectory(), false);
const allows = (path: string, mode: number): boolean =>
  attempt(() => {
    accessSync(path, mode);
    return true;
  }, false);
const isWritable = (path: string): boolean => allows(path, constants.W_OK);

const subfolders = (path: string): readonly string[] =>
  attempt(() => readdirSync(path, { withFileTypes: true }), [])
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(path, name));

/** False in a user namespace, where the kernel refuses an overlay of a folder that has a mount below it. */
const isRealRoot = (): boolean =>
  process.getuid?.() === 0 &&
  attempt(() => readFileSync('/proc/self/uid_map', 'utf8').includes(String(2 ** 32 - 1)), true);

/** The mount that decides what a node sees at this path. */
export const mountAt = (mounts: readonly PlannedMount[], path: string): PlannedMount | undefined =>
  mounts.findLast((mount) => isWithin(path, mount.path));

/**
 * The writable folders that these values name, or name a file in. An ordinary user's overlay can't copy a folder of
 * another user, so the folders above these have to be in the private copy from the start. Root needs none.
 */
export function targetsIn(values: readonly (string | undefined)[]): readonly string[] {
  if (isRealRoot()) return [];
  const nearest = (path: string): string => (isFolder(path) ? path : nearest(dirname(path)));
  // An option may carry its path, as in --data=/srv/shop.
  const paths = values.flatMap((value) => /(?:^|=)(\/.*)/.exec(value ?? '')?.[1] ?? []);
  return realPaths(paths.map(nearest)).filter(isWritable);
}

/** The mounts of a node's file system, each after those above it. */
export function planMounts({ pid, shared, projects, targets }: MountNeeds): readonly PlannedMount[] {
  const existing = new Map(mountsOf(pid).map(({ path, isReadOnly }) => [path, isReadOnly]));
  const wanted = new Map<string, 'private' | 'shared'>([['/', 'private']]);
  const temporary = realPaths(['/tmp', tmpdir()]);
  for (const folder of temporary) wanted.set(folder, 'shared');
  for (const project of projects.filter((path) => !shared.some((folder) => isWithin(path, folder)))) {
    // From the top, since the project's repository and data may lie above the definition.
    for (const folder of temporary.filter((one) => isWithin(project, one)))
      wanted.set(join(folder, project.slice(folder.length).split('/')[1] ?? ''), 'private');
  }
  for (const path of [...systemPaths, ...shared]) wanted.set(realPath(path) ?? path, 'shared');

  const isRoot = isRealRoot();
  const sockets = new Set(boundSockets());
  const planned: PlannedMount[] = [];
  const isNeeded = (folder: string): boolean =>
    [...projects, ...targets].some((path) => isWithin(path, folder)) ||
    isWritable(folder) ||
    subfolders(folder).some(isWritable);
  const points = new Set([...wanted.keys(), ...existing.keys(), ...sockets]);
  const hasMounts = (folder: string): boolean =>
    !isRoot && existing.keys().some((path) => path !== folder && isWithin(path, folder));
  /** Null if the mount above already gives the path what it needs. */
  const kindOf = (path: string): PlannedMount['kind'] | null => {
    const above = mountAt(planned, path)?.kind;
    if (wanted.get(path) === 'shared') return 'shared';
    if (above === 'shared' && !wanted.has(path)) return null;
    // An overlay hides the mounts below it, and refuses connections to the sockets.
    if (sockets.has(path) || existing.get(path) === true) return above === 'read-only' ? null : 'read-only';
    if (isFolder(path) && allows(path, constants.X_OK) && !hasMounts(path) && isNeeded(path)) return 'overlay';
    return above === 'read-only' && !existing.has(path) ? null : 'read-only';
  };
  const plan = (path: string): void => {
    const kind = kindOf(path);
    if (kind !== null) planned.push({ path, kind });
    if (mountAt(planned, path)?.kind !== 'read-only' || !hasMounts(path)) return;
    for (const folder of subfolders(path)) if (!points.has(folder)) plan(folder);
  };
  for (const path of [...points].toSorted()) plan(path);
  return planned;
}

/** The Unix sockets that this machine's processes have bound. */
function boundSockets(): readonly string[] {
  const lines = attempt(() => readFileSync('/proc/self/net/unix', 'utf8').split('\n'), []);
  const names = new Set(lines.flatMap((line) => /^\w+: (?:\w+ +){6}([^@].*)/.exec(line)?.[1] ?? []));
  // The kernel lists a name as its process gave it.
  const folders = names.values().every(isAbsolute) ? ['/'] : workingDirectories();
  const paths = new Set([...names].flatMap((name) => folders.map((folder) => resolve(folder, name))));
  return realPaths([...paths]).filter((path) => attempt(() => statSync(path).isSocket(), false));
}

function workingDirectories(): readonly string[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return [...new Set(pids.map((pid) => attempt(() => readlinkSync(`/proc/${pid}/cwd`), '/')))];
}
