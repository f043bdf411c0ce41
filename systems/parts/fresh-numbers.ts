/** Numbers that are unique across nodes and restarts, without using the disk. */

import type { Env } from '../../src/definitions/protocol.ts';

/** The start of a node's counter: 32 random bits, which leave room for 2^20 numbers before another start's range. */
export const firstNumber = (env: Pick<Env<never>, 'random'>): number => Math.floor(env.random() * 2 ** 32) * 2 ** 20;
