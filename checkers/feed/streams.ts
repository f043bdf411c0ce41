/** Checks that each stream is the slice of the log after its start. */

import { formatValue } from '../../src/core/json.ts';
import { inRanges } from '../../src/history/format.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { acknowledgedAt, findingOf, indexOf, isOk, processOf, type Finding } from '../data/data-checker.ts';
import { changeId, compare, describeChange, describePosition, formatPosition, isAfter, later } from './feed.ts';
import type { Change, Message, Position, Stream } from './feed.ts';
import { firstAfter, HighWater, type Entry, type Log } from './log.ts';

/** Whether the entry may be missing from what this operation has received. That then holds for all later operations. */
type Excuse = (entry: Entry, operation: Pair) => boolean;

/** The entries of the keys with one prefix. */
class Slice {
  readonly entries: Entry[] = [];
  /** Leads over excused entries. Otherwise each watch from the beginning of a coalescing feed would visit the whole log. */
  readonly #skips = new Map<number, number>();
  readonly #isExcused: Excuse;

  constructor(isExcused: Excuse) {
    this.#isExcused = isExcused;
  }

  /** The entries after `from` and up to `to` that a stream has to deliver. Call it in the order of completions. */
  *due(from: Position, to: Position, operation: Pair): Generator<Entry, undefined> {
    const end = firstAfter(this.entries, to);
    for (let i = firstAfter(this.entries, from); i < end; i++) {
      const skipped: number[] = [];
      for (; i < end && this.#isExcused(this.entries[i] as Entry, operation); i = this.#skips.get(i) ?? i + 1)
        skipped.push(i);
      for (const one of skipped) this.#skips.set(one, i);
      if (i < end) yield this.entries[i] as Entry;
    }
  }
}

const positionsShown = 3;

/** Reports each kind of violation once. Markers do not advance the check of changes, so a wrong one hides nothing. */
class StreamCheck {
  readonly stream: Stream;
  readonly findings = new Map<string, Finding>();
  /** The position of the last change so far. */
  reached: Position;
  #marked: Position;
  readonly #log: Log;
  readonly #slice: Slice;
  readonly #received = new Set<string>();
  /** All that the stream ever delivers, which tells a late change from a missing one. */
  readonly #eventually: ReadonlySet<string>;
  readonly #end: Position;

  constructor(stream: Stream, log: Log, slice: Slice) {
    const changes = stream.messages.flatMap((message) => message.changes);
    this.stream = stream;
    this.reached = this.#marked = stream.after;
    this.#log = log;
    this.#slice = slice;
    this.#eventually = new Set(changes.map(changeId));
    this.#end = changes.reduce((last, { position }) => later(last, position), stream.after);
  }

