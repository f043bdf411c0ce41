/** Paxos Made Simple, section 2.2: a proposer must propose what may have been chosen already. */

import { expect, test } from 'vitest';
import { scenario, type HeldMessages, type Scenario } from '../../../src/public/scenario.ts';
import { system as paxos } from '../../../systems/agreement/paxos/system.ts';
import { failureOf, golden } from './golden.ts';

const five = { system: paxos, nodes: 5 };

async function proposerNeverLearns(t: Scenario): Promise<void> {
  t.note('all accept what n1 proposes, and their acknowledgements to n1 are lost');
  const lost = t.drop({ to: 1, kind: 'accepted' });
  const first = t.client('a').at(1).ask('propose', 'lunch', 'soup');
  await t.runFor('20ms');
  t.isolate(1);
  t.note('n2 does not know that, and proposes something else');
  await t.client('b').at(2).ask('propose', 'lunch', 'salad').returns('soup');
  t.heal();
  lost.end();
  await first.returns('soup');
}

test('a value that a majority has accepted is chosen, whichever node proposes next', async () => {
  await golden('paxos-proposer-never-learns', five, proposerNeverLearns);
});

test('the scenario catches a proposer that proposes its own value anyway', async () => {
  const failure = await failureOf({ ...five, mutant: 'own-value' }, proposerNeverLearns);
  expect(failure?.message).toContain('salad');
});

/**
 * Section 2.5: a proposer never asks for two values in one ballot, whatever it forgets in a crash. What n1 asked for before its crash
 * is heard when it has proposed something else, which is chosen.
 */
function proposesAgain(beforeTheCrash: (t: Scenario, late: HeldMessages) => Promise<void>) {
  return async (t: Scenario): Promise<void> => {
    const late = t.hold({ from: 1, kind: 'accept' });
    const first = t.client('a').at(1).ask('propose', 'lunch', 'soup');
    await beforeTheCrash(t, late);
    t.crash(1);
    late.end();
    await t.faults.disk?.('n1', []);
    await t.restart(1);
    await first.isUnknown();
    t.note('n1 proposes something else, and alone learns that it is chosen');
    const unheard = t.drop({ from: 1, kind: 'chosen' });
    await t.client('b').at(1).ask('propose', 'lunch', 'salad').returns('salad');
    t.note('the others receive n1’s requests from before the crash');
    late.release();
    await t.runFor('5ms');
    unheard.end();
    t.crash(1);
    await t.client('c').at(3).ask('propose', 'lunch', 'bread').returns('salad');
  };
}

const crashesEarly = proposesAgain(async (t, late) => {
  t.note('n1 crashes as soon as it has asked the others to accept soup');
  await t.until(() => late.held() === 2);
  // Otherwise n1 may keep its own acceptance, which it is still writing.
  await t.faults.disk?.('n1', [{ kind: 'torn' }]);
});

const crashesUnsynced = proposesAgain(async (t) => {
  t.note('nothing that n1 writes reaches its disk before it crashes');
  await t.faults.disk?.('n1', [{ kind: 'stall' }]);
  await t.runFor('10ms');
});

const three = { system: paxos, nodes: 3 };

test('a proposal from before a crash never replaces what was chosen after it', async () => {
  await golden('paxos-proposer-restarts', three, crashesEarly);
  await scenario(three, crashesUnsynced);
});

test.each([
  ['counts its ballots from the beginning after a restart', 'ballots-again', crashesEarly],
  ['asks in a ballot that is not yet on its disk', 'ballot-not-durable', crashesUnsynced],
])('the scenario catches a proposer that %s', async (_, mutant, tell) => {
  const failure = await failureOf({ ...three, mutant }, tell);
  expect(failure?.message).toContain('soup');
});
