/** Builds one log from all changes that were acknowledged, read or delivered, and finds those that do not fit into it. */

import { firstWhere } from '../../src/core/arrays.ts';
import { equal, type Json } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { acknowledgedAt, findingOf, idOf, indexOf, processOf, type Finding } from '../data/data-checker.ts';
import {
  beginning,
  KeyedMap,
  compare,
  describeChange,
  describePosition,
  positionId,
  highestOf,
  isAfter,
  unbounded,
} from './feed.ts';
import type { Change, Feed, Guarantees, Position, Read, Update } from './feed.ts';

export interface Entry extends Change {
  /** The first operation that showed it. */
  readonly by: Pair;
}

/** The index of the first of `sorted` that is after the position. */
export const firstAfter = (sorted: readonly Pick<Change, 'position'>[], position: Position): number =>
  firstWhere(0, sorted.length, (i) => isAfter(sorted[i]?.position ?? unbounded, position));

/** The highest position so far, at each index of the history. */
export class HighWater {
  readonly #steps: Pick<Entry, 'position' | 'by'>[] = [];
  readonly #indices: number[] = [];

  /** Call it in the order of the indices. */
  add(index: number, position: Position, by: Pair): void {
    if (!isAfter(position, this.#steps.at(-1)?.position ?? beginning)) return;
    this.#steps.push({ position, by });
    this.#indices.push(index);
  }

  before(index: number): Pick<Entry, 'position' | 'by'> | undefined {
    const indices = this.#indices;
    const after = firstWhere(0, indices.length, (i) => (indices[i] as number) >= index);
    return after === 0 ? undefined : this.#steps[after - 1];
  }

  hasPassed(position: Position, index: number): boolean {
    return isAfter(this.before(index)?.position ?? beginning, position);
  }
}

export const blame = (kind: string, by: Pair, clause: string, ...others: readonly Pair[]): Finding =>
  findingOf(kind, `${processOf(by)} ${clause}`, by, ...others);

export class Log {
  readonly feed: Feed;
  readonly guarantees: Guarantees;
  /** By position. */
  readonly entries: readonly Entry[];
  readonly findings: Finding[] = [];
  /** The updates whose positions are known, each with the first of its changes that was seen. */
  readonly placed = new Map<Update, Entry>();
  /** Deletions that were requested in time, but by an unknown update. */
  readonly anonymousDeletions: Entry[] = [];
  readonly #byId = new KeyedMap<Entry>();
  /** In the order in which they were seen. */
  readonly #known: Entry[] = [];
  readonly #byKey: ReadonlyMap<string, readonly Entry[]>;
  readonly #deletionsByKey: ReadonlyMap<string, readonly Entry[]>;
  readonly #writers = new KeyedMap<Update>();
  /** By position. Only its own response ties an update that only deletes to a position. */
  readonly #owners = new Map<number | string, Update>();
  readonly #seen = new HighWater();

  constructor(feed: Feed, guarantees: Guarantees) {
    this.feed = feed;
    this.guarantees = guarantees;
    for (const update of feed.updates)
      for (const [key, value] of update.requested) if (value !== null) this.#writers.set(key, idOf(value), update);
    this.#addResponses();
    // If one write of an update has happened, so have its others.
    for (const [{ requested }, { position, by }] of this.placed)
      for (const [key, value] of requested)
        if (value !== null && this.#entryAt(position, key) === undefined) this.#insert({ position, key, value, by });
    this.#checkDeletions();
    this.entries = this.#known.toSorted((a, b) => compare(a.position, b.position));
    this.#byKey = Map.groupBy(this.entries, ({ key }) => key);
    this.#deletionsByKey = Map.groupBy(
      this.entries.filter(({ value }) => value === null),
      ({ key }) => key,
    );
  }

  writerOf(key: string, value: Json): Update | undefined {
    return this.#writers.get(key, idOf(value));
  }

  positionOf(update: Update): Position | undefined {
    return this.placed.get(update)?.position;
  }

  /** The highest position that a client had seen when the operation began. */
  seenBefore(operation: Pair): Position {
    return this.#seen.before(indexOf(operation))?.position ?? beginning;
  }

  /** The update that wrote what the read found, if one can have. */
  sourceOf({ by, key, found }: Read): Update | undefined {
    if (found === null) return undefined;
    const change = 'value' in found ? found : this.#entryAt(found.position, key);
    const writer = this.writerOf(key, change?.value ?? null);
    return writer?.isRefused === false && indexOf(writer.by) < acknowledgedAt(by) ? writer : undefined;
  }

  /** The position of the change that the read found. */
  positionFound(read: Read): Position | undefined {
    if (read.found !== null && 'position' in read.found) return read.found.position;
    const source = this.sourceOf(read);
    return source && this.positionOf(source);
  }

  /** The key's last known change up to the position. */
  last(key: string, upTo: Position): Entry | undefined {
    const entries = this.#byKey.get(key) ?? [];
    return entries[firstAfter(entries, upTo) - 1];
  }

  /** The key's first known change after the position. */
  next(key: string, after: Position): Entry | undefined {
    const entries = this.#byKey.get(key) ?? [];
    return entries[firstAfter(entries, after)];
  }

  /** The first position from this one on at which the known changes leave the key absent. */
  absentFrom(key: string, position: Position): Position | undefined {
    if ((this.last(key, position)?.value ?? null) === null) return position;
    const deletions = this.#deletionsByKey.get(key) ?? [];
    return deletions[firstAfter(deletions, position)]?.position;
  }

  /** Whether there is no room for an unknown change after `from`, up to `to`. */
  isComplete(from: Position, to: Position): boolean {
    if (!this.guarantees.singleKey || from.length !== 1 || to.length !== 1 || to === unbounded) return false;
    return (
      firstAfter(this.entries, to) - firstAfter(this.entries, from) ===
      Number(BigInt(to[0] ?? 0) - BigInt(from[0] ?? 0))
    );
  }

  #entryAt(position: Position, key: string): Entry | undefined {
    return this.#byId.get(this.guarantees.singleKey ? '' : key, positionId(position));
  }

  #insert(entry: Entry): void {
    this.#byId.set(this.guarantees.singleKey ? '' : entry.key, positionId(entry.position), entry);
    this.#known.push(entry);
  }