  check(message: Message, isTrimmed: Excuse): void {
    const { by, changes, upTo, compacted, mustReach } = message;
    if (changes.length > 0) this.#checkChanges(message);
    else if (upTo !== undefined) this.#checkMarker(upTo, by);
    if (compacted !== undefined && !isAfter(compacted, this.reached)) {
      const clause = `was ended for a compaction up to ${this.#at(compacted)}, though it had reached ${this.#at(this.reached)}`;
      this.#report('needless-compaction', compacted, clause, [by]);
    }
    const { entries } = this.#slice;
    const last = mustReach && entries[firstAfter(entries, mustReach) - 1];
    if (last && isAfter(last.position, later(this.reached, this.#marked)) && !isTrimmed(last, by)) {
      const clause = `stayed open after the faults, but was never notified that ${this.#text(last)}`;
      this.#report('stalled', last.position, clause, [by, last.by]);
    }
  }

  #checkChanges({ by, changes, upTo }: Message): void {
    const from = this.reached;
    for (const change of changes) {
      const [kind, remark] = this.#problemOf(change, from) ?? [];
      if (kind !== undefined) this.#report(kind, change.position, `saw that ${this.#text(change)}${remark}`, [by]);
      this.#received.add(changeId(change));
      this.reached = later(this.reached, change.position);
    }
    this.reached = later(this.reached, upTo ?? from);
    if (this.findings.has('missed')) return;
    const missing = this.#gapAfter(from, by);
    const [first] = missing;
    if (first === undefined) return;
    const { unit } = this.#log.feed;
    const clause = `received ${unit} ${positionsOf(changes)}; it was not notified that ${this.#text(first)}, or that this ${unit} is compacted`;
    // Stores keep deletions as tombstones, which have bugs of their own.
    const isDeletion = missing.every(({ value }) => value === null);
    const details = { misses: [this.#at(first.position)], ...(isDeletion && { about: 'delete' }) };
    this.#report('missed', first.position, clause, [by, first.by], details);
  }

  /** What the stream has passed and never delivers, up to the first change that is no deletion. */
  #gapAfter(from: Position, by: Pair): readonly Entry[] {
    const missing: Entry[] = [];
    for (const entry of this.#slice.due(from, this.reached, by)) {
      if (this.#eventually.has(changeId(entry))) continue;
      missing.push(entry);
      if (entry.value !== null) break;
    }
    return missing;
  }

  /** `from` is where the stream was before this message. */
  #problemOf(change: Change, from: Position): readonly [kind: string, remark: string] | null {
    const { position, key } = change;
    const { atLeastOnce } = this.#log.guarantees;
    if (!key.startsWith(this.stream.prefix)) return ['unwatched-key', ', which is none of its keys'];
    if (this.#received.has(changeId(change))) return atLeastOnce ? null : ['repeated', ', for the second time'];
    if (!isAfter(position, this.stream.after)) return atLeastOnce ? null : ['before-start', ''];
    if (isAfter(this.reached, position)) return ['out-of-order', `, after ${this.#at(this.reached)}`];
    if (compare(from, position) === 0) return ['torn', ', in a later message than the rest of that update'];
    return isAfter(position, this.#marked) ? null : ['early-marker', `, after a marker for ${this.#at(this.#marked)}`];
  }

  #checkMarker(upTo: Position, by: Pair): void {
    const from = later(this.reached, this.#marked);
    const marker = `got a marker for ${this.#at(upTo)}`;
    this.#marked = later(this.#marked, upTo);
    if (isAfter(from, upTo) && !this.#log.guarantees.atLeastOnce) {
      if (isAfter(this.stream.after, upTo)) this.#report('marker-before-start', upTo, marker, [by]);
      else this.#report('falling-marker', upTo, `${marker} when it had reached ${this.#at(from)}`, [by]);
    }
    const first = this.#slice.due(from, upTo, by).next().value;
    // A gap that later changes confirm is not the marker's fault.
    if (first === undefined || (!this.#eventually.has(changeId(first)) && !isAfter(first.position, this.#end))) return;
    const clause = `${marker}, but had not been notified that ${this.#text(first)}`;
    const kind = this.#eventually.has(changeId(first)) ? 'early-marker' : 'marker-over-gap';
    this.#report(kind, first.position, clause, [by, first.by], { misses: [this.#at(first.position)] });
  }

  #at(position: Position): string {
    return describePosition(this.#log.feed, position);
  }

  #text(change: Change): string {
    return describeChange(this.#log.feed, change);
  }

  #report(
    kind: string,
    position: Position,
    clause: string,
    proof: [Pair, ...Pair[]],
    details: Partial<Finding> = {},
  ): void {
    if (this.findings.has(kind)) return;
    const finding = findingOf(kind, `${this.stream.description} and ${clause}`, ...proof);
    this.findings.set(kind, { ...finding, ...details, feedStream: this.stream.name, feedPosition: position });
  }
}

function positionsOf(changes: readonly Change[]): string {
  const all = [...new Set(changes.map(({ position }) => formatPosition(position)))];
  const parts = changes.every(({ position }) => position.length === 1) ? inRanges(all.map(Number)).split(', ') : all;
  return parts.length > positionsShown ? `${parts.slice(0, positionsShown).join(', ')} and more` : parts.join(', ');
}

/** The values under all prefixes of the key. */
function* underPrefixes<Value>(byPrefix: ReadonlyMap<string, Value>, key: string): Iterable<Value> {
  for (let length = 0; length <= key.length; length++) {
    const value = byPrefix.get(key.slice(0, length));
    if (value !== undefined) yield value;
  }
}

export function checkStreams(log: Log): readonly Finding[] {
  const { streams, compactions } = log.feed;
  const { coalesces, trimsSilently } = log.guarantees;
  const trimmed = new HighWater();
  for (const { by, before } of trimsSilently ? compactions : []) trimmed.add(indexOf(by), before, by);
  const isTrimmed: Excuse = ({ position }, by) => trimmed.hasPassed(position, acknowledgedAt(by));
  const isCoalesced = log.replacements(() => coalesces);
  const isExcused: Excuse = (entry, by) => isTrimmed(entry, by) || isCoalesced(entry, by);
  const slices = new Map(streams.map(({ prefix }) => [prefix, new Slice(isExcused)]));
  for (const entry of log.entries) for (const slice of underPrefixes(slices, entry.key)) slice.entries.push(entry);

  const checks = streams.map((stream) => new StreamCheck(stream, log, slices.get(stream.prefix) as Slice));
  const deliveries = checks.flatMap((check) => check.stream.messages.map((message) => ({ check, message })));
  deliveries.sort((a, b) => acknowledgedAt(a.message.by) - acknowledgedAt(b.message.by));
  for (const { check, message } of deliveries) check.check(message, isTrimmed);
  return [...checks.flatMap(({ findings }) => [...findings.values()]), ...lostUpdates(log, checks, isExcused)];
}

/** Finds writes that were acknowledged without a position, and are in no stream, though one covers all that they can have. */
function* lostUpdates(log: Log, checks: readonly StreamCheck[], isExcused: Excuse): Iterable<Finding> {
  /** By prefix and start: the stream that gets furthest among those that start no later. */
  const furthest = new Map<string, { readonly position: Position; readonly check: StreamCheck }[]>();
  for (const check of checks.toSorted((a, b) => compare(a.stream.after, b.stream.after))) {
    const { prefix, after } = check.stream;
    const steps = furthest.get(prefix) ?? [];
    furthest.set(prefix, steps);
    if (isAfter(check.reached, steps.at(-1)?.check.reached ?? after)) steps.push({ position: after, check });
  }
  for (const update of log.feed.updates) {
    const { by, requested, reported } = update;
    if (!isOk(by) || reported !== null || log.positionOf(update) !== undefined) continue;
    const [floor, position] = [log.floorOf(by), log.ceilingOf(update)];
    for (const [key, value] of requested)
      for (const steps of value === null ? [] : underPrefixes(furthest, key)) {
        const check = steps[firstAfter(steps, floor) - 1]?.check;
        const last = check?.stream.messages.at(-1)?.by;
        if (!check || !last || isAfter(position, check.reached)) continue;
        if (isExcused({ position: floor, key, value, by }, last)) continue;
        const write = `${processOf(by)} had set ${key} to ${formatValue(value)} before ${describePosition(log.feed, position)}`;
        const reason = `${check.stream.description} and was not notified that ${write}`;
        yield { ...findingOf('lost', reason, last, by), feedStream: check.stream.name, feedPosition: position };
      }
  }
}
