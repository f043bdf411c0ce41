/** What a campaign says of a failure before it is shrunk. */

import { expect, it } from 'vitest';
import { renderCampaign } from '../../../reports/campaign/page.ts';
import { campaignText } from '../../../src/cli/campaign-text.ts';
import { withoutRepeats } from '../../../src/store/failures.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { campaignStatistics } from '../../../src/search/fuzz/check/statistics.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import { smallestFrom } from '../../../src/search/fuzz/shrink/shrink-class.ts';
import type { SeedResult } from '../../../src/store/seed-results.ts';
import { searchSeeds } from '../../seeds.ts';
import { planOf, several } from '../../runner/several/plans.ts';

it.each([
  ['file', 'power', 100, 'crash+renames', true],
  ['file', 'power', 2500, 'crash+renames', false],
  ['file', 'power', 100, 'crash', false],
  ['file', 'kill', 100, 'crash+renames', false],
  ['journal', 'power', 100, 'crash+renames', false],
] as const)(
  'with syncs of the %s and the fault %s at %d ms, a %s at 2000 ms names the stricter file system: %s',
  async (syncScope, kind, atMs, bugs, isNamed) => {
    const fault = { kind, node: 'n1', atMs, untilMs: atMs + 100 };
    const plan = { ...planOf(bugs, 'ping@2000 ping@4000', [fault]), simulator: { os: { syncScope } } };
    const sum = campaignStatistics([]);
    // A power cut loses a rename only with some seeds.
    const hasLoss = (result: SeedResult): boolean => !isNamed || result.syncScope !== undefined;
    sum.add(await searchSeeds({ count: 20 }, (seed) => runSeed(() => ({ ...plan, seed }), seed), hasLoss));
    const { requested } = await resolveFuzz({ system: several });
    const record = sum.record(requested, { smallest: new Map(), problems: new Map() }, '');
    expect(record.failed).toBe(1);
    const timing = { startedAt: '2026-01-01T00:00:00Z', seconds: 1, jobs: 1, busySeconds: 1 };
    const text = campaignText(
      { record, timing, isComplete: true },
      { directory: 'here', report: 'there', isInterrupted: false },
      { bold: String, dim: String, green: String, red: String, yellow: String },
    );
    expect([text, await renderCampaign(record, timing)].map((output) => output.includes('btrfs'))).toEqual([
      isNamed,
      isNamed,
    ]);
  },
  60_000,
);

it.each([
  ['power', 'file'],
  ['pause', undefined],
] as const)('a shrunk run with the fault %s has the sync scope %s', (kind, syncScope) => {
  const listed = planOf('crash', 'ping@2000', [{ kind, node: 'n1', atMs: 100, untilMs: 200 } as never]);
  const plan = { ...listed, simulator: { os: { syncScope: 'file' } } };
  expect(smallestFrom({ plan, seed: 1, isMinimal: true } as never, 'here').syncScope).toBe(syncScope);
});

it('has a class for --consistency only if no other checker reports the same violation', () => {
  const own = { check: 'linearizable', kind: '', reason: 'a stale read' };
  const same = { ...own, check: 'consistency' };
  const other = { ...same, reason: 'a cycle' };
  expect(withoutRepeats([own, same])).toEqual([own]);
  expect(withoutRepeats([own, other])).toEqual([own, other]);
  expect(withoutRepeats([same])).toEqual([same]);
});
