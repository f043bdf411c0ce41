/**
 * The `outlast` fault pauses nodes for longer than the programs' timeouts. Locks, leases and sessions expire meanwhile,
 * and their owner then continues as if it still held them. The cluster reports the durations of the programs' timers. A
 * timeout that it can't see, such as the TTL of a Redis key, is often two or three times the renewal interval, or a
 * round number.
 */

import { random, type Random } from '../../src/core/random.ts';
import { background } from '../background.ts';
import type { FaultKind, NemesisTarget } from '../fault.ts';
import { planNumber } from '../fault-plan.ts';
import { durationText } from '../effects/measure.ts';

const commonTimeoutsMs = [5000, 10_000, 15_000, 30_000] as const;
/** An ordinary pause already outlasts shorter timeouts. */
const shortestMs = 2000;
const longestMs = 35_000;
const times = [1, 2, 3] as const;

async function longEnough(target: NemesisTarget, source: Random): Promise<number> {
  const all = await Promise.all(target.nodes.map(async (node) => (await target.timeouts?.(node)) ?? []));
  const seen = all.flat().flatMap((ms) => times.map((factor) => factor * ms));
  const possible = [...new Set(seen)].filter((ms) => ms >= shortestMs && ms <= longestMs).sort((a, b) => a - b);
  return 1.1 * source.pick(possible.length > 0 && source.next() < 0.5 ? possible : commonTimeoutsMs);
}

export const outlast: FaultKind = {
  name: 'outlast',
  description: 'pauses nodes for longer than the timeouts of their programs',
  colour: '#b08a2e',
  needs: ['timeouts', 'pause'],
  coveredBy: ['pause'],
  isLate: true,
  isForCampaigns: true,
  isLong: true,
  takesMs: 45_000,
  shapes: (_nodes, { timeouts, pause }) => (timeouts === true && pause === true ? ['pause'] : []),
  draw: (random, _nodes, shape) => ({ shape, seed: random.int(2 ** 31) }),
  apply(plan, target) {
    const source = random(planNumber(plan, 'seed'), 'outlast');
    const pauses: { readonly node: string; readonly ms: number }[] = [];
    const work = background(target.clock, async (pause) => {
      while (await pause(500 + source.int(1500))) {
        const node = source.pick(target.nodes);
        const since = target.clock.now();
        const forMs = await longEnough(target, source);
        const release = await target.holdPaused(node);
        await pause(forMs);
        const isSilent = (await target.observe(node)) === null;
        await release();
        if (isSilent) pauses.push({ node, ms: target.clock.now() - since });
      }
    });
    return Promise.resolve({
      done: { nodes: target.nodes },
      async observe() {
        await work.stop();
        if (pauses.length === 0) return { effect: 'unknown', detail: 'no node was seen to be paused' };
        return {
          effect: 'observed',
          detail: pauses.map(({ node, ms }) => `${node} was paused for ${durationText(ms)}`).join(', '),
        };
      },
      async undo() {
        await work.stop();
        return undefined;
      },
    });
  },
};
