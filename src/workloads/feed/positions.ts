/** The positions that the clients of a run have seen. Plans name starts and compactions relative to these, so they can be shrunk. */

import { isAfter, type Write } from '../../../checkers/feed/feed.ts';
import { parsePosition } from '../../../checkers/feed/operations.ts';
import type { FeedChange, WideFeedPosition } from '../../definitions/feed.ts';
import { canonical, fieldsOf, listOf, type Json } from '../../core/json.ts';

/** Null is the beginning of the log. */
export type Cursor = WideFeedPosition | null;

export const isBeyond = (a: Cursor, b: Cursor): boolean => isAfter(parsePosition(a), parsePosition(b));
export const furthest = (a: Cursor, b: Cursor): Cursor => (isBeyond(b, a) ? b : a);

/** Whether a position in a client's message or result is a number so large that it may have lost digits. */
export function hasRoundedPosition(result: Json): boolean {
  const { changes, position, upTo, compacted } = fieldsOf(result);
  const parts = [position, upTo, compacted, ...listOf(changes).map((change) => listOf(change)[0])].flat();
  return parts.some((part) => typeof part === 'number' && !Number.isSafeInteger(part));
}

export const positionAdvice = 'a position is a whole number below 2^53, a string of digits, or a list of those';

const plus = (part: number | string, offset: number): number | string =>
  typeof part === 'number' ? part + offset : String(BigInt(part) + BigInt(offset));

export class KnownPositions {
  /** The oldest start that compactions are known to have left. */
  oldest: Cursor = null;
  readonly #ascending: WideFeedPosition[] = [];
  readonly #byKey = new Map<string, Cursor>();
  readonly #located = new Set<string>();
  /** The changes that were acknowledged without a position, in that order. */
  readonly #unreported: Write[] = [];

  add(changes: readonly FeedChange<WideFeedPosition>[]): void {
    for (const [position, key, value] of changes) {
      this.#located.add(canonical([key, value]));
      if (isBeyond(position, this.fromNewest(0))) this.#ascending.push(position);
      this.#byKey.set(key, furthest(position, this.#byKey.get(key) ?? null));
    }
  }

  addUnreported(changes: readonly Write[]): void {
    this.#unreported.push(...changes);
  }

  /** The last write that was acknowledged without a position, unless a stream has delivered it. */
  undeliveredUnder(prefix: string): Write | null {
    const write = this.#unreported.findLast(([key, value]) => key.startsWith(prefix) && value !== null);
    return write === undefined || this.#located.has(canonical(write)) ? null : write;
  }

  /** A negative offset counts known positions. A positive one is added to the newest, or to its first part. */
  fromNewest(offset: number): Cursor {
    const known = this.#ascending.at(Math.min(offset, 0) - 1) ?? null;
    if (offset <= 0 || known === null) return known;
    return typeof known === 'object' ? known.with(0, plus(known[0] ?? 0, offset)) : plus(known, offset);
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
