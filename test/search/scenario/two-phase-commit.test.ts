/**
 * The coordinator crashes after it has decided and responded only to the client (Gray 1978, section 5.8.3.3):
 * participants are in doubt, and stay prepared. A replicated coordinator fails over to another node; an unreplicated
 * one has to restart.
 */

import { expect, test } from 'vitest';
import { dataChecker } from '../../../src/workloads/index.ts';
import type { Scenario } from '../../../src/public/scenario.ts';
import type { Nested } from '../../../systems/parts/nest.ts';
import type { Json } from '../../../src/definitions/protocol.ts';
import { system as shards } from '../../../systems/transactions/shards/system.ts';
import { system } from '../../../systems/transactions/two-phase-commit/system.ts';
import { failureOf, golden } from './golden.ts';

const accounts = ['a1', 'a2', 'a3', 'a4'];
/** No money appears or vanishes. */
const sum = dataChecker('bank', { total: 40, accounts });

const replicated = { system, nodes: 5, promises: [sum] };
/** The coordinator is n1, and a participant each n2, n3 and n4. */
const alone = { ...replicated, nodes: 4, settings: { coordinators: 1, replicas: 1 } };

const all = (f: string, balance: (account: string) => Json): Json =>
  accounts.map((account) => [f, account, balance(account)]);

const open = async (t: Scenario): Promise<void> => {
  await t.elect(1);
  await t.runFor('500ms');
  await t
    .ask(
      'txn',
      undefined,
      all('w', () => 10),
    )
    .isAcknowledged();
  await t.runFor('50ms');
};

const holds = (t: Scenario, balances: Readonly<Record<string, number>>): Promise<void> => {
  const read = t.client('auditor').ask(
    'txn',
    undefined,
    all('r', () => null),
  );
  return read.returns(all('r', (account) => balances[account] ?? 10));
};

/** A participant is told how a transaction ended. */
const isDecision = (message: Json): boolean => {
  const nested = message as unknown as Nested;
  return 'request' in nested && nested.request.f === 'finish';
};

/** Moves 3 from a1 to a2, and crashes the coordinator before the participants hear that this is decided. */
async function diesInDoubt(t: Scenario): Promise<void> {
  t.note('the client learns that 3 went from a1 to a2; the participants do not');
  const untold = t.drop({ where: isDecision });
  await t.ask('transfer', undefined, { from: 'a1', to: 'a2', amount: 3 }).isAcknowledged();
  t.crash(1);
  await t.runFor('100ms');
  untold.end();
}

async function anotherGoesOn(t: Scenario): Promise<void> {
  await open(t);
  t.note('a transfer between accounts that can’t reach each other is refused');
  t.partition([1, 2, 3], [4, 5]);
  await t.client('a').within('3s').ask('transfer', undefined, { from: 'a3', to: 'a1', amount: 5 }).isRefused();
  t.heal();
  await t.runFor('1s');
  await diesInDoubt(t);
  t.note('the next coordinator finds the decision');
  await t.leaderOtherThan(1);
  await t.runFor('1s');
  await holds(t, { a1: 7, a2: 13 });
}

async function allWait(t: Scenario): Promise<void> {
  await open(t);
  await diesInDoubt(t);
  t.note('no other node may decide in its place');
  await t.runFor('2s');
  await t.restart(1);
  await t.runFor('1s');
  await holds(t, { a1: 7, a2: 13 });
}

/** a3 is in a shard that group a has, on n2, n3 and n4; group c is on n4, n5 and n1. */
async function moneyMoves(t: Scenario): Promise<void> {
  const administrator = t.client('administrator').within('4s');
  await open(t);
  t.note('a shard can’t move to a group that can’t be reached, and stays where it is');
  t.partition([1, 2, 3], [4, 5]);
  await administrator.ask('move', '#3', 'c').isRefused();
  t.heal();
  await t.runFor('1s');
  await holds(t, {});
  t.note('it moves, and the coordinator dies before the groups learn the decision');
  const untold = t.drop({ where: isDecision });
  await administrator.ask('move', '#3', 'c').returns('moved');
  t.crash(1);
  untold.end();
  await t.leaderOtherThan(1);
  await t.runFor('1s');
  await t.ask('transfer', undefined, { from: 'a3', to: 'a1', amount: 5 }).isAcknowledged();
  await holds(t, { a1: 15, a3: 5 });
}

test('a replicated coordinator that dies in doubt is replaced', async () => {
  await golden('two-phase-commit-replicated', replicated, anotherGoesOn);
});

test('participants wait for a coordinator that has the decision on its disk', async () => {
  await golden('two-phase-commit-waits', alone, allWait);
});

test('the scenario catches a participant that aborts on its own', async () => {
  const failure = await failureOf({ ...alone, mutant: 'aborts-alone' }, allWait);
  expect(failure?.message).toMatch(/one-outcome|wrong-total|returns/);
});

test('a shard moves with all the money that is in it', async () => {
  await golden('shards-move', { ...replicated, system: shards }, moneyMoves);
});

test('the scenario catches an old owner that deletes the shard before the move is decided', async () => {
  const failure = await failureOf({ ...replicated, system: shards, mutant: 'deletes-early' }, moneyMoves);
  expect(failure?.message).toContain('auditor');
});
