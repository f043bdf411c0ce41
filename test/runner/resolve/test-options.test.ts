import { expect, it } from 'vitest';
import { tooFewNodes } from '../../../src/runner/resolve/test-options.ts';
import { systems } from '../../../systems/index.ts';
import { etcd } from '../../../systems/servers/index.ts';

it.each([
  ['pbft', 3, 'with 3 nodes, pbft survives no Byzantine node, no damaged disk, no node that is down: that takes 4'],
  ['pbft', 7, null],
  ['raft', 2, 'with 2 nodes, raft survives no damaged disk, no node that is down: that takes 3'],
  ['raft', 3, null],
  ['primary-backup', 2, 'primary-backup is meant for 3 nodes or more, and has 2'],
  ['causal-store', 1, 'with 1 node, causal-store survives no node that is down: that takes 2'],
])('a warning says what %s does not survive with %i nodes', (name, nodes, words) => {
  const system = systems.find((one) => one.name === name);
  expect(system && tooFewNodes(system, nodes)).toBe(words);
});

it('servers get the same warning', () => {
  expect(tooFewNodes(etcd, 1)).toBe('etcd is meant for 3 nodes or more, and has 1');
});
