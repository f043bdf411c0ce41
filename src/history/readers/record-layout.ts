/**
 * The names of a record's fields, in their order. The records of a history have only a few layouts, so which field has
 * which meaning is worked out once for each layout, and not for each record.
 */

import { cachedByName } from './name-cache.ts';

/** A name in lower case, without `_`, `-` and spaces. */
export const plainName = cachedByName((name) => name.toLowerCase().replaceAll(/[\s_-]/g, ''));

/** A plain name, or the alternatives for one field. A list is resolved only once if it is a constant. */
export type Names = string | readonly string[];

export interface PatternMatch {
  /** The index of the field. */
  readonly place: number;
  readonly groups: readonly (string | undefined)[];
}

export class Layout {
  readonly names: readonly string[];
  /** The index of each name as it is spelt. */
  readonly exactPlaces: ReadonlyMap<string, number>;
  readonly repeatsName: boolean;
  /** The index of the first field with each plain name. */
  readonly #places = new Map<string, readonly [number]>();
  readonly #lists = new WeakMap<readonly string[], readonly number[]>();
  readonly #patterns = new Map<RegExp, readonly PatternMatch[]>();

  constructor(names: readonly string[]) {
    this.names = names;
    this.exactPlaces = new Map(names.map((name, place) => [name, place]));
    this.repeatsName = this.exactPlaces.size < names.length;
    for (const [place, name] of names.entries()) {
      const plain = plainName(name);
      if (!this.#places.has(plain)) this.#places.set(plain, [place]);
    }
  }

  /** The indices of the fields with these names, in the order of `names`. */
  placesOf(names: Names): readonly number[] {
    if (typeof names === 'string') return this.#places.get(names) ?? nowhere;
    let places = this.#lists.get(names);
    if (places === undefined) {
      places = names.flatMap((name) => this.#places.get(name) ?? nowhere);
      this.#lists.set(names, places);
    }
    return places;
  }

  /** The fields whose plain names match `pattern`, which has to be a constant. */
  matchesOf(pattern: RegExp): readonly PatternMatch[] {
    let matches = this.#patterns.get(pattern);
    if (matches === undefined) {
      matches = [...this.#places].flatMap(([name, [place]]) => {
        const found = pattern.exec(name);
        return found === null ? [] : { place, groups: found.slice(1) };
      });
      this.#patterns.set(pattern, matches);
    }
    return matches;
  }
}

const nowhere: readonly number[] = [];

/** The layouts that were made last. Their number is limited, because the keys of a user's data may be countless. */
const recent: Layout[] = [];
const recentMax = 32;

export function layoutOf(names: readonly string[]): Layout {
  for (const layout of recent) if (areSame(layout.names, names)) return layout;
  const layout = new Layout(names);
  if (recent.unshift(layout) > recentMax) recent.pop();
  return layout;
}

function areSame(known: readonly string[], names: readonly string[]): boolean {
  if (known === names) return true;
  if (known.length !== names.length) return false;
  for (let i = 0; i < names.length; i++) if (known[i] !== names[i]) return false;
  return true;
}
