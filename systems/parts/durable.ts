/**
 * A disk wrapper for protocols that must persist state before they send it. One sync is in flight at a time, and all
 * writes made meanwhile share the next one (group commit).
 */

import { invariant } from '../../src/definitions/protocol.ts';
import type { Disk, Json, SyncTicket } from '../../src/definitions/protocol.ts';

export class Durable {
  readonly #disk: Disk;
  #written = 0;
  #durable = 0;
  #syncing = 0;
  #ticket: SyncTicket | null = null;
  /** Callbacks in the order of the writes that they wait for. */
  #waiting: { readonly forWrite: number; readonly callback: () => void }[] = [];

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  put(name: string, value: Json): void {
    this.#written++;
    this.#disk.put(name, value);
  }

  append(log: string, record: Json): void {
    this.#written++;
    this.#disk.append(log, record);
  }

  truncate(log: string, length: number): void {
    this.#written++;
    this.#disk.truncate(log, length);
  }

  trim(log: string, first: number): void {
    this.#written++;
    this.#disk.trim(log, first);
  }

  /** The number of the latest write, for `isDurable`. */
  get written(): number {
    return this.#written;
  }

  isDurable(write: number): boolean {
    return write <= this.#durable;
  }

  /**
   * Calls `callback` once all writes so far are durable, immediately if they already are. A crash drops the callback.
   */
  whenDurable(callback: () => void): void {
    if (this.#durable === this.#written) {
      callback();
      return;
    }
    this.#waiting.push({ forWrite: this.#written, callback });
    if (this.#ticket === null) this.#sync();
  }

  /** Handles the completion of the sync in flight. */
  synced(ticket: SyncTicket): void {
    invariant(ticket === this.#ticket, () => `sync ${ticket} completed, but ${this.#ticket ?? 'none'} was under way`);
    this.#ticket = null;
    this.#durable = this.#syncing;
    const waiting = this.#waiting;
    const next = waiting.findIndex(({ forWrite }) => forWrite > this.#durable);
    if (next < 0) this.#waiting = [];
    else {
      this.#waiting = waiting.slice(next);
      this.#sync();
    }
    for (let i = 0; i < (next < 0 ? waiting.length : next); i++) waiting[i]?.callback();
  }

  #sync(): void {
    this.#syncing = this.#written;
    this.#ticket = this.#disk.sync();
  }
}
