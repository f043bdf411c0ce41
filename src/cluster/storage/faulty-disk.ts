/** A mounted disk that can be slow, stalled, failing or full. */

import type { DiskObservation, DiskTrouble } from '../faults.ts';
import type { Device } from './devices.ts';

export interface FaultyDisk {
  /** Applies exactly these faults. */
  setFaults(faults: readonly DiskTrouble[]): Promise<void>;
  observe(): Promise<DiskObservation>;
  /** Linux keeps a failed write until a sync has reported it, even to a later process. This collects those errors. */
  forgetErrors(): Promise<void>;
  /**
   * Suspends the faults of the device during `work`. A process that waits for a disk can't be killed or paused, and Clew's own
   * writes must not fail. With `needsRoom`, the disk is not full either.
   */
  unhindered<Value>(work: () => Promise<Value>, needsRoom?: boolean): Promise<Value>;
}

// Shell scripts: $2 is where the disk is mounted. Filling and emptying sync, so that a power cut does not undo them.

/** `fallocate` fails, and keeps what it got. A trial write shows whether that was everything. */
const fill = `fallocate -l 1T "$2/.clew-full" 2>/dev/null || true
head -c 64M /dev/zero > "$2/.clew-rest" 2>/dev/null || true
sync "$2/.clew-full" "$2/.clew-rest"
if ! head -c 64K /dev/zero > "$2/.clew-trial" 2>/dev/null; then echo full; fi`;

const empty = 'rm -f "$2/.clew-full" "$2/.clew-rest" "$2/.clew-trial"; sync "$2"';

const syncFiles = 'find "$2" -xdev -type f -exec sync -d {} + 2>/dev/null || true';

/** `device` returns the current device, and `run` runs a script. */
export function faultyDisk(device: () => Device, run: (script: string) => Promise<string>): FaultyDisk {
  let faults: readonly DiskTrouble[] = [];
  const suspended = { device: 0, room: 0 };
  let isFilled = false;
  let isFull = false;
  let updating: Promise<unknown> = Promise.resolve();

  const apply = async (): Promise<void> => {
    const fills = suspended.room === 0 && faults.some(({ kind }) => kind === 'full');
    if (fills !== isFilled) {
      await device().orders.setFaults([]);
      isFull = (await run(fills ? fill : empty)).trim() === 'full';
      isFilled = fills;
    }
    await device().orders.setFaults(suspended.device === 0 ? faults : []);
  };
  const update = (): Promise<void> => {
    const applied = updating.then(apply);
    updating = applied.catch(() => undefined);
    return applied;
  };
  return {
    setFaults(next) {
      faults = next;
      return update();
    },
    observe: async () => ({ ...(await device().orders.observe()), isFull }),
    async forgetErrors() {
      await run(syncFiles);
    },
    async unhindered(work, needsRoom = false) {
      const suspend = (by: number): Promise<void> => {
        suspended.device += by;
        suspended.room += needsRoom ? by : 0;
        return update();
      };
      try {
        await suspend(1);
        return await work();
      } finally {
        await suspend(-1);
      }
    },
  };
}
