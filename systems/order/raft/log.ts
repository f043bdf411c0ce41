/**
 * The replicated log, in memory and on disk. Entry i is at position i of the disk's log `log`.
 *
 * The first record is the base: its term is known, its command is not used any more. On a fresh server that is a
 * sentinel at position 0, of term 0; after compaction, an entry that the snapshot covers. Terms never decrease along the log.
 */

import { invariant } from '../../../src/definitions/protocol.ts';
import type { DiskLog, Json } from '../../../src/definitions/protocol.ts';
import type { Durable } from '../../parts/durable.ts';
import type { Entry, Snapshot } from './messages.ts';

const NAME = 'log';

export class Log {
  readonly #disk: Durable;
  #entries: Entry[] = [];
  #first = 0;
  #durableIndex = 0;
  /** Entries that are not durable yet: `write` is the disk write for the entry at `index`. */
  #writing: { readonly write: number; readonly index: number }[] = [];

  constructor(disk: Durable) {
    this.#disk = disk;
  }

  /**
   * Loads the log from disk. A crash between the writes of `reset` leaves a snapshot that the log does not reach, or
   * contradicts; the log is then reset to start at the snapshot.
   */
  recover(found: DiskLog | undefined, snapshot: Snapshot | null): void {
    if (found === undefined || (found.first === 0 && found.records.length === 0)) {
      invariant(snapshot === null, 'the disk has a snapshot but no log');
      this.#entries = [];
      this.#push({ term: 0, command: null });
      return;
    }
    const covered = snapshot?.lastIndex ?? 0;
    invariant(found.first <= covered, () => ({
      reason: `the log starts at ${found.first}, but the snapshot ends at ${covered}`,
      slots: [found.first, covered],
      topics: ['snapshot'],
    }));
    this.#first = found.first;
    this.#entries = found.records.map(entryFrom);
    this.#durableIndex = this.lastIndex;
    if (snapshot !== null && !this.matches(snapshot.lastIndex, snapshot.lastTerm)) {
      this.reset(snapshot.lastIndex, snapshot.lastTerm);
    }
  }

  /** Index of the base. */
  get first(): number {
    return this.#first;
  }

  get lastIndex(): number {
    return this.#first + this.#entries.length - 1;
  }

  get lastTerm(): number {
    return this.term(this.lastIndex);
  }

  /** The term of entry `index`, which must be the base or later. */
  term(index: number): number {
    return this.entry(index).term;
  }

  entry(index: number): Entry {
    const entry = this.#entries[index - this.#first];
    invariant(entry !== undefined, () => ({
      reason: `entry ${index} is outside the log [${this.#first}, ${this.lastIndex}]`,
      slots: [index],
    }));
    return entry;
  }

  matches(index: number, term: number): boolean {
    return this.#entries[index - this.#first]?.term === term;
  }

  /** Entries `from` (after the base) up to `to`, exclusive. */
  slice(from: number, to: number): readonly Entry[] {
    invariant(from > this.#first, () => ({
      reason: `entry ${from} is not after the base ${this.#first}`,
      slots: [from],
    }));
    return this.#entries.slice(from - this.#first, to - this.#first);
  }

  append(entry: Entry): void {
    invariant(entry.term >= this.lastTerm, () => ({
      reason: `appending term ${entry.term} after term ${this.lastTerm}`,
      terms: [entry.term, this.lastTerm],
    }));
    this.#push(entry);
  }

  /** Drops the entries from `index` on. */
  truncate(index: number): void {
    invariant(index > this.#first, () => ({
      reason: `truncating at ${index}, not after the base ${this.#first}`,
      slots: [index],
    }));
    this.#entries.length = index - this.#first;
    this.#disk.truncate(NAME, index);
    this.lost(index - 1);
  }

  /** Makes entry `index` the base, and drops what is before it. */
  compact(index: number): void {
    if (index <= this.#first) return;
    this.#entries.splice(0, index - this.#first);
    this.#first = index;
    this.#disk.trim(NAME, index);
  }

  /** Drops everything; the log now ends at `index`, of `term`, and that is its base. */
  reset(index: number, term: number): void {
    if (index <= this.lastIndex) this.#disk.truncate(NAME, index);
    this.#disk.trim(NAME, index);
    this.#entries = [];
    this.#first = index;
    // No entry of the old log may count as durable in the new one, even before `index`: a crash now may restore the old
    // log.
    this.lost(0);
    this.#push({ term, command: null });
  }

  /** The smallest index after the base whose term is at least `term`; past the end when there is none. */
  firstIndexFrom(term: number): number {
    let low = this.#first + 1;
    let high = this.lastIndex + 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.term(middle) < term) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The last index of an entry of `term`, the base included; null when there is none. */
  lastIndexOf(term: number): number | null {
    const index = this.firstIndexFrom(term + 1) - 1;
    return this.term(index) === term ? index : null;
  }

  /** Entries up to this index are durable, here. */
  get durableIndex(): number {
    const writing = this.#writing;
    let done = 0;
    for (let next = writing[0]; next !== undefined && this.#disk.isDurable(next.write); next = writing[++done]) {
      this.#durableIndex = next.index;
    }
    if (done > 0) writing.splice(0, done);
    return this.#durableIndex;
  }

  #push(entry: Entry): void {
    this.#entries.push(entry);
    this.#disk.append(NAME, entry);
    this.#writing.push({ write: this.#disk.written, index: this.lastIndex });
  }

  /** Lowers the durable index to at most `last`, after the later entries were dropped. */
  protected lost(last: number): void {
    this.#durableIndex = Math.min(this.durableIndex, last);
    this.forget(last);
  }

  /** Pending writes beyond `last` must not make the entries that replace them count as durable. */
  protected forget(last: number): void {
    this.#writing = this.#writing.filter(({ index }) => index <= last);
  }
}

function entryFrom(record: Json): Entry {
  invariant(isEntry(record), () => `the disk's log holds ${JSON.stringify(record)}, which is no entry`);
  return record;
}

function isEntry(record: Json): record is Entry {
  return typeof record === 'object' && record !== null && 'term' in record && typeof record['term'] === 'number';
}
