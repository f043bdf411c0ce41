/** Scenarios whose nodes are services: what the scenario API does for them, and what it supports only for protocols. */

// @module-tag long

import { expect, test } from 'vitest';
import { system as tickets } from '../../../examples/services/tickets.clew.ts';
import { defineSystem } from '../../../src/definitions/define.ts';
import { scenario, ScenarioError, type Scenario, type ServiceScenarioOptions } from '../../../src/public/scenario.ts';

const two: ServiceScenarioOptions = { system: tickets, nodes: 2 };

/** The first server leads, and is slow to write what it gives out; meanwhile the second takes over. */
async function lateWrite(t: Scenario): Promise<void> {
  t.cut(2, 'redis', 'both');
  await t.runFor('4s');
  t.heal();
  t.cut(1, 'redis', 'both');
  const late = t.client('anna').at(1).within('20s').ask('generate');
  await t.runFor('4s');
  await t.client('ben').at(2).ask('generate').isAcknowledged();
  t.heal();
  await late.isAcknowledged();
}

test('a delayed write of an old leader makes the service issue a ticket twice, but not the fixed service', async () => {
  const failure = await scenario(two, lateWrite).catch((thrown: unknown) => thrown);
  expect(failure).toBeInstanceOf(ScenarioError);
  const { message } = failure as ScenarioError;
  expect(message).toContain('anna and ben both got the id 1');
  expect(message).toMatch(/n2 {6}● ! {7}is leader/);
  // What servers say to Redis shows why: the old leader's write comes after that of the new one.
  expect(message).toMatch(/redis .* n2: set last 1\n[^]*redis .* n1: set last 1\n/);

  const { history } = await scenario({ ...two, settings: { fixed: true } }, lateWrite);
  expect(history.flatMap(({ type, value }) => (type === 'ok' ? [value] : []))).toEqual([1, 2]);
});

test('a held message is named by its line, and what follows it on its connection waits', async () => {
  const { transcript } = await scenario({ system: tickets, nodes: 1 }, async (t) => {
    await t.leader();
    const hold = t.holdCall(/^set last/);
    const first = t.client('anna').ask('generate');
    expect(await hold.reached()).toEqual({ before: '`set last 1`', at: 'tickets.ts:43' });
    await t.client('ben').within('200ms').ask('generate').isUnknown();
    hold.release();
    await first.returns(1);
    await t.runFor('10ms');
  });
  expect(transcript).toMatch(/let go: `set last 1`\n[^]*redis .* n1: set last 1\n[^]*redis .* n1: set last 2\n/);
});

test('services and their dependencies crash, pause and restart, deterministically', async () => {
  const troubled = async (t: Scenario): Promise<void> => {
    t.crash(1);
    t.node(1).isDown();
    await t.client('anna').at(1).ask('generate').isRefused();
    await t.restart(1);
    await t.leader();
    await t.ask('generate').returns(1);
    t.pause('redis');
    const slow = t.ask('generate');
    await t.runFor('500ms');
    t.resume('redis');
    await slow.returns(2);
    const delay = await t.inflict('packet', 'delay-all');
    await t.ask('generate').returns(3);
    await delay.end();
    t.isolate('redis');
    await t.client('ben').within('1s').ask('generate').isUnknown();
  };
  const one = await scenario(two, troubled);
  expect(one.transcript).toMatch(/redis {3}‖ ‖ {7}stands still/);
  const other = await scenario(two, troubled);
  expect(other.transcript).toBe(one.transcript);
  expect(other.hash).toBe(one.hash);
});

test('a service that exits with an error fails the scenario, with its last output', async () => {
  const run = () => ({ command: ['node', `${import.meta.dirname}/sold-out.ts`] });
  const module = import.meta.resolve('../../../examples/services/tickets.clew.ts');
  const played = scenario({ system: { ...tickets, run }, module }, async (t) => {
    await t.ask('generate').isUnknown();
  });
  await expect(played).rejects.toThrow(/n1 crashed: .*sold-out\.ts.* ended by itself with code 1.*no ticket is left/);
});

test.each<[string, (t: Scenario) => unknown]>([
  ['t.hold is for protocols, and tickets runs servers: use t.cut', (t) => t.hold({})],
  ['t.drop is for protocols', (t) => t.drop({ kind: 'x' })],
  ['t.elect is for protocols', (t) => t.elect(1)],
  ['t.session is for protocols', (t) => t.session('a')],
  ['again() is for protocols', (t) => t.ask('generate').again()],
  ['unknown method of the clients of tickets "read" (known: generate)', (t) => t.read('x')],
  ['clients of tickets ask n1, n2, not redis', (t) => t.client('a').at('redis')],
  ['unknown node "reddis"; did you mean "redis"?', (t) => t.cut(1, 'reddis')],
])('"%s"', async (message, misuse) => {
  const played = scenario(two, async (t) => {
    await misuse(t);
  });
  await expect(played).rejects.toThrow(message);
  await expect(played).rejects.toHaveProperty('name', 'UsageError');
});

test('options that only protocols support are rejected with an alternative', async () => {
  const still = { ...two, still: true } as ServiceScenarioOptions;
  await expect(scenario(still, async () => undefined)).rejects.toThrow(
    'still is for protocols, and tickets runs servers',
  );
  const copy = { ...two, system: { ...tickets, name: 'copy' } };
  await expect(scenario(copy, async () => undefined)).rejects.toThrow("can't tell where copy was defined");
  const here = defineSystem({ ...tickets, name: 'here' });
  await expect(scenario({ system: here }, async () => undefined)).rejects.toThrow(
    'a module that exports the system as "system"',
  );
});
