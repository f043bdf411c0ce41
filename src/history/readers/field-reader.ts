/**
 * Tracks which fields of a record have been consumed. Readers take the fields that they recognise, by any of their
 * names. The history builder reports the rest as unrecognised (`unread.ts`).
 */

import { equal, isFields } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import { Fields, type Field } from './fields.ts';
import type { Layout, Names } from './record-layout.ts';

export { plainName } from './record-layout.ts';

/** An unrecognised field. */
export type Left = readonly [name: string, value: Json];

export interface Matched {
  /** The original spelling. */
  readonly name: string;
  readonly field: Field;
  readonly groups: readonly (string | undefined)[];
}

type Ignores = (name: string) => boolean;

export class FieldReader {
  readonly #layout: Layout;
  /** These two are in the order of the layout. */
  readonly #fields: readonly Field[];
  #isTaken: boolean[];
  readonly #parts: FieldReader[] = [];
  readonly #ignores: Ignores | undefined;
  /** The path of a nested object, for messages: `Input.`. */
  readonly #within: string;

  /** Fields for which `ignores` returns true are treated as absent. */
  constructor(fields: Fields, ignores?: Ignores, within = '') {
    const kept = ignores === undefined ? fields : Fields.from(fields.entries().filter(([name]) => !ignores(name)));
    this.#layout = kept.layout;
    this.#fields = kept.list;
    this.#isTaken = kept.list.map(() => false);
    this.#ignores = ignores;
    this.#within = within;
  }

  /** Returns a function that undoes all consumption from now on, so that the record can be read in another way. */
  checkpoint(): () => void {
    const isTaken = this.#isTaken.slice();
    const { length } = this.#parts;
    return () => {
      this.#isTaken = isTaken.slice();
      this.#parts.length = length;
    };
  }

  /** Whether one of these fields is present, even if null. */
  has(names: Names): boolean {
    return this.#layout.placesOf(names).length > 0;
  }

  /** Whether one of these fields is still unconsumed. */
  hasLeft(names: Names): boolean {
    return this.#layout.placesOf(names).some((place) => this.#isTaken[place] === false);
  }

  /** Consumes the first of these fields that is not null, or else the first that is present. */
  take(names: Names): Field | undefined {
    const places = this.#layout.placesOf(names);
    if (places.length === 0) return undefined;
    let found = places[0] as number;
    for (const place of places) {
      if (this.#isTaken[place] === true || this.#valueAt(place) === null) continue;
      found = place;
      break;
    }
    this.#isTaken[found] = true;
    return this.#fields[found];
  }

  /** The first non-null value among these fields, without consuming it. */
  peek(names: Names): Json {
    for (const place of this.#layout.placesOf(names)) {
      const value = this.#valueAt(place);
      if (value !== null) return value;
    }
    return null;
  }

  /** Like `take`, but returns only the value. */
  value(names: Names): Json | undefined {
    return this.take(names)?.value;
  }

  /** Consumes the first of these fields that `read` recognises, and returns the result. The others stay unconsumed. */
  known<Value>(read: (value: Json) => Value | undefined, names: Names): Value | undefined {
    for (const place of this.#layout.placesOf(names)) {
      const value = this.#isTaken[place] === true ? undefined : read(this.#valueAt(place));
      if (value === undefined) continue;
      this.#isTaken[place] = true;
      return value;
    }
    return undefined;
  }

  /** How the record spells the first of these names that is there. */
  spelling(names: Names): string | undefined {
    const places = this.#layout.placesOf(names);
    return places.length === 0 ? undefined : this.#nameAt(places[0] as number);
  }

  /** Consumes the first field whose name matches `pattern`, and returns it with the capture groups. */
  match(pattern: RegExp): Matched | undefined {
    for (const { place, groups } of this.#layout.matchesOf(pattern)) {
      if (this.#isTaken[place] === true) continue;
      this.#isTaken[place] = true;
      return { name: this.#nameAt(place), field: this.#fields[place] as Field, groups };
    }
    return undefined;
  }

  /** The fields of an object that the record holds under one of these names; null where there is none. */
  part(names: Names): FieldReader | null {
    for (const place of this.#layout.placesOf(names)) {
      const { value, at } = this.#fields[place] as Field;
      if (this.#isTaken[place] === true || !isFields(value)) continue;
      this.#isTaken[place] = true;
      const part = new FieldReader(Fields.ofObject(value, at), this.#ignores, `${this.#nameAt(place)}.`);
      this.#parts.push(part);
      return part;
    }
    return null;
  }

  /**
   * Consumes those of these fields that are empty or equal to `value`. Programs write all fields of a request,
   * including unused ones.
   */
  unused(value: Json, names: Names): void {
    for (const place of this.#layout.placesOf(names))
      this.#isTaken[place] ||= isEmpty(this.#valueAt(place)) || equal(this.#valueAt(place), value);
  }

  /** Whether it has fields, and none of them was consumed. */
  isUntouched(): boolean {
    return this.#fields.length > 0 && !this.#isTaken.includes(true);
  }

  /** The unconsumed fields that are not null. */
  left(): readonly Left[] {
    const left: Left[] = [];
    for (let place = 0; place < this.#fields.length; place++) {
      if (this.#isTaken[place] === true || this.#valueAt(place) === null) continue;
      left.push([this.#nameAt(place), this.#valueAt(place)]);
    }
    for (const part of this.#parts) for (const field of part.left()) left.push(field);
    return left;
  }

  #valueAt(place: number): Json {
    return (this.#fields[place] as Field).value;
  }

  /** The original spelling, with its path: `Input.Expect`. */
  #nameAt(place: number): string {
    return this.#within + (this.#layout.names[place] as string);
  }
}

/** Whether a value is the zero value of a field that was never set. */
export const isEmpty = (value: Json): boolean =>
  value === null ||
  value === '' ||
  value === 0 ||
  value === false ||
  (typeof value === 'object' && Object.keys(value).length === 0);
