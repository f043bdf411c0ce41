/**
 * Who has held a lock at the same time. A holder asks its library whether it holds the lock, sends a claim, and waits for the answer before
 * it asks again. A claim may come late, so by itself it proves nothing: only the next one shows that the lock was still held when it came.
 */
export class Claims {
  /** By holder, the places of its claims among all. */
  readonly #places = new Map<string, number[]>();
  #count = 0;

  /** Returns with whom the holder has shared the lock longest, and for how many of its own claims; null if with nobody. */
  add(holder: string): { readonly other: string; readonly claims: number } | null {
    const own = this.#places.get(holder) ?? [];
    this.#places.set(holder, own);
    let most = null;
    for (const [other, theirs] of this.#places) {
      const [from = 0, until = -1] = [theirs[0], theirs.at(-2)];
      if (other === holder || until < (own[0] ?? Infinity)) continue;
      const claims = own.filter((place) => place > from && place < until).length;
      if (claims > (most?.claims ?? 0)) most = { other, claims };
    }
    own.push(this.#count++);
    return most;
  }
}
