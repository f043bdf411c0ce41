/**
 * The `answer` fault loses responses: the connection breaks just after a node has executed a request. A client that
 * retries executes it twice. A client that does not retry may have consumed something, such as a queue element, that is
 * then lost.
 */

import { count } from '../../src/history/format.ts';
import type { FaultKind } from '../fault.ts';
import { planNumber, unknownShape } from '../fault-plan.ts';
import { drawGroup, resolveGroup } from '../selection/group.ts';
import { holdAll, releaseAll } from '../hold.ts';
import { startTimeout } from '../../src/cluster/timeouts.ts';

const shapes = ['primaries', 'all'] as const;
const shares = [0.05, 0.2, 0.5] as const;
/** How long to wait for a response to be lost. */
const effectTimeoutMs = 3000;

export const answer: FaultKind = {
  name: 'answer',
  description: 'breaks connections after a request is executed, so that its response is lost',
  colour: '#b0548c',
  needs: ['answers'],
  coveredBy: ['kill'],
  isForCampaigns: true,
  aimed: ['primaries'],
  repeating: ['all'],
  // Without a leader it hits one node, which may get no requests.
  notFirst: ['primaries'],
  shapes: (_nodes, { answers }) => (answers === true ? shapes : []),
  draw: (random, nodes, shape) => ({
    ...drawGroup(random, nodes, shape as (typeof shapes)[number]),
    share: random.pick(shares),
  }),
  async apply(plan, target) {
    if (!shapes.some((shape) => shape === plan.shape)) throw unknownShape('answer', plan, shapes);
    const nodes = await resolveGroup(plan, target);
    const share = planNumber(plan, 'share');
    const held = await holdAll(nodes, (node) => target.hold({ kind: 'answer', node, share }));
    return {
      done: { nodes, share },
      async observe() {
        const hasExpired = startTimeout(target.clock, effectTimeoutMs);
        for (;;) {
          const lost = await Promise.all(held.map(async ({ effectCount }) => (await effectCount?.()) ?? 0));
          const all = lost.reduce((sum, some) => sum + some, 0);
          if (all > 0)
            return { effect: 'observed', detail: `${count(all, 'response')} lost after the request was executed` };
          if (hasExpired()) return { effect: 'unknown', detail: 'there was no response to lose' };
          await target.clock.sleep(100);
        }
      },
      async undo() {
        await releaseAll(held);
        return undefined;
      },
    };
  },
};
