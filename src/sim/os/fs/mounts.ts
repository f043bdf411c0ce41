/** The mount table of a container. Other containers may have the same directories, at other paths and with other rights. */

import { devices, type Directory, type Entry } from './entries.ts';
import type { SharedVolume } from './shared-volume.ts';

export interface Name {
  readonly directory: Directory;
  readonly name: string;
}

export interface Mount extends Name {
  readonly path: string;
  readonly entry: Entry;
  readonly isReadOnly: boolean;
  readonly shared?: SharedVolume | undefined;
}

export class Mounts {
  all: readonly Mount[] = [];
  isRootReadOnly = false;
  /** Where this container last saw each mounted directory. */
  readonly places = new Map<Directory, Name>();
  /** The devices that this container has tried to change, except those in memory. */
  readonly written = new Set<number>();

  reset(isRootReadOnly: boolean): void {
    this.all = [];
    this.places.clear();
    this.isRootReadOnly = isRootReadOnly;
  }
  /** Replaces a mount at the same place. */
  add(mount: Mount): void {
    const replaced = this.at(mount.directory, mount.name);
    this.all = [...this.all.filter((other) => other !== replaced), mount];
    if (mount.entry.kind === 'directory') this.places.set(mount.entry, mount);
  }
  at(directory: Directory, name: string): Mount | undefined {
    return this.all.find((mount) => mount.directory === directory && mount.name === name);
  }
  sharedVolumeOf({ device }: Entry): SharedVolume | undefined {
    return this.all.find(({ entry }) => entry.device === device)?.shared;
  }
  /** Without its path, an inode is writable if any mount of its file system is. */
  isReadOnly({ device }: Entry, path?: string): boolean {
    if (device === devices.disk) return this.isRootReadOnly;
    const mounts = this.all.filter(({ entry }) => entry.device === device);
    const innermost = mounts.findLast((mount) => `${path}/`.startsWith(`${mount.path}/`));
    return innermost?.isReadOnly ?? (mounts.length > 0 && mounts.every(({ isReadOnly }) => isReadOnly));
  }
}
