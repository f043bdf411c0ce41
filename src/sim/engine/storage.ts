/**
 * The timing and faults of a protocol node's disk: when syncs complete, how faults affect them, and what survives a
 * crash. `disk.ts` holds the contents.
 */

import type { DiskImage, SyncTicket } from '../../definitions/protocol.ts';
import type { DiskObservation, DiskTrouble } from '../../cluster/faults.ts';
import { choose } from '../../core/prng.ts';
import { simulatedDisk, type SimulatedDisk } from './disk.ts';
import type { NodeWorld } from './node-world.ts';
import { diskSyncs } from './syncs.ts';
import type { DiskWrite } from '../../cluster/protocol-host/disk-image.ts';

export interface Storage extends Omit<SimulatedDisk, 'completeSync' | 'crash'> {
  /**
   * Called when the oldest pending sync is due, to make its writes durable. A stalled sync is due again when the stall
   * ends.
   */
  finishSync(ticket: SyncTicket, beforeDurable?: () => void): 'completed' | 'stalled' | 'failed';
  /** Replaces the active disk faults. */
  setFaults(faults: readonly DiskTrouble[]): void;
  /**
   * Called when the process has exited. After a power cut, a prefix of the pending writes survives, maybe with a torn
   * one. Returns the lost writes.
   */
  end(isPowerCut: boolean): readonly DiskWrite[];
  observation(): DiskObservation;
}

/** `found` is the initial durable contents. `push` schedules the completion of a sync. */
export function nodeStorage(
  { rng, knobs, timeline, freeze }: NodeWorld,
  id: string,
  found: DiskImage | undefined,
  push: (ticket: SyncTicket, delayUs: number) => void,
): Storage {
  const { syncUs, slowPerMille, slowUs, tornPerMille } = knobs.disk;
  const family = rng.family('sync', id);
  const cutFamily = rng.family('crash', id);
  let cuts = 0;
  let droppedBytes = 0;
  let syncCount = 0;
  let kinds: ReadonlySet<DiskTrouble['kind']> = new Set();

  const syncs = diskSyncs<SyncTicket>({
    nowUs: timeline.nowUs,
    drawUs() {
      // Each sync uses two draws: whether it is slow, and its latency.
      const ordinal = 2 * syncCount++;
      const slow = slowPerMille > 0 && rng.draw(family, ordinal) * 1000 < slowPerMille;
      return choose(slow ? slowUs : syncUs, rng.draw(family, ordinal + 1));
    },
    again: (ticket) => push(ticket, 0),
  });
  const disk = simulatedDisk({ onSync: (ticket) => push(ticket, syncs.takesUs()), freeze, found });

  return {
    ...disk,
    recover() {
      const recovery = disk.recover();
      if (recovery.kind === 'recovered') ({ droppedBytes } = recovery);
      return recovery;
    },
    finishSync(ticket, beforeDurable) {
      if (kinds.has('io-error')) return 'failed';
      if (!syncs.isDone(ticket)) return 'stalled';
      beforeDurable?.();
      disk.completeSync();
      return 'completed';
    },
    setFaults(faults) {
      kinds = new Set(faults.map(({ kind }) => kind));
      // A failing sync does not wait for a stall to end.
      syncs.setFaults(kinds.has('io-error') ? faults.filter(({ kind }) => kind !== 'stall') : faults);
    },
    end(isPowerCut) {
      syncs.forget();
      if (!isPowerCut) return disk.crash(0, false);
      // Each power cut uses two draws: how much is kept, and whether a record is torn.
      const ordinal = 2 * cuts++;
      const isTorn = kinds.has('torn') || rng.draw(cutFamily, ordinal + 1) * 1000 < tornPerMille;
      return disk.crash(rng.draw(cutFamily, ordinal), isTorn);
    },
    observation: () => ({ ...syncs.observation(), droppedBytes }),
  };
}
