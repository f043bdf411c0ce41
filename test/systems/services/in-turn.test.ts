import { expect, it } from 'vitest';
import { Semaphores } from '../../../systems/machines/semaphores.ts';
import type { ReplicaState } from '../../../systems/parts/same-order.ts';
import { inTurn, placesEnd } from '../../../systems/services/in-turn.ts';
import { reasonOf } from '../reason.ts';

/** What the invariant says when sessions have asked for so many permits of 3 each, one after the other. */
function said(machine: Semaphores, asked: readonly number[]): string | null {
  const deliveries = { count: 0 };
  const replica = { machine, deliveries } as unknown as ReplicaState;
  const watch = inTurn.watch({
    nodes: ['n1'],
    node: () => replica,
    disk: () => ({ values: new Map(), logs: new Map() }),
  });
  let found: string | null = null;
  asked.forEach((permits, i) => {
    const value = { permits, of: 3, leaseMs: 1000 };
    machine.apply({ f: 'acquire', key: 'x', value, session: i + 1, sequence: 1 }, () => undefined);
    deliveries.count++;
    found ??= reasonOf(watch.onEvent?.('n1'));
  });
  return found;
}

class Impatient extends Semaphores {
  protected override isNext(): boolean {
    return true;
  }
}

it('in-turn catches a request that overtakes waiters', () => {
  expect(said(new Semaphores(), [2, 2, 1, 1])).toBeNull();
  expect(said(new Impatient(), [2, 2, 1])).toBe(
    'at n1, session 3 got permits of x, and session 2, which had asked before, still waits',
  );
});

it('places-end catches a waiter whose session has ended', () => {
  const machine = new Semaphores();
  for (const session of [1, 2]) {
    const value = { permits: 1, of: 1, leaseMs: 1000 };
    machine.apply({ f: 'acquire', key: 'x', value, session, sequence: 1 }, () => undefined);
  }
  const open = new Set([1, 2]);
  const deliveries = { count: 1 };
  const replica = { machine, deliveries, isOpen: (session: number) => open.has(session) } as unknown as ReplicaState;
  const disk = () => ({ values: new Map(), logs: new Map() });
  const watch = placesEnd.watch({ nodes: ['n1'], node: () => replica, disk });
  expect(reasonOf(watch.onEvent?.('n1'))).toBeNull();
  open.delete(2);
  deliveries.count++;
  expect(reasonOf(watch.onEvent?.('n1'))).toBe('at n1, session 2 has ended and still waits for x');
});
