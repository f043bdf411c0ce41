/**
 * Adds the invocations that a history lacks, in any format. It may have only completions, which Elle accepts: each call
 * is then taken to begin when its client's previous one ended. Or it is an excerpt, which begins in the middle of a run:
 * the calls that were open then are taken to begin before everything else. A call can't have begun earlier than that, so
 * these guesses cause no violation, but they may hide one.
 */

import { ABSENT, outcomes } from '../columns.ts';
import { areOnLists, listTransaction } from '../list-columns.ts';
import { unpackedBy } from '../packed-transactions.ts';
import { FAIL, INFO, INVOKE, types } from './event-types.ts';
import type { Excerpt, HistoryBuilder } from './history-builder.ts';
import { missingWriters, type ListedTransaction, type Micro } from './missing-writers.ts';
import { valuedNames } from './operation-line.ts';
import { isReadsAndWrites, TAKEN } from './operation-names.ts';
import type { SequenceProblem } from './problem.ts';

export interface LoneEndOptions {
  /** Whether the history may be an excerpt. Its checker then has to know which violations it can trust. */
  readonly takesExcerpts: boolean;
  /** Whether the state before the first line is known, so that no writes are missing. */
  readonly hasInit: boolean;
  /** Whether one recorder wrote the lines as the calls ended, so that they give the order without any times. */
  readonly isLog: boolean;
}

/** A completion without an invocation. */
interface LoneEnd {
  readonly process: number;
  /** The row that it got, or -1 if its operation is ignored. */
  readonly row: number;
  readonly time: number;
}

type Event = Parameters<HistoryBuilder['client']>;

export function withLoneEnds(inner: HistoryBuilder, options: LoneEndOptions): HistoryBuilder {
  const ends = new LoneEnds(inner, options);
  return {
    ...inner,
    client(process, type, f, key, value, time, index, error, node) {
      if (type !== INVOKE && inner.openName(process) === undefined)
        return ends.add([process, type, f, key, value, time, index, error, node]);
      const problem = type === INVOKE ? ends.beforeInvocation() : null;
      return problem ?? inner.client(process, type, f, key, value, time, index, error, node);
    },
    columns() {
      ends.finish();
      return inner.columns();
    },
    excerpt: () => ends.excerpt,
    notes: (source) => [...ends.notes(source), ...inner.notes(source)],
  };
}

class LoneEnds {
  excerpt: Excerpt | undefined;

  readonly #inner: HistoryBuilder;
  readonly #options: LoneEndOptions;
  readonly #ends: LoneEnd[] = [];
  #first = { line: 0, index: -1 };
  #hasInvocations = false;
  /** The processes of the rows before `#seenRows`. */
  readonly #seen = new Set<number>();
  #seenRows = 0;
  /** The line of the first completion that follows another one of its client, or 0. */
  #repeatedLine = 0;

  constructor(inner: HistoryBuilder, options: LoneEndOptions) {
    this.#inner = inner;
    this.#options = options;
  }

