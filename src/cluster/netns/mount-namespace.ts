/** Makes a mount namespace with the planned mounts of a node. */

import { createHash } from 'node:crypto';
import { chmod, chown, mkdir, stat, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';

import { RunError } from '../../core/errors.ts';
import { quote } from '../../core/shell-words.ts';
import type { AgentClient } from './agent-client.ts';
import { mountAt, planMounts, type MountNeeds, type PlannedMount } from './mount-plan.ts';

export interface MountNamespace {
  /** The option with which `nsenter` joins it. */
  readonly option: string;
  /** As planned, but a folder whose overlay has failed is read-only. */
  readonly mounts: readonly PlannedMount[];
  /** Where this process reaches the node's copy of a folder; null if that has no overlay. */
  copyOf(folder: string): string | null;
  /** Empties the overlays' caches of names, without a sync. Clew or the user may have changed their layers. */
  refresh(): Promise<void>;
  /** The namespace ends with the last process in it. */
  close(): Promise<void>;
}

export interface NamespaceOptions extends Omit<MountNeeds, 'pid'> {
  readonly agent: AgentClient;
  /** An unused path in the workspace, at which the mounts are put together. */
  readonly root: string;
  /** The folder for the overlays' upper layers. */
  readonly copies: string;
  readonly onEnd: () => void;
}

/**
 * Functions that mount a path of this machine at the same place below $root, which is unbindable so that it does not
 * get copies of itself. A path that can't be bound is gone, or out of this user's reach.
 */
const functions = `mount="mount -n -c -i"
$mount -t tmpfs --make-unbindable clew "$root"
shared() { $mount --rbind "$1" "$root$1" 2>/dev/null || true; }
read_only() { if $mount --rbind "$1" "$root$1" 2>/dev/null; then mount -n -i -o remount,bind,ro "$root$1"; fi; }
overlay() {
  if cd "$1" && $mount -t overlay -o "lowerdir=.,upperdir=$2/new,workdir=$2/work,userxattr" clew "$root$1"
  then echo "overlay $3"; else read_only "$1"; fi
}`;

/** The last process keeps the namespace. /proc gives its pid even if that belongs to another pid namespace. */
const hold = `cd /
$mount --move "$root" /
read -r pid rest < /proc/self/stat
echo "ready $pid"
exec sleep 2147483647`;

const remount = 'for path; do mount -n -c -i -o remount clew "$path" || true; done';

const isOverlay = ({ kind }: PlannedMount): boolean => kind === 'overlay';
const overlaysOf = (mounts: readonly PlannedMount[]): readonly string[] =>
  mounts.filter(isOverlay).map(({ path }) => path);

export async function openNamespace({
  agent,
  root,
  copies,
  onEnd,
  ...needs
}: NamespaceOptions): Promise<MountNamespace> {
  const layersOf = (path: string): string => join(copies, createHash('sha1').update(path).digest('hex'));
  // A disk is mounted only inside the agent's namespaces.
  const fromOutside = (path: string): string => `/proc/${agent.pid}/root${layersOf(path)}`;
  const planned = planMounts({ ...needs, pid: agent.pid });
  for (const path of overlaysOf(planned)) {
    const below = [...needs.projects, ...needs.targets].filter((folder) => mountAt(planned, folder)?.path === path);
    await createLayers(fromOutside(path), path, below);
  }
  const calls = planned.map(({ kind, path }, i) =>
    kind === 'overlay'
      ? `overlay ${quote(path)} ${quote(layersOf(path))} ${i}`
      : `${kind === 'shared' ? 'shared' : 'read_only'} ${quote(path)}`,
  );
  const script = `${root}.sh`;
  await mkdir(root, { recursive: true });
  await writeFile(script, [`root=${quote(root)}`, functions, ...calls, hold].join('\n'));

  const lines: string[] = [];
  const ready = Promise.withResolvers<string>();
  const line = (text: string): void => {
    if (text.startsWith('ready ')) ready.resolve(text.slice('ready '.length));
    else lines.push(text);
  };
  const exit = (): void => {
    onEnd();
    ready.reject(new RunError(`can't give the node its own mounts: ${lines.at(-1) ?? ''}`));
  };
  // As a slave, the namespace follows the power cuts of the other nodes' disks.
  const command = ['unshare', '--mount', '--propagation', 'slave', 'sh', '-e', script];
  const [pid] = await Promise.all([ready.promise, agent.spawn({ line, exit }, root, command)]);
  const option = `--mount=/proc/${pid}/ns/mnt`;
  const mounts = planned.map((mount, i): PlannedMount =>
    isOverlay(mount) && !lines.includes(`overlay ${i}`) ? { ...mount, kind: 'read-only' } : mount,
  );
  // The kernel leaves this folder without permissions, so that an ordinary user could not remove a dead run's files.
  await Promise.allSettled(overlaysOf(mounts).map((path) => chmod(`${fromOutside(path)}/work/work`, 0o700)));
  return {
    option,
    mounts,
    copyOf(folder) {
      const mount = mountAt(mounts, folder);
      return mount?.kind === 'overlay' ? join(fromOutside(mount.path), 'new', relative(mount.path, folder)) : null;
    },
    async refresh() {
      await agent.orders.run({
        argv: ['nsenter', option, 'sh', '-c', remount, 'sh', ...overlaysOf(mounts)],
        input: '',
      });
    },
    close: () => agent.orders.signal(root, 'SIGKILL'),
  };
}

/** Creates the folders that an overlay of `path` needs. Its upper layer gets empty copies of the folders `below`. */
async function createLayers(layers: string, path: string, below: readonly string[]): Promise<void> {
  await mkdir(join(layers, 'work'), { recursive: true });
  const copyFolder = async (folder: string): Promise<void> => {
    if (folder !== path) await copyFolder(dirname(folder));
    const copy = join(layers, 'new', relative(path, folder));
    const real = await stat(folder).catch(() => null);
    // The node may have changed an existing copy, so keep its mode and owner.
    if (real === null || (await mkdir(copy).catch(() => null)) === null) return;
    await chmod(copy, real.mode | 0o700);
    // Only root can.
    await chown(copy, real.uid, real.gid).catch(() => undefined);
  };
  for (const folder of [path, ...below]) await copyFolder(folder);
}
