/** Interprets missing and empty values, which takes the entire history. */

import { ABSENT, outcomes, type HistoryColumns } from '../columns.ts';
import type { Json } from '../operation.ts';
import type { Unread } from './unread.ts';

const writeNames = ['write', 'put', 'set', 'append', 'enqueue', 'enq', 'push', 'offer'];
const readNames = ['read', 'get'];

export class MissingValues {
  #firstWithout: number | undefined;
  #firstEmpty: number | undefined;
  #firstLoneCas: Unread | undefined;
  /** Whether a record or a header has separate fields for the two values of a cas. */
  spreadsCas = false;

  /** A cas has only this value, which was taken for the new one. */
  lacksFrom(value: Json, place: () => string): void {
    const expected = '[from, to], { from, to }, or the fields from and to';
    this.#firstLoneCas ??= { name: 'cas', value, place: place(), times: 1, expected };
  }

  /** A missing expected value is null only in a history that has a field for it. */
  unread(): readonly Unread[] {
    return this.spreadsCas || this.#firstLoneCas === undefined ? [] : [this.#firstLoneCas];
  }

  /** An operation called `f` has no field for its value. */
  lacksValue(f: string, line: number): void {
    if (writeNames.includes(f)) this.#firstWithout ??= line;
  }

  /** A read returned `""`, as a Go map does for a missing key. */
  answersEmpty(line: number): void {
    this.#firstEmpty ??= line;
  }

  /**
   * If no write has a value, the line of the first write. The values were lost, so any verdict would be meaningless.
   */
  withoutValues({ names, f, input }: HistoryColumns): number | undefined {
    if (this.#firstWithout === undefined) return undefined;
    const isWrite = names.map((name) => writeNames.includes(name));
    return f.some((name, row) => isWrite[name] === true && input[row] !== ABSENT) ? undefined : this.#firstWithout;
  }

  /**
   * If some reads return `""` and none returns null, the line of the first. This store then uses `""` for a missing
   * key.
   */
  emptyAtFirst({ names, f, output, outcome }: HistoryColumns): number | undefined {
    if (this.#firstEmpty === undefined) return undefined;
    const isRead = names.map((name) => readNames.includes(name));
    const findsNull = (name: number, row: number): boolean =>
      isRead[name] === true && outcome[row] === outcomes.ok && output[row] === ABSENT;
    return f.some(findsNull) ? undefined : this.#firstEmpty;
  }
}
