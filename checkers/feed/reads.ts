/** Checks that each read found the last change of its key. */

import { addTo, firstWhere } from '../../src/core/arrays.ts';
import { formatValue } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { acknowledgedAt, indexOf, processOf, type Finding } from '../data/data-checker.ts';
import { allows, atMost, type Bounds } from './bounds.ts';
import { changesOf, describeChange, describePosition, isAfter, unbounded, type Read, type Update } from './feed.ts';
import { blame, type Entry, type Log } from './log.ts';

/** Compares the reads with the changes whose positions are known. */
export function* checkReads(log: Log, bounds: Bounds): Iterable<Finding> {
  const { feed } = log;
  const mayBeDeletedUnseen = bounds.replacements((value, { reported }) => value === null && reported === null);
  const mayBeGone = (read: Read, last: Entry): boolean =>
    allows(bounds.ofRead(read).ceiling, log.absentFrom(read.key, last.position) ?? unbounded) ||
    (mayBeDeletedUnseen(last, read.by) && (read.at === undefined || !log.isComplete(last.position, read.at)));
  for (const read of feed.reads) {
    const { by, key, at, found } = read;
    const [source, position] = [log.sourceOf(read), log.positionFound(read)];
    if (found !== null && 'value' in found && source === undefined) {
      yield blame('unexpected', by, `read ${formatValue(found.value)} from ${key}, which no client had written`);
      continue;
    }
    const got = (): string => `got ${key}${at === undefined ? '' : ` at ${describePosition(feed, at)}`}`;
    if (at !== undefined && position !== undefined && isAfter(position, at))
      yield blame('order', by, `${got()} and saw its change of ${describePosition(feed, position)}`);
    const last = log.last(key, bounds.ofRead(read).floor);
    const ceiling = position === undefined ? source && bounds.ofUpdate(source).ceiling : atMost(position);
    if (last === undefined || (ceiling === undefined ? mayBeGone(read, last) : allows(ceiling, last.position)))
      continue;
    yield blame('stale', by, `${got()} and did not see that ${describeChange(feed, last)}`, last.by);
  }
}

/** A key had one value from before the end of `first` until after the start of `last`. */
interface Zone {
  readonly first: Pair;
  readonly last: Pair;
}

/**
 * Compares the reads with the updates by real time alone, which needs no positions. Values are unique, so a key can't
 * have one of them both before and after another.
 */
export function* overwrittenReads(log: Log, bounds: Bounds): Iterable<Finding> {
  const updates = new Map<string, Update[]>();
  for (const update of log.feed.updates) for (const [key] of changesOf(update)) addTo(updates, key, update);
  const current = log.feed.reads.filter(({ mayLag }) => mayLag !== true);
  for (const [key, reads] of Map.groupBy(current, (read) => read.key)) {
    const lastReads = new Map<Update, Pair>();
    for (const read of reads) {
      const source = log.sourceOf(read);
      if (source !== undefined) lastReads.set(source, lastInvoked(lastReads.get(source) ?? source.by, read.by));
    }
    const writes: Zone[] = [];
    const deletes: Zone[] = [];
    for (const update of updates.get(key) ?? []) {
      const last = lastReads.get(update) ?? update.by;
      (update.requested.get(key) === null ? deletes : writes).push({
        first: bounds.proofOf(update) ?? update.by,
        last,
      });
    }
    const misses = reads.filter(({ found }) => found === null).map(({ by }) => by);
    const conflicts = [
      ...overlaps([...writes, ...deletes, ...misses.map((by) => ({ first: by, last: by }))]),
      ...unexplainedMisses(misses, writes, deletes),
    ];
    for (const [by, other] of conflicts)
      yield blame('stale', by, `got an older state of ${key} than ${processOf(other)} had written or read`, other);
  }
}

const lastInvoked = (a: Pair, b: Pair): Pair => (indexOf(b) > indexOf(a) ? b : a);

/** Sorts the zones by their beginnings. `latest` finds the one that lasts longest among those that began before an index. */
function indexZones(zones: readonly Zone[]) {
  const sorted = zones
    .filter(({ first }) => acknowledgedAt(first) < Infinity)
    .sort((a, b) => acknowledgedAt(a.first) - acknowledgedAt(b.first));
  const longest: Zone[] = [];
  for (const zone of sorted) {
    const best = longest.at(-1) ?? zone;
    longest.push(indexOf(zone.last) > indexOf(best.last) ? zone : best);
  }
  const beginnings = sorted.map(({ first }) => acknowledgedAt(first));
  const latest = (index: number): Zone | undefined =>
    longest[firstWhere(0, sorted.length, (i) => (beginnings[i] as number) >= index) - 1];
  return { sorted, latest };
}

type Conflict = readonly [read: Pair, newer: Pair];

function* overlaps(zones: readonly Zone[]): Iterable<Conflict> {
  const { sorted, latest } = indexZones(zones);
  for (const { first, last } of sorted) {
    const older = latest(Math.min(acknowledgedAt(first), indexOf(last)));
    if (older !== undefined && indexOf(older.last) > acknowledgedAt(first)) yield [older.last, first];
  }
}

/** Reads that miss a written key, though no delete can lie between. `deletes` are in the order of their invocations. */
function* unexplainedMisses(
  misses: readonly Pair[],
  writes: readonly Zone[],
  deletes: readonly Zone[],
): Iterable<Conflict> {
  if (misses.length === 0) return;
  const { latest } = indexZones(writes);
  let end = -1;
  const ends = deletes.map(({ first }) => (end = Math.max(end, acknowledgedAt(first))));
  for (const by of misses) {
    const write = latest(indexOf(by));
    const begun = firstWhere(0, deletes.length, (i) => indexOf((deletes[i] as Zone).last) > acknowledgedAt(by));
    if (write !== undefined && (ends[begun - 1] ?? -1) < indexOf(write.last)) yield [by, write.first];
  }
}
