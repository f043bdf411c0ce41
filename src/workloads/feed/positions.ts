/** The positions that the clients of a run have seen. Plans name starts and compactions relative to these, so they can be shrunk. */

import { isAfter } from '../../../checkers/feed/feed.ts';
import { parsePosition } from '../../../checkers/feed/operations.ts';
import type { FeedChange, FeedPosition } from '../../../systems/feed.ts';

/** Null is the beginning of the log. */
export type Cursor = FeedPosition | null;

export const isBeyond = (a: Cursor, b: Cursor): boolean => isAfter(parsePosition(a), parsePosition(b));
export const furthest = (a: Cursor, b: Cursor): Cursor => (isBeyond(b, a) ? b : a);

export class KnownPositions {
  /** The oldest start that compactions are known to have left. */
  oldest: Cursor = null;
  readonly #ascending: FeedPosition[] = [];
  readonly #byKey = new Map<string, Cursor>();

  add(changes: readonly FeedChange[]): void {
    for (const [position, key] of changes) {
      if (isBeyond(position, this.fromNewest(0))) this.#ascending.push(position);
      this.#byKey.set(key, furthest(position, this.#byKey.get(key) ?? null));
    }
  }

  /** A negative offset counts known positions. A positive one is added to the newest, or to its first part. */
  fromNewest(offset: number): Cursor {
    const known = this.#ascending.at(Math.min(offset, 0) - 1) ?? null;
    if (offset <= 0 || known === null) return known;
    return typeof known === 'number' ? known + offset : known.with(0, (known[0] ?? 0) + offset);
  }

  before(position: Cursor): Cursor {
    return this.#ascending.findLast((known) => isBeyond(position, known)) ?? null;
  }

  newestUnder(prefix: string): Cursor {
    return [...this.#byKey].reduce<Cursor>(
      (most, [key, at]) => (key.startsWith(prefix) ? furthest(most, at) : most),
      null,
    );
  }

  onCompacted(oldest: Cursor): void {
    this.oldest = furthest(this.oldest, oldest);
  }
}
