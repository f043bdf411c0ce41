/**
 * The `connection` fault: connections between machines break or hang at the points that client libraries handle worst:
 * in the handshake of a reconnect, inside a message, or between two messages.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { ConnectionFault } from '../../src/cluster/faults.ts';
import { random, type Random } from '../../src/core/random.ts';
import { count } from '../../src/history/format.ts';
import { background } from '../background.ts';
import type { FaultKind, Holding } from '../fault.ts';
import { planNodes, planNumber, unknownShape } from '../fault-plan.ts';
import { endAll, releaseAll } from '../hold.ts';

/**
 * `handshake`: breaks the open connections, and then hits those that replace them. `message`: hits any message. `both`:
 * each round is one of these.
 */
const shapes = ['handshake', 'message', 'both'] as const;

/** A response is late for a little longer than the common timeouts of 1, 3 and 5 s. */
const lateMs = [1300, 3500, 3500, 5500] as const;
/** Long enough for a library to notice the break and reconnect a few times. */
const breaksMs = [300, 700, 1500] as const;
const all = 1000;

/** One round of the fault: its primitive faults in the order of their start, and how long they last. */
export function drawRound(draw: Random, shape: string): { faults: readonly ConnectionFault[]; forMs: number } {
  const how = draw.pick(['close', 'reset', 'late'] as const);
  const forMs = draw.pick<number>(how === 'late' ? lateMs : breaksMs);
  // Without a limit, a library that reconnects at once would do nothing else.
  const times = draw.pick([1, 2, 4, 8]);
  if (shape === 'message' || (shape === 'both' && draw.int(3) === 0)) {
    const at = draw.pick(how === 'late' ? (['inside'] as const) : (['inside', 'inside', 'after'] as const));
    return { faults: [{ hits: 'message', how, at, share: draw.pick([0.05, 0.2]), times }], forMs };
  }
  const at = draw.pick(['before', 'before', 'inside', how === 'late' ? 'before' : 'after'] as const);
  const handshake = { hits: 'handshake', how, at, share: draw.pick([0.35, 0.5, 1]), times } as const;
  const open = { hits: 'open', how: draw.pick(['close', 'reset'] as const), share: 1, times: all } as const;
  return { faults: [handshake, open], forMs };
}

/** It hits the connections to the servers in `needed`, or those between the nodes if there are no such servers. */
export function connection(needed: readonly NodeId[]): FaultKind {
  const targetsAmong = (nodes: readonly NodeId[]): readonly NodeId[] => {
    const servers = nodes.filter((node) => needed.includes(node));
    return servers.length > 0 || nodes.length < 2 ? servers : nodes;
  };
  return {
    name: 'connection',
    description: 'closes, resets or delays connections between machines in their handshake or inside a message',
    colour: '#7a5aa6',
    needs: ['connections'],
    coveredBy: ['kill', 'partition'],
    isForCampaigns: true,
    isLong: true,
    shapes: (nodes, { connections }) => (connections === true && targetsAmong(nodes).length > 0 ? shapes : []),
    draw: (draw, nodes, shape) => ({ shape, nodes: targetsAmong(nodes), seed: draw.int(2 ** 31) }),
    async apply(plan, target) {
      if (!shapes.some((shape) => shape === plan.shape)) throw unknownShape('connection', plan, shapes);
      const nodes = planNodes(plan, 'nodes', target.nodes);
      const draw = random(planNumber(plan, 'seed'), 'connection');
      const held: Holding[] = [];
      let hits = 0;
      const work = background(target.clock, async (pause) => {
        while (await pause(100 + draw.int(700))) {
          const node = draw.pick(nodes);
          const { faults, forMs } = drawRound(draw, plan.shape);
          for (const fault of faults) held.push(await target.hold({ kind: 'connection', node, ...fault }));
          await pause(forMs);
          hits += (await held[0]?.effectCount?.()) ?? 0;
          await releaseAll(held);
          held.length = 0;
        }
      });
      return {
        done: { nodes },
        async observe() {
          await work.stop();
          return hits === 0
            ? { effect: 'unknown', detail: 'there was no connection to hit' }
            : { effect: 'observed', detail: `${count(hits, 'connection')} broken or delayed` };
        },
        undo: () => endAll(work, held),
      };
    },
  };
}
