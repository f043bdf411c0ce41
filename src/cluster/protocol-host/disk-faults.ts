/** Makes the syncs of a node's disk slow, stalls them, or fails them. */

import { setTimeout as sleep } from 'node:timers/promises';

export interface DiskFaults {
  /** Each sync takes this much longer. */
  readonly slowMs?: number;
  /** No sync completes until the fault ends. */
  readonly isStalled?: boolean;
  readonly isFailing?: boolean;
}

export function diskFaults() {
  let faults: DiskFaults = {};
  let changed = Promise.withResolvers<undefined>();
  return {
    /** Replaces all faults. A slow sync that has begun stays slow. */
    set(next: DiskFaults): void {
      faults = next;
      changed.resolve(undefined);
      changed = Promise.withResolvers();
    },
    /** Runs `write` when the faults allow it, so that a kill until then loses its data. A failing sync may still write. */
    async sync(write: () => Promise<void>): Promise<void> {
      if (faults.slowMs !== undefined) await sleep(faults.slowMs);
      while (faults.isStalled === true) await changed.promise;
      const wasFailing = faults.isFailing === true;
      if (!wasFailing || Math.random() < 0.5) await write();
      if (wasFailing || faults.isFailing === true) throw new Error('EIO: i/o error, fsync (an injected fault)');
    },
  };
}