  /** Returns a problem if the lines so far can't be the beginning of an excerpt. */
  beforeInvocation(): SequenceProblem | null {
    if (this.#hasInvocations) return null;
    const line = this.#options.takesExcerpts ? this.#repeatedLine : this.#first.line;
    this.#hasInvocations = line === 0;
    if (line === 0) return null;
    const expected = `only completions, as the one ${this.#inner.order.lines.onLine(line)} has no invocation`;
    return { field: 'type', expected, found: 'an invocation' };
  }

  add(event: Event): SequenceProblem | null {
    const [process, type, f, key, value, time, index, error, node] = event;
    const inner = this.#inner;
    const { builder, order } = inner;
    const isRepeated = this.#hasRow(process);
    // The builder says what is wrong.
    if (this.#hasInvocations && (isRepeated || !this.#options.takesExcerpts)) return inner.client(...event);
    const name = builder.names[f] ?? '';
    if (this.#lacksArgument(name, type, value)) {
      const expected = `an invocation, or a completion that repeats the argument of "${name}"`;
      return { field: 'type', expected, found: `"${types[type] ?? ''}" without it` };
    }
    if (this.#ends.length === 0) this.#first = { line: order.currentLine(), index };
    if (isRepeated) this.#repeatedLine ||= order.currentLine();
    order.allowGaps();
    const row = builder.rows();
    // The list builder takes a transaction only once, and does so with the invocation.
    const argument = name === 'read' || name === 'get' ? (value === TAKEN ? TAKEN : ABSENT) : value;
    const problem =
      inner.client(process, INVOKE, f, key, argument, time, -1, undefined, node) ??
      inner.client(process, type, f, key, value === TAKEN ? ABSENT : value, time, index, error, node);
    this.#ends.push({ process, row: builder.rows() > row ? row : -1, time });
    return problem;
  }

  /** Moves the added invocations to where the calls may have begun. */
  finish(): void {
    if (this.#ends.length === 0) return;
    const { builder, order } = this.#inner;
    if (!this.#hasInvocations) this.#beginAfterPrevious();
    else for (const { row } of this.#ends) if (row >= 0) order.beginsBeforeAll(builder.invokedOf(row));
    // Before the first completion of a run, each client has had time for only one invocation.
    const skipsLines = this.#first.index > new Set(this.#ends.map(({ process }) => process)).size;
    if (!this.#options.takesExcerpts || (!this.#hasInvocations && !skipsLines)) return;
    this.excerpt = { line: this.#first.line, hasUniqueWriters: !this.#options.hasInit && this.#addWriters() };
  }

  notes(source: string): readonly string[] {
    if (this.#ends.length === 0 || this.#hasInvocations) return [];
    return [`${source}: there are only completions, so each call may have begun when its client's previous one ended.`];
  }

  #hasRow(process: number): boolean {
    const { builder, processes } = this.#inner;
    for (; this.#seenRows < builder.rows(); this.#seenRows++)
      this.#seen.add(builder.growing().process[this.#seenRows] as number);
    return this.#seen.has(processes.peek(process));
  }

  /** Without its argument, an update would seem to write null or "ok". */
  #lacksArgument(name: string, type: number, value: number): boolean {
    if (type === FAIL || value < 0 || !valuedNames.has(name) || this.#inner.ignores(name)) return false;
    const held = this.#inner.builder.values[value] ?? null;
    if (held === null) this.#inner.missing.lacksValue(name, this.#inner.order.currentLine());
    return held === null ? type === INFO : held === 'ok' || held === 'OK';
  }

  #beginAfterPrevious(): void {
    const { builder, order } = this.#inner;
    const { invokedAt, completedAt } = builder.growing();
    const hasTimes = this.#ends.every(({ time }) => !Number.isNaN(time));
    if (!hasTimes && !this.#options.isLog) this.#inner.hasNoTimes();
    const earliest = hasTimes ? this.#ends.reduce((least, { time }) => Math.min(least, time), Infinity) : 0;
    const previous = new Map<number, number>();
    for (const [i, { process, row, time }] of this.#ends.entries()) {
      const end = hasTimes ? time : i + 1;
      if (row >= 0) {
        invokedAt[row] = Math.min(previous.get(process) ?? earliest, end);
        completedAt[row] = end;
      }
      previous.set(process, end);
    }
    order.isByTimes();
  }

  /**
   * Adds a writer for each value that transactions have read and none has written. Returns whether they are on lists:
   * only their elements are known to be unique, so that a write in the history is the one that was read.
   */
  #addWriters(): boolean {
    const { builder, lists, packer, order, statements } = this.#inner;
    // Only the checks of consistency, which ask for transactions, know what such a writer means.
    if (statements === null) return false;
    const rows = builder.columns();
    const packed = packer?.packed();
    const { count, invoked, input, output, outcome, values } =
      packed === undefined ? rows : unpackedBy({ ...rows, packed }, builder.value);
    const inLists = lists?.columns(count);
    if (inLists !== undefined && inLists.strange >= 0) return false;
    const isOfLists = inLists !== undefined || areOnLists(values);
    const transactions: ListedTransaction[] = [];
    for (let row = 0; row < count; row++) {
      const isOk = outcome[row] === outcomes.ok;
      const value = inLists
        ? listTransaction(inLists, row, isOk)
        : (values[(isOk ? output : input)[row] as number] ?? null);
      if (!isReadsAndWrites(value)) return false;
      transactions.push({ micros: value as readonly Micro[], line: order.lineOf(invoked[row] as number) });
    }
    const writers = missingWriters(transactions);
    if (!isOfLists && writers.some(({ micro }) => micro[0] === 'append')) return false;
    for (const { micro, line } of writers) this.#inner.addEarlierTransaction([micro], line);
    return isOfLists;
  }
}
