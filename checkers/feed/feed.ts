/** What a history says about a change feed, whichever operations it was recorded with. */

import { formatValue, type Json } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';

/** Compared from the left. Positions need not be consecutive. */
export type Position = readonly number[];

/** Before and after every position. */
export const beginning: Position = [];
export const unbounded: Position = [Infinity];

export function compare(a: Position, b: Position): number {
  for (let i = 0; i < a.length && i < b.length; i++)
    if (a[i] !== b[i]) return (a[i] as number) < (b[i] as number) ? -1 : 1;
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

/** A request to change some keys at one position. */
export interface Update {
  readonly by: Pair;
  readonly requested: ReadonlyMap<string, Json>;
  readonly isRefused: boolean;
  /** Null if no response lists its changes. The deletion of a missing key need not be one. */
  readonly reported: readonly Change[] | null;
}

/** What a successful operation shows of the log. */
export interface Response {
  readonly by: Pair;
  readonly changes: readonly Change[];
  /** The log had reached this position. */
  readonly upTo?: Position | undefined;
  /** `upTo` may be older than a position that was seen before the operation began. */
  readonly mayLag?: boolean;
}

/** The state of one key. */
export interface Read {
  readonly by: Pair;
  readonly key: string;
  /** The position of the state. Absent: any that was current during the operation. */
  readonly at?: Position | undefined;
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
  /** No message: the watcher has waited long enough for the stream to get here. */
  readonly mustReach?: Position | undefined;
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
  readonly responses: readonly Response[];
  readonly reads: readonly Read[];
  readonly streams: readonly Stream[];
}

/** `FeedOptions` of systems/feed.ts explains them. */
export const defaultGuarantees = {
  singleKey: false,
  coalesces: false,
  atLeastOnce: false,
  staleReads: false,
  trimsSilently: false,
};
export type Guarantees = Readonly<typeof defaultGuarantees>;

export const describePosition = ({ unit }: Feed, position: Position): string => `${unit} ${formatPosition(position)}`;

export const describeChange = (feed: Feed, { position, key, value }: Change): string =>
  `${describePosition(feed, position)} ${value === null ? `deleted ${key}` : `set ${key} to ${formatValue(value)}`}`;
