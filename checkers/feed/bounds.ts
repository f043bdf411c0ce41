/**
 * Where in the log an operation can be, if its response has no position. An operation comes after all that had taken
 * effect when it began, and before all that began after it had taken effect.
 */

import { addTo, firstWhere } from '../../src/core/arrays.ts';
import type { Json } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { acknowledgedAt, indexOf, isOk } from '../data/data-checker.ts';
import { beginning, changesOf, compare, highestOf, later, unbounded } from './feed.ts';
import type { Position, Read, Update } from './feed.ts';
import { HighWater, type Entry, type Log } from './log.ts';

export interface Ceiling {
  readonly position: Position;
  readonly isInclusive: boolean;
}

export const below = (position = unbounded): Ceiling => ({ position, isInclusive: false });
export const atMost = (position: Position): Ceiling => ({ position, isInclusive: true });
export const compareCeilings = (a: Ceiling, b: Ceiling): number =>
  compare(a.position, b.position) || Number(a.isInclusive) - Number(b.isInclusive);
export const allows = (ceiling: Ceiling, position: Position): boolean =>
  compareCeilings(atMost(position), ceiling) <= 0;
const lower = (a: Ceiling, b: Ceiling): Ceiling => (compareCeilings(b, a) < 0 ? b : a);

/** The log had reached `floor` before the operation took effect, and was within `ceiling` just afterwards. */
export interface Window {
  readonly floor: Position;
  readonly ceiling: Ceiling;
}

/** The lowest ceiling among the operations that were invoked after each index of the history. */
class LowWater {
  readonly #steps: { readonly index: number; readonly ceiling: Ceiling }[] = [];

  constructor(ceilings: readonly (readonly [Pair, Ceiling])[]) {
    for (const [by, ceiling] of ceilings.toSorted(([a], [b]) => indexOf(b) - indexOf(a)))
      this.#steps.push({ index: indexOf(by), ceiling: lower(ceiling, this.#steps.at(-1)?.ceiling ?? ceiling) });
  }

  after(index: number): Ceiling {
    const steps = this.#steps;
    return steps[firstWhere(0, steps.length, (i) => (steps[i]?.index ?? 0) <= index) - 1]?.ceiling ?? below();
  }
}

interface ReadLimits {
  readonly states: LowWater;
  /** By key: the positions of the changes that reads found. */
  readonly changes: ReadonlyMap<string, LowWater>;
}

export class Bounds {
  /** How far the log had got. It includes the positions that only a stream reveals, perhaps much later. */
  readonly reached = new HighWater();
  readonly #log: Log;
  readonly #readers = new Map<Update, Read[]>();
  /** Only those that are reads. */
  readonly #proofs = new Map<Update, Pair>();
  /** By key: the first request to delete it whose response has no position. */
  readonly #unreportedDeletes = new Map<string, number>();
  // Only operations without positions need these two, so they are built on demand.
  #laterUpdates: LowWater | undefined;
  #readLimits: ReadLimits | undefined;
  readonly #windows = new Map<Update, Window>();

  constructor(log: Log) {
    this.#log = log;
    for (const { by, requested, reported, isRefused } of log.feed.updates.toReversed())
      for (const [key, value] of requested)
        if (value === null && reported === null && !isRefused) this.#unreportedDeletes.set(key, indexOf(by));
    this.#findProofs();
    this.#findFloors();
  }

  /** The first operation whose end shows that the update has happened: itself, or a read of its value. */
  proofOf(update: Update): Pair | undefined {
    return this.#proofs.get(update) ?? (isOk(update.by) && !update.isRefused ? update.by : undefined);
  }

  /** The position that the log had reached when the operation began. */
  floorOf(operation: Pair): Position {
    return this.reached.before(indexOf(operation))?.position ?? beginning;
  }

