/**
 * A key-value store that serves reads from any replica, like ZooKeeper. It adds these operations to key-value.ts:
 *
 * | operation | value | what it does |
 * |---|---|---|
 * | `set` | the new value | writes it, and returns the store's new version |
 * | `get` | a version, or null | waits until the local replica has that version, and returns its `{ value, version }` |
 * | `sync` | | returns the store's current version |
 *
 * The version counts the writes to the store. A client sends the latest version that it has seen, and no replica
 * responds with an older one, so its reads are sequentially consistent. After a `sync`, its reads return the version of
 * that `sync` or a later one.
 */

import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import { KeyValue } from './key-value.ts';
import type { Command, Machine } from './machine.ts';

export class LocalReads implements Machine {
  readonly #store = new KeyValue();
  #version = 0;

  problem(request: Request): string | null {
    const { f, key, value } = request;
    if (f === 'sync') return null;
    if (f === 'get') {
      const isVersion = (value ?? null) === null || (Number.isSafeInteger(value) && Number(value) >= 0);
      if (!isVersion) return 'get needs a version, an integer from 0';
      return key === undefined ? 'get needs a key' : null;
    }
    return this.#store.problem(f === 'set' ? { ...request, f: 'write' } : request);
  }

  isQuery(request: Request): boolean {
    return request.f === 'get' || request.f === 'sync' || this.#store.isQuery(request);
  }

  isLocal({ f }: Request): boolean {
    return f === 'get';
  }

  apply(command: Command): Response | null {
    const { f, value } = command;
    if (f === 'get') return this.get(command, Number(value ?? 0));
    if (f === 'sync') return { type: 'ok', value: this.#version };
    const response = this.#store.apply(f === 'set' ? { ...command, f: 'write' } : command);
    if (!this.isQuery(command)) this.#version++;
    return f === 'set' ? { type: 'ok', value: this.#version } : response;
  }

  /** Null while this replica is behind what the client has seen. */
  protected get(command: Command, seen: number): Response | null {
    if (this.#version < seen) return null;
    const response = this.#store.apply({ ...command, f: 'read' });
    const value = response.type === 'ok' ? (response.value ?? null) : null;
    return { type: 'ok', value: { value, version: this.#version } };
  }

  save(): Json {
    return [this.#version, this.#store.save()];
  }

  restore(saved: Json): void {
    const [version = 0, store = []] = saved as readonly Json[];
    this.#version = Number(version);
    this.#store.restore(store);
  }
}
