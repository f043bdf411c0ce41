/** Changed copies of short lists, for code that runs for each operation. A spread or `filter` allocates room to grow. */

export const appended = <Item>(list: readonly Item[], item: Item): readonly Item[] =>
  list.toSpliced(list.length, 0, item);

/** Without the first occurrence of `item`. */
export function without<Item>(list: readonly Item[], item: Item): readonly Item[] {
  const at = list.indexOf(item);
  return at < 0 ? list : list.toSpliced(at, 1);
}

/** Puts `item` first, and drops the one at `replaced`. If that is -1, it drops the last of a list that has `lengthMax`. */
export function withFirst<Item>(
  list: readonly Item[],
  item: Item,
  replaced: number,
  lengthMax: number,
): readonly Item[] {
  const copy = list.slice();
  for (let i = replaced < 0 ? Math.min(list.length, lengthMax - 1) : replaced; i > 0; i--)
    copy[i] = list[i - 1] as Item;
  copy[0] = item;
  return copy;
}
