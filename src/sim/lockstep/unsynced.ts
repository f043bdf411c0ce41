/**
 * An undo log for the unsynced writes to PostgreSQL's write-ahead log. The real files survive a simulated power cut, so
 * Clew reverts these writes itself. Table files need no undo, because PostgreSQL writes to them only what is already
 * durable in its log.
 */

import { closeSync, existsSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { writeAllAt } from '../../core/write-all.ts';

interface Write {
  /** Starts at 1. */
  readonly ordinal: number;
  readonly segment: string;
  readonly at: number;
  readonly before: Buffer;
}

export class UnsyncedLog {
  /** The number of writes so far, synced or not. */
  written = 0;
  #writes: Write[] = [];

  add(segment: string, at: number, before: Buffer): void {
    this.#writes.push({ ordinal: ++this.written, segment, at, before: Buffer.from(before) });
  }
  /** Marks the first `count` writes as durable. */
  keep(count: number): void {
    this.#writes = this.#writes.filter(({ ordinal }) => ordinal > count);
  }
  /** Marks the writes to this segment, and all earlier writes, as durable. */
  keepSegment(name: string): void {
    this.keep(this.#writes.findLast(({ segment }) => segment === name)?.ordinal ?? 0);
  }
  /** Reverts the unsynced writes after the first `count`. `data` is the data directory of a server that has exited. */
  loseAfter(count: number, data: string): void {
    const lost = this.#writes.filter(({ ordinal }) => ordinal > count);
    this.#writes = this.#writes.filter(({ ordinal }) => ordinal <= count);
    this.written = count;
    for (const { segment, at, before } of lost.toReversed()) {
      const path = join(data, 'pg_wal', segment);
      // With `fsync = off` a checkpoint removes segments that were never synced.
      if (!existsSync(path)) continue;
      const file = openSync(path, 'r+');
      writeAllAt(file, before, at);
      closeSync(file);
    }
  }
}
