/**
 * The checker for change feeds. Responses carry positions, so it needs no search: it sorts the changes once, and makes a
 * few look-ups for each. docs/guides/feeds.md lists its rules.
 */

import { formatValue } from '../../src/core/json.ts';
import { acknowledgedAt, indexOf, type Finding } from '../data/data-checker.ts';
import { beginning, describeChange, describePosition, isAfter, unbounded } from './feed.ts';
import type { Feed, Guarantees, Position } from './feed.ts';
import { blame, Log } from './log.ts';
import { checkStreams } from './streams.ts';

export function checkFeed(
  feed: Feed,
  guarantees: Guarantees,
): { readonly log: Log; readonly findings: readonly Finding[] } {
  const log = new Log(feed, guarantees);
  return { log, findings: [...checkStreams(log), ...checkReads(log), ...log.findings] };
}

function* checkReads(log: Log): Iterable<Finding> {
  const { feed, guarantees } = log;
  const mayBeDeleted = log.replacements((value) => value === null);
  const mayBeDeletedUnseen = log.replacements((value, { reported }) => value === null && reported === null);
  for (const { by, key, at, found } of feed.reads) {
    let position: Position = unbounded;
    if (found !== null && 'value' in found) {
      const writer = log.writerOf(key, found.value);
      if (writer === undefined || writer.isRefused || indexOf(writer.by) > acknowledgedAt(by))
        yield blame('unexpected', by, `read ${formatValue(found.value)} from ${key}, which no client had written`);
      else position = log.ceilingOf(writer);
    } else if (found !== null) ({ position } = found);
    const last = log.last(key, at ?? (guarantees.staleReads ? beginning : log.floorOf(by)));
    if (last === undefined) continue;
    const mayBeGone =
      last.value === null ||
      (at === undefined ? mayBeDeleted(last, by) : mayBeDeletedUnseen(last, by) && !log.isComplete(last.position, at));
    if (found === null ? mayBeGone : !isAfter(last.position, position)) continue;
    const when = at === undefined ? '' : ` at ${describePosition(feed, at)}`;
    yield blame('stale', by, `got ${key}${when} and did not see that ${describeChange(feed, last)}`, last.by);
  }
}
