import { expect, it } from 'vitest';
import { capabilitiesWithin, memoryBudget } from '../../nemesis/selection/memory.ts';
import { simulatorCapabilities } from '../../src/sim/engine/fault-control.ts';

it('the amnesia budget limits kills until nodes report that they have recovered', () => {
  const memory = memoryBudget({ amnesia: (nodes) => (nodes - 1) / 2 }, 5);
  expect(memory.spend(['n1', 'n2', 'n3'])).toEqual(['n1', 'n2']);
  memory.onProbe('n1', 'role', 'recovering');
  memory.onProbe('n2', 'role', 'follower');
  // n1 has nothing to lose yet, and what n2 says comes from before it was killed.
  expect(memory.spend(['n1', 'n3'])).toEqual(['n1']);
  memory.onProbe('n1', 'role', 'recovering');
  memory.onProbe('n1', 'role', 'follower');
  expect(memory.spend(['n3', 'n4'])).toEqual(['n3']);
});

it('all nodes of a system with a disk may be killed', () => {
  expect(memoryBudget({ progress: () => 1, damage: () => 0 }, 3).spend(['n1', 'n2', 'n3'])).toHaveLength(3);
});

it('kill is unavailable if no peer could restore a node’s state', () => {
  const minority = { amnesia: (nodes: number) => Math.floor((nodes - 1) / 2) };
  expect(capabilitiesWithin(simulatorCapabilities, minority, 3)).toBe(simulatorCapabilities);
  expect(capabilitiesWithin(simulatorCapabilities, {}, 1)).toBe(simulatorCapabilities);
  const { kill } = capabilitiesWithin(simulatorCapabilities, minority, 2);
  expect(kill).toBe("2 nodes can't recover the state of a killed node");
});
