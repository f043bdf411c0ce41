/** Overlapping transactions of an installed PostgreSQL, in many seeds. */

import { expect, it } from 'vitest';
import { installed } from '../../../src/sim/servers/postgres/installed.ts';
import { database, play } from '../../sim/lockstep/clients.ts';
import { run, tours } from '../../sim/lockstep/run.ts';
import { sampleSeeds } from '../../sample.ts';

it.skipIf(installed().found.length === 0)('each seed is the same run twice', { timeout: 1_800_000 }, async () => {
  const prepared = await database();
  const differ: number[] = [];
  for (const seed of sampleSeeds(200, 20)) {
    const [first, second] = [play(prepared, seed), play(prepared, seed)];
    if (first.heard.join('\n') !== second.heard.join('\n')) differ.push(seed);
  }
  expect(differ).toEqual([]);
});

it.skipIf(installed().found.length === 0)('100 seeds find both races of tours', { timeout: 1_800_000 }, async () => {
  const found = new Set<string | undefined>();
  const hasBoth = (): boolean => found.has('promise') && found.has('statements');
  for (let seed = 1; seed <= 100 && !hasBoth(); seed++) found.add((await run(tours, { seed })).failed[0]);
  expect([...found]).toEqual(expect.arrayContaining(['promise', 'statements']));
});
