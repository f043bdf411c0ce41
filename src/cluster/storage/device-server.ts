/**
 * The process beneath a disk that can be slow, stall or fail. It serves the disk's image to the loop device, so it sees every
 * write and every flush, whichever system calls a program uses. When its input ends it lifts all faults, so nothing stays
 * stalled after the control node has died.
 */

import { fstatSync, readSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { callsByLine } from '../calls-by-line.ts';
import type { DiskObservation, DiskTrouble } from '../faults.ts';
import { blockBytes, contentWrites } from './ext4-blocks.ts';
import { serveFile, type ServedFile } from './fuse.ts';

export interface DeviceOrders {
  /** Applies exactly these faults. Requests that wait go on if their fault has ended. */
  setFaults(faults: readonly DiskTrouble[]): void;
  /** Ends all faults, and ignores later ones. */
  heal(): void;
  observe(): DiskObservation;
}

/** After the end of its input, the process serves for this long at most, so that the disk can be unmounted. */
const lingersMs = 5_000;

function faultyFile(image: number): ServedFile & Omit<DeviceOrders, 'heal'> {
  let faults: readonly DiskTrouble[] = [];
  let changed = Promise.withResolvers<undefined>();
  const seen = { syncs: 0, lastSyncMs: null as number | null, failed: 0 };
  const waiting = new Set<{ readonly since: number }>();
  const has = (wanted: DiskTrouble['kind']): boolean => faults.some(({ kind }) => kind === wanted);
  const delayMs = (): number => faults.reduce((ms, one) => ms + (one.kind === 'slow' ? one.syncMs : 0), 0);
  const read = (offset: number, length: number): Buffer => {
    const buffer = Buffer.allocUnsafe(length);
    return buffer.subarray(0, readSync(image, buffer, 0, length, offset));
  };
  const isContent = contentWrites(read(0, blockBytes));

  /** Waits while the disk is stalled, and for as long as `dueMs` says. Returns how long that took. */
  const wait = async (dueMs: () => number): Promise<number> => {
    const request = { since: performance.now() };
    const waitedMs = (): number => performance.now() - request.since;
    waiting.add(request);
    while (has('stall') || waitedMs() < dueMs())
      await Promise.race([changed.promise, ...(has('stall') ? [] : [sleep(dueMs() - waitedMs())])]);
    waiting.delete(request);
    return waitedMs();
  };
  return {
    bytes: fstatSync(image).size,
    read,
    async write(offset, data) {
      await wait(() => 0);
      if (isContent(offset, data) && has('io-error')) {
        seen.failed++;
        throw new Error('the fault fails this write');
      }
      if (writeSync(image, data, 0, data.length, offset) < data.length) throw new Error('no room for the image');
    },
    // The image needs no sync of its own: it only has to outlast the node's power, not this machine's.
    async sync() {
      seen.lastSyncMs = await wait(delayMs);
      seen.syncs++;
    },
    setFaults(next) {
      faults = next;
      changed.resolve(undefined);
      changed = Promise.withResolvers();
    },
    observe() {
      const [oldest] = waiting;
      return { ...seen, droppedBytes: 0, waitingMs: oldest === undefined ? 0 : performance.now() - oldest.since };
    },
  };
}

/** Expects the mounted `/dev/fuse` as file descriptor 3, and the image as 4. */
export function runDevice(): void {
  const file = faultyFile(4);
  let isHealed = false;
  const orders: DeviceOrders = {
    setFaults: (faults) => file.setFaults(isHealed ? [] : faults),
    heal() {
      isHealed = true;
      file.setFaults([]);
    },
    observe: () => file.observe(),
  };
  // An ordinary exit would wait for the thread that reads from the kernel.
  const end = (): void => void process.kill(process.pid, 'SIGKILL');
  callsByLine(orders, process.stdin, process.stdout);
  process.stdout.on('error', () => undefined);
  process.stdin.on('close', () => {
    orders.heal();
    setTimeout(end, lingersMs);
  });
  void serveFile(3, file).then(end);
}
