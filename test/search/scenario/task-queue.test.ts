/** A worker that crashes while it holds a task, and one that completes its task too late. */

import { expect, test } from 'vitest';
import type { Scenario } from '../../../src/public/scenario.ts';
import { system as taskQueue } from '../../../systems/services/task-queue/system.ts';
import { failureOf, golden } from './golden.ts';

const three = { system: taskQueue, nodes: 3 };
const leaseMs = 500;

async function workerDies(t: Scenario): Promise<void> {
  await t.elect(1);
  const [shop, anna, ben] = [t.client('shop'), t.client('anna'), t.client('ben')];
  await shop.ask('enqueue', 'mails', 'hello').isAcknowledged();
  await anna.ask('take', 'mails', { leaseMs }).returns({ id: 1, lease: 1, attempt: 1, value: 'hello' });
  t.note('anna falls silent, and the leader dies; n2 has measured her lease, too');
  await t.runFor('350ms');
  t.crash(1);
  await t.elect(2);
  t.note('the first request finds the lease expired, and the next one gets the task');
  await ben.ask('take', 'mails', { leaseMs }).returns(null);
  await ben.ask('take', 'mails', { leaseMs }).returns({ id: 1, lease: 2, attempt: 2, value: 'hello' });
  t.note('anna comes back, and has done it; but it is not hers any more');
  await anna.ask('done', 'mails', { id: 1, lease: 1 }).isRefused();
  await ben.ask('done', 'mails', { id: 1, lease: 2 }).isAcknowledged();
  await shop.ask('count', 'mails').returns(0);
}

test('the task of a worker that dies goes to the next one, and is done once', async () => {
  await golden('task-queue-worker-dies', three, workerDies);
});

test.each([
  ['late-done-counts', "anna's done mails"],
  ['lost-with-worker', 'returns {"id":1,"lease":2'],
])('the scenario catches %s', async (mutant, statement) => {
  expect((await failureOf({ ...three, mutant }, workerDies))?.statement).toContain(statement);
});
