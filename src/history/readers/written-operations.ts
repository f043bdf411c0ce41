/** Collects operations as they were written, while the readers translate them. See `../written.ts`. */

import { equal } from '../../core/json.ts';
import type { ColumnsBuilder } from '../columns-builder.ts';
import type { HistoryColumns, WrittenOperation } from '../columns.ts';
import type { Json } from '../operation.ts';
import { Account, type Unread } from './unread.ts';

/** Records of one name that have a `value` and no result. */
interface WithoutResult {
  readonly rows: number[];
  readonly values: Json[];
}

type Translation = { readonly [Name in 'f' | 'key' | 'input' | 'output']?: WrittenOperation[Name] | undefined };

export class WrittenOperations {
  /** The fields that are no part of an operation as it was written. */
  readonly account: Account;
  /** The first code of an operation that was taken for a write, although it has no value. */
  valuelessCode: Unread | undefined;

  readonly #builder: ColumnsBuilder;
  readonly #rows = new Map<number, WrittenOperation>();
  #next: WrittenOperation | null = null;
  #hasRecords = false;
  readonly #namesWithResults = new Set<string>();
  readonly #withoutResult = new Map<string, WithoutResult>();

  constructor(builder: ColumnsBuilder, ignored: readonly string[] | undefined) {
    this.#builder = builder;
    this.account = new Account(ignored);
  }

  /** Notes fields of the next invocation or completion. The first note of a field is the closest to the source. */
  note(fields: WrittenOperation): void {
    this.#next = this.#next === null ? fields : { ...fields, ...this.#next };
  }

  noteValue(value: Json, isInvocation: boolean): void {
    this.note(isInvocation ? { input: value } : { output: value });
  }

  /** Notes those fields of another tool's record that differ from its translation. */
  noteRecord({ f, key, input, output, isOk }: WrittenOperation, translated: Translation = {}): void {
    this.#hasRecords = true;
    const fields: { -readonly [Name in keyof WrittenOperation]: WrittenOperation[Name] } = {};
    if (differs(f, translated.f)) fields.f = f;
    if (differs(key, translated.key)) fields.key = key;
    if (differs(input, translated.input)) fields.input = input;
    if (differs(output, translated.output)) fields.output = output;
    if (isOk === true) fields.isOk = true;
    if (Object.keys(fields).length > 0) this.note(fields);
  }

  /** Assigns the notes to `row`, or drops them if it is -1. */
  assign(row: number): void {
    if (this.#next === null) return;
    const known = this.#rows.get(row);
    if (row >= 0) this.#rows.set(row, known === undefined ? this.#next : { ...this.#next, ...known });
    this.#next = null;
  }

  hasResult(f: string): void {
    this.#namesWithResults.add(f);
  }

  /**
   * The `value` of a record without a result is taken for its result. That is wrong if other records of that name have
   * one: this record then has an empty cell, or its call returned `undefined`.
   */
  lacksResult(f: string, row: number, value: Json): void {
    const known = this.#withoutResult.get(f) ?? { rows: [], values: [] };
    this.#withoutResult.set(f, known);
    known.rows.push(row);
    known.values.push(value);
  }

  /** Hands the operations to the builder, and returns the other field of the columns. With `hasWholeValues`, the readings differ at least in what is unread. */
  finish(hasWholeValues: boolean): Pick<HistoryColumns, 'unreadAsWritten'> {
    for (const f of this.#namesWithResults) {
      const { rows = [], values = [] } = this.#withoutResult.get(f) ?? {};
      for (const [i, row] of rows.entries())
        this.#rows.set(row, { ...this.#rows.get(row), input: values[i] ?? null, output: null });
    }
    if (this.#rows.size === 0 && !hasWholeValues) return {};
    this.#builder.keepWritten(this.#rows);
    return this.#hasRecords ? { unreadAsWritten: this.account.all(this.#builder.positions()) } : {};
  }
}

const differs = <Value extends Json>(value: Value | undefined, other: Value | undefined): value is Value =>
  value !== undefined && (other === undefined || !equal(value, other));
