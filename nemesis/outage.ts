/**
 * A server that the nodes need is down for longer than their clients go on trying. Clients of databases hide a short outage by queues and
 * retries, so only a long one shows what a program does with a command that has failed.
 */

import type { NodeId } from '../systems/protocol.ts';
import { background } from './background.ts';
import { planNode, planNumber } from './fault-plan.ts';
import type { FaultKind } from './fault.ts';
import { endAll } from './hold.ts';
import { hitting } from './host.ts';
import { weigh, type Finding } from './measure.ts';
import { findReturn, killNode, type Victim } from './victim.ts';

/** Clients give up after some seconds, or after a minute and more: ioredis 6 after about 75 s. */
const lengthsMs = [15_000, 40_000, 90_000, 90_000] as const;
/** Until then the nodes work, so that something is under way. */
const latestMs = 4000;

const anywhere: FaultKind = {
  name: 'outage',
  description: 'keeps a server that the nodes need down until their clients give up',
  colour: '#9c3848',
  needs: ['kill', 'timeouts'],
  isLate: true,
  isForCampaigns: true,
  isLong: true,
  takesMs: Math.max(...lengthsMs) + latestMs + 1000,
  shapes: (_nodes, { kill, timeouts }) => (kill === true && timeouts === true ? ['kill'] : []),
  draw: (random, nodes, shape) => ({
    ...{ shape, node: random.pick(nodes) },
    ...{ afterMs: random.int(latestMs), downMs: random.pick(lengthsMs) },
  }),
  apply(plan, target) {
    const node = planNode(plan, 'node', target.nodes);
    const [afterMs, downMs] = [planNumber(plan, 'afterMs'), planNumber(plan, 'downMs')];
    const held = new Set<Victim>();
    let finding: Finding = { effect: 'unknown', detail: 'was not killed' };
    const work = background(target.clock, async (pause) => {
      if (!(await pause(afterMs))) return;
      const victim = await killNode(target, node);
      held.add(victim);
      await pause(downMs);
      await victim.release();
      held.delete(victim);
      finding = await findReturn(target, victim);
    });
    return Promise.resolve({
      done: { nodes: [node], afterMs, downMs },
      async observe() {
        await work.stop();
        return weigh([{ subject: node, finding }]);
      },
      undo: () => endAll(work, held),
    });
  },
};

/** Only systems that name it in `survives` have it unasked. */
export const outage = (servers: readonly NodeId[]): FaultKind =>
  hitting(anywhere, (nodes) => nodes.filter((node) => servers.includes(node)));
