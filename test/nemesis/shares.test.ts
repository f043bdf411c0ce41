import { expect, test } from 'vitest';
import { shareOf, survivesTraitors, within } from '../../nemesis/selection/shares.ts';

const nodes = ['n1', 'n2', 'n3', 'n4'];
const power = [4, 2, 1, 1];

test('the share of some nodes is their part of all power, and 0 if the system has no powers', () => {
  expect([[], ['n1'], ['n4', 'n2'], nodes].map((some) => shareOf(some, nodes, power))).toEqual([0, 0.5, 0.375, 1]);
  expect(shareOf(nodes, nodes, undefined)).toBe(0);
});

test('within stays strictly below the share, and skips only the nodes that do not fit', () => {
  expect(within(0.5, nodes, nodes, power)).toEqual(['n2', 'n3']);
  expect(within(0.5, ['n4', 'n3', 'n2'], nodes, power)).toEqual(['n4', 'n3']);
});

test('within counts the nodes that are taken already', () => {
  expect(within(0.5, ['n3', 'n4'], nodes, power, ['n2'])).toEqual(['n3']);
});

test('within takes all nodes if the system has no powers', () => {
  expect(within(0, nodes, nodes, undefined)).toEqual(nodes);
});

test('a budget by count allows exactly that many Byzantine nodes', () => {
  const budget = { traitors: (n: number) => Math.floor((n - 1) / 3) };
  expect([1, 2].map((count) => survivesTraitors(budget, nodes.slice(0, count), nodes))).toEqual([true, false]);
});

test('a budget by power allows less than its share', () => {
  const budget = { hostile: 0.5, power: () => power };
  expect([['n2', 'n3'], ['n1']].map((some) => survivesTraitors(budget, some, nodes))).toEqual([true, false]);
});

test('a system without a budget tolerates no Byzantine node', () => {
  expect([[], ['n4']].map((some) => survivesTraitors(undefined, some, nodes))).toEqual([true, false]);
});
