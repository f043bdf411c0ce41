/**
 * Why members can't change all at once (Ongaro's thesis, section 4.1): three servers become five, and while only some
 * know it, two of the old three and three of the new five could decide independently.
 */

import { expect, test } from 'vitest';
import type { Scenario } from '../../../src/public/scenario.ts';
import type { HistoryPromise } from '../../../src/workloads/promises.ts';
import { register } from '../../../src/workloads/register.ts';
import type { RaftMessage } from '../../../systems/order/raft/messages.ts';
import { system as raft } from '../../../systems/order/raft/system.ts';
import { failureOf, golden } from './golden.ts';

/** What clients were told, without the administrator. */
const promise: HistoryPromise = {
  ...register.promise,
  problem: (history) => register.promise.problem(history.filter(({ f }) => f === 'read' || f === 'write')),
};
const threeOfFive = { system: raft, nodes: 5, settings: { founders: 3 }, promises: [promise] };
const five = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Whether a message brings a configuration in which all five vote. */
const bringsFive = (message: unknown): boolean => {
  const raftMessage = message as RaftMessage;
  return (
    raftMessage.type === 'append-entries' && raftMessage.entries.some(({ members }) => members?.voters.length === 5)
  );
};

const bringsMembers = (message: unknown): boolean => {
  const raftMessage = message as RaftMessage;
  return raftMessage.type === 'append-entries' && raftMessage.entries.some(({ members }) => members !== undefined);
};

/** n3, n4 and n5 know of five voters, n1 and n2 of three, and neither side hears the other. */
async function halves(t: Scenario): Promise<void> {
  t.note('n1, n2 and n3 have founded the cluster; n4 and n5 are to vote as well, and n1 and n2 do not learn of it');
  await t.elect(3);
  await t.write('x', 1).isAcknowledged();
  const untold = t.drop({ from: 3, to: [1, 2], where: bringsFive });
  const change = t.client('administrator').at(3).ask('change-members', undefined, { voters: five });
  await t.runFor('100ms');
  t.partition([1, 2], [3, 4, 5]);
  untold.end();

  t.note('n3, n4 and n5 are most of the five, but not of the three: they decide nothing');
  await t.client('a').at(3).write('x', 3).isUnknown();
  await change.isUnknown();

  t.note('n1 and n2 are most of the three, and go on');
  await t.elect(1);
  await t.client('b').at(1).write('x', 2).isAcknowledged();

  t.note('the change was never made');
  t.heal();
  await t.until(() => t.logsAgree(), '2s');
  await t.read('x').returns(2);
  await t.ask('change-members').returns(['n1', 'n2', 'n3']);
}

// The script assumes the order of the timeouts that its transcript has.
test('two disjoint majorities never both decide', { tags: ['pinned'] }, async () => {
  await golden('raft-disjoint-majorities', threeOfFive, halves);
});

test('the scenario catches servers that switch configurations in one step', async () => {
  const failure = await failureOf({ ...threeOfFive, mutant: 'disjoint-majorities' }, halves);
  expect(failure?.message).toContain('quorums-meet is broken at n3');
});

const patient = { system: raft, nodes: 5, settings: { leaderPatienceMs: 2000 }, promises: [promise] };

/** n1 is cut off and does not know yet that n3 leads, with other members. */
async function askedTooLate(t: Scenario): Promise<void> {
  const ask = (name: string, f: string, value?: Parameters<Scenario['ask']>[2]) =>
    t.client(name).at(1).ask(f, undefined, value);
  await t.elect(1);
  await t.write('x', 1).isAcknowledged();
  t.partition([1, 2], [3, 4, 5]);
  await t.elect(3);
  await t
    .client('admin')
    .at(3)
    .ask('change-members', undefined, { voters: ['n3', 'n4', 'n5'] })
    .isAcknowledged();
  const answers = [
    ask('a', 'change-members'),
    ask('b', 'change-members', { voters: five }),
    ask('c', 'transfer-leadership', 'n1'),
  ];
  const outcomes = await Promise.all(answers.map((answer) => answer.outcome()));
  // Time for an invariant to end the scenario first.
  await t.runFor('1ms');
  expect(outcomes.map(({ kind }) => kind)).not.toContain('acknowledged');
}

test('a deposed leader reports neither the voters nor itself as leader', async () => {
  expect(await failureOf(patient, askedTooLate)).toBeNull();
  const failure = await failureOf({ ...patient, mutant: 'members-unconfirmed' }, askedTooLate);
  expect(failure?.message).toContain('members-told is broken at n1');
});

test('a leader does not report uncommitted members', async () => {
  const tell = async (t: Scenario): Promise<void> => {
    await t.elect(1);
    const held = t.hold({ from: 1, kind: 'append-entries', where: bringsMembers });
    const change = t
      .client('admin')
      .at(1)
      .ask('change-members', undefined, { voters: five.slice(0, 4) });
    await t.runFor('20ms');
    await t.client('other').at(1).ask('change-members').returns(five);
    held.end();
    held.release();
    await change.isAcknowledged();
  };
  expect(await failureOf(patient, tell)).toBeNull();
  const failure = await failureOf({ ...patient, mutant: 'members-unconfirmed' }, tell);
  expect(failure?.message).toContain('members-told is broken at n1');
});
