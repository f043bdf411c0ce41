/**
 * The queueing disciplines of one node: a band of `prio` with a netem for each delay. None is ever deleted, since that
 * would drop the packets that it holds.
 */

import { UsageError } from '../core/errors.ts';

/** prio has 16 bands; the first is for packets without delay. */
const delaysMax = 15;
const queuedPacketsMax = 10_000;

const addRoot = `qdisc replace dev eth0 root handle 1: prio bands ${delaysMax + 1} priomap${' 0'.repeat(16)}`;

/** The class of each netem by its options, the least recently used first. */
export type Bands = ReadonlyMap<string, string>;

/**
 * netem's jitter is symmetric around the delay, while a rule's jitter only adds. netem keeps packets in order only if
 * it has a rate.
 */
export const netemOptions = (delayMs: number, jitterMs: number): string =>
  `delay ${delayMs + jitterMs / 2}ms ${jitterMs / 2}ms rate 10gbit limit ${queuedPacketsMax}`;

/** The commands for tc that give each of the `wanted` netems a band, and the bands after them. */
export function assignBands(before: Bands, wanted: ReadonlySet<string>): { bands: Bands; commands: string[] } {
  if (wanted.size > delaysMax)
    throw new UsageError(`a node would have ${wanted.size} different delays; at most ${delaysMax} are possible`);
  const unused = [...before].filter(([options]) => !wanted.has(options));
  const commands = before.size === 0 && wanted.size > 0 ? [addRoot] : [];
  let count = before.size;
  const take = (options: string): string => {
    const band = (count === delaysMax ? unused.shift()?.[1] : undefined) ?? `1:${(count++ + 2).toString(16)}`;
    // With the same handle, `replace` changes a netem in place.
    commands.push(`qdisc replace dev eth0 parent ${band} handle ${band.slice(2)}: netem ${options}`);
    return band;
  };
  const used = [...wanted].map((options) => [options, before.get(options) ?? take(options)] as const);
  return { bands: new Map([...unused, ...used]), commands };
}
