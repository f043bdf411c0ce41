import { expect, it } from 'vitest';
import type { Command } from '../../../systems/machines/machine.ts';
import { Deliveries, sameOrder } from '../../../systems/parts/same-order.ts';
import { reasonOf } from '../reason.ts';

const command = (session: number): Command => ({ f: 'write', session, sequence: 1 });

/** What the invariant says of replicas that deliver these commands, each list in one event of its own replica. */
function said(names: readonly string[], ...replicas: readonly (readonly number[])[]): readonly (string | null)[] {
  const deliveries = new Map(replicas.map((_, i) => [`n${i + 1}`, new Deliveries()]));
  const watch = sameOrder.watch({
    nodes: [...deliveries.keys()],
    node: (id) => ({ deliveries: deliveries.get(id) ?? new Deliveries() }),
    disk: () => ({ values: new Map(), logs: new Map() }),
  });
  return replicas.map((sessions, i) => {
    const id = `n${i + 1}`;
    for (const session of sessions) deliveries.get(id)?.add(command(session), names);
    return reasonOf(watch.onEvent?.(id));
  });
}

it('same-order compares every delivery, even several in one event', () => {
  expect(said([''], [1, 2, 3], [1, 2])).toEqual([null, null]);
  expect(said([''], [1], [2, 1])).toEqual([
    null,
    expect.stringContaining('up to command 1, n2 and another replica have applied different commands'),
  ]);
  expect(said(['x', 'y'], [1, 2], [1, 3])).toEqual([
    null,
    expect.stringContaining('up to command 2 that touches x, n2 and another replica have applied different commands'),
  ]);
});
