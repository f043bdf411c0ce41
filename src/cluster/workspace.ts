/**
 * The working directory of one cluster, with its nodes' disks and sockets. It records its owner, so that a later run
 * can distinguish the leftovers of a dead process from the directory of a live one.
 */

import { spawnSync } from 'node:child_process';
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { attempt, messageOf, RunError } from '../core/errors.ts';
import { formatOwner, isDead, parseOwner, thisMachine, type Owner } from './owner.ts';

const prefix = 'clew-nodes-';
const ownerFile = 'owner';
/** A directory without a readable owner file may be being created right now. */
const makingTakesMs = 60_000;
/** Longest directory under which a socket's path fits into the 108 bytes that the kernel allows. */
const directoryBytesMax = 80;

export const folderBytesMax = directoryBytesMax - 40 - prefix.length;

/** The temporary folder, unless its path is too long. */
export const workspacesFolder = (): string => (Buffer.byteLength(tmpdir()) <= folderBytesMax ? tmpdir() : '/tmp');

/** Creates an empty directory for this process, readable only by this user, and removes those of dead processes. */
export function makeWorkspace(runId: string): string {
  cleanWorkspaces();
  const parent = workspacesFolder();
  try {
    const directory = mkdtempSync(join(parent, `${prefix}${runId.slice(0, 24)}-`));
    writeFileSync(join(directory, ownerFile), formatOwner(thisMachine().self));
    return directory;
  } catch (error) {
    throw new RunError(`can't make a directory for the nodes in ${parent}: ${messageOf(error)}`);
  }
}

/** Removes the directory, after unmounting everything in it. */
export function removeWorkspace(directory: string, attempts = 3): void {
  for (const mounted of mountsBelow(directory)) spawnSync('umount', ['-l', mounted]);
  try {
    rmSync(directory, { recursive: true, force: true });
  } catch (thrown) {
    // A command of a control process that was killed may still have mounted something.
    if (attempts === 1) throw thrown;
    removeWorkspace(directory, attempts - 1);
  }
}

/** The mounts in the namespace of a process; empty without /proc. */
export function mountsOf(pid: number | 'self'): readonly { readonly path: string; readonly isReadOnly: boolean }[] {
  const lines = attempt(() => readFileSync(`/proc/${pid}/mounts`, 'utf8').trim().split('\n'), []);
  // The kernel lists real paths, with spaces in octal.
  const unescape = (_all: string, octal: string): string => String.fromCharCode(Number.parseInt(octal, 8));
  return lines.map((line) => {
    const [, path = '', , options = ''] = line.split(' ');
    return { path: path.replaceAll(/\\(\d{3})/g, unescape), isReadOnly: options.split(',').includes('ro') };
  });
}

/** The mount points below `directory` in this process's namespace. */
export function mountsBelow(directory: string): readonly string[] {
  const real = attempt(() => realpathSync(directory), directory);
  return mountsOf('self').flatMap(({ path }) => (path.startsWith(`${real}/`) ? path : []));
}

/** The directories of dead control nodes of this user. */
export const leftovers = (): string[] => ownWorkspaces().filter(isLeftover);

/** The directories of this user's control nodes, dead or alive. */
export function ownWorkspaces(): string[] {
  return [...new Set([tmpdir(), '/tmp'])].flatMap((parent) =>
    attempt(() => readdirSync(parent), [])
      .filter((name) => name.startsWith(prefix))
      .map((name) => join(parent, name))
      .filter((path) => lstatSync(path, { throwIfNoEntry: false })?.uid === process.getuid?.()),
  );
}

/** Removes the directories that dead control nodes of this user left behind; returns their paths. */
export function cleanWorkspaces(): string[] {
  const removed: string[] = [];
  for (const directory of leftovers()) {
    try {
      removeWorkspace(directory);
      removed.push(directory);
    } catch {
      // Another process is removing it, or it can't be removed. Either is harmless.
    }
  }
  return removed;
}

/** Null if the directory has no readable owner file. */
export const ownerOf = (directory: string): Owner | null =>
  parseOwner(attempt(() => readFileSync(join(directory, ownerFile), 'utf8'), ''));

function isLeftover(directory: string): boolean {
  const found = statSync(directory, { throwIfNoEntry: false });
  if (found === undefined) return false;
  const owner = ownerOf(directory);
  if (owner !== null) return isDead(owner, thisMachine());
  // Clew writes the owner file first, so other files are the user's.
  const isEmpty = attempt(() => readdirSync(directory).every((name) => name === ownerFile), false);
  return isEmpty && Date.now() - found.mtimeMs > makingTakesMs;
}
