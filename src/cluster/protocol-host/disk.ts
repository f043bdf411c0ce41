/**
 * Implements `Disk` of src/definitions/protocol.ts on a write-ahead log. Writes are buffered in memory until a `sync`, so that
 * SIGKILL loses what a power cut would. Syncs requested while one is in progress share the next write (group commit).
 */

import type { Disk, DiskImage, SyncTicket } from '../../definitions/protocol.ts';
import type { DiskObservation } from '../faults.ts';
import { diskFaults, type DiskFaults } from './disk-faults.ts';
import { applyWrite, imageOf, snapshot, type DiskWrite, writesOf } from './disk-image.ts';
import { openWal, type Wal } from './wal.ts';

/** The log is compacted when it is this many times as large as its live data, */
const compactAtFactor = 4;
/** and at least this large, in bytes. */
const compactAtBytes = 4 * 1024 * 1024;
/** The approximate size of one frame of a compacted log, in characters. */
const frameCharacters = 256 * 1024;

export interface HostDisk {
  readonly disk: Disk;
  /** What earlier incarnations made durable. */
  readonly recovered: DiskImage;
  /** Bytes of an unfinished write that recovery dropped. */
  readonly droppedBytes: number;
  readonly setFaults: (faults: DiskFaults) => void;
  observe(): DiskObservation;
  /** Resolves when no sync is in progress. */
  idle(): Promise<void>;
  /** Call this only when idle. Nothing may be written afterwards. */
  close(): Promise<void>;
}

export interface HostDiskOptions {
  readonly directory: string;
  /** Called for each completed sync, in the order of the calls, never from inside `sync`. */
  readonly onSynced: (ticket: SyncTicket) => void;
  /** Called once when a write failed; nothing more is durable from then on. */
  readonly onError: (error: unknown) => void;
  /** Called before anything is written to the file. */
  readonly beforeWrite?: () => void;
  readonly compactAtBytes?: number;
}

/** Rejects when the file can't be read or is corrupt. */
export async function openDisk(options: HostDiskOptions): Promise<HostDisk> {
  const { directory, onSynced, onError } = options;
  const smallest = options.compactAtBytes ?? compactAtBytes;
  const { wal, payloads, droppedBytes } = await openWal(directory);
  const image = imageOf(payloads.flatMap((payload) => JSON.parse(payload) as DiskWrite[]));
  const recovered = snapshot(image);

  const faults = diskFaults();
  const times = syncTimes();
  let writes: DiskWrite[] = [];
  let tickets = 0;
  let waiting: SyncTicket[] = [];
  /** How many of `writes` came before the last sync. */
  let covered = 0;
  let flushing: Promise<void> | null = null;
  /** Size of the file when it was last known to hold nothing but live data. */
  let compactSize = 0;

  const flush = async (): Promise<void> => {
    // Lets every sync of this turn of the event loop share one write.
    await new Promise((resolve) => setImmediate(resolve));
    while (waiting.length > 0) {
      const done = waiting;
      const batch = writes.slice(0, covered);
      writes = writes.slice(covered);
      waiting = [];
      covered = 0;
      await faults.sync(async () => {
        if (batch.length === 0) return;
        options.beforeWrite?.();
        await wal.append(JSON.stringify(batch));
        for (const write of batch) applyWrite(image, write);
      });
      times.complete(done.length);
      for (const ticket of done) onSynced(ticket);
      if (wal.size >= smallest && wal.size >= compactAtFactor * compactSize) compactSize = await compact(wal, image);
    }
    flushing = null;
  };

  let failed = false;
  const fail = (error: unknown): void => {
    failed = true;
    onError(error);
  };

  const disk: Disk = {
    put: (name, value) => void writes.push(['put', name, value]),
    append: (log, record) => void writes.push(['append', log, record]),
    truncate: (log, length) => void writes.push(['truncate', log, position(length)]),
    trim: (log, first) => void writes.push(['trim', log, position(first)]),
    sync() {
      waiting.push(tickets);
      times.begin();
      covered = writes.length;
      // After a failed write `flushing` stays as it is, so that nothing is ever written again.
      flushing ??= flush().catch(fail);
      return tickets++;
    },
  };
  return {
    disk,
    recovered,
    droppedBytes,
    setFaults: faults.set,
    observe: () => ({ ...times.observe(), droppedBytes }),
    async idle() {
      while (flushing !== null && !failed) await flushing;
    },
    close: wal.close,
  };
}

/** Measures syncs, which complete in the order in which they began. */
function syncTimes() {
  const beganMs: number[] = [];
  let syncs = 0;
  let lastSyncMs: number | null = null;
  const ageOf = (atMs?: number): number => (atMs === undefined ? 0 : Math.ceil(performance.now() - atMs));
  return {
    begin: (): void => void beganMs.push(performance.now()),
    complete(count: number): void {
      syncs += count;
      lastSyncMs = ageOf(beganMs.splice(0, count).at(-1));
    },
    observe: () => ({ syncs, lastSyncMs, waitingMs: ageOf(beganMs[0]) }),
  };
}

function position(value: number): number {
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new RangeError(`${value} is not a position in a log`);
}

/** Rewrites the log from the image, and returns its new size. */
async function compact(wal: Wal, image: DiskImage): Promise<number> {
  await wal.replace(frames(image));
  return wal.size;
}

function* frames(image: DiskImage): Generator<string> {
  let batch: string[] = [];
  let characters = 0;
  for (const write of writesOf(image)) {
    const text = JSON.stringify(write);
    batch.push(text);
    characters += text.length;
    if (characters >= frameCharacters) {
      yield `[${batch.join(',')}]`;
      batch = [];
      characters = 0;
    }
  }
  if (batch.length > 0) yield `[${batch.join(',')}]`;
}
