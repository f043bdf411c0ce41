import { expect, it } from 'vitest';
import { ClusterView } from '../../nemesis/scenarios/view.ts';
import type { Operation } from '../../src/history/operation.ts';

function viewAfter(...events: readonly (readonly [atMs: number, type: string, f: string])[]): ClusterView {
  const target = { isCut: () => false, state: () => ({ status: 'running' }) as never };
  const view = new ClusterView(['n1'], target, ({ f }) => f === 'write');
  for (const [atMs, type, f] of events) view.onOperation({ process: 0, time: atMs * 1e6, type, f } as Operation);
  return view;
}

it('clients that only read are idle, as long as their reads get responses', () => {
  expect(viewAfter([20, 'invoke', 'read'], [21, 'ok', 'read']).isIdle(10)).toBe(true);
  expect(viewAfter([20, 'invoke', 'write'], [21, 'fail', 'write']).isIdle(10)).toBe(false);
});

it('clients whose reads hang in an outage are not idle, so a scenario waits for its end', () => {
  expect(viewAfter([5, 'invoke', 'read']).isIdle(10)).toBe(false);
  expect(viewAfter([5, 'invoke', 'read'], [20, 'info', 'read']).isIdle(10)).toBe(false);
});
