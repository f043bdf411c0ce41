import { expect, it } from 'vitest';
import { agreementWatch } from '../../../src/runner/check/agreement.ts';
import type { ClusterState, CopiesIdiom } from '../../../src/definitions/protocol.ts';

type Held = Readonly<Record<string, string>>;

const everywhere: CopiesIdiom = { look: (state) => new Map(Object.entries(state as Held)) };

/** What is measured second by second, of nodes that hold this; null for one that is down. */
function measured(copies: CopiesIdiom | undefined, ...seconds: readonly (readonly (Held | null)[])[]) {
  let now: readonly (Held | null)[] = [];
  const nodes = ['n0', 'n1', 'n2'];
  const state = { nodes, node: (id: string) => now[nodes.indexOf(id)] ?? null } as unknown as ClusterState;
  const watch = agreementWatch(copies === undefined ? {} : { idiom: { copies } }, state);
  for (const [second, all] of seconds.entries()) {
    now = all;
    watch.look(second);
  }
  return watch.measured.map(({ time, value }) => [time / 1e9, value]);
}

it('agreement counts keys whose replicas are equal at all running nodes; a missing replica differs', () => {
  const all = { x: '1', y: '1' };
  expect(measured(everywhere, [all, all, all], [all, { ...all, x: '2' }, all], [all, null, all])).toEqual([
    [0, 100],
    [1, 50],
    [2, 100],
  ]);
  expect(measured(everywhere, [all, { x: '1' }, all])).toEqual([[0, 50]]);
});

it('agreement ignores idle keys, unless their replicas still differ', () => {
  const now = (z: string, y: string) => [
    { x: '1', y, z },
    { x: '1', y: '1', z },
    { x: '1', y: '1', z },
  ];
  expect(measured(everywhere, now('1', '2'), now('2', '2'), now('3', '2'), now('3', '2'), now('3', '2'))).toEqual([
    [0, 67],
    [2, 50],
    [4, 0],
  ]);
});

it('agreement compares only the nodes that should hold a key', () => {
  const some: CopiesIdiom = { ...everywhere, keepers: () => ['n0', 'n2'] };
  expect(measured(some, [{ x: '1' }, {}, { x: '1' }])).toEqual([[0, 100]]);
  expect(measured(some, [{ x: '1' }, {}, {}])).toEqual([[0, 0]]);
});

it('agreement is not measured for systems that do not define how to compare replicas', () => {
  expect(measured(undefined, [{ x: '1' }])).toEqual([]);
});
