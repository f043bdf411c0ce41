/**
 * Decides which node finds the next block, and when: a lottery weighted by each node's power.
 *
 * `work` (Nakamoto, section 4): a node tries one nonce after another. The time to success is memoryless, so one sample
 * from an exponential distribution replaces all attempts.
 *
 * `stake`: power is a node's stake, and attempts cost nothing. Each node's sample is derived from the previous block,
 * so no node can try twice. The sample and the stake determine how long the node waits, and the shortest wait wins
 * (Nxt, "Forging feature").
 */

import type { Env, NodeId } from '../../../src/definitions/protocol.ts';
import { SettingError } from '../../parts/settings.ts';
import type { Block } from './blocks.ts';

export interface LotterySettings {
  /** `work` or `stake`. */
  readonly lottery: string;
  /** The power of each node in name order, repeated if there are more nodes: `3 2 1`. */
  readonly power: string;
  /** The target interval between blocks. */
  readonly blockMs: number;
}

export type Power = Readonly<Record<NodeId, number>>;

/** The power of each of `nodes` nodes, in name order. */
export function powersOf(nodes: number, power: string): readonly number[] {
  const given = power.split(' ').map(Number);
  if (!given.every((one) => Number.isSafeInteger(one) && one > 0)) {
    throw new SettingError(`setting "power" must be whole numbers, such as "3 2 1", not ${JSON.stringify(power)}`);
  }
  return Array.from({ length: nodes }, (_, i) => given[i % given.length] ?? 1);
}

/** How long this node will take to mine a block on `previous`. */
export function untilFound(
  env: Pick<Env<never>, 'self' | 'random' | 'digest'>,
  previous: Block,
  difficulty: number,
  power: Power,
  { lottery, blockMs }: LotterySettings,
): number {
  const drawn = lottery === 'stake' ? numberIn(env.digest([previous.name, env.self])) : env.random();
  const all = Object.values(power).reduce((sum, one) => sum + one, 0);
  return (exponential(drawn) * blockMs * difficulty * all) / (power[env.self] ?? 1);
}

/**
 * -ln(1 - drawn): turns a uniform sample into an exponential one with mean 1. Uses plain arithmetic, because the last
 * bit of `Math.log` differs between platforms.
 */
function exponential(drawn: number): number {
  let [left, halvings] = [1 - drawn, 0];
  for (; left < 0.5; left *= 2) halvings++;
  const x = (1 - left) / (1 + left);
  let sum = 0;
  for (let n = 21; n > 0; n -= 2) sum = sum * x * x + 1 / n;
  return 2 * x * sum + halvings * Math.LN2;
}

/** Maps a digest in any alphabet to a number in [0, 1). */
function numberIn(digest: string): number {
  let number = 0;
  for (let i = 0; i < digest.length; i++) number = Math.imul(number ^ digest.charCodeAt(i), 0x01000193) + 0x9e3779b9;
  number = Math.imul(number ^ (number >>> 15), 0x735a2d97);
  return ((number ^ (number >>> 15)) >>> 0) / 2 ** 32;
}
