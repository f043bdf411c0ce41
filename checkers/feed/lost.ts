/** Finds changes that have happened and are in no stream, though streams have passed every position that they can have. */

import { firstWhere } from '../../src/core/arrays.ts';
import { formatValue, type Json } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { findingOf, processOf, type Finding } from '../data/data-checker.ts';
import { allows, type Bounds, type Window } from './bounds.ts';
import { changesOf, compare, describePosition, isAfter, locationOf, unbounded, underPrefixes } from './feed.ts';
import type { Position, Stream, Update } from './feed.ts';
import type { Log } from './log.ts';

/** By the end of `by`, the stream had to deliver the changes after `from` and up to `to`. */
export interface Span {
  readonly stream: Stream;
  readonly by: Pair;
  readonly from: Position;
  readonly to: Position;
}

/** The spans that reach further than those before them, each extended back over all that it touches. */
function join(spans: readonly Span[]): readonly Span[] {
  const joined: Span[] = [];
  for (const span of spans.toSorted((a, b) => compare(a.from, b.from))) {
    const last = joined.at(-1);
    if (last === undefined || isAfter(span.from, last.to)) joined.push(span);
    else if (isAfter(span.to, last.to)) joined.push({ ...span, from: last.from });
  }
  return joined;
}

/** The key had the value at some position of the window. */
interface Observation extends Window {
  readonly key: string;
  readonly value: Json;
  /** Absent for a read. */
  readonly update?: Update;
  readonly proof: Pair;
}

function* observationsOf(log: Log, bounds: Bounds): Iterable<Observation> {
  for (const update of log.feed.updates) {
    if (update.reported !== null) continue;
    const proof = bounds.proofOf(update) ?? log.placed.get(update)?.by;
    if (proof === undefined) continue;
    for (const [key, value] of update.requested)
      if (value === null || !log.placed.has(update)) yield { key, value, update, proof, ...bounds.ofUpdate(update) };
  }
  // Without such a request the read is stale, and no stream is to blame.
  const mayBeDeleted = bounds.replacements((value, { reported }) => value === null && reported === null);
  for (const read of log.feed.reads.filter(({ found }) => found === null)) {
    const window = bounds.ofRead(read);
    const last = log.last(read.key, window.floor);
    if (last === undefined || !mayBeDeleted(last, read.by) || log.isComplete(last.position, read.at ?? unbounded))
      continue;
    yield { key: read.key, value: null, proof: read.by, ...window };
  }
}

/** The position after which an unknown change must lie; undefined if the known ones explain the observation. */
function missingAfter(log: Log, { key, value, floor, ceiling }: Observation): Position | undefined {
  if (value !== null) return floor;
  return allows(ceiling, log.absentFrom(key, floor) ?? unbounded) ? undefined : log.last(key, floor)?.position;
}

/** By key: the two updates that can be last, so that one is left beside any given update. */
function latestUpdates(log: Log, bounds: Bounds): ReadonlyMap<string, readonly Update[]> {
  const latest = new Map<string, readonly Update[]>();
  const endOf = (update: Update): Position => bounds.ofUpdate(update).ceiling.position;
  for (const update of log.feed.updates)
    for (const [key] of changesOf(update))
      latest.set(key, [...(latest.get(key) ?? []), update].sort((a, b) => compare(endOf(b), endOf(a))).slice(0, 2));
  return latest;
}

export function* lostChanges(log: Log, bounds: Bounds, spans: readonly Span[]): Iterable<Finding> {
  const byPrefix = Map.groupBy(spans, ({ stream }) => stream.prefix);
  const covered = new Map(Array.from(byPrefix, ([prefix, own]) => [prefix, join(own)]));
  const replacements = log.guarantees.coalesces ? latestUpdates(log, bounds) : undefined;
  for (const observation of observationsOf(log, bounds)) {
    const { key, update, ceiling } = observation;
    const from = missingAfter(log, observation);
    if (from === undefined) continue;
    const replacement = replacements?.get(key)?.find((other) => other !== update);
    if (replacement !== undefined && isAfter(bounds.ofUpdate(replacement).ceiling.position, from)) continue;
    const span = Array.from(
      underPrefixes(covered, key),
      (all) => all[firstWhere(0, all.length, (i) => !isAfter(ceiling.position, (all[i] as Span).to))],
    ).find((one) => one !== undefined && !isAfter(one.from, from));
    if (span !== undefined) yield findingFor(log, observation, span);
  }
}

function findingFor({ feed }: Log, { key, value, update, proof, ceiling }: Observation, { stream, by }: Span): Finding {
  const change = value === null ? `deleted ${key}` : `set ${key} to ${formatValue(value)}`;
  const when = `${ceiling.isInclusive ? 'by' : 'before'} ${describePosition(feed, ceiling.position)}`;
  const seen = proof === update?.by || proof === by ? '' : `, as ${processOf(proof)} saw`;
  const reason = `${stream.description} and was not notified that ${update ? processOf(update.by) : 'a client'} had ${change} ${when}${seen}`;
  const others = [...new Set([update?.by ?? proof, proof])].filter((other) => other !== by);
  return {
    ...findingOf('lost', reason, by, ...others),
    ...(value === null && { about: 'delete' }),
    ...locationOf(stream, ceiling.position),
  };
}
