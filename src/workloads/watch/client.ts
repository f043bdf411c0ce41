/** Typed clients for a configuration store with revisions, and for watchers that miss no change. */

import type { Json } from '../../definitions/protocol.ts';
import { Refused } from '../../definitions/server.ts';
import { Face, InDoubt, type ServiceClient } from '../service-client.ts';

/** A key as it was at a revision of the store. */
export interface ConfigEntry {
  /** Null where there is no such key. */
  readonly value: Json;
  /** The revision of its last change; 0 where there is no such key. */
  readonly modified: number;
  readonly revision: number;
}

/** The outcome of a change. */
export interface ConfigChange {
  readonly isDone: boolean;
  /** The store's revision afterwards, which is that of the change if it was done. */
  readonly revision: number;
}

/** What a watcher of the configuration store receives. */
export type ConfigNews =
  /** What a watcher begins with: all entries, as they were at a revision. */
  | {
      readonly entries: readonly (readonly [key: string, value: Json, modified: number])[];
      readonly revision: number;
    }
  /** All changes from revision `from` to before revision `next`, in their order. The value of a deleted key is null. */
  | {
      readonly from: number;
      readonly changes: readonly (readonly [revision: number, key: string, value: Json])[];
      readonly next: number;
    }
  /** Changes between revision `from` and revision `compacted` were missed: the store has forgotten them. */
  | { readonly from: number; readonly compacted: number };

/** A client of the bundled configuration store, `config`. */
export class ConfigStore extends Face {
  constructor(client: ServiceClient) {
    super(client, '');
  }

  async get(key: string): Promise<ConfigEntry> {
    return (await this.query('get', null, key)) as unknown as ConfigEntry;
  }

  /** Sets a key to a value other than null. */
  async put(key: string, value: Json): Promise<ConfigChange> {
    return (await this.command('put', value, key)) as unknown as ConfigChange;
  }

  /** Sets a key only if its last change was at the revision `modified`; 0: only if there is no such key. */
  async replace(key: string, value: Json, modified: number): Promise<ConfigChange> {
    return (await this.command('replace', [modified, value], key)) as unknown as ConfigChange;
  }

  async delete(key: string): Promise<ConfigChange> {
    return (await this.command('delete', null, key)) as unknown as ConfigChange;
  }

  /** Lets the store forget what changed before a revision. Values stay. */
  async compact(revision: number): Promise<ConfigChange> {
    return (await this.command('compact', revision)) as unknown as ConfigChange;
  }
}

/**
 * Follows all keys that begin with a prefix.
 *
 * Any node serves watchers, even one that lags, so changes may be late. But none is missed silently.
 */
export class ConfigWatcher extends Face {
  #from: number | null;

  /** `from`: where another watcher of the same keys stopped. Null: begins with a list of all entries. */
  constructor(client: ServiceClient, prefix = '', from: number | null = null) {
    super(client, prefix);
    this.#from = from;
  }

  /** The revision at which it resumes. */
  get from(): number | null {
    return this.#from;
  }

  /**
   * Waits for changes. After `compacted` it starts over with a list. `Refused`: nothing changed for a while, or no node
   * responded; call it again.
   */
  async next(): Promise<ConfigNews> {
    const from = this.#from;
    const news = await (from === null ? this.query('list') : this.query('watch', from)).catch((thrown: unknown) => {
      // A query has no effect, so an unknown outcome counts as a refusal.
      throw thrown instanceof InDoubt ? new Refused(thrown.message) : thrown;
    });
    const { revision, next } = news as { readonly revision?: number; readonly next?: number };
    this.#from = revision === undefined ? (next ?? null) : revision + 1;
    return { ...(from === null ? {} : { from }), ...(news as object) } as ConfigNews;
  }
}
