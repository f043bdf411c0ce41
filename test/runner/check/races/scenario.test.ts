// @module-tag long

import { scenario, type Scenario } from 'clew/scenario';
import { describe, expect, it } from 'vitest';
import { installed } from '../../../../src/sim/servers/postgres/installed.ts';
import { system } from './polls.clew.ts';

/** Two votes for a poll whose id is random. */
async function voteTwice(t: Pick<Scenario, 'ask' | 'holdCall' | 'runFor'>, spell = (id: string) => id): Promise<void> {
  const opened = await t.ask('open').outcome();
  const { id } = (opened as unknown as { readonly value: { readonly id: string } }).value;
  const hold = t.holdCall(/insert into votes/);
  const first = t.ask('vote', undefined, spell(id));
  await hold.reached();
  const second = t.ask('vote', undefined, spell(id));
  await t.runFor('100ms');
  hold.release();
  await first.outcome();
  await second.outcome();
  await t.ask('count', undefined, id).outcome();
}

describe.runIf(installed().found.length > 0)('a scenario without a model', () => {
  const fixed = { system, settings: { mode: 'fixed' } };

  it('fails if no sequential order explains it, unless that is accepted', async () => {
    await expect(scenario({ system }, voteTwice)).rejects.toThrow(
      /wrong state \(vote\).* returned 2, but 1 one at a time/,
    );
    const { accepted } = await scenario({ system, accept: [{ failure: 'races: *', reason: 'known' }] }, voteTwice);
    expect(accepted?.failures).toEqual(['races: wrong state (vote)']);
  });

  it('passes with a lock', async () => {
    expect(await scenario(fixed, voteTwice)).not.toHaveProperty('notCompared');
  });

  it('says that it was not compared if it computes an argument, or has a fault', async () => {
    const computed = await scenario(fixed, (t) => voteTwice(t, (id) => id.toUpperCase()));
    expect(computed.notCompared).toContain('pass the results of earlier calls on unchanged');
    const crashed = await scenario(fixed, async (t) => {
      await voteTwice(t);
      t.crash(1);
    });
    expect(crashed.notCompared).toBe('it has a fault other than a hold');
  });
});
