/** Checks that each stream is the slice of the log after its start. */

import { formatValue } from '../../src/core/json.ts';
import { inRanges } from '../../src/history/format.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { acknowledgedAt, findingOf, indexOf, processOf, type Finding } from '../data/data-checker.ts';
import type { Bounds } from './bounds.ts';
import {
  beginning,
  KeyedMap,
  positionId,
  compare,
  describeChange,
  describePosition,
  formatPosition,
  isAfter,
  later,
  locationOf,
  underPrefixes,
} from './feed.ts';
import type { Change, Deadline, Message, Position, Stream } from './feed.ts';
import { firstAfter, HighWater, type Entry, type Log } from './log.ts';
import type { Span } from './lost.ts';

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

interface Context {
  readonly log: Log;
  readonly bounds: Bounds;
  /** The changes before this position may have been discarded on request by the end of the operation. */
  readonly compactedBefore: (operation: Pair) => Position;
  /** The same if streams need not say so, and otherwise the beginning. */
  readonly trimmedBefore: (operation: Pair) => Position;
}

/** Reports each class of violation once. Markers do not advance the check of changes, so a wrong one hides nothing. */
class StreamCheck {
  readonly stream: Stream;
  readonly findings = new Map<string, Finding>();
  readonly spans: Span[] = [];
  /** The position of the last change so far. */
  reached: Position;
  #marked: Position;
  readonly #log: Log;
  readonly #context: Context;
  readonly #slice: Slice;
  /**
   * All that the stream ever delivers, which tells a late change from a missing one, with whether it has arrived yet. A
   * history may have many streams, so it is kept only from the stream's first message to its last.
   */
  #arrived: KeyedMap<boolean> | undefined;
  readonly #end: Position;

  constructor(stream: Stream, context: Context, slice: Slice) {
    this.stream = stream;
    this.reached = this.#marked = stream.after;
    this.#log = context.log;
    this.#context = context;
    this.#slice = slice;
    this.#end = stream.after;
    for (const { changes } of stream.messages)
      for (const { position } of changes) this.#end = later(this.#end, position);
  }

  check(message: Message): void {
    const { by, changes, upTo, compacted, deadline } = message;
    const from = later(later(this.reached, this.#marked), this.#context.trimmedBefore(by));
    if (changes.length > 0) this.#checkChanges(message);
    else if (upTo !== undefined) this.#checkMarker(upTo, by);
    const to = later(this.reached, this.#marked);
    if (isAfter(to, from)) this.spans.push({ stream: this.stream, by, from, to });
    if (compacted !== undefined) this.#checkCompaction(compacted, by);
    if (deadline !== undefined) this.#checkDeadline(deadline, by);
    if (message === this.stream.messages.at(-1)) this.#arrived = undefined;
  }

  #deliveries(): KeyedMap<boolean> {
    if (this.#arrived !== undefined) return this.#arrived;
    this.#arrived = new KeyedMap();
    for (const { changes } of this.stream.messages)
      for (const { key, position } of changes) this.#arrived.set(key, positionId(position), false);
    return this.#arrived;
  }

  #delivers({ key, position }: Change): boolean {
    return this.#deliveries().get(key, positionId(position)) !== undefined;
  }

  #checkCompaction(compacted: Position, by: Pair): void {
    const { entries, guarantees, feed } = this.#log;
    const ended = `was ended for a compaction up to ${this.#at(compacted)}`;
    if (!isAfter(compacted, this.reached)) {
      this.#report('needless-compaction', compacted, `${ended}, though it had reached ${this.#at(this.reached)}`, [by]);
      return;
    }
    if (guarantees.autoCompacts || (feed.nemesisCompactsFrom ?? Infinity) < acknowledgedAt(by)) return;
    // A log need not begin at 0, so only a change that is gone shows a compaction.
    const last = entries[firstAfter(entries, compacted) - 1];
    if (last === undefined || isAfter(this.#context.compactedBefore(by), last.position)) return;
    const clause = `${ended}, though no client had asked to discard ${this.#at(last.position)} (if the server may do so by itself, set autoCompacts)`;
    this.#report('unrequested-compaction', compacted, clause, [by, last.by]);
  }

  #checkDeadline(deadline: Deadline, by: Pair): void {
    const [missing] = this.#overdue(deadline, this.#context.trimmedBefore(by));
    if (missing === undefined) return;
    const [kind, state] =
      deadline.ended === ''
        ? ['stalled', 'stayed open after the faults, but']
        : ['unavailable', `ended (${deadline.ended}); its watcher kept trying after the faults, but`];
    this.#report(kind, missing.position, `${state} was never notified that ${missing.text}`, [by, missing.by], {
      isTimeout: true,
    });
  }

