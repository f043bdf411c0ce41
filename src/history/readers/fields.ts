/** The fields of one record: a JSON object, a row of a table, or what a user's function has returned. */

import type { Json } from '../operation.ts';
import { layoutOf, type Layout } from './record-layout.ts';

/** A top-level field of an object, and the offset of its value. */
export interface Field {
  readonly value: Json;
  readonly at: number;
  /** The text of a number with a long fraction, which `value` may have rounded. */
  readonly digits?: string;
}

/** Like a map from names to fields, but much cheaper to make: records share their layout. */
export class Fields {
  readonly layout: Layout;
  /** In the order of the layout. */
  readonly list: readonly Field[];

  /** Of two fields with the same name, the last one wins. */
  constructor(names: readonly string[], list: readonly Field[]) {
    const layout = layoutOf(names);
    const distinct = layout.repeatsName ? new Map(list.map((field, place) => [names[place] as string, field])) : null;
    this.layout = distinct === null ? layout : layoutOf([...distinct.keys()]);
    this.list = distinct === null ? list : [...distinct.values()];
  }

  static from(entries: Iterable<readonly [string, Field]>): Fields {
    const all = [...entries];
    return new Fields(
      all.map(([name]) => name),
      all.map(([, field]) => field),
    );
  }

  /** The fields of an object that begins at the offset `at`. */
  static ofObject(object: Readonly<Record<string, Json>>, at: number): Fields {
    const names = Object.keys(object);
    const list: Field[] = [];
    for (const name of names) list.push({ value: object[name] as Json, at });
    return new Fields(names, list);
  }

  get names(): readonly string[] {
    return this.layout.names;
  }

  /** These two take the name exactly as it is spelt. */
  has(name: string): boolean {
    return this.layout.exactPlaces.has(name);
  }

  get(name: string): Field | undefined {
    const place = this.layout.exactPlaces.get(name);
    return place === undefined ? undefined : this.list[place];
  }

  entries(): readonly (readonly [string, Field])[] {
    return this.list.map((field, place) => [this.names[place] as string, field]);
  }

  /** A copy in which these fields are replaced or added. */
  with(...changes: readonly (readonly [string, Field])[]): Fields {
    return Fields.from([...this.entries(), ...changes]);
  }

  toObject(): Readonly<Record<string, Json>> {
    return Object.fromEntries(this.entries().map(([name, { value }]) => [name, value]));
  }
}
