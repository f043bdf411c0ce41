/**
 * PBFT: a correct primary makes one proposal for each number of a view, whatever it forgets in a crash (sections 4.2
 * and 4.4).
 */

import { expect, test } from 'vitest';
import { scenario, type Scenario } from '../../../src/public/scenario.ts';
import type { PbftMessage } from '../../../systems/order/pbft/messages.ts';
import { system as pbft } from '../../../systems/order/pbft/system.ts';

const four = { system: pbft, nodes: 4 };

/** The primary crashes, and has stored nothing of what it has proposed. Returns what others heard, by view and number. */
async function proposals(mutant: string | null): Promise<readonly ReadonlySet<string>[]> {
  const heard = new Map<string, Set<string>>();
  const hear = (message: PbftMessage): boolean => {
    if (message.type !== 'pre-prepare') return false;
    const { v, n, d } = message.vote;
    heard.set(`${v} ${n}`, (heard.get(`${v} ${n}`) ?? new Set<string>()).add(d));
    return false;
  };
  await scenario({ ...four, mutant }, async (t: Scenario) => {
    t.drop({ from: 1, where: (message) => hear(message as unknown as PbftMessage) });
    await t.faults.disk?.('n1', [{ kind: 'stall' }]);
    const first = t.client('a').write('x', 1);
    t.note('the others say how far they are, and are sent what they lack');
    await t.runFor('400ms');
    t.crash(1);
    await t.faults.disk?.('n1', []);
    await t.restart(1);
    await first.outcome();
    await t.client('b').write('x', 2).isAcknowledged();
  });
  return [...heard.values()];
}

const isOne = ({ size }: ReadonlySet<string>): boolean => size === 1;

test('a restarted primary proposes nothing else at a number for which others have its proposal', async () => {
  expect((await proposals(null)).every(isOne)).toBe(true);
  await expect(proposals('helps-before-sync')).rejects.toThrow(/proposals-kept is broken at n[234]/);
});
