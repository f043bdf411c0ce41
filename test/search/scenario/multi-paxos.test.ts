/** What a new leader proposes, according to "Paxos Made Simple" (Lamport 2001). */

import { expect, test } from 'vitest';
import type { Scenario } from '../../../src/public/scenario.ts';
import type { DiskImage } from '../../../src/definitions/protocol.ts';
import { system as multiPaxos } from '../../../systems/order/multi-paxos/system.ts';
import { failureOf, golden } from './golden.ts';

const three = { system: multiPaxos, nodes: 3 };

/** The disk of an acceptor that has accepted a command in each of these slots, all in the first round of n3. */
function accepted(...slots: readonly number[]): DiskImage {
  const ballot = [1, 'n3'];
  const records = slots.map((slot) => {
    return { slot, ballot, value: { f: 'append', key: 'x', value: slot, session: slot, sequence: 0 } };
  });
  return { values: new Map([['promised', ballot]]), logs: new Map([['accepted', { first: 0, records }]]) };
}

/** Section 3, with slots 5 to 10 for its instances 135 to 140. */
async function gaps(t: Scenario): Promise<void> {
  t.crash(3);
  t.node(1).hasLog('1 1 1 1 · · · 1 1');
  t.note('n1 knows of slots 1 to 4, 8 and 9, and n2 also of 5 and 10: no node knows of 6 and 7');
  await t.elect(1);
  await t.runFor('5ms');
  t.node(1).hasLog('2 2 2 2 2 2 2 2 2 2');
  t.note('6 and 7 are no-ops now, so that what comes after them can be applied');
  t.node(1).hasCommitted(10);
  await t.read('x').returns([1, 2, 3, 4, 5, 8, 9, 10]);
}

/** Section 2.2, P2c: the value of the highest-numbered proposal, whoever reports it. */
async function highestBallot(t: Scenario): Promise<void> {
  await t.elect(1);
  const ofFirst = t.drop({ from: 1, kind: 'accept' });
  const first = t.client('a').at(1).write('x', 'second to none');
  await t.runFor('2ms');
  t.crash(1);
  await first.isUnknown();
  ofFirst.end();

  t.note('n1 alone has accepted a value in slot 1; now n2 alone accepts another one there, in a higher ballot');
  await t.elect(2);
  const ofSecond = t.drop({ from: 2, kind: 'accept' });
  const second = t.client('b').at(2).write('x', 'first');
  await t.runFor('2ms');
  t.crash(2);
  await second.isUnknown();
  ofSecond.end();

  t.crash(3);
  await t.restart([1, 2]);
  t.note('n1 leads again, and must give up its own value for that of n2');
  await t.elect(1);
  await t.read('x').returns('first');
  await t.restart(3);
  await t.until(() => t.node(3).hasCommitted(2), '1s');
}

test('a new leader fills the gaps between what may have been chosen with no-ops', async () => {
  const disks = { 1: accepted(1, 2, 3, 4, 8, 9), 2: accepted(1, 2, 3, 4, 5, 10) };
  // What was appended before the scenario begins is not in its history.
  await golden('multi-paxos-gaps', { ...three, disks, promises: [] }, gaps);
});

test('a new leader proposes the value of the highest ballot', async () => {
  await golden('multi-paxos-highest-ballot', three, highestBallot);
});

test.each(['own-value', 'largest-value'])('the scenario catches %s', async (mutant) => {
  const failure = await failureOf({ ...three, mutant }, highestBallot);
  expect(failure?.message).toContain('x returns "first"');
});
