/**
 * The checker for change feeds. Responses carry positions, so it needs no search: it sorts the changes once, and makes a
 * few look-ups for each. docs/guides/feeds.md lists its rules.
 */

import type { Finding } from '../finding.ts';
import { Bounds } from './bounds.ts';
import type { Feed, Guarantees } from './feed.ts';
import { Log } from './log.ts';
import { lostChanges } from './lost.ts';
import { checkOrder, unplaceableWrites } from './order.ts';
import { checkReads, overwrittenReads } from './reads.ts';
import { checkStreams } from './streams.ts';

export function checkFeed(
  feed: Feed,
  guarantees: Guarantees,
): { readonly log: Log; readonly findings: readonly Finding[] } {
  const log = new Log(feed, guarantees);
  const bounds = new Bounds(log);
  const streams = checkStreams(log, bounds);
  const findings = [
    ...streams.findings,
    ...lostChanges(log, bounds, streams.spans),
    ...checkReads(log, bounds),
    ...log.findings,
    ...checkOrder(log, bounds),
  ];
  // The remaining rules would find the same bugs again, and explain them less well.
  const has = (...kinds: readonly string[]): boolean => findings.some(({ kind }) => kinds.includes(kind));
  const blamed = new Set(findings.map(({ operation }) => operation));
  for (const finding of has('stale') ? [] : overwrittenReads(log, bounds))
    if (!blamed.has(finding.operation)) findings.push(finding);
  if (!has('stale', 'order')) for (const finding of unplaceableWrites(log, bounds)) findings.push(finding);
  return { log, findings };
}
