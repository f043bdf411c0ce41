/** What the definition of a server gives for the workload `feed` (docs/guides/feeds.md). */

/** A revision, offset or id: a whole number, or a tuple of them that is compared from the left. */
export type FeedPosition = number | readonly number[];

/** A number rounds from 2⁵³ on, so larger positions are strings of their digits. */
export type WideFeedPosition = number | string | readonly (number | string)[];

/** One change of a key in a feed. A null value deletes the key. */
export type FeedChange<Position = FeedPosition> = readonly [position: Position, key: string, value: number | null];

/** The changes that a `FeedClient` has to make in one atomic update. */
export interface FeedUpdate {
  readonly changes: readonly (readonly [key: string, value: number | null])[];
  /** Pad each value to this size, so that slow watchers fill their buffers. */
  readonly bytes: number;
}

type FeedRead<Position> = {
  readonly value: number | null;
  /** The position of the key's last change. */
  readonly position?: Position;
  /** The position of the whole store. */
  readonly upTo?: Position;
};

/** Which changes a new watch has to deliver. */
export interface FeedWatch<Position = FeedPosition> {
  /** Null: from the beginning. */
  readonly after: Position | null;
  /** A key is a letter and a digit. The prefix is empty, a letter or a whole key. */
  readonly prefix: string;
  /** Whether to ask for periodic markers, if the server has them. */
  readonly markers: boolean;
  /** Aborted when the client is closed. */
  readonly signal: AbortSignal;
}

/** One message of a watch's stream. */
export type FeedMessage<Position = FeedPosition> =
  /** Whole updates. */
  | { readonly changes: readonly FeedChange<Position>[] }
  /** A marker: everything up to here has been delivered. */
  | { readonly upTo: Position }
  /** Ends the stream. It is the oldest `after` that is still possible. */
  | { readonly compacted: Position };

/**
 * A server's client for the workload `feed`, which changes keys and watches the changes.
 * @see docs/guides/feeds.md
 */
export interface FeedClient<Position extends WideFeedPosition = FeedPosition> {
  /** Makes the changes atomically. Returns those that the feed will have, or null if the server gives no position. */
  change(update: FeedUpdate): Promise<readonly FeedChange<Position>[] | null>;
  /** Returns the value; null if the key does not exist. */
  read(key: string): Promise<number | null | FeedRead<Position>>;
  /**
   * It may end or throw at any time, but has to work again after the faults. At a node that is not meant to serve
   * watches, throw `Refused`. One client may have many watches at once.
   */
  watch(options: FeedWatch<Position>): AsyncIterable<FeedMessage<Position>>;
  /** Discards the history before the position. */
  compact?(before: Position): Promise<unknown>;
  /** Asks for a marker in each of this client's streams. */
  requestMarker?(): unknown;
  close?(): unknown;
}

/** What a server's change feed can do, and where it guarantees less than the default. The flags are false by default. */
export interface FeedOptions {
  /** An update can change only one key. */
  readonly singleKey?: boolean;
  /** A stream may leave out a change once its key has a later one. */
  readonly coalesces?: boolean;
  /** A stream may repeat changes, also those before its start. */
  readonly atLeastOnce?: boolean;
  /** A read may return an older state. */
  readonly staleReads?: boolean;
  /** A stream may leave out what `compact` has discarded, without a message. */
  readonly trimsSilently?: boolean;
  /** The server may discard its history without a call of `compact`, and then ends streams with `compacted`. */
  readonly autoCompacts?: boolean;
  /** A watch may start after a position that does not exist yet. */
  readonly futureStarts?: boolean;
  /** The most watches that one client starts at once; 200 by default. Lower it if a watch is costly. */
  readonly crowdSize?: number;
}
