/**
 * The `outage` fault: a dependency is unavailable for longer than its client libraries keep retrying. Database clients
 * hide a short outage with queues and retries, so only a long one shows how a program handles a command that fails or
 * never gets a response. The `downtime` fault is a shorter one, after which the libraries have to recover.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import { background, type Pause } from '../background.ts';
import { planNode, planNumber, unknownShape } from '../fault-plan.ts';
import type { FaultKind, FaultPlan, NemesisTarget, Release } from '../fault.ts';
import { endAll } from '../hold.ts';
import { weigh, type Finding } from '../effects/measure.ts';
import { findReturn, killNode } from './victim.ts';

/**
 * Long enough for a client that retries for a minute or a little more: ioredis 6, for example, gives up after about 75 s. A system
 * sets another time with `outageS`.
 */
export const defaultOutageS = 90;
/** The latest start of the outage. The nodes work until it starts, so that requests are in flight. */
const latestMs = 4000;

/** `kill`: the server is down. `cut`: one node can't reach it, while the others can. */
const shapes = ['kill', 'cut'] as const;

/** By default, only systems that name it in `survives` get this fault. */
export function outage(servers: readonly NodeId[], outageS = defaultOutageS): FaultKind {
  const downMs = Math.round(outageS * 1000);
  const description = 'keeps a server that the nodes need down, or out of reach, until their clients give up';
  return unavailable({ name: 'outage', description, colour: '#9c3848' }, servers, [downMs, downMs]);
}

/** As long as a restart or a failover of a database takes: beyond most timeouts, but within the retries. */
export const downtime = (servers: readonly NodeId[]): FaultKind => {
  const description = 'keeps a server that the nodes need down, or out of reach, for 5 to 20 s';
  const kind = { name: 'downtime', description, colour: '#b8586a', coveredBy: ['kill', 'partition'] };
  return unavailable(kind, servers, [5000, 20_000]);
};

function unavailable(
  own: Pick<FaultKind, 'name' | 'description' | 'colour' | 'coveredBy'>,
  servers: readonly NodeId[],
  [shortestMs, longestMs]: readonly [number, number],
): FaultKind {
  const [isServer, isNode] = [(one: NodeId) => servers.includes(one), (one: NodeId) => !servers.includes(one)];
  return {
    ...own,
    needs: ['kill', 'cut', 'timeouts'],
    isLate: true,
    isForCampaigns: true,
    isLong: true,
    isSolitary: true,
    takesMs: longestMs + latestMs + 1000,
    shapes(nodes, { kill, cut, timeouts }) {
      if (kill !== true || cut !== true || timeouts !== true || !nodes.some(isServer)) return [];
      return nodes.some(isNode) ? shapes : ['kill'];
    },
    draw: (random, nodes, shape) => ({
      shape,
      node: random.pick(nodes.filter(isServer)),
      afterMs: random.int(latestMs),
      ...(shape === 'cut' ? { from: random.pick(nodes.filter(isNode)) } : {}),
      downMs: shortestMs + random.int(longestMs - shortestMs + 1),
    }),
    async apply(plan, target) {
      if (!shapes.some((shape) => shape === plan.shape)) throw unknownShape(own.name, plan, shapes);
      const node = planNode(plan, 'node', target.nodes);
      const from = plan.shape === 'cut' ? planNode(plan, 'from', target.nodes) : null;
      const afterMs = planNumber(plan, 'afterMs');
      const held = new Set<{ readonly release: Release }>();
      let finding: Finding = { effect: 'unknown', detail: 'was never away' };
      const work = background(target.clock, async (pause) => {
        if (await pause(afterMs)) finding = await keepUnavailable({ plan, node, from }, target, pause, held);
      });
      return {
        done: { nodes: from === null ? [node] : [from, node], afterMs },
        async observe() {
          await work.stop();
          return weigh([{ subject: node, finding }]);
        },
        undo: () => endAll(work, held),
      };
    },
  };
}

async function keepUnavailable(
  { plan, node, from }: { readonly plan: FaultPlan; readonly node: NodeId; readonly from: NodeId | null },
  target: NemesisTarget,
  pause: Pause,
  held: Set<{ readonly release: Release }>,
): Promise<Finding> {
  const forMs = planNumber(plan, 'downMs');
  if (from === null) {
    const victim = await killNode(target, node);
    held.add(victim);
    await pause(forMs);
    await victim.release();
    return findReturn(target, victim);
  }
  const release = await target.addCut([
    [from, node],
    [node, from],
  ]);
  held.add({ release });
  const since = target.clock.now();
  await pause(forMs);
  const heardMs = (await target.observe(node))?.heardMs[from];
  await release();
  if (heardMs === undefined) return { effect: 'unknown', detail: `did not report when it last received from ${from}` };
  // Packets already in flight arrive after the cut begins.
  return heardMs > (target.clock.now() - since) / 2
    ? { effect: 'observed', detail: `received nothing from ${from}` }
    : { effect: 'absent', detail: `still received messages from ${from}` };
}
