/** What a history says about a change feed, whichever operations it was recorded with. */

import { formatValue, type Json } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';
import type { Finding } from '../finding.ts';

/** Compared from the left. Positions need not be consecutive. A part is a bigint exactly if it is 2⁵³ or more. */
export type Position = readonly (number | bigint)[];

/** Before and after every position. */
export const beginning: Position = [];
export const unbounded: Position = [Infinity];

export function compare(a: Position, b: Position): number {
  for (let i = 0; i < a.length && i < b.length; i++) if (a[i] !== b[i]) return (a[i] ?? 0) < (b[i] ?? 0) ? -1 : 1;
  return a.length - b.length;
}

export const isAfter = (a: Position, b: Position): boolean => compare(a, b) > 0;
export const later = (a: Position, b: Position): Position => (isAfter(b, a) ? b : a);
export const formatPosition = (position: Position): string => position.join('-');

/** A null value deletes the key. No key gets the same value twice. */
export interface Change {
  readonly position: Position;
  readonly key: string;
  readonly value: Json;
}

export const changeId = ({ position, key }: Change): string => `${formatPosition(position)} ${key}`;

/** For a key of a Map. Most positions are one number, which is much faster there than its text. */
export const positionId = (position: Position): number | string =>
  position.length === 1 && typeof position[0] === 'number' ? position[0] : formatPosition(position);

/** A map from a key of the store and an id, which saves building a string of both. */
export class KeyedMap<Value> {
  readonly #byKey = new Map<string, Map<number | string, Value>>();

  get(key: string, id: number | string): Value | undefined {
    return this.#byKey.get(key)?.get(id);
  }

  set(key: string, id: number | string, value: Value): void {
    const byId = this.#byKey.get(key);
    if (byId === undefined) this.#byKey.set(key, new Map([[id, value]]));
    else byId.set(id, value);
  }
}

/** A request to change some keys at one position. */
export interface Update {
  readonly by: Pair;
  readonly requested: ReadonlyMap<string, Json>;
  readonly isRefused: boolean;
  /** Null if no response lists its changes. The deletion of a missing key need not be one. */
  readonly reported: readonly Change[] | null;
}

export type Write = readonly [key: string, value: Json];

/** What the update has changed, if it has happened. */
export const changesOf = ({ requested, reported, isRefused }: Update): readonly Write[] =>
  isRefused ? [] : (reported?.map(({ key, value }) => [key, value]) ?? [...requested]);

/** What a successful operation shows of the log. */
export interface Response {
  readonly by: Pair;
  readonly changes: readonly Change[];
  /** The log had reached this position. */
  readonly upTo?: Position | undefined;
  /** `upTo` may be older than a position that was seen before the operation began. */
  readonly mayLag?: boolean;
}

export const highestOf = ({ changes, upTo = beginning }: Response): Position =>
  changes.reduce((most, { position }) => later(most, position), upTo);

/** The state of one key. */
export interface Read {
  readonly by: Pair;
  readonly key: string;
  /** The position of the state. Absent: any that was current during the operation. */
  readonly at?: Position | undefined;
  /** The state may be older than the operation. */
  readonly mayLag?: boolean;
  /** The key's last change; null if the key did not exist. */
  readonly found: Pick<Change, 'position'> | Pick<Change, 'value'> | null;
}

export interface Message {
  /** The operation that took it from the stream. */
  readonly by: Pair;
  readonly changes: readonly Change[];
  /** The stream has delivered everything up to here. Without changes, the message is a marker. */
  readonly upTo?: Position | undefined;
  /** The stream ends, since no watch can start before this position any more. */
  readonly compacted?: Position | undefined;
  /** No message: the watcher has waited long enough. */
  readonly deadline?: Deadline;
}

export interface Deadline {
  /** The stream had time to get here. */
  readonly mustReach: Position;
  /** It had time to deliver these writes, whose responses have no positions. */
  readonly mustReceive: readonly Write[];
  /** Why it ended, as did the watcher's earlier attempts. Empty if it stayed open. */
  readonly ended: string;
}

/** One watch: the changes after a position, of the keys with a prefix. */
export interface Stream {
  readonly name: string;
  /** Begins a sentence: `process 1 watched from revision 2`. */
  readonly description: string;
  readonly after: Position;
  readonly prefix: string;
  readonly messages: readonly Message[];
}

/** The values under all prefixes of the key. */
export function* underPrefixes<Value>(byPrefix: ReadonlyMap<string, Value>, key: string): Iterable<Value> {
  for (let length = 0; length <= key.length; length++) {
    const value = byPrefix.get(key.slice(0, length));
    if (value !== undefined) yield value;
  }
}

/** The fields of a finding that say what the report should mark. */
export const locationOf = ({ name }: Stream, position: Position): Partial<Finding> => ({
  feedStream: name,
  ...(position.every((part) => typeof part === 'number')
    ? { feedPosition: position }
    : { feedPositionDigits: position.map(String) }),
});

/** A request to discard the changes before a position, which may have succeeded. */
export interface Compaction {
  readonly by: Pair;
  readonly before: Position;
}

/** Updates and compactions are in the order of their invocations. */
export interface Feed {
  /** What findings call a position. */
  readonly unit: 'position' | 'revision';
  readonly updates: readonly Update[];
  readonly compactions: readonly Compaction[];
  /** From this index of the history on, the nemesis may have discarded changes too. */
  readonly nemesisCompactsFrom?: number;
  readonly responses: readonly Response[];
  readonly reads: readonly Read[];
  readonly streams: readonly Stream[];
}

/** `FeedOptions` of src/definitions/feed.ts explains them. */
export const defaultGuarantees = {
  singleKey: false,
  coalesces: false,
  atLeastOnce: false,
  staleReads: false,
  trimsSilently: false,
  autoCompacts: false,
};
export type Guarantees = Readonly<typeof defaultGuarantees>;

export const describePosition = ({ unit }: Feed, position: Position): string => `${unit} ${formatPosition(position)}`;

export const describeChange = (feed: Feed, { position, key, value }: Change): string =>
  `${describePosition(feed, position)} ${value === null ? `deleted ${key}` : `set ${key} to ${formatValue(value)}`}`;
