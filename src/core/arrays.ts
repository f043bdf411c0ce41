/** Helpers for searching and growing arrays. */

/**
 * Binary search: the first index in [low, high) for which the monotone predicate `isPast` holds; `high` if there is
 * none.
 */
export function firstWhere(low: number, high: number, isPast: (place: number) => boolean): number {
  let [from, to] = [low, high];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (isPast(middle)) to = middle;
    else from = middle + 1;
  }
  return from;
}

/** How many of `sorted` are less than `bound`. */
export const countBelow = (sorted: ArrayLike<number>, bound: number): number =>
  firstWhere(0, sorted.length, (place) => (sorted[place] as number) >= bound);

/** A copy with twice the capacity. */
export function doubled(old: Int32Array): Int32Array<ArrayBuffer> {
  const next = new Int32Array(2 * old.length);
  next.set(old);
  return next;
}

/** The index of `item` in `all`. Adds it if it is not there. */
export function placeOf<Item>(all: Item[], item: Item): number {
  const known = all.indexOf(item);
  return known < 0 ? all.push(item) - 1 : known;
}

/** The index in `all` of the item with this key, as recorded in `places`. An item with a new key is appended. */
export function placeIn<Key, Item>(places: Map<Key, number>, all: Item[], key: Key, item: Item): number {
  let place = places.get(key);
  if (place === undefined) places.set(key, (place = all.push(item) - 1));
  return place;
}

/** Appends `item` to the list of `key`, creating the list if needed. */
export function addTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const known = lists.get(key);
  if (known === undefined) lists.set(key, [item]);
  else known.push(item);
}

/** The first `most` items, and after them the first of each kind that these lack. */
export function firstWithEveryKind<T>(items: readonly T[], most: number, kindOf: (item: T) => unknown): readonly T[] {
  const kinds = new Set<unknown>();
  return items.filter((item, i) => {
    const kind = kindOf(item);
    const isNew = !kinds.has(kind);
    kinds.add(kind);
    return i < most || isNew;
  });
}
