/** Checks that the log has the updates in the order of real time, also those whose responses have no position. */

import { addTo } from '../../src/core/arrays.ts';
import { formatValue } from '../../src/core/json.ts';
import { indexOf, type Finding } from '../data/data-checker.ts';
import { heap } from '../linearizability/general/heap.ts';
import { allows, compareCeilings, type Bounds, type Window } from './bounds.ts';
import { changesOf, compare, describeChange, describePosition, isAfter } from './feed.ts';
import { blame, type Log } from './log.ts';

/** The log has already compared each response with the positions that clients had seen before it. */
export function* checkOrder(log: Log, bounds: Bounds): Iterable<Finding> {
  const { feed } = log;
  for (const [update, entry] of log.placed) {
    const floor = bounds.reached.before(indexOf(update.by));
    if (!floor || isAfter(entry.position, floor.position) || !isAfter(entry.position, log.seenBefore(update.by)))
      continue;
    const clause = `saw that ${describeChange(feed, entry)}, which was requested only after ${describePosition(feed, floor.position)} had taken effect`;
    yield blame('order', entry.by, clause, ...[floor.by, update.by].filter((other) => other !== entry.by));
  }
  for (const { by, upTo, mayLag = false } of feed.responses) {
    const floor = upTo === undefined || mayLag ? undefined : bounds.reached.before(indexOf(by));
    if (!upTo || !floor || !isAfter(floor.position, upTo) || isAfter(log.seenBefore(by), upTo)) continue;
    const clause = `got ${describePosition(feed, upTo)} after ${describePosition(feed, floor.position)} had taken effect`;
    yield blame('order', by, clause, floor.by);
  }
  yield* misplacedDeletions(log, bounds);
}

/** Writes that have happened, but that the other operations leave no position for. */
export function* unplaceableWrites(log: Log, bounds: Bounds): Iterable<Finding> {
  for (const update of log.feed.updates) {
    if (log.placed.has(update)) continue;
    const proof = bounds.proofOf(update);
    const write = changesOf(update).find(([, value]) => value !== null);
    if (proof === undefined || write === undefined) continue;
    const { floor, ceiling } = bounds.ofUpdate(update);
    if (isAfter(ceiling.position, floor)) continue;
    const [after, before] = [floor, ceiling.position].map((position) => describePosition(log.feed, position));
    const clause = `set ${write[0]} to ${formatValue(write[1])}, which reads place both after ${after} and before ${before}`;
    yield blame('stale', update.by, clause, ...(proof === update.by ? [] : [proof]));
  }
}

/** Gives each deletion the request whose window ends first, which finds a matching if there is one. */
function* misplacedDeletions(log: Log, bounds: Bounds): Iterable<Finding> {
  if (log.anonymousDeletions.length === 0) return;
  const requests = new Map<string, Window[]>();
  for (const update of log.feed.updates.filter((one) => !log.placed.has(one)))
    for (const [key, value] of changesOf(update)) if (value === null) addTo(requests, key, bounds.ofUpdate(update));
  for (const [key, deletions] of Map.groupBy(log.anonymousDeletions, (entry) => entry.key)) {
    const windows = (requests.get(key) ?? []).sort((a, b) => compare(a.floor, b.floor));
    const windowAt = (i: number): Window => windows[i] as Window;
    const open = heap((a, b) => compareCeilings(windowAt(a).ceiling, windowAt(b).ceiling));
    let next = 0;
    for (const entry of deletions.sort((a, b) => compare(a.position, b.position))) {
      while (next < windows.length && isAfter(entry.position, windowAt(next).floor)) open.add(next++);
      while (open.size() > 0 && !allows(windowAt(open.top()).ceiling, entry.position)) open.take();
      if (open.take() >= 0) continue;
      const clause = `saw that ${describeChange(log.feed, entry)}, but each request for that came earlier or later`;
      yield blame('order', entry.by, clause);
    }
  }
}
