/**
 * A simulated disk for protocols. It models the real host's write-ahead log (src/cluster/protocol-host/disk.ts,
 * wal.ts). Writes are buffered in memory until `sync` submits them, and each completed sync makes one record.
 *
 * The fault model:
 * - A crash loses all buffered writes, and keeps a prefix of the submitted ones: the disk writes in order, and the
 *   power fails at some point. It may leave a torn record there, which recovery drops safely.
 * - A sync may be slow, stall until the fault ends, or fail. A failed sync ends the process: what it left on the disk
 *   is unknown, and a later successful sync says nothing about that (fsyncgate, 2018).
 * - A bit flips in a durable record, or a misdirected write overwrites another record. A running process never rereads
 *   its log, so it does not notice. The next process detects it by checksums that cover the record's position, and
 *   refuses to start for good, because it can't tell which later records are correct.
 *
 * Nothing else goes wrong. Synced data reads back as written, or is known to be damaged. A disk that lies about a sync
 * or brings back old records would need protocols designed for that. So would damage to the very last record: it looks
 * like a torn write, and recovery would drop durable data (Alagappan et al., "Protocol-Aware Recovery for
 * Consensus-Based Storage", FAST 2018).
 */

import type { Disk, DiskImage, SyncTicket } from '../../definitions/protocol.ts';
import { applyWrite, copyOf, emptyImage, snapshot, type DiskWrite } from '../../cluster/protocol-host/disk-image.ts';
import type { DiskDamage } from '../../cluster/faults.ts';

/** The outcome of recovery when a node starts. */
export type Recovery =
  /** `droppedBytes` is the size of a record that the last crash tore. */
  | { readonly kind: 'recovered'; readonly image: DiskImage; readonly droppedBytes: number }
  | { readonly kind: 'refused'; readonly why: string };

export interface SimulatedDisk {
  /** The disk interface for the current incarnation's protocol. */
  readonly disk: Disk;
  /** Whether any write is not durable yet. */
  isBehind(): boolean;
  /** Completes the oldest pending sync, which makes its writes durable. */
  completeSync(): void;
  /**
   * Drops buffered writes, and keeps the first share `kept`, in [0, 1), of the submitted ones. If `torn`, at least one
   * submitted write is lost, and a part of the first lost one remains. Returns the lost writes.
   */
  crash(kept: number, torn: boolean): readonly DiskWrite[];
  /**
   * Corrupts a durable record permanently. Returns false if there is none but the last, whose damage would look like a
   * torn write.
   */
  damage(damage: DiskDamage): boolean;
  /** A live view of the durable contents. */
  durable(): DiskImage;
  recover(): Recovery;
}

export interface SimulatedDiskOptions {
  /** Called for every sync. The caller must call `completeSync` for each, in order, unless a crash comes first. */
  readonly onSync: (ticket: SyncTicket) => void;
  /** Makes written values immutable. */
  readonly freeze: <T>(value: T) => T;
  /** The initial durable contents. Empty by default. */
  readonly found?: DiskImage | undefined;
}

export function simulatedDisk({ onSync, freeze, found }: SimulatedDiskOptions): SimulatedDisk {
  const stored = found === undefined ? emptyImage() : copyOf(found);
  /** The number of durable records. The log is never compacted, unlike the real file when it grows large. */
  let records = found === undefined ? 0 : 1;
  let tornBytes = 0;
  let damaged: string | null = null;
  let waiting: DiskWrite[] = [];
  let pending: (readonly DiskWrite[])[] = [];
  let tickets = 0;

  const makeDurable = (writes: readonly DiskWrite[]): void => {
    if (writes.length === 0) return;
    for (const write of writes) applyWrite(stored, write);
    records++;
  };

  return {
    disk: {
      put: (name, value) => void waiting.push(['put', name, freeze(value)]),
      append: (log, record) => void waiting.push(['append', log, freeze(record)]),
      truncate: (log, length) => void waiting.push(['truncate', log, length]),
      trim: (log, first) => void waiting.push(['trim', log, first]),
      sync() {
        pending.push(waiting);
        waiting = [];
        const ticket = tickets++;
        onSync(ticket);
        return ticket;
      },
    },
    isBehind: () => waiting.length > 0 || pending.length > 0,
    completeSync() {
      makeDurable(pending.shift() ?? []);
    },
    crash(kept, torn) {
      const writes = pending.flat();
      const arrived = kept * (writes.length + (torn ? 0 : 1));
      const completeWrites = Math.floor(arrived);
      makeDurable(writes.slice(0, completeWrites));
      const half = writes[completeWrites];
      const bytes = half === undefined ? 0 : JSON.stringify(half).length;
      tornBytes = torn && bytes > 0 ? 1 + Math.floor((arrived - completeWrites) * (bytes - 1)) : 0;
      const lost = [...writes.slice(completeWrites), ...waiting];
      pending = [];
      waiting = [];
      return lost;
    },
    damage({ kind, place }) {
      if (records < 2) return false;
      const record = Math.floor(place * (records - 1));
      damaged ??=
        kind === 'bit-flip'
          ? `record ${record} of ${records} has a bad checksum, but later records are intact`
          : `record ${record} of ${records} was overwritten by a misdirected write, but later records are intact`;
      return true;
    },
    durable: () => stored,
    recover() {
      if (damaged !== null) return { kind: 'refused', why: damaged };
      const droppedBytes = tornBytes;
      tornBytes = 0;
      return { kind: 'recovered', image: snapshot(stored), droppedBytes };
    },
  };
}
