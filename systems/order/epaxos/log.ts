/** A replica's durable log: one record for each change of an instance, and a periodic snapshot. */

import type { DiskImage, Json } from '../../../src/definitions/protocol.ts';
import type { Durable } from '../../parts/durable.ts';
import type { Instance } from './instances.ts';

export class InstanceLog {
  readonly #disk: Durable;
  #first = 0;
  #next = 0;

  constructor(disk: Durable) {
    this.#disk = disk;
  }

  /** Reads what was on disk at startup. A later record of an instance supersedes earlier ones. */
  open({ values, logs }: DiskImage): { readonly snapshot: Json; readonly records: readonly Instance[] } {
    const { first = 0, records = [] } = logs.get('instances') ?? {};
    this.#first = first;
    this.#next = first + records.length;
    return { snapshot: values.get('snapshot') ?? null, records: records as readonly Instance[] };
  }

  get length(): number {
    return this.#next - this.#first;
  }

  append(instance: Instance): void {
    this.#disk.append('instances', instance);
    this.#next++;
  }

  /**
   * Replaces the log with `snapshot` and these instances. A crash in between leaves extra records, but no conflicting
   * ones.
   */
  rewrite(snapshot: Json, instances: Iterable<Instance>): void {
    this.#disk.put('snapshot', snapshot);
    this.#first = this.#next;
    for (const instance of instances) this.append(instance);
    this.#disk.trim('instances', this.#first);
  }
}
