/** One node's storage in the quorum store: the newest version that it has received of each of its keys. */

import type { Disk, DiskImage, SyncTicket } from '../../../src/definitions/protocol.ts';
import { Durable } from '../../parts/durable.ts';
import { isNewer, neverWritten, type Stamp, type Version } from './messages.ts';

export class Replica {
  readonly #durable: Durable;
  readonly versions = new Map<string, Version>();

  constructor(disk: Disk) {
    this.#durable = new Durable(disk);
  }

  recover({ values }: DiskImage): void {
    for (const [key, version] of values) this.versions.set(key, version as Version);
  }

  synced(ticket: SyncTicket): void {
    this.#durable.synced(ticket);
  }

  get(key: string): Version {
    return this.versions.get(key) ?? neverWritten;
  }

  /** Keeps the newer of two versions. A deleted key keeps a tombstone, without which a delayed write would look new. */
  take(key: string, version: Version): void {
    if (!this.wins(version, this.get(key))) return;
    this.versions.set(key, version);
    this.#durable.put(key, version);
  }

  protected wins(version: Stamp, present: Stamp): boolean {
    return isNewer(version, present);
  }

  /** Calls back once all versions stored so far are durable. */
  whenDurable(callback: () => void): void {
    this.#durable.whenDurable(callback);
  }
}
