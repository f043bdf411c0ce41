/** Reports follow the transaction, saga or object behind a wrong response, and name the incorrect step. */

// @module-tag long

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { runTest } from '../../../src/runner/run-test.ts';
import { sentencesIn } from '../failing-page.ts';

const storeDirectory = mkdtempSync(join(tmpdir(), 'clew-narrative-'));
afterAll(() => {
  rmSync(storeDirectory, { recursive: true, force: true });
});

async function reportOf(system: string, mutant: string, timeLimitS: number, faults: readonly string[] = []) {
  const options = { system, mutant, timeLimitS, faults, seed: 1, cluster: 'sim', runs: 5, failFast: true } as const;
  const { runs } = await runTest({ ...options, storeDirectory }, silentObserver, new AbortController().signal);
  const page = readFileSync(join(runs.at(-1)?.directory ?? '', 'report.html'), 'utf8');
  return sentencesIn(page);
}

describe('the report', { timeout: 60_000 }, () => {
  it('of a transaction names the missing vote', async () => {
    const rows = await reportOf('two-phase-commit', 'silence-is-yes', 5, ['disk']);
    expect(rows).toMatch(/decides to commit after \d+ ms, with .*no vote from [abc].* needs a yes from every/);

    expect(rows).toMatch(/goes wrong here/);
  });

  it('of a transaction names the lock that was not kept', async () => {
    const rows = await reportOf('two-phase-commit', 'funds-not-held', 1);
    expect(rows).toMatch(/votes yes.* but transaction \d+ is prepared there with .* the lock of a\d/);
  });

  it('of a replica names the merge that made it wrong, at whichever node that was', async () => {
    const rows = await reportOf('crdt', 'merged-by-adding', 1);
    const [, before, after, right] = /Merges .* goes from (\d+) to (\d+); but .* gives? (\d+)\./.exec(rows) ?? [];
    expect(rows).toContain('having seen all its updates before');
    expect(Number(after)).toBeGreaterThan(Number(before));
    expect(right).toBe(before);
    expect(rows).toMatch(/goes wrong here.*✗ Process \d+/);
  });

  it('of a replica shows the update that a delta lacks', async () => {
    const rows = await reportOf('crdt', 'own-news-dropped', 1);
    expect(rows).toMatch(
      /Makes update (\d+) .* Merges (?:an empty delta|\(at: [^)]*\)) from n\d, and now counts update \1 as seen/,
    );
  });

  it('of a saga has its steps, and their compensations, in their order', async () => {
    const rows = await reportOf('saga', 'first-step-first', 2);
    expect(rows).toMatch(/to do step 1.*as refused.*to undo step 0.*✗ .*in-order/);
  });
});

it.each(['two-phase-commit', 'shards', 'saga'])(
  'no step of a correct %s is called wrong',
  async (system) => {
    const options = { system, seed: 1, cluster: 'sim', timeLimitS: 4, faults: ['kill'], storeDirectory } as const;
    const { runs } = await runTest(options, silentObserver, new AbortController().signal);
    const trace = readFileSync(join(runs.at(-1)?.directory ?? '', 'trace.jsonl'), 'utf8');
    expect(trace).toContain('"kind":"narrated"');
    expect(trace).not.toContain('"flaw":');
  },
  60_000,
);
