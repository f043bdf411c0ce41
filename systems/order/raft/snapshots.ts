/**
 * A server's snapshots (figure 13): the latest one, and one that comes from a leader in chunks. A snapshot is written before the
 * log is cut, so that a crash between the two leaves both.
 */

import type { Env } from '../../../src/definitions/protocol.ts';
import type { Durable } from '../../parts/durable.ts';
import type { Log } from './log.ts';
import type { InstallSnapshot, Snapshot } from './messages.ts';

export class Snapshots {
  latest: Snapshot | null = null;
  readonly #env: Env<never>;
  readonly #disk: Durable;
  readonly #log: Log;
  readonly #retain: number;
  #incoming: { readonly lastIndex: number; data: string } | null = null;

  /** `retain` is the number of entries before a snapshot that stay in the log. */
  constructor(env: Env<never>, disk: Durable, log: Log, retain: number) {
    this.#env = env;
    this.#disk = disk;
    this.#log = log;
    this.#retain = retain;
  }

  /** Stores the snapshot and compacts the log. */
  keep(snapshot: Snapshot): void {
    this.#store(snapshot);
    this.#log.compact(snapshot.lastIndex - (this.#env.buggify('retain-nothing') ? 0 : this.#retain));
    this.#env.explain?.(
      'snapshot',
      `stores a snapshot up to entry ${snapshot.lastIndex} with last term ${snapshot.lastTerm}; its log now has the entries after ${this.#log.first}, up to ${this.#log.lastIndex}`,
    );
  }

  /** Compacts the log after a restart, since a crash may have come between the snapshot and the compaction. */
  cut({ lastIndex }: Snapshot): void {
    this.#log.compact(lastIndex - this.#retain);
  }

  /** Stores the snapshot and drops the entire log. */
  replaceLog(snapshot: Snapshot): void {
    this.#store(snapshot);
    this.#log.reset(snapshot.lastIndex, snapshot.lastTerm);
    this.#env.explain?.('snapshot', `replaces its log with a snapshot up to entry ${snapshot.lastIndex}`);
  }

  #store(snapshot: Snapshot): void {
    this.latest = snapshot;
    this.#disk.put('snapshot', snapshot);
    this.#env.probe('snapshot', snapshot.lastIndex);
  }

  /**
   * Appends a chunk if it is the next one. A chunk of a newer snapshot starts over. Returns the length received so far,
   * the snapshot once it is complete, or null for a chunk of an older snapshot.
   */
  receive({
    lastIncludedIndex: lastIndex,
    lastIncludedTerm,
    offset,
    data,
    done,
  }: InstallSnapshot): number | Snapshot | null {
    if (lastIndex < (this.#incoming?.lastIndex ?? 0)) return null;
    if (this.#incoming?.lastIndex !== lastIndex) this.#incoming = { lastIndex, data: '' };
    if (offset !== this.#incoming.data.length) return this.#incoming.data.length;
    this.#incoming.data += data;
    return done ? { lastIndex, lastTerm: lastIncludedTerm, data: this.#incoming.data } : this.#incoming.data.length;
  }

  /** A new leader does not continue an earlier leader's transfer. */
  forgetIncoming(): void {
    this.#incoming = null;
  }
}
