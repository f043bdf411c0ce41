/** Mounts the volumes of containers, and adds the files that Docker adds to an image. */

import { posix } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import { nameServerAddress } from '../../os/container.ts';
import { assertionsDevice } from '../../os/fs/assertions-device.ts';
import type { Disk } from '../../os/fs/disk.ts';
import { entryFromImage, mountedDevice, type Directory, type Entry } from '../../os/fs/entries.ts';
import { asDirectory, pathOf, walk, type Location } from '../../os/fs/lookup.ts';
import { SharedVolume } from '../../os/fs/shared-volume.ts';
import type { Host } from '../../os/world.ts';
import type { ContainerSpec, MountSpec, ProjectSpec, VolumeSpec } from './spec.ts';

export const assertionsFolder = '/clew-assertions';

/** Creates the directories on the way, also behind symbolic links. */
function locate(disk: Disk, path: string): Location {
  if (path !== '/') makeDirectory(disk, posix.dirname(path));
  return walk(disk, disk.root, path, true);
}

function makeDirectory(disk: Disk, path: string): Directory {
  const location = locate(disk, path);
  return asDirectory(location.entry ?? disk.mkdir(pathOf(location)));
}

function addDockerFiles({ disk, address }: Host, { hostname, extraHosts }: ContainerSpec): void {
  for (const path of ['/etc', '/proc', '/sys', assertionsFolder]) makeDirectory(disk, path);
  disk.symlink(assertionsDevice, `${assertionsFolder}/sdk.jsonl`);
  const extra = extraHosts.map((line) => line.replace(/^([^:]*):(.*)$/, '$2\t$1\n')).join('');
  const files = {
    '/.dockerenv': '',
    '/etc/hosts': `127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n${extra}${address}\t${hostname}\n`,
    '/etc/hostname': `${hostname}\n`,
    '/etc/resolv.conf': `nameserver ${nameServerAddress}\noptions ndots:0\n`,
  };
  for (const [path, text] of Object.entries(files)) disk.write(disk.create(path, 0o644), Buffer.from(text), 0);
}

const writtenMounts = ({ disk: { mounts } }: Host) =>
  mounts?.all.filter(({ entry }) => mounts.written.has(entry.device)) ?? [];

/** See `FaultControl.whyDiskUnused`. */
export function whyDiskUnused(node: Host, nodes: readonly Host[]): string | null {
  const written = writtenMounts(node);
  if (written.some(({ shared }) => shared?.hasSeveralWriters !== true)) return null;
  if (written.length > 0) return `shared ${written.map(({ path }) => path).join(', ')} with another writer`;
  if (node.disk.mounts?.written.size === 0) return 'had written no file to a disk';
  // A proxy's pid file must not stand in for data that no fault reaches.
  const hasUnreachedData = nodes.flatMap(writtenMounts).some(({ shared }) => shared?.hasSeveralWriters === true);
  return hasUnreachedData ? 'had written to no volume' : null;
}

export class FileSystems {
  readonly #project: ProjectSpec;
  /** The roots of the volumes. */
  readonly #roots = new Map<string, Entry>();
  readonly #shared = new Map<string, SharedVolume>();

  constructor(project: ProjectSpec, nowUs: () => number) {
    this.#project = project;
    for (const [key, { kind }] of project.volumes)
      if (kind === 'shared') this.#shared.set(key, new SharedVolume(nowUs));
  }

  /** Discards all that the container has written before. */
  install(host: Host, spec: ContainerSpec): void {
    const { disk } = host;
    disk.syncAll();
    disk.root.entries.clear();
    disk.mounts?.reset(spec.service['read_only'] === true);
    addDockerFiles(host, spec);
    for (const mount of spec.mounts) this.#mount(host, mount);
    makeDirectory(disk, spec.directory);

    disk.syncAll();
    disk.leaveVolumes();
    disk.mounts?.written.clear();
  }

  /** Call it before each start of the container. */
  emptyTmpfs(host: Host, { mounts }: ContainerSpec): void {
    for (const { volume } of mounts)
      if (this.#project.volumes.get(volume)?.kind === 'tmpfs') asDirectory(this.rootOf(host, volume)).entries.clear();
    // Mount points within a tmpfs have gone with it.
    for (const mount of mounts) if (!host.disk.exists(mount.target)) this.#mount(host, mount);
  }

  rootOf({ name }: Host, volume: string): Entry {
    const { kind, files } = this.#project.volumes.get(volume) as VolumeSpec;
    const key = kind === 'shared' ? volume : `${name} ${volume}`;
    const root =
      this.#roots.get(key) ??
      entryFromImage({ node: files, hardLinks: new Map() }, mountedDevice(kind, this.#roots.size));
    this.#roots.set(key, root);
    return root;
  }

  #mount(host: Host, { target, volume, names, isReadOnly }: MountSpec): void {
    const { disk } = host;
    const entry = names.reduce<Entry | undefined>(
      (at, name) => at && disk.child(asDirectory(at), name),
      this.rootOf(host, volume),
    );
    const location = locate(disk, target);
    const { directory, name, entry: covered = entry } = location;
    if (entry === undefined || covered?.kind !== entry.kind)
      throw new UsageError(`${host.name} can't mount ${volume} at ${target}: only one of them is a directory`);
    const path = pathOf(location);
    if (location.entry === undefined) disk[entry.kind === 'directory' ? 'mkdir' : 'create'](path, 0o755);
    disk.mounts?.add({ directory, name, path, entry, isReadOnly, shared: this.#shared.get(volume) });
  }
}
