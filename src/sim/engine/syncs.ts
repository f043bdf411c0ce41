/** The timing of syncs on a simulated disk, for both protocols and programs: latency, slow disks and stalls. */

import type { DiskTrouble } from '../../cluster/faults.ts';

export interface SyncOptions<Sync> {
  readonly nowUs: () => number;
  /** Draws the latency of the next sync without faults. */
  readonly drawUs: () => number;
  /** Reschedules a sync after a stall has ended. */
  readonly again: (sync: Sync) => void;
  /** Wakes the process that a synchronous fsync has blocked. Protocols have no such calls. */
  readonly unblock?: () => void;
}

export function diskSyncs<Sync>({ nowUs, drawUs, again, unblock }: SyncOptions<Sync>) {
  let isStalled = false;
  let extraUs = 0;
  /** When the last pending sync is due. */
  let lastUs = 0;
  /** The start times of the pending syncs, oldest first. */
  let startedUs: number[] = [];
  let stalled: Sync[] = [];
  let isBlocking = false;
  let syncs = 0;
  let lastTookUs: number | null = null;

  const dueUs = (): number => {
    const now = nowUs();
    lastUs = Math.max(lastUs, now + drawUs() + extraUs);
    return lastUs - now;
  };
  const completed = (tookUs: number): void => {
    syncs++;
    lastTookUs = tookUs;
  };

  return {
    /** Starts a sync and returns its latency. Syncs complete in order. */
    takesUs(): number {
      startedUs.push(nowUs());
      return dueUs();
    },
    /** Called when a sync is due. Returns false if the disk is stalled; the sync is then rescheduled later. */
    isDone(sync: Sync): boolean {
      if (isStalled) stalled.push(sync);
      else completed(nowUs() - (startedUs.shift() ?? nowUs()));
      return !isStalled;
    },
    /** How long a synchronous fsync blocks its process; Infinity: until `unblock` is called. */
    blockingSyncUs(): number {
      if (isStalled) {
        startedUs.push(nowUs());
        isBlocking = true;
        return Infinity;
      }
      const us = dueUs();
      completed(us);
      return us;
    },
    /** Replaces the active disk faults. Only stalls and slowness matter here. */
    setFaults(faults: readonly DiskTrouble[]): void {
      isStalled = faults.some(({ kind }) => kind === 'stall');
      extraUs = faults.reduce((us, one) => us + (one.kind === 'slow' ? Math.round(one.syncMs * 1000) : 0), 0);
      if (isStalled) return;
      const waiting = stalled;
      stalled = [];
      for (const sync of waiting) again(sync);
      if (!isBlocking) return;
      isBlocking = false;
      completed(nowUs() - (startedUs.pop() ?? nowUs()));
      unblock?.();
    },
    /** Drops all pending syncs, because their process has exited. */
    forget(): void {
      stalled = [];
      startedUs = [];
      isBlocking = false;
      syncs = lastUs = 0;
      lastTookUs = null;
    },
    observation: () => ({
      syncs,
      lastSyncMs: lastTookUs === null ? null : lastTookUs / 1000,
      waitingMs: startedUs[0] === undefined ? 0 : (nowUs() - startedUs[0]) / 1000,
    }),
  };
}
