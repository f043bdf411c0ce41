/** Builds one log from all changes that were acknowledged, read or delivered, and finds those that do not fit into it. */

import { firstWhere } from '../../src/core/arrays.ts';
import { canonical, equal, type Json } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { acknowledgedAt, findingOf, indexOf, processOf, type Finding } from '../data/data-checker.ts';
import {
  beginning,
  changeId,
  compare,
  describeChange,
  describePosition,
  formatPosition,
  isAfter,
  later,
  unbounded,
} from './feed.ts';
import type { Change, Feed, Guarantees, Position, Update } from './feed.ts';

export interface Entry extends Change {
  /** The first operation that showed it. */
  readonly by: Pair;
}

/** The index of the first of `sorted` that is after the position. */
export const firstAfter = (sorted: readonly Pick<Change, 'position'>[], position: Position): number =>
  firstWhere(0, sorted.length, (i) => isAfter(sorted[i]?.position ?? unbounded, position));

/** The highest position so far, at each index of the history. */
export class HighWater {
  readonly #steps: { readonly index: number; readonly position: Position; readonly by: Pair }[] = [];

  /** Call it in the order of the indices. */
  add(index: number, position: Position, by: Pair): void {
    if (isAfter(position, this.#steps.at(-1)?.position ?? beginning)) this.#steps.push({ index, position, by });
  }

  before(index: number): Pick<Entry, 'position' | 'by'> | undefined {
    const steps = this.#steps;
    return steps[firstWhere(0, steps.length, (i) => (steps[i]?.index ?? Infinity) >= index) - 1];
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
  readonly #byId = new Map<string, Entry>();
  readonly #byKey: ReadonlyMap<string, readonly Entry[]>;
  readonly #writers = new Map<string, Update>();
  /** By position. Only its own response ties an update that only deletes to a position. */
  readonly #owners = new Map<string, Update>();
  readonly #placed = new Map<Update, Entry>();
  readonly #seen = new HighWater();
  /** For each update, the lowest position among it and those that were invoked later. */
  readonly #lowestFrom: readonly Position[];

  constructor(feed: Feed, guarantees: Guarantees) {
    this.feed = feed;
    this.guarantees = guarantees;
    for (const update of feed.updates)
      for (const [key, value] of update.requested)
        if (value !== null) this.#writers.set(canonical([key, value]), update);
    this.#addResponses();
    // If one write of an update has happened, so have its others.
    for (const [{ requested }, { position, by }] of this.#placed)
      for (const [key, value] of requested) {
        const entry = { position, key, value, by };
        if (value !== null && !this.#byId.has(this.#idOf(entry))) this.#byId.set(this.#idOf(entry), entry);
      }
    this.#checkDeletions();
    this.entries = [...this.#byId.values()].sort((a, b) => compare(a.position, b.position));
    this.#byKey = Map.groupBy(this.entries, ({ key }) => key);
    let lowest = unbounded;
    this.#lowestFrom = feed.updates
      .toReversed()
      .map((update) => {
        const position = this.positionOf(update) ?? unbounded;
        return isAfter(lowest, position) ? (lowest = position) : lowest;
      })
      .reverse();
  }

  writerOf(key: string, value: Json): Update | undefined {
    return this.#writers.get(canonical([key, value]));
  }

  positionOf(update: Update): Position | undefined {
    return this.#placed.get(update)?.position;
  }

  /** The highest position that a client had seen when the operation began. */
  floorOf(operation: Pair): Position {
    return this.#seen.before(indexOf(operation))?.position ?? beginning;
  }

  /** The update's position, or else the lowest of those that were invoked after its acknowledgement. */
  ceilingOf(update: Update): Position {
    const { updates } = this.feed;
    const next = firstWhere(0, updates.length, (i) => indexOf((updates[i] as Update).by) > acknowledgedAt(update.by));
    return this.positionOf(update) ?? this.#lowestFrom[next] ?? unbounded;
  }

  /** The key's last known change up to the position. */
  last(key: string, upTo: Position): Entry | undefined {
    const entries = this.#byKey.get(key) ?? [];
    return entries[firstAfter(entries, upTo) - 1];
  }

  /** Whether there is no room for an unknown change after `from`, up to `to`. */
  isComplete(from: Position, to: Position): boolean {
    if (!this.guarantees.singleKey || from.length !== 1 || to.length !== 1) return false;
    return firstAfter(this.entries, to) - firstAfter(this.entries, from) === Number(to[0]) - Number(from[0]);
  }

  /** Returns a test whether a later change of an entry's key may have happened by the end of an operation. */
  replacements(counts: (value: Json, update: Update) => boolean): (entry: Entry, operation: Pair) => boolean {
    const byKey = new Map<string, HighWater>();
    for (const update of this.feed.updates.filter(({ isRefused }) => !isRefused))
      for (const [key, value] of update.reported?.map((one) => [one.key, one.value] as const) ?? update.requested) {
        if (!counts(value, update)) continue;
        const highest = byKey.get(key) ?? new HighWater();
        byKey.set(key, highest);
        highest.add(indexOf(update.by), this.ceilingOf(update), update.by);
      }
    return ({ key, position }, operation) => byKey.get(key)?.hasPassed(position, acknowledgedAt(operation)) === true;
  }

  #idOf(change: Change): string {
    return this.guarantees.singleKey ? formatPosition(change.position) : changeId(change);
  }

  #addResponses(): void {
    const { updates, responses } = this.feed;
    const byOperation = new Map(updates.map((update) => [update.by, update]));
    const inOrder = responses.toSorted((a, b) => acknowledgedAt(a.by) - acknowledgedAt(b.by));
    for (const { by, changes, upTo, mayLag = false } of inOrder) {
      const update = byOperation.get(by);
      const highest = changes.reduce((most, { position }) => later(most, position), upTo ?? beginning);
      const floor = this.#seen.before(indexOf(by));
      const isNew = update !== undefined && changes.length > 0;
      if (floor && (isNew ? !isAfter(highest, floor.position) : upTo && !mayLag && isAfter(floor.position, upTo))) {
        const [own, other] = [upTo ?? highest, floor.position].map((one) => describePosition(this.feed, one));
        this.findings.push(blame('order', by, `got ${own} after ${processOf(floor.by)} had got ${other}`, floor.by));
      }
      for (const change of changes) this.#add({ ...change, by }, update);
      this.#seen.add(acknowledgedAt(by), highest, by);
    }
  }

  /** `acknowledged` is the update whose response has the change. */
  #add(entry: Entry, acknowledged: Update | undefined): void {
    const { key, value, by } = entry;
    const known = this.#byId.get(this.#idOf(entry));
    if (known === undefined) this.#byId.set(this.#idOf(entry), entry);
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
    const earlier = this.#placed.get(update);
    if (earlier !== undefined) {
      if (compare(earlier.position, position) === 0) return;
      const clause = `but ${describePosition(this.feed, earlier.position)} had already made that change`;
      this.#report('duplicate', entry, clause, update.by);
      return;
    }
    this.#placed.set(update, entry);
    const owner = this.#owners.get(formatPosition(position));
    if (owner !== undefined) this.#contradict(entry, this.#placed.get(owner) as Entry);
    else this.#owners.set(formatPosition(position), update);
    if (by !== update.by && !isAfter(position, this.floorOf(update.by)))
      this.#report('order', entry, `which was requested only after that ${this.feed.unit}`, update.by);
  }

  /** Deletions are not unique. Each one without a known update needs a request of its own, which was made in time. */
  #checkDeletions(): void {
    const requests = this.feed.updates
      .filter((update) => !update.isRefused && update.reported === null && !this.#placed.has(update))
      .flatMap(({ by, requested }) => [...requested].flatMap(([key, value]) => (value === null ? { by, key } : [])));
    const unused = Map.groupBy(requests.reverse(), ({ key }) => key);
    // Deletions were added in the order in which they were seen.
    for (const entry of this.#byId.values()) {
      if (entry.value !== null) continue;
      const owner = this.#owners.get(formatPosition(entry.position));
      if (owner !== undefined) {
        const isReported = owner.reported?.some(({ key }) => key === entry.key) ?? true;
        if (!isReported || owner.requested.get(entry.key) !== null)
          this.#contradict(entry, this.#placed.get(owner) as Entry);
        continue;
      }
      const request = unused.get(entry.key)?.at(-1);
      if (request && indexOf(request.by) < acknowledgedAt(entry.by)) unused.get(entry.key)?.pop();
      else this.#report('unexpected', entry, 'which no client had requested');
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
