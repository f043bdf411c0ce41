/**
 * A configuration store with watches, like etcd's. The n-th change creates revision n. A watcher receives the changes
 * in its range in revision order, and resumes from the revision given in the last response.
 *
 * | operation | key | value | response |
 * |---|---|---|---|
 * | `get` | a key | | `{ value, modified, revision }` |
 * | `list` | a prefix, or none | | `{ entries: [[key, value, modified], …], revision }` |
 * | `put` | a key | the new value, not null | `{ isDone: true, revision }` |
 * | `delete` | a key | | `{ isDone, revision }`: whether the key existed |
 * | `replace` | a key | `[modified, value]` | `{ isDone, revision }`: whether the key last changed at `modified` |
 * | `watch` | a prefix, or none | a revision | `{ changes: [[revision, key, value], …], next }`, or `{ compacted }` |
 * | `compact` | | a revision | `{ isDone, revision }`: whether that revision exists |
 *
 * - `revision` is the store's revision after the operation, which is also that of the change, if there was one.
 * - `modified` is the revision of the key's last change, or 0 if the key does not exist. Its value is then null, as in
 *   the change that deleted it.
 * - `watch` waits for a change at or after the given revision. Any replica can respond, and `next` is the revision to
 *   resume from, on any replica. `compacted` is the oldest revision that the store still has: the watcher has missed
 *   the earlier ones.
 * - `compact` discards the changes before a revision. Keys keep their values.
 */

import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import { unknownOperation, type Command, type Machine, type Thing } from './machine.ts';

/** `value` is null for a key that was deleted. */
export type Change = readonly [revision: number, key: string, value: Json];

interface Entry {
  readonly value: Json;
  readonly modified: number;
}

const absent: Entry = { value: null, modified: 0 };

/** The maximum number of revisions that one watch response covers. */
const maxRevisions = 100;

const needsKey: readonly string[] = ['get', 'put', 'delete', 'replace'];
const operations: readonly string[] = [...needsKey, 'list', 'watch', 'compact'];

export class Config implements Machine {
  /** The revision of the last change; 0 before the first. */
  protected revision = 0;
  /** By revision, from `oldest` on. */
  protected changes = new Map<number, Change>();
  /** Changes before this revision have been compacted. */
  protected oldest = 1;
  #entries = new Map<string, Entry>();

  problem({ f, key, value = null }: Request): string | null {
    if (!operations.includes(f)) return unknownOperation(f, operations);
    if (needsKey.includes(f) && key === undefined) return `${f} needs a key`;
    if (f === 'put' && value === null) return 'put needs a value other than null';
    if ((f === 'watch' || f === 'compact') && !isRevision(value)) return `${f} needs a revision, an integer from 1`;
    if (f !== 'replace') return null;
    const [modified = null, to = null] = Array.isArray(value) ? (value as readonly Json[]) : [];
    return (modified === 0 || isRevision(modified)) && to !== null ? null : 'replace needs a value [modified, value]';
  }

  isQuery({ f }: Request): boolean {
    return f === 'get' || f === 'list' || f === 'watch';
  }

  /** A watcher may lag, as long as it misses nothing. */
  isLocal({ f }: Request): boolean {
    return f === 'watch';
  }

  apply({ f, key = '', value = null }: Command): Response | null {
    const { modified } = this.#entries.get(key) ?? absent;
    switch (f) {
      case 'get':
        return { type: 'ok', value: { ...(this.#entries.get(key) ?? absent), revision: this.revision } };
      case 'list':
        return { type: 'ok', value: { entries: this.#list(key), revision: this.revision } };
      case 'watch': {
        const response = this.watch(key, Number(value));
        return response === null ? null : { type: 'ok', value: response };
      }
      case 'put':
        return this.#change(key, value);
      case 'delete':
        return modified === 0 ? this.#unchanged() : this.#change(key, null);
      case 'replace': {
        const [expected, to = null] = value as readonly Json[];
        return modified === expected ? this.#change(key, to) : this.#unchanged();
      }
      default: {
        const isDone = Number(value) <= this.revision;
        if (isDone) this.compact(Number(value));
        return { type: 'ok', value: { isDone, revision: this.revision } };
      }
    }
  }

  /** Returns null if there is nothing new yet. */
  protected watch(prefix: string, from: number): Json {
    if (from < this.oldest) return { compacted: this.oldest };
    const next = Math.min(this.revision + 1, from + maxRevisions);
    const changes: Change[] = [];
    for (let revision = from; revision < next; revision++) {
      const change = this.changes.get(revision);
      if (change?.[1].startsWith(prefix) === true) changes.push(change);
    }
    // With no change in its range, a watcher gets only an occasional progress notification, so that it does not fall
    // behind.
    return changes.length > 0 || next === from + maxRevisions ? { changes, next } : null;
  }

  protected compact(to: number): void {
    for (; this.oldest < to; this.oldest++) this.changes.delete(this.oldest);
  }

  #list(prefix: string): Json {
    const listed = [...this.#entries].filter(([key]) => key.startsWith(prefix));
    return listed.map(([key, { value, modified }]): Json => [key, value, modified]);
  }

  #change(key: string, value: Json): Response {
    const modified = ++this.revision;
    this.changes.set(modified, [modified, key, value]);
    if (value === null) this.#entries.delete(key);
    else this.#entries.set(key, { value, modified });
    return { type: 'ok', value: { isDone: true, revision: modified } };
  }

  #unchanged(): Response {
    return { type: 'ok', value: { isDone: false, revision: this.revision } };
  }

  things(): ReadonlyMap<string, readonly Thing[]> {
    return new Map([['', [...this.changes.keys()].map((revision) => ({ name: `revision ${revision}` }))]]);
  }

  describe(): string {
    return `revision ${this.revision}, with the changes from ${this.oldest} on`;
  }

  save(): Json {
    return {
      revision: this.revision,
      oldest: this.oldest,
      entries: this.#list(''),
      changes: [...this.changes.values()],
    };
  }

  restore(saved: Json): void {
    const { revision, oldest, entries, changes } = saved as {
      readonly revision: number;
      readonly oldest: number;
      readonly entries: readonly (readonly [key: string, value: Json, modified: number])[];
      readonly changes: readonly Change[];
    };
    this.revision = revision;
    this.oldest = oldest;
    this.#entries = new Map(entries.map(([key, value, modified]) => [key, { value, modified }]));
    this.changes = new Map(changes.map((change) => [change[0], change]));
  }
}

const isRevision = (value: Json): boolean => Number.isSafeInteger(value) && Number(value) >= 1;
