/**
 * Decides whether a node had settled at its final read. No finite history proves that nodes never converge. But if two
 * settled nodes disagree, replication lag is no longer a plausible explanation.
 */

import { canonical, isList } from '../../src/core/json.ts';
import { duration } from '../../src/history/format.ts';
import type { NodeRead, Observations } from './quiescence.ts';

/**
 * A node that shows no update since the repair counts as settled this many seconds after the last update or repair,
 * unless the system sets another time. Real servers take up to half a minute: Redis Sentinels do nothing for 30 s after
 * a clock jump.
 */
export const defaultTimeoutS = 30;

/**
 * Returns a function that says, as a clause, why a node's final read may still change; null if the node had settled.
 */
export function unsettled(
  { reads, updates, quietFrom, repairedAt }: Observations,
  finals: readonly NodeRead[],
  same: (read: NodeRead) => string,
  timeoutS: number,
): (final: NodeRead) => string | null {
  const before = new Map<NodeRead, NodeRead>();
  const last = new Map<string, NodeRead>();
  for (const read of reads) {
    if (read.earliestStart <= quietFrom.index) continue;
    const source = canonical([read.key, read.node]);
    const previous = last.get(source);
    if (previous !== undefined) before.set(read, previous);
    last.set(source, read);
  }
  const news = new Set<string>();
  for (const { key, value, invoked } of updates) if (invoked > repairedAt) news.add(canonical([key, value]));
  const isNew = ({ key, value }: NodeRead): boolean =>
    (value !== null && isList(value) ? [...value, value] : [value]).some((part) => news.has(canonical([key, part])));
  const informed = new Set(repairedAt < 0 ? [] : finals.filter(isNew).map(({ node }) => node));

  return (final) => {
    const previous = before.get(final);
    if (previous === undefined) return `node ${final.node} was read only once`;
    if (same(previous) !== same(final)) return `node ${final.node} returned different values in its last two reads`;
    const waitedNs = final.invokedAt - quietFrom.time;
    if (informed.size === 0 || informed.has(final.node) || waitedNs >= timeoutS * 1e9) return null;
    return `node ${final.node} shows no update since the last repair, and was polled for only ${duration(waitedNs)}: it may still be synchronising`;
  };
}
