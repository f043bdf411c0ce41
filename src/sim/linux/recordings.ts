/** The recorded starts of this thread (`warm-start.ts`). Those that were not used for longest make room for new ones. */

import { availableParallelism, freemem } from 'node:os';
import realProcess from 'node:process';
import type { RealProcess } from './real-process.ts';

export interface Request {
  /** `file` only compares the version of a real file, whose contents don't pass through Clew. */
  readonly kind: 'exchange' | 'read' | 'write' | 'file';
  readonly address: number;
  readonly input: Uint8Array;
  /** The most bytes that the response may have. */
  readonly room: number;
}

export interface Step extends Request {
  /** Null for a transfer that has failed. */
  readonly output: Uint8Array | null;
}

export interface Recording {
  readonly steps: readonly Step[];
  readonly checksum: number;
  /** It never runs; each start gets a copy. Null if the process ended after these steps. */
  readonly started: RealProcess | null;
  /** The memory of the steps and the process. */
  readonly bytes: number;
}

const countMax = 64;
const bytesMin = 2 ** 27;
const bytesMax = 2 ** 31;
/** Each worker has recordings of its own, and all of them must leave this much memory for the runs. */
const reserveBytes = 2 ** 30;

function roomBytes(usedBytes: number): number {
  // A container counts its page cache as used, so only its limit says anything.
  const shareOfLimit = (realProcess.constrainedMemory() || Infinity) / 2 / availableParallelism();
  return Math.max(bytesMin, Math.min(bytesMax, shareOfLimit, usedBytes + freemem() - reserveBytes));
}

export class Recordings {
  /** The one that was used last comes last. */
  readonly #byKey = new Map<string, Recording>();
  #bytes = 0;

  has(key: string): boolean {
    return this.#byKey.has(key);
  }
  use(key: string): Recording | undefined {
    const recording = this.#byKey.get(key);
    this.#byKey.delete(key);
    if (recording !== undefined) this.#byKey.set(key, recording);
    return recording;
  }
  add(key: string, recording: Recording): void {
    this.delete(key);
    const room = roomBytes(this.#bytes);
    this.#byKey.set(key, recording);
    this.#bytes += recording.bytes;
    for (const oldest of this.#byKey.keys()) if (this.#byKey.size > countMax || this.#bytes > room) this.delete(oldest);
  }
  delete(key: string): void {
    const recording = this.#byKey.get(key);
    if (recording === undefined) return;
    this.#byKey.delete(key);
    this.#bytes -= recording.bytes;
    recording.started?.end();
  }
  clear(): void {
    for (const key of this.#byKey.keys()) this.delete(key);
  }
}
