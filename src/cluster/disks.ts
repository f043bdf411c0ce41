/**
 * Disks that can lose power. Each node's directory is an ext4 file system in an image file. The kernel can shut it down
 * without flushing its journal (EXT4_IOC_SHUTDOWN, `godown` in xfstests), which discards all unsynced writes. Only root
 * can mount one.
 */

import { chmodSync, mkdirSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import type { NodeId } from '../definitions/protocol.ts';
import { UsageError } from '../core/errors.ts';
import { realProcesses, type Capability } from './faults.ts';
import type { Machine } from './machines/platform.ts';
import { tryInside } from './namespaces.ts';
import { settled } from './settled.ts';
import { fuseSupport, type Devices } from './storage/devices.ts';
import { ext4Format } from './storage/ext4-blocks.ts';
import { faultyDisk, type FaultyDisk } from './storage/faulty-disk.ts';
import { runCommand, type Command } from './tools.ts';

/** The size of the image file, which is sparse. */
const size = '4G';

/** By default the kernel would commit changes to the disk every five seconds. */
const options = 'loop,commit=600';

const shutDown =
  'open(my $file, "<", $ARGV[0]) or die $!; my $without_log = pack("L", 2); ioctl($file, 0x8004587d, $without_log) or die $!';

// Shell scripts: $1 is the file that holds the disk, $2 where it is mounted.

const format = (more = ''): string => `truncate -s ${size} "$1"
mkfs.ext4 -q -F -m 0 -E lazy_itable_init=1,lazy_journal_init=1 ${more} "$1"`;

const mount = `mount -o ${options} "$1" "$2"`;

const make = `${format()}\n${mount}`;

// The marker files are empty, since the disk may be full.
const sync = ': > "$2/.clew"; sync -f "$2"';

const powerOff = `: > "$2/.clew-lost"
perl -e '${shutDown}' "$2/.clew"
umount "$2"`;

const checkLoss = 'if [ -e "$2/.clew" ] && [ ! -e "$2/.clew-lost" ]; then echo lost; fi';

/**
 * Nothing in this script may sync the disk. If another mount namespace still has the disk mounted, such as that of a
 * service started meanwhile, the kernel would keep its cached state. In that case the image is replaced by a copy.
 */
const powerOn = `if [ -n "$(losetup -j "$1")" ]; then cp --sparse=always "$1" "$1-copy"; mv "$1-copy" "$1"; fi
${mount}
${checkLoss}`;

/** A machine's disk. */
export interface Disk extends Pick<Machine, 'sync'> {
  /** As that of a machine. It calls `whileOff` when the disk takes no more writes, and before it is mounted again. */
  readonly losePower: (whileOff?: () => Promise<void>) => Promise<boolean>;
  /** The folder that containers mount. Absent if the engine manages the disk, which then can't lose power. */
  readonly folder?: string;
  /** Present if the disk can have the faults of `disk`. */
  readonly faulty?: FaultyDisk;
}

/**
 * Creates a disk, and mounts it at the empty `directory`. `run` runs a command with the necessary privileges, and
 * resolves to its output. With `devices`, it can be slow, stalled, failing or full.
 */
export async function makeDisk(
  directory: string,
  run: (command: Command) => Promise<string>,
  devices?: Devices,
): Promise<Disk> {
  const on = (script: string): Promise<string> =>
    run({ argv: ['sh', '-ec', script, 'sh', `${directory}-disk`, directory], input: '' });
  if (devices !== undefined) return servedDisk(`${directory}-disk`, on, devices);
  await on(make);
  return {
    async sync() {
      await on(sync);
    },
    // Checks that an unsynced file, written just before the cut, is gone.
    async losePower(whileOff) {
      await on(powerOff);
      await whileOff?.();
      return (await on(powerOn)).trim() === 'lost';
    },
  };
}

async function servedDisk(image: string, on: (script: string) => Promise<string>, devices: Devices): Promise<Disk> {
  // The kernel would clear the inode tables in the background, past the journal.
  const mountServed = `mount -o ${options},noinit_itable "$1" "$2"`;
  await on(format(ext4Format));
  let device = await devices.serve(image);
  await on(mountServed);
  const faulty = faultyDisk(() => device, on);
  return {
    faulty,
    async sync() {
      await faulty.unhindered(() => on(sync));
    },
    losePower: (whileOff) =>
      faulty.unhindered(async () => {
        // A new device, so that a mount that another namespace still has can't write to the image.
        await on(`${powerOff}\numount -l "$1"`);
        await whileOff?.();
        await device.end();
        device = await devices.serve(image);
        return (await on(`${mountServed}\n${checkLoss}`)).trim() === 'lost';
      }),
  };
}

/**
 * Creates a disk for each node in `home`, with a folder for containers to mount. That is a subfolder of the disk,
 * because some servers require an empty data directory.
 */
export async function diskFolders(
  nodes: readonly NodeId[],
  home: string,
  devices?: Devices,
): Promise<ReadonlyMap<NodeId, Disk>> {
  const disks = nodes.map(async (node, index) => {
    const mounted = join(home, `disk-${index}`);
    mkdirSync(mounted);
    const disk = await makeDisk(mounted, runCommand, devices);
    const folder = join(mounted, 'data');
    mkdirSync(folder);
    chmodSync(folder, 0o777);
    return [node, { ...disk, folder }] as const;
  });
  return new Map(await settled(disks));
}

/** Whether containers have no file on this disk of `diskFolders`. */
export async function isUnused({ folder, faulty }: Disk): Promise<boolean> {
  if (folder === undefined) return false;
  const root = dirname(folder);
  // A running server may remove a folder meanwhile, which shows that it uses the disk.
  const list = () => readdir(root, { recursive: true, withFileTypes: true }).catch(() => null);
  // Listing a disk that a fault stalls would block.
  const entries = await (faulty?.unhindered(list) ?? list());
  if (entries === null) return false;
  // The files at the root are Clew's own markers.
  return entries.every((entry) => !entry.isFile() || entry.parentPath === root);
}

/** For machines without a disk of their own. */
export const noDisk = (why: true | string): Disk => ({
  sync: () => Promise.resolve(),
  losePower: () => Promise.reject(new UsageError(`the power of this machine can't be cut: ${why}`)),
});

/** True if machines have disks that can lose power, else the reason why not. `losesPower` is the cluster option. */
export const powerOf = (losesPower = true): true | string => (losesPower ? powerSupport() : realProcesses.power);

/** True if the servers' disks can have the faults of `disk`, else the reason why not. `faultNeeds` is the cluster option. */
export function diskFaultsOf(faultNeeds: readonly Capability[] = []): true | string {
  if (!faultNeeds.includes('disk')) return 'the cluster was made without disks that can fail';
  return powerSupport() === true ? fuseSupport() : powerSupport();
}

let known: true | string | null = null;

/** True if power cuts work on this machine, else the reason why not. Probed once per process. */
export function powerSupport(): true | string {
  return (known ??= tryOut());
}

function tryOut(): true | string {
  if (process.getuid?.() !== 0) return 'only root can mount the disks that this fault needs';
  const script = ['set -e', 'mkdir "$2"', make, sync, powerOff, powerOn].join('\n');
  const { stdout, stderr, error } = tryInside(script, '/run/netns/disk', '/run/netns/mounted');
  if (stdout.trim() === 'lost') return true;
  return `can't mount a disk image: ${stderr.trim().split('\n').at(-1) ?? error?.message ?? 'a trial power cut lost no data'}`;
}
