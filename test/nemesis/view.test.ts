import { expect, it } from 'vitest';
import { ClusterView } from '../../nemesis/scenarios/view.ts';
import type { Operation } from '../../src/history/operation.ts';

const target = { isCut: () => false, state: () => ({ status: 'running' }) as never };

function viewAfter(...events: readonly (readonly [atMs: number, type: string, f: string])[]): ClusterView {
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

it('only a node that takes over one of the victim’s shards is its successor', () => {
  const view = new ClusterView(['n1', 'n2'], target, () => true);
  const report = (node: string, detail: unknown) => view.onNodeEvent({ node, kind: 'probe', name: 'leads', detail });
  report('n1', [0]);
  report('n1', null);
  const successor = view.watchSuccessor(['n1']);
  report('n2', [1]);
  expect(successor()).toBeUndefined();
  report('n2', [0, 1]);
  expect(successor()).toBe('n2');
});