  ofRead({ by, at, mayLag = false }: Read): Window {
    if (at !== undefined) return { floor: at, ceiling: atMost(at) };
    const floor = mayLag ? beginning : this.floorOf(by);
    return { floor, ceiling: this.#updatesAfter(acknowledgedAt(by)) };
  }

  ofUpdate(update: Update): Window {
    const position = this.#log.positionOf(update);
    if (position !== undefined) return { floor: position, ceiling: atMost(position) };
    return this.#windows.getOrInsertComputed(update, () => this.#inferWindow(update));
  }

  /** Returns a test whether a later change of an entry's key may have happened by the end of an operation. */
  replacements(counts: (value: Json, update: Update) => boolean): (entry: Entry, operation: Pair) => boolean {
    let byKey: ReadonlyMap<string, HighWater> | undefined;
    return ({ key, position }, operation) =>
      (byKey ??= this.#ceilingsByKey(counts)).get(key)?.hasPassed(position, acknowledgedAt(operation)) === true;
  }

  #ceilingsByKey(counts: (value: Json, update: Update) => boolean): ReadonlyMap<string, HighWater> {
    const byKey = new Map<string, HighWater>();
    for (const update of this.#log.feed.updates)
      for (const [key, value] of changesOf(update)) {
        if (!counts(value, update)) continue;
        const highest = byKey.getOrInsertComputed(key, () => new HighWater());
        highest.add(indexOf(update.by), this.ofUpdate(update).ceiling.position, update.by);
      }
    return byKey;
  }

  #findProofs(): void {
    for (const read of this.#log.feed.reads) {
      const source = this.#log.sourceOf(read);
      if (source === undefined) continue;
      if (!this.#log.placed.has(source)) addTo(this.#readers, source, read);
      if (acknowledgedAt(read.by) < acknowledgedAt(this.proofOf(source) ?? source.by))
        this.#proofs.set(source, read.by);
    }
  }

  #updatesAfter(index: number): Ceiling {
    this.#laterUpdates ??= new LowWater(
      Array.from(this.#log.placed, ([{ by }, { position }]) => [by, below(position)]),
    );
    return this.#laterUpdates.after(index);
  }

  #findReadLimits(): ReadLimits {
    const current = this.#log.feed.reads
      .filter(({ mayLag }) => mayLag !== true)
      .flatMap((read) => this.#limitsOf(read) ?? []);
    const byKey = Map.groupBy(current, ({ key }) => key);
    return {
      states: new LowWater(current.map(({ by, state }) => [by, state])),
      changes: new Map(
        Array.from(byKey, ([key, reads]) => [key, new LowWater(reads.map(({ by, change }) => [by, change]))]),
      ),
    };
  }

  #findFloors(): void {
    const log = this.#log;
    const { responses, updates, reads } = log.feed;
    const events = [...responses, ...updates, ...reads].filter(({ by }) => isOk(by));
    for (const event of events.sort((a, b) => acknowledgedAt(a.by) - acknowledgedAt(b.by))) {
      // A read can be a response too.
      if ('changes' in event) this.reached.add(acknowledgedAt(event.by), highestOf(event), event.by);
      const position =
        'found' in event ? this.#earliestState(event) : 'requested' in event ? log.positionOf(event) : undefined;
      this.reached.add(acknowledgedAt(event.by), position ?? beginning, event.by);
    }
  }

  /** The first position at which the key was as the read found it, if that is known. */
  #earliestState(read: Read): Position | undefined {
    const { by, key, found } = read;
    if (found !== null) return this.#log.positionFound(read);
    if ((this.#unreportedDeletes.get(key) ?? Infinity) < acknowledgedAt(by)) return undefined;
    const { floor, ceiling } = this.ofRead(read);
    const position = this.#log.absentFrom(key, floor);
    return position !== undefined && allows(ceiling, position) ? position : undefined;
  }

  /** How late the state that a read saw can be, and the last change of its key. Null for a stale read, which limits nothing. */
  #limitsOf(read: Read): { by: Pair; key: string; state: Ceiling; change: Ceiling } | null {
    const { by, key, at } = read;
    const position = this.#log.positionFound(read);
    const state = at === undefined ? below(position && this.#log.next(key, position)?.position) : atMost(at);
    return allows(state, this.floorOf(by)) ? { by, key, state, change: atMost(position ?? unbounded) } : null;
  }

  #inferWindow(update: Update): Window {
    const doneAt = acknowledgedAt(this.proofOf(update) ?? update.by);
    const readers = (this.#readers.get(update) ?? []).map((read) => ({ key: read.key, ...this.ofRead(read) }));
    const writes = changesOf(update).filter(([, value]) => value !== null);
    const { states, changes } = (this.#readLimits ??= this.#findReadLimits());
    let floor = this.floorOf(update.by);
    const ceiling = [
      states.after(doneAt),
      ...writes.flatMap(([key]) => changes.get(key)?.after(doneAt) ?? []),
      ...readers.map((reader) => reader.ceiling),
    ].reduce(lower, this.#updatesAfter(doneAt));
    for (const reader of readers) floor = later(floor, this.#log.last(reader.key, reader.floor)?.position ?? beginning);
    return { floor, ceiling };
  }
}
