/**
 * HotStuff: a leader can't know of a certificate that only one other replica has seen, yet that replica still votes for
 * its proposal. With two phases instead of three it would not (Yin et al. 2019, section 4.4, on livelessness).
 */

import { expect, test } from 'vitest';
import { scenario, type Scenario } from '../../../src/public/scenario.ts';
import type { HotStuffMessage } from '../../../systems/order/hotstuff/messages.ts';
import { system as hotstuff } from '../../../systems/order/hotstuff/system.ts';
import type { Json } from '../../../src/definitions/protocol.ts';
import { failureOf, golden } from './golden.ts';

const four = { system: hotstuff, nodes: 4 };

/** Such a block only carries the certificate of the one before it. */
function isEmpty(message: Json): boolean {
  const said = message as unknown as HotStuffMessage;
  return said.type === 'proposal' && said.block.cmd.length === 0;
}

async function onlyOneKnows(t: Scenario): Promise<void> {
  await t.client('a').write('x', 1).isAcknowledged();
  t.note('only n4 sees that the next write is certified: n1 forgets it in a crash');
  await t.faults.disk?.('n1', [{ kind: 'stall' }]);
  const certificates = t.drop({ from: 1, to: [2, 3], where: isEmpty });
  const second = t.client('b').write('x', 2);
  await t.runFor('20ms');
  t.crash(1);
  certificates.end();
  await t.faults.disk?.('n1', []);
  await t.restart(1);
  t.note('n2 leads at the request of n1, n2 and n3, and needs the vote of n4');
  for (const kind of ['new-view', 'branch']) t.drop({ from: 4, kind });
  for (const kind of ['proposal', 'vote']) t.drop({ from: 1, kind });
  t.drop({ to: 1, kind: 'vote' });
  await second.outcome();
  await t.leaderOtherThan(1);
  await t.client('c').at(2).read('x').returns(2);
}

test('a lock that the next leader does not know of does not block progress', async () => {
  await golden('hotstuff-hidden-certificate', four, onlyOneKnows);
});

test('the scenario catches a replica that locks too early', async () => {
  const failure = await failureOf({ ...four, mutant: 'locks-early' }, onlyOneKnows);
  expect(failure?.message).toContain('no-hidden-lock is broken');
});

test.each([4, 7])('a block among %i replicas costs one message to each other replica, and one back', async (nodes) => {
  const sent = new Map<string, number>();
  await scenario({ system: hotstuff, nodes }, async (t) => {
    const count = (message: Json): boolean => {
      const { type } = message as unknown as HotStuffMessage;
      sent.set(type, (sent.get(type) ?? 0) + 1);
      return false;
    };
    t.drop({ where: count });
    await t.client('a').write('x', 1).isAcknowledged();
    await t.runFor('1s');
  });
  // The block with the write, and three more certificates.
  const each = 4 * (nodes - 1);
  expect(Object.fromEntries(sent)).toEqual({ proposal: each, vote: each });
});

test('a command that only one replica knows of is executed, whichever replica leads', async () => {
  await scenario(four, async (t) => {
    await t.client('a').at(3).write('x', 1).isAcknowledged();
    t.crash(1);
    await t.client('b').at(3).write('x', 2).isAcknowledged();
    await t.client('c').at(4).read('x').returns(2);
  });
});
