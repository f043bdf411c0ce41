/** Ben-Or 1983, step 3 of protocol A: a node with too few proposals to decide adopts the one that it has seen. */

import { expect, test } from 'vitest';
import type { Scenario } from '../../../src/public/scenario.ts';
import { system as benOr } from '../../../systems/agreement/ben-or/system.ts';
import { failureOf, golden } from './golden.ts';

const three = { system: benOr, nodes: 3 };

/** n1 hears a second proposal, decides, and is never heard of again. */
async function onlyOneDecides(t: Scenario): Promise<void> {
  t.drop({ from: 3, to: 1 });
  const late = [t.hold({ from: 3, kind: 'report' }), t.hold({ from: 2, to: 3, kind: 'report' })];
  for (const kind of ['proposal', 'decided']) t.drop({ from: 1, kind });
  const ann = t.client('ann').at(1).ask('propose', 'retreat', 1);
  const ben = t.client('ben').at(2).ask('propose', 'retreat', 1);
  const eve = t.client('eve').at(3).ask('propose', 'retreat', 0);
  t.note('n1 and n2 receive a majority for 1, and n3 does not');
  await ann.returns(1);
  t.crash(1);
  t.note('n2 and n3 know of one proposal, and follow it');
  for (const messages of late) {
    messages.end();
    messages.release();
  }
  await ben.returns(1);
  await eve.returns(1);
}

test('once a node has decided, the others decide the same in the next round, even if that node is gone', async () => {
  await golden('ben-or-only-one-decides', three, onlyOneDecides);
});

test('the scenario catches nodes that toss a coin though they have received a proposal', async () => {
  const failures = [];
  for (let seed = 1; seed <= 4 || (seed <= 50 && failures.length === 0); seed++) {
    const failure = await failureOf({ ...three, seed, mutant: 'tosses-anyway' }, onlyOneDecides);
    if (failure !== null) failures.push(failure.message);
  }
  expect(failures.length).toBeGreaterThan(0);
  for (const message of failures) expect(message).toContain('retreat');
});
