import { expect, test } from 'vitest';
import type { NemesisTarget } from '../../nemesis/fault.ts';
import { drawGroup, groupShapes, resolveGroup, someNodes, type GroupShape } from '../../nemesis/selection/group.ts';
import { random } from '../../src/core/random.ts';

const nodesOf = (n: number) => Array.from({ length: n }, (_, i) => `n${i + 1}`);
const five = nodesOf(5);
const ledBy = (...leaders: string[]) =>
  ({ nodes: five, leaders: () => Promise.resolve(leaders) }) as unknown as NemesisTarget;

test.each([
  [1, [1, 1, 1, 1]],
  [2, [1, 1, 2, 2]],
  [3, [1, 1, 2, 3]],
  [4, [1, 1, 3, 4]],
  [5, [1, 2, 3, 5]],
  [6, [1, 2, 4, 6]],
  [7, [1, 3, 4, 7]],
])('of %i nodes, one, a minority, a majority and all have the sizes %j', (n, sizes) => {
  const shapes: readonly GroupShape[] = ['one', 'minority', 'majority', 'all'];
  const drawn = shapes.map((shape) => drawGroup(random(n), nodesOf(n), shape));
  expect(drawn.map((plan) => plan.shape)).toEqual(shapes);
  expect(drawn.map((plan) => new Set(plan['nodes'] as readonly string[]).size)).toEqual(sizes);
});

test.each([
  [1, ['one']],
  [2, ['one', 'all', 'primaries']],
  [3, ['one', 'majority', 'all', 'primaries']],
  [4, ['one', 'majority', 'all', 'primaries']],
  [5, ['one', 'minority', 'majority', 'all', 'primaries']],
])('%i nodes have the shapes %j, which all differ', (n, shapes) => {
  expect(groupShapes(n)).toEqual(shapes);
});

test('someNodes draws every subset, each in the order of the nodes', () => {
  const drawn = new Set(Array.from({ length: 100 }, (_, seed) => someNodes(random(seed), nodesOf(4), 2).join(' ')));
  expect([...drawn].toSorted()).toEqual(['n1 n2', 'n1 n3', 'n1 n4', 'n2 n3', 'n2 n4', 'n3 n4']);
});

test('any node can be the fallback of the primaries', () => {
  const drawn = Array.from({ length: 100 }, (_, seed) => drawGroup(random(seed), five, 'primaries')['otherwise']);
  expect(new Set(drawn)).toEqual(new Set(five));
});

test('the primaries are all current leaders in their order, or the fallback if there is none', async () => {
  const plan = { shape: 'primaries', otherwise: 'n3' };
  expect(await resolveGroup(plan, ledBy('n4', 'n2'))).toEqual(['n4', 'n2']);
  expect(await resolveGroup(plan, ledBy())).toEqual(['n3']);
});

test('any other group is the nodes of its plan, regardless of the leader', async () => {
  expect(await resolveGroup({ shape: 'minority', nodes: ['n1', 'n5'] }, ledBy('n2'))).toEqual(['n1', 'n5']);
});
