import { expect, it } from 'vitest';
import type { Json } from '../../../src/definitions/protocol.ts';
import { Deliveries, type ReplicaState } from '../../../systems/parts/same-order.ts';
import { sameState } from '../../../systems/parts/same-state.ts';
import { reasonOf } from '../reason.ts';

/** What the invariant says of a second replica that has applied the same `count` commands as the first. */
function said(count: number, first: Json, second: Json): string | null {
  const replica = (machine: Json): Pick<ReplicaState, 'deliveries' | 'saved'> => {
    const deliveries = new Deliveries();
    for (let i = 1; i <= count; i++) deliveries.add({ f: 'write', session: i, sequence: 1 }, ['']);
    return { deliveries, saved: () => ({ machine, sessions: [] }) };
  };
  const nodes = new Map([
    ['n1', replica(first)],
    ['n2', replica(second)],
  ]);
  const watch = sameState.watch({
    nodes: [...nodes.keys()],
    node: (id) => nodes.get(id) ?? null,
    disk: () => ({ values: new Map(), logs: new Map() }),
  });
  return reasonOf(watch.onEvent?.('n1')) ?? reasonOf(watch.onEvent?.('n2'));
}

it('same-state catches replicas that diverge at some command, whatever the order of their keys', () => {
  const counts = Array.from({ length: 40 }, (_, i) => i);
  const apart = counts.filter((count) => said(count, [['x', 1]], [['x', 2]])?.includes('in different states'));
  expect(apart.length).toBeGreaterThan(4);
  const keys: readonly Json[] = [
    ['x', 1],
    ['y', 2],
  ];
  for (const count of counts) expect(said(count, keys, keys.toReversed())).toBeNull();
});

it('same-state does not compare states after different numbers of commands, whose fingerprints collide', () => {
  const deliveries = new Deliveries();
  const watch = sameState.watch({
    nodes: ['n1'],
    node: () => ({ deliveries, saved: () => ({ machine: deliveries.count, sessions: [] }) }),
    disk: () => ({ values: new Map(), logs: new Map() }),
  });
  for (const count of [540, 727]) {
    deliveries.restore([count, [['', count, count]]]);
    expect(deliveries.place).toBe(0);
    expect(reasonOf(watch.onEvent?.('n1'))).toBeNull();
  }
});

it.each<[Json, Json, string]>([
  [{ oldest: 1, revision: 0 }, { oldest: 1, revision: -1 }, 'n2 has -1 in revision where n1 has 0'],
  [[['x', { holders: [4] }]], [['x', { holders: [4, 5] }]], 'n2 has 5 in holders of x where n1 has nothing'],
  [[7, 225], [7, 2], 'n2 has 2 in item [1] where n1 has 225'],
  [[['x', 1, [4, 5]]], [['x', 1, [4, 6]]], 'n2 has 6 in item [1][1] of x where n1 has 5'],
  [[['x', 1]], [], 'n2 has nothing in x where n1 has 1'],
])('same-state quotes only the first difference of %j and %j', (first, second, difference) => {
  expect(said(0, first, second)).toContain(`different states: ${difference}`);
});