  #addResponses(): void {
    const { updates, responses } = this.feed;
    const byOperation = new Map<Pair, Update>();
    for (const update of updates) byOperation.set(update.by, update);
    const inOrder = responses.toSorted((a, b) => acknowledgedAt(a.by) - acknowledgedAt(b.by));
    for (const response of inOrder) {
      const { by, changes, upTo, mayLag = false } = response;
      const update = byOperation.get(by);
      const highest = highestOf(response);
      const floor = this.#seen.before(indexOf(by));
      const isNew = update !== undefined && changes.length > 0;
      if (floor && (isNew ? !isAfter(highest, floor.position) : upTo && !mayLag && isAfter(floor.position, upTo))) {
        const [own, other] = [upTo ?? highest, floor.position].map((one) => describePosition(this.feed, one));
        this.findings.push(blame('order', by, `got ${own} after ${processOf(floor.by)} had got ${other}`, floor.by));
      }
      for (const { position, key, value } of changes) this.#add({ position, key, value, by }, update);
      this.#seen.add(acknowledgedAt(by), highest, by);
    }
  }

  /** `acknowledged` is the update whose response has the change. */
  #add(entry: Entry, acknowledged: Update | undefined): void {
    const { key, value, by } = entry;
    const known = this.#entryAt(entry.position, key);
    if (known === undefined) this.#insert(entry);
    else if (known.key !== key || !equal(known.value, value)) {
      this.#contradict(entry, known);
      return;
    } else if (acknowledged === undefined) return;
    const update = value === null ? acknowledged : this.writerOf(key, value);
    if (update === undefined || indexOf(update.by) > acknowledgedAt(by)) {
      if (value !== null) this.#report('unexpected', entry, 'which no client had requested');
    } else if (update.isRefused)
      this.#report('unexpected', entry, `which ${processOf(update.by)} had failed to do`, update.by);
    else this.#place(update, entry);
  }

  #place(update: Update, entry: Entry): void {
    const { position, by } = entry;
    const earlier = this.placed.get(update);
    if (earlier !== undefined) {
      if (compare(earlier.position, position) === 0) return;
      const clause = `but ${describePosition(this.feed, earlier.position)} had already made that change`;
      this.#report('duplicate', entry, clause, update.by);
      return;
    }
    this.placed.set(update, entry);
    const owner = this.#owners.get(positionId(position));
    if (owner !== undefined) this.#contradict(entry, this.placed.get(owner) as Entry);
    else this.#owners.set(positionId(position), update);
    if (by !== update.by && !isAfter(position, this.seenBefore(update.by)))
      this.#report('order', entry, `which was requested only after that ${this.feed.unit}`, update.by);
  }

  /** Deletions are not unique. Each one without a known update needs a request of its own, which was made in time. */
  #checkDeletions(): void {
    const requests = this.feed.updates
      .filter((update) => !update.isRefused && update.reported === null && !this.placed.has(update))
      .flatMap(({ by, requested }) => [...requested].flatMap(([key, value]) => (value === null ? { by, key } : [])));
    const unused = Map.groupBy(requests.reverse(), ({ key }) => key);
    for (const entry of this.#known) {
      if (entry.value !== null) continue;
      const owner = this.#owners.get(positionId(entry.position));
      if (owner !== undefined) {
        const isReported = owner.reported?.some(({ key }) => key === entry.key) ?? true;
        if (!isReported || owner.requested.get(entry.key) !== null)
          this.#contradict(entry, this.placed.get(owner) as Entry);
        continue;
      }
      const request = unused.get(entry.key)?.at(-1);
      if (request && indexOf(request.by) < acknowledgedAt(entry.by)) {
        unused.get(entry.key)?.pop();
        this.anonymousDeletions.push(entry);
      } else this.#report('unexpected', entry, 'which no client had requested');
    }
  }

  #contradict(entry: Entry, known: Entry): void {
    this.#report(
      'contradiction',
      entry,
      `and ${processOf(known.by)} that ${describeChange(this.feed, known)}`,
      known.by,
    );
  }

  #report(kind: string, entry: Entry, clause: string, ...others: readonly Pair[]): void {
    this.findings.push(blame(kind, entry.by, `saw that ${describeChange(this.feed, entry)}, ${clause}`, ...others));
  }
}
