/**
 * The SQL client on a server with bugs that upserts and selects by primary key can't show.
 * @module-tag long
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { clew } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { runDefinition } from '../../verdicts/run-cell.ts';
import { system } from './sql.clew.ts';

const folder = temporaryFolder('sql');
const module = join(import.meta.dirname, 'sql.clew.ts');
const run = (options: Parameters<typeof runDefinition>[1]) =>
  runDefinition(module, { workload: 'txn-list-append', faults: ['none'], timeLimitS: 3, rate: 50, ...options });

it.each(system.workloads)('a correct server is valid with %s', { tags: ['exhaustive'] }, async (workload) => {
  expect(await run({ workload })).toMatchObject({ verdict: 'valid', reason: '' });
});

it.each([
  ['lagging-index', ['secondary-keys'], 'consistency'],
  ['commits-aborts', ['aborts'], 'consistency'],
  ['ignores-savepoints', ['savepoints'], 'consistency'],
  ['ignores-updates', ['updates', 'inserts'], 'updates'],
  ['inserts-twice', ['updates', 'inserts'], 'duplicate-rows'],
])('the bug %s is invalid, and does not show without %s', async (bug, without, check) => {
  const { outcome } = await run({ settings: { bug } });
  expect(outcome.failures.map((failure) => failure.check)).toContain(check);
  expect(await run({ settings: { bug, without } })).toMatchObject({ verdict: 'valid' });
});

it('a seed always gives the same statements', { tags: ['exhaustive'] }, async () => {
  const options = { settings: { bug: 'commits-aborts' } };
  const [first, second] = [await run(options), await run(options)];
  expect(JSON.stringify(first.outcome.verdicts)).toContain('"sql":"rollback"');
  expect(second.outcome.hash).toBe(first.outcome.hash);
});

it('a connection that breaks before the commit fails its transaction, and is replaced', async () => {
  const { outcome } = await run({ settings: { breaksAfter: 30 } });
  const broken = outcome.history.filter((one) => JSON.stringify(one).includes('broken'));
  expect(new Set(broken.map(({ type }) => type))).toEqual(new Set(['fail']));
  expect(outcome.history.filter(({ type }) => type === 'ok').length).toBeGreaterThan(broken.length);
  expect(outcome.verdicts['consistency']?.valid).toBe(true);
});

it('a misspelt variant is a bug in the definition', async () => {
  await expect(run({ settings: { without: ['savepoint'] } })).rejects.toThrow('savepoints');
});

it('the report shows the statements of a violation with their results', async () => {
  const options = '--cluster sim --seed 1 --faults none --time-limit 3 --rate 50 --set bug=lagging-index';
  const { code } = await clew(['test', module, ...options.split(' '), '--store', folder]);
  expect(code).toBe(1);
  const report = readFileSync(join(folder, 'latest/report.html'), 'utf8');
  expect(report).toMatch(/SQL statements[^]*select k, v from kv where sk = [^]{0,200}no rows/);
});
