/**
 * What the table of loads adds to a default test of servers, and that it leaves correct ones valid.
 * @module-tag long
 */

import { expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { runDefinition, writeDefinition } from './run-cell.ts';

const folder = temporaryFolder('loads');

const testOf = (bug: string, options: Parameters<typeof runDefinition>[1] = {}) =>
  runDefinition(`${import.meta.dirname}/loads.clew.mjs`, {
    faults: ['kill'],
    timeLimitS: 20,
    settings: { bug },
    hooks: { checkBudgetMs: 3000 },
    ...options,
  });

it('a burst shows a bug that needs a long log', async () => {
  expect((await testOf('long-log', { failFast: true })).verdict).toBe('invalid');
});

it('that bug is missed without the burst', { tags: ['exhaustive'] }, async () => {
  expect((await testOf('long-log', { avoid: ['denseBurst'] })).verdict).toBe('valid');
});

it('a read waits for a server that serves too early after its start', async () => {
  const { verdict, outcome } = await testOf('early-reads', { failFast: true, avoid: ['denseBurst'] });
  expect(verdict).toBe('invalid');
  expect(outcome.verdicts['loads']?.summary).toMatch(/that waited for a node/);
});

it('a correct server is valid, and the verdict names the rows', async () => {
  const { verdict, outcome } = await testOf('none');
  expect(verdict).toBe('valid');
  expect(outcome.verdicts['loads']?.summary).toMatch(/updates in a burst and .* that waited for a node/);
});

it('a slow server is valid, too', async () => {
  expect((await testOf('slow')).verdict).toBe('valid');
});

it('an explicit rate is obeyed', async () => {
  const { outcome } = await testOf('none', { rate: 20, timeLimitS: 10 });
  expect(outcome.verdicts['loads']).toBeUndefined();
  expect(outcome.history.filter(({ type, process }) => type === 'invoke' && process !== 'nemesis').length).toBeLessThan(
    400,
  );
});

it('most calls go to the primary, and each standby still gets some', async () => {
  const system = writeDefinition(folder, { workload: 'register', shape: 'standbys' });
  const { verdict, outcome } = await runDefinition(system, { faults: ['none'], timeLimitS: 5 });
  const ends = outcome.history.filter(
    ({ type, time, node }) => type !== 'invoke' && node !== undefined && time > 1e9 && time < 4e9,
  );
  const calls = [...Map.groupBy(ends, ({ node }) => node).values()].map(({ length }) => length);
  expect([verdict, calls.length]).toEqual(['valid', 3]);
  expect(Math.max(...calls) / ends.length).toBeGreaterThan(2 / 3);
});
