/**
 * A node sees this machine's files, and writes to private copies of them, in a mount namespace of its own.
 * The namespace outlives the node's programs: unmounting an overlay syncs the disk below it, so after a kill a power cut
 * would lose nothing.
 */

import { mkdirSync, readdirSync, statfsSync } from 'node:fs';
import { join, resolve } from 'node:path';

import type { Program } from '../../definitions/server.ts';
import { attempt } from '../../core/errors.ts';
import { isWithin } from '../../core/paths.ts';
import type { Disk } from '../disks.ts';
import type { AgentClient } from './agent-client.ts';
import { openNamespace, type MountNamespace } from './mount-namespace.ts';
import { mountAt, realPaths, targetsIn, type MountNeeds } from './mount-plan.ts';

export type PrivateFiles = Awaited<ReturnType<typeof privateFiles>>;

export interface PrivateFilesOptions extends Pick<MountNeeds, 'shared' | 'projects'> {
  readonly agent: AgentClient;
  readonly directory: string;
  /** The folder with the definition's `files`, which each working directory gets too. */
  readonly initialFiles: string;
  /** Null if the node's directory is a plain folder. */
  readonly disk: Disk | null;
}

/** The type that `statfs` gives for an overlay, as in a container. It can't be the upper layer of another one. */
const overlayType = 0x794c7630;

export async function privateFiles({ agent, directory, initialFiles, disk, shared, ...options }: PrivateFilesOptions) {
  const run = (...argv: [string, ...string[]]) => agent.orders.run({ argv, input: '' });
  // On a disk, the copies get its faults. A plain directory stays empty, as some servers demand.
  const copies = disk === null ? `${directory}-copies` : join(directory, '.clew-copies');
  if (disk === null) {
    mkdirSync(copies);
    if (statfsSync(copies).type === overlayType) await run('mount', '-t', 'tmpfs', 'clew', copies);
  }

  const projects = new Set(options.projects);
  const targets = new Set(targetsIn(['/var/tmp', ...Object.values(process.env)]));
  /** The working directories that have got the initial files. */
  const used = new Set<string>();
  let latest: MountNamespace | undefined;
  let isOpen = false;
  let queue: Promise<unknown> = Promise.resolve();

  const inTurn = <Value>(work: () => Promise<Value>): Promise<Value> => {
    const result = queue.then(work);
    queue = result.catch(() => undefined);
    return result;
  };
  const onDisk = <Value>(work: () => Promise<Value>): Promise<Value> => disk?.faulty?.unhindered(work, true) ?? work();
  const close = async (): Promise<void> => latest?.close();
  const open = async (): Promise<MountNamespace> => {
    const needs = { shared, projects: [...projects], targets: [...targets] };
    const onEnd = (): void => void (isOpen = false);
    latest = await onDisk(() => openNamespace({ agent, root: `${directory}-root`, copies, onEnd, ...needs }));
    isOpen = true;
    return latest;
  };

  const addInitialFiles = async ({ option, mounts }: MountNamespace, folder: string): Promise<void> => {
    const hasFiles = attempt(() => readdirSync(initialFiles).length > 0, false);
    if (hasFiles && mountAt(mounts, folder)?.kind !== 'shared')
      await onDisk(() => run('nsenter', option, 'cp', '-r', '--remove-destination', `${initialFiles}/.`, folder));
    used.add(folder);
  };

  return {
    /**
     * Resolves to the option with which `nsenter` runs these programs in the namespace. `isIdle`: nothing else runs on the
     * node, so the mounts may change. `isStart`: they are its servers.
     */
    enter: (programs: readonly Program[], { isIdle = false, isStart = false }): Promise<string> =>
      inTurn(async () => {
        const isPrivate = (path: string): boolean => !shared.some((folder) => isWithin(path, folder));
        const folders = realPaths(programs.map(({ cwd = '' }) => resolve(directory, cwd))).filter(isPrivate);
        if (isIdle || !isOpen) {
          const before = projects.size + targets.size;
          const words = programs.flatMap(({ command, env = {} }) => [...command, ...Object.values(env)]);
          for (const folder of folders) projects.add(folder);
          for (const folder of targetsIn(words).filter(isPrivate)) targets.add(folder);
          if (projects.size + targets.size > before) await close();
        }
        if (isOpen && isStart) await latest?.refresh();
        const namespace = (isOpen ? latest : undefined) ?? (await open());
        for (const folder of folders) if (!used.has(folder)) await addInitialFiles(namespace, folder);
        return namespace.option;
      }),
    /** Cuts the disk's power. The overlays are unmounted once they can no longer sync it. */
    losePower: (cut: Disk['losePower']): Promise<boolean> => inTurn(() => cut(close)),
    /** Discards the copies, and everything in the node's directory. Both folders stay, as they may be mount points. */
    empty: (): Promise<void> =>
      inTurn(async () => {
        await close();
        used.clear();
        await run('find', directory, ...(disk === null ? [copies] : []), '-xdev', '-mindepth', '1', '-delete');
      }),
    /** Where this process reaches what the node has written to its working directories. */
    workingCopies: (): readonly string[] => [...used].flatMap((folder) => latest?.copyOf(folder) ?? []),
    /** The folders that the node is likely to write to, and can't. */
    readOnlyFolders: (): readonly string[] =>
      [...projects, ...targets].filter((folder) => mountAt(latest?.mounts ?? [], folder)?.kind === 'read-only'),
  };
}

/** What a failed start should point to, if it may be due to a folder without a private copy. */
export function readOnlyAdvice(problem: string, nodes: readonly PrivateFiles[]): string | null {
  const folders = [...new Set(nodes.flatMap((node) => node.readOnlyFolders()))];
  // An overlay gives EOVERFLOW where it would have to copy a folder of another user.
  const isShown = /read-only file system|EROFS|value too large for defined data type|EOVERFLOW/i.test(problem);
  if (!isShown && folders.length === 0) return null;
  const which = folders.length === 0 ? '' : ` (here: ${folders.join(', ')})`;
  return `a folder that can't have an overlay is read-only for nodes${which}: if a node has to write there, give it a path in node.directory, or name the folder in "sharedFolders"`;
}
