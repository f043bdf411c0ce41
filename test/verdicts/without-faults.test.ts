/**
 * Errors and slowdowns of a server that gets no faults.
 * @module-tag long
 */

import { expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { forbiddenBugs } from './cells.ts';
import { runDefinition, writeDefinition } from './run-cell.ts';

const folder = temporaryFolder('without-faults');
const options = { faults: ['none'], timeLimitS: 12, rate: 15 };
const variant = { workload: 'unique-ids', shape: 'standbys' } as const;

it.each([
  ['closes-connection', 'unexpected-errors', 'the connection was closed'],
  ['slows-down', 'slowdown', 'generate kept slowing down'],
])('the bug %s is a warning, and a failure if the definition lists %s', async (bug, check, text) => {
  const run = (fields: string) =>
    runDefinition(writeDefinition(folder, variant, fields), { ...options, timeLimitS: 20, settings: { bug } });
  const warned = await run('');
  expect(warned.verdict).toBe('valid');
  expect(warned.outcome.verdicts[check]?.warning).toContain(text);
  expect((await run(`failsOn: ['${check}']`)).outcome.failures).toMatchObject([{ check }]);
});

it('a default test leaves time for the listed checks before its first fault', async () => {
  const system = writeDefinition(folder, { ...variant, field: 'failsOn' });
  const { outcome } = await runDefinition(system, { rate: 15, faults: ['kill'], settings: { bug: 'slows-down' } });
  expect(outcome.failures.map(({ check }) => check)).toContain('slowdown');
  expect(outcome.injected()).not.toEqual([]);
});

it('a listed check that had too few calls is not a pass', async () => {
  const system = writeDefinition(folder, { ...variant, field: 'failsOn' });
  const { notChecked } = await runDefinition(system, { ...options, timeLimitS: 2 });
  expect(notChecked).toEqual(expect.arrayContaining(['checker unexpected-errors', 'checker slowdown']));
});

it.each(Object.keys(forbiddenBugs))(
  'a correct server has neither with %s',
  { tags: ['exhaustive'] },
  async (workload) => {
    const system = writeDefinition(folder, { workload, shape: 'equal', field: 'failsOn' });
    expect((await runDefinition(system, options)).outcome.failures).toEqual([]);
  },
);
