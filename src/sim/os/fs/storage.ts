/** The latency and faults of the disk that simulated programs use. `disk.ts` holds the contents. */

import type { DiskObservation, DiskTrouble } from '../../../cluster/faults.ts';
import { diskSyncs, type SyncOptions } from '../../engine/syncs.ts';
import { fileError } from '../system-error.ts';

export interface StorageOptions<Task> extends SyncOptions<Task> {
  /** Draws the latency of an operation that the page cache serves. */
  readonly drawCachedUs: () => number;
}

/** Whether an operation waits for the disk itself. */
export const isSync = (operation: string): boolean => operation === 'fsync' || operation === 'fdatasync';

export function makeStorage<Task>({ drawCachedUs, ...options }: StorageOptions<Task>) {
  const syncs = diskSyncs(options);
  let kinds: ReadonlySet<DiskTrouble['kind']> = new Set();
  let failed = 0;
  const fail = (code: string, call: string): never => {
    failed++;
    throw fileError(code, call);
  };

  return {
    blockingSyncUs: syncs.blockingSyncUs,
    /** Starts an operation, named by its system call, and returns its latency. */
    takesUs: (operation: string): number => (isSync(operation) ? syncs.takesUs() : drawCachedUs()),
    /** Called when an operation is due. Returns false if the disk is stalled; the task is then rescheduled later. */
    isDone: (operation: string, task: Task): boolean => !isSync(operation) || syncs.isDone(task),
    /** Throws the kernel's error if a fault makes this write or sync fail. `needsRoom`: the write needs a new block. */
    check(call: 'write' | 'fsync', needsRoom = false): void {
      if (call === 'fsync' && kinds.has('io-error')) fail('EIO', call);
      if (call === 'write' && kinds.has('write-error')) fail('EIO', call);
      if (call === 'write' && needsRoom && kinds.has('full')) fail('ENOSPC', call);
    },
    /** Whether the disk is full. The resulting short write counts as a failure. */
    isFull(): boolean {
      if (kinds.has('full')) failed++;
      return kinds.has('full');
    },
    noteFailure(): void {
      failed++;
    },
    /** Replaces the active disk faults. */
    setFaults(faults: readonly DiskTrouble[]): void {
      kinds = new Set(faults.map(({ kind }) => kind));
      syncs.setFaults(faults);
    },
    /** Resets the state after the machine's programs have exited. */
    forget(): void {
      syncs.forget();
      failed = 0;
    },
    /** Whether an operation has failed since the programs started. */
    hasFailed: (): boolean => failed > 0,
    observation: (): DiskObservation => ({ ...syncs.observation(), droppedBytes: 0, failed }),
  };
}
