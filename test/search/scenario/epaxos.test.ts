/** Egalitarian Paxos: what figure 1 of its paper shows, and what recovery (figure 3) must find out. */

import { test } from 'vitest';
import type { Scenario } from '../../../src/public/scenario.ts';
import { system as epaxos } from '../../../systems/order/epaxos/system.ts';
import { golden } from './golden.ts';

const five = { system: epaxos, nodes: 5 };

/** Figure 1: commands that don't interfere need one round trip each; those that do need a second one, and an order. */
async function figure1(t: Scenario): Promise<void> {
  await t.runFor('250ms');
  const [anna, bert] = [t.client('anna').at(1), t.client('bert').at(5)];
  t.note('x and y do not interfere: one round trip each');
  const apart = [anna.write('x', 1), bert.write('y', 2)];
  for (const write of apart) await write.isAcknowledged();
  t.note('both write z: each replica reports the one that it received first');
  const together = [anna.write('z', 3), bert.write('z', 4)];
  for (const write of together) await write.isAcknowledged();
  t.note('n5.2 and n1.2 depend on each other: all replicas execute them in the same order');
  await anna.read('z').returns(4);
  await bert.read('z').returns(4);
}

/** Figure 3, line 32: the command leader has committed on the fast path, and nobody else knows. */
async function recovery(t: Scenario): Promise<void> {
  await t.runFor('250ms');
  const commits = t.drop({ from: 1, kind: 'commit' });
  await t.client('anna').at(1).write('x', 1).isAcknowledged();
  t.crash(1);
  commits.end();
  t.note('n1 has responded, and no other replica knows that n1.1 is committed');
  await t.client('bert').at(2).write('x', 2).isAcknowledged();
  await t.client('carl').at(3).read('x').returns(2);
}

// The script assumes the order of the writes that its transcript has.
test('figure 1: only commands that interfere are ordered', { tags: ['pinned'] }, async () => {
  await golden('epaxos-figure-1', five, figure1);
});

test('figure 3: a commit that only its leader knew is recovered', async () => {
  await golden('epaxos-recovery', five, recovery);
});
