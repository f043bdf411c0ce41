/** What a hold stops, and what it must let go on. */

import { expect, it } from 'vitest';
import { scenario } from '../../../../src/public/scenario.ts';
import { system } from './parcels.clew.ts';

it('a held file operation keeps only its own call waiting', async () => {
  await scenario({ system, nodes: 1 }, async (t) => {
    const hold = t.holdCall('rename');
    const first = t.client('anna').create();
    expect(await hold.reached()).toEqual({ before: 'rename on the disk of n1', at: 'parcels.mjs:18' });
    await t.client('ben').create().isAcknowledged();
    await t.runFor('1s');
    const releasedMs = t.now();
    hold.release();
    await first.isAcknowledged();
    expect(t.now()).toBeGreaterThan(releasedMs);
  });
});

it('a held timer stops its whole process, since no event loop serves requests while a timer is overdue', async () => {
  await scenario({ system, nodes: 1 }, async (t) => {
    const hold = t.holdCall(1);
    const nap = t.client('anna').nap();
    expect(await hold.reached()).toMatchObject({ before: 'a timer of n1' });
    await t.client('ben').within('1s').create().isUnknown();
    hold.release();
    await nap.isAcknowledged();
    await t.client('cleo').create().isAcknowledged();
  });
});

it('a step that the call never reaches is reported', async () => {
  const played = scenario({ system, nodes: 1 }, async (t) => {
    const hold = t.holdCall(2);
    await t.client('anna').nap().isAcknowledged();
    await hold.reached('1s');
  });
  await expect(played).rejects.toThrow('the next call at its step 2 is held: it did not come true within 1s');
});
