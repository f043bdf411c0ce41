/** Small generators that the schedules share. */

import type { Generator } from '../../../workloads/generator/generator.ts';
import { lift, scheduled, sleep } from '../../../workloads/generator/index.ts';
import { gated } from '../../../workloads/generator/gate.ts';

/** The operation of the nemesis that ends all faults. */
export const heal = { f: 'heal', value: null };

/** Keeps a thread busy until `isOver` returns true. */
export function sleepUntil(isOver: () => boolean): Generator {
  // Made once, because `lift` checks each template.
  const pause = sleep(0.05);
  return lift(() => (isOver() ? null : pause));
}

/** The generator's operations until `isOver` returns true. */
export const unless = (isOver: () => boolean, inner: Generator): Generator =>
  gated(() => (isOver() ? 'over' : 'open'), inner);

/** Yields no client operation, but lasts until `atMs`. */
export const until = (atMs: number): Generator =>
  scheduled([{ atMs, template: { type: 'log', f: 'log', value: 'the end' } }]);