  *#overdue(
    { mustReach, mustReceive }: Deadline,
    trimmed: Position,
  ): Iterable<{ readonly position: Position; readonly text: string; readonly by: Pair }> {
    const { log, bounds } = this.#context;
    const { entries } = this.#slice;
    const writes = mustReceive.flatMap(([key, value]) => {
      const update = key.startsWith(this.stream.prefix) ? log.writerOf(key, value) : undefined;
      return update && bounds.proofOf(update) ? { key, value, update, floor: bounds.ofUpdate(update).floor } : [];
    });
    const last = entries[firstAfter(entries, writes.map(({ floor }) => floor).reduce(later, mustReach)) - 1];
    if (last && isAfter(last.position, later(this.reached, this.#marked)) && !isAfter(trimmed, last.position))
      yield { ...last, text: this.#text(last) };
    for (const { key, value, update, floor } of writes) {
      if (log.placed.has(update) || isAfter(later(this.stream.after, trimmed), floor)) continue;
      if (log.guarantees.coalesces && log.next(key, floor) !== undefined) continue;
      yield { position: floor, text: `${processOf(update.by)} had set ${key} to ${formatValue(value)}`, by: update.by };
    }
  }

  #checkChanges({ by, changes, upTo }: Message): void {
    const from = this.reached;
    for (const change of changes) {
      const [kind, remark] = this.#problemOf(change, from) ?? [];
      if (kind !== undefined) this.#report(kind, change.position, `saw that ${this.#text(change)}${remark}`, [by]);
      this.#deliveries().set(change.key, positionId(change.position), true);
      this.reached = later(this.reached, change.position);
    }
    this.reached = later(this.reached, upTo ?? from);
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
      if (this.#delivers(entry)) continue;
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
    if (this.#deliveries().get(key, positionId(position)) === true)
      return atLeastOnce ? null : ['repeated', ', for the second time'];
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
    if (first === undefined || (!this.#delivers(first) && !isAfter(first.position, this.#end))) return;
    const clause = `${marker}, but had not been notified that ${this.#text(first)}`;
    const kind = this.#delivers(first) ? 'early-marker' : 'marker-over-gap';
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
    const id = `${kind} ${details.about ?? ''}`;
    if (this.findings.has(id)) return;
    const finding = findingOf(kind, `${this.stream.description} and ${clause}`, ...proof);
    this.findings.set(id, { ...finding, ...details, ...locationOf(this.stream, position) });
  }
}

function positionsOf(changes: readonly Change[]): string {
  const all = [...new Set(changes.map(({ position }) => formatPosition(position)))];
  const parts = changes.every(({ position }) => position.length === 1 && typeof position[0] === 'number')
    ? inRanges(all.map(Number)).split(', ')
    : all;
  return parts.length > positionsShown ? `${parts.slice(0, positionsShown).join(', ')} and more` : parts.join(', ');
}

export function checkStreams(
  log: Log,
  bounds: Bounds,
): { readonly findings: readonly Finding[]; readonly spans: readonly Span[] } {
  const { streams, compactions } = log.feed;
  const { coalesces, trimsSilently } = log.guarantees;
  const requested = new HighWater();
  for (const { by, before } of compactions) requested.add(indexOf(by), before, by);
  const compactedBefore = (by: Pair): Position => requested.before(acknowledgedAt(by))?.position ?? beginning;
  const context: Context = {
    log,
    bounds,
    compactedBefore,
    trimmedBefore: trimsSilently ? compactedBefore : () => beginning,
  };
  const isCoalesced = bounds.replacements(() => true);
  const isExcused: Excuse = (entry, by) =>
    isAfter(context.trimmedBefore(by), entry.position) || (coalesces && isCoalesced(entry, by));
  const slices = new Map(
    Array.from(new Set(streams.map(({ prefix }) => prefix)), (prefix) => [prefix, new Slice(isExcused)]),
  );
  for (const entry of log.entries) for (const slice of underPrefixes(slices, entry.key)) slice.entries.push(entry);

  const checks = streams.map((stream) => new StreamCheck(stream, context, slices.get(stream.prefix) as Slice));
  const deliveries = checks.flatMap((check) => check.stream.messages.map((message) => ({ check, message })));
  deliveries.sort((a, b) => acknowledgedAt(a.message.by) - acknowledgedAt(b.message.by));
  for (const { check, message } of deliveries) check.check(message);
  return {
    findings: checks.flatMap(({ findings }) => [...findings.values()]),
    spans: checks.flatMap(({ spans }) => spans),
  };
}
