/** One Redis database: its keys, their values and their expiry times. */

import { WrongKind } from './reply.ts';
import type { SortedSet } from './sorted-set.ts';
import type { Stream } from './stream.ts';

/** The value types, named as `TYPE` names them. */
export interface Kinds {
  readonly string: string;
  readonly hash: Map<string, string>;
  readonly list: string[];
  readonly set: Set<string>;
  readonly zset: SortedSet;
  readonly stream: Stream;
}
export type Kind = keyof Kinds;

export interface Entry<Of extends Kind = Kind> {
  readonly kind: Of;
  readonly value: Kinds[Of];
  /** The expiry time, in ms since 1970 on the server's clock. */
  readonly untilMs: number;
}

const sizeOf = ({ kind, value }: Entry): number => {
  if (kind === 'string' || kind === 'stream') return 1;
  return kind === 'list' ? (value as string[]).length : (value as Set<string>).size;
};

type OnKey = (key: string, database: Database) => void;
/** `isWatched`: the change aborts a transaction that watches the key. */
type OnChange = (key: string, database: Database, isWatched?: boolean) => void;

export class Database {
  readonly number: number;
  #entries = new Map<string, Entry>();
  readonly #nowMs: () => number;
  readonly #onChange: OnChange;
  readonly #onExpiry: OnKey;

  /** `onChange` is called when a command changes a key, and `onExpiry` when a key expires. */
  constructor(number: number, nowMs: () => number, onChange: OnChange, onExpiry: OnKey) {
    this.number = number;
    this.#nowMs = nowMs;
    this.#onChange = onChange;
    this.#onExpiry = onExpiry;
  }

  find(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || entry.untilMs > this.#nowMs()) return entry;
    this.#entries.delete(key);
    this.#onExpiry(key, this);
    return undefined;
  }
  /** Throws a `Failure` if the key holds another type. */
  get<Of extends Kind>(key: string, kind: Of): Kinds[Of] | undefined {
    const entry = this.find(key);
    if (entry === undefined) return undefined;
    if (entry.kind !== kind) throw new WrongKind();
    return entry.value as Kinds[Of];
  }
  /** Returns the value, and creates it if it is missing. The caller must call `changed` after modifying it. */
  getOr<Of extends Kind>(key: string, kind: Of, make: () => Kinds[Of]): Kinds[Of] {
    const known = this.get(key, kind);
    if (known !== undefined) return known;
    const value = make();
    this.#entries.set(key, { kind, value, untilMs: Infinity });
    return value;
  }
  /** The key expires at `untilMs`; by default, never. */
  set<Of extends Kind>(key: string, kind: Of, value: Kinds[Of], untilMs = Infinity): void {
    this.#entries.set(key, { kind, value, untilMs });
    this.#onChange(key, this);
  }
  /** Reports a change to a key, and deletes the key if its collection is now empty. */
  changed(key: string): void {
    const entry = this.#entries.get(key);
    if (entry !== undefined && sizeOf(entry) === 0) this.#entries.delete(key);
    this.#onChange(key, this);
  }
  /** Reports a change to the consumer groups of a stream. As in Redis, `WATCH` does not notice it. */
  groupsChanged(key: string): void {
    this.#onChange(key, this, false);
  }
  delete(key: string): boolean {
    if (this.find(key) === undefined) return false;
    this.#entries.delete(key);
    this.#onChange(key, this);
    return true;
  }
  keys(): readonly string[] {
    return [...this.#entries.keys()].filter((key) => this.find(key) !== undefined);
  }
  clear(): void {
    const keys = this.keys();
    this.#entries.clear();
    for (const key of keys) this.#onChange(key, this);
  }
  swap(other: Database): void {
    const keys = new Set([...this.keys(), ...other.keys()]);
    const entries = this.#entries;
    this.#entries = other.#entries;
    other.#entries = entries;
    for (const key of keys) {
      this.#onChange(key, this);
      this.#onChange(key, other);
    }
  }
}
