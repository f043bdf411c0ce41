import { expect, it } from 'vitest';
import { versionPhases } from '../../src/definitions/version-phases.ts';

it('each role has a mixed phase in the order of the definition, and only those that can roll back do', () => {
  const roles = { store: { upgrade: {} }, cache: {}, proxy: { upgrade: { canRollBack: true } } };
  const phases = versionPhases(
    { roles },
    ['proxy2', 'proxy1', 'cache1', 'store1', 'store2', 'store3'],
    (nodes) => nodes - 1,
  );
  expect(phases.map(({ name, nodes }) => `${name}: ${nodes.join(' ')}`)).toEqual([
    'old: ',
    'mixed: store1 store2',
    'mixed: store3 proxy2',
    'new: proxy1',
    'rolled back: proxy1 proxy2',
  ]);
});

it('a needed server keeps its version, and a single node has no mixed phase', () => {
  expect(versionPhases({ upgrade: {}, needs: { db: {} } }, ['n1', 'db'])).toEqual([
    { name: 'old', nodes: [], to: 'old' },
    { name: 'new', nodes: ['n1'], to: 'new' },
  ]);
});
