/** Gives the workloads of servers values that can be recognized among a server's bytes. */

import type { Definition } from '../../../systems/definition.ts';
import type { DrawnCourse } from '../../store/plan.ts';

/**
 * Values of eight digits fit a 32-bit column, fill four bytes also as a varint, and still end in their operation's number.
 * These lie well above the offsets and counters of a short run, and far from a multiple of 16 MiB, where log segments begin.
 */
export const valueOffset = 97_000_000;

export const valueOffsetFor = (system: Definition): Pick<DrawnCourse, 'valueOffset'> =>
  system.systemKind === 'servers' && system.smallValues !== true ? { valueOffset } : {};
