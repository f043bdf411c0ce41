/** Reports read facts from fields, whatever the wording, and from the sentences of earlier releases. */

import { expect, it } from 'vitest';
import { renderReport } from '../../../reports/run/page.ts';
import { sampleRun } from '../sample-run.ts';
import { migrateVerdicts } from '../../../src/store/migrations/results.ts';

const run = { ...sampleRun(), history: [] };

async function reportOf(reason: string, evidence: object): Promise<string> {
  const verdict = { valid: false, reason } as const;
  const checkers = { own: { ...verdict, ...evidence } };
  return renderReport({
    ...run,
    results: migrateVerdicts({ version: 1 as const, ...verdict, checkers, tookMs: {}, hash: null }, '0.7.0'),
  });
}

it.each([
  [{ message: 'db exited', isStarting: true }, true],
  [{ message: 'db ended by itself with code 1 while it was still starting' }, true],
  [{ message: 'db exited' }, false],
])('the crash %j is one during start-up: %s', async (crash, expected) => {
  const page = await reportOf('n1 crashed', { crashes: [{ node: 'n1', atMs: 5, ...crash }] });
  expect(page.includes('n1 crashed during its start-up')).toBe(expected);
});

it.each([
  ['a field', ', and ', { brief: 'nothing succeeded after n1 was healed' }],
  ['an earlier sentence', ': ', {}],
])('a long reason gets its headline from %s', async (_source, separator, fields) => {
  const reason = `nothing succeeded after n1 was healed${separator}${'n1 waits, '.repeat(20)}`;
  const finding = { kind: 'no-progress', reason, operation: 0, others: [], steps: ['n1 waits'], ...fields };
  expect(await reportOf(reason, { findings: [finding] })).toMatch(
    /class="reason[^>]*>\s*nothing succeeded after n1 was healed\s*</,
  );
});
