import { expect, it } from 'vitest';
import type { FaultControl } from '../../src/cluster/faults.ts';
import type { StartState } from '../../src/cluster/node-starts.ts';
import { inRoleOrder } from '../../src/cluster/servers/role-order.ts';
import { rollingHash } from '../../src/sim/engine/hash.ts';
import { timeline } from '../../src/sim/engine/timeline.ts';

const nodes = ['worker1', 'router1', 'coordinator1'];

/** All nodes are down, and those of `started` are asked to start at once. Resolves to the second in which each does. */
async function startsOf(started: readonly string[], tookMs: number, firstMs = 0): Promise<Record<string, number>> {
  const { clock, drive } = timeline({ hash: rollingHash(), perform: () => true });
  const since = new Map<string, number>();
  const stateOf = (node: string): StartState => {
    const sinceMs = since.get(node);
    if (sinceMs === undefined) return { is: 'down' };
    return clock.now() - sinceMs < tookMs ? { is: 'starting', sinceMs, lastError: null } : { is: 'ready', tookMs };
  };
  const control = { nodes, start: async (node: string) => void since.set(node, clock.now()) };
  const { start } = inRoleOrder(
    control as unknown as FaultControl,
    {
      system: { roles: { coordinator: {}, worker: {}, router: {} } },
      site: () => ({ clock, isOver: () => false }),
      starts: { stateOf, firstTookMs: () => firstMs },
    } as unknown as Parameters<typeof inRoleOrder>[1],
  );
  await drive(() => Promise.all(started.map(start)));
  return Object.fromEntries([...since].map(([node, ms]) => [node, Math.round(ms / 1000)]));
}

it('each role restarts when those before it are ready', async () => {
  expect(await startsOf(nodes, 2000)).toEqual({ coordinator1: 0, worker1: 2, router1: 4 });
});

it('a node does not wait for one that stays down', async () => {
  expect(await startsOf(['worker1'], 2000)).toEqual({ worker1: 0 });
});

it('the wait for a node that never becomes ready ends, and later if its first start was slow', async () => {
  expect(await startsOf(['worker1', 'coordinator1'], Infinity)).toMatchObject({ worker1: 10 });
  expect(await startsOf(['worker1', 'coordinator1'], Infinity, 20_000)).toMatchObject({ worker1: 40 });
});
