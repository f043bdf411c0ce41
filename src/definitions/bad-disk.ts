/** What a definition promises when the disk of one node goes bad (docs/guides/disks.md). */

import type { Settings } from './protocol.ts';

/** The classes of disk faults, each with the fault that it belongs to. */
export const diskFaultClasses = {
  /** Writes and syncs fail for a while. */
  errors: 'disk',
  /** A write or sync does not return. */
  hangs: 'disk',
  /** Flipped bits and zeroed or unreadable blocks, which a node can detect. */
  corruption: 'damage',
  /** Truncated or deleted files and a wiped disk, while all other nodes have the data. */
  loss: 'damage',
} as const;

/**
 * The name of a class of disk faults.
 * @inline
 */
export type DiskFaultClass = keyof typeof diskFaultClasses;

/**
 * What a system guarantees when the disk of one node goes bad.
 * @see docs/guides/disks.md
 */
export interface BadDisk {
  /**
   * The classes of faults that the system survives. The node with such a fault may stop. It must not serve wrong data,
   * spread a loss, or block the other nodes.
   */
  readonly survives: readonly DiskFaultClass[];
  /** Glob patterns of the files in which a node can't detect wrong bytes, relative to its directory or volume. */
  readonly withoutChecksums?: readonly string[];
  /**
   * What an administrator does with a damaged node that has exited. `wipe` starts it on an empty disk, and `rejoin` calls
   * `leave` and `join`. Without it, the node stays down.
   */
  readonly repair?: 'wipe' | 'rejoin';
  /** Default settings for these runs, such as one that makes values larger than a page. */
  readonly settings?: Settings;
  /** Tests and campaigns have these faults only if `--faults` or `survives` names `disk` or `damage`. */
  readonly onRequest?: boolean;
}

interface Declaration {
  readonly badDisk?: BadDisk;
  readonly excludedFaults?: readonly string[];
}

/** The classes for a run that has these kinds of fault. `hasDefaults`: its test or campaign has the default faults. */
export function diskClassesFor(
  { badDisk, excludedFaults = [] }: Declaration,
  kinds: readonly { readonly name: string }[],
  hasDefaults: boolean,
): readonly DiskFaultClass[] {
  const isWanted = (fault: string): boolean =>
    kinds.some(({ name }) => name === fault) ||
    (hasDefaults && badDisk?.onRequest !== true && !excludedFaults.includes(fault));
  return badDisk?.survives.filter((name) => isWanted(diskFaultClasses[name])) ?? [];
}

export const faultsOfClasses = (classes: readonly DiskFaultClass[] = []): readonly string[] => [
  ...new Set(classes.map((name) => diskFaultClasses[name])),
];
