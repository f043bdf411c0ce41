/** Reports follow the transaction, saga or object behind a wrong response, and name the incorrect step. */

// @module-tag long

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { runTest } from '../../../src/runner/run-test.ts';

const storeDirectory = mkdtempSync(join(tmpdir(), 'clew-narrative-'));
afterAll(() => {
  rmSync(storeDirectory, { recursive: true, force: true });
});

const plain = (markup = ''): string => markup.replaceAll(/<[^>]+>/g, ' ').replaceAll(/\s+/g, ' ');

async function reportOf(system: string, mutant: string, timeLimitS: number, faults: readonly string[] = []) {
  const options = { system, mutant, timeLimitS, faults, seed: 1, cluster: 'sim', runs: 5, failFast: true } as const;
  const { runs } = await runTest({ ...options, storeDirectory }, silentObserver, new AbortController().signal);
  const page = readFileSync(join(runs.at(-1)?.directory ?? '', 'report.html'), 'utf8');
  return {
    cause: plain(/<p class="answered">(.*?)<\/p>/s.exec(page)?.[1]),
    table: plain(/<table class="program narrative">(.*?)<\/table>/s.exec(page)?.[1]),
  };
}

describe('the report', { timeout: 60_000 }, () => {
  it('of a transaction names the missing vote, and not the leader', async () => {
    const { cause, table } = await reportOf('two-phase-commit', 'silence-is-yes', 5, ['disk']);
    expect(cause).toMatch(/decides to commit after \d+ ms, with .*no vote from [abc].* needs a yes from every/);
    expect(cause).not.toContain('leader');
    expect(table).toMatch(/asks participant [abc] to prepare.*decides to commit.*✗ .*process \d+/);
  });

  it('of a transaction names the lock that was not kept', async () => {
    const { cause } = await reportOf('two-phase-commit', 'funds-not-held', 1);
    expect(cause).toMatch(/votes yes.* But transaction \d+ is prepared there with .* the lock of a\d/);
  });

  it('of a replica names the merge that made it wrong, at whichever node that was', async () => {
    const { cause, table } = await reportOf('crdt', 'merged-by-adding', 1);
    const [, before, after, right] = /merges .* goes from (\d+) to (\d+)\. But .* gives? (\d+)\./.exec(cause) ?? [];
    expect(cause).toContain('having seen all its updates before');
    expect(Number(after)).toBeGreaterThan(Number(before));
    expect(right).toBe(before);
    expect(table).toMatch(/✗ But .*✗ process \d+ gets a response/);
  });

  it('of a replica shows the update that a delta lacks', async () => {
    const { table } = await reportOf('crdt', 'own-news-dropped', 1);
    expect(table).toMatch(
      /(n\d) makes update (\d+) .* merges an empty delta from \1, and now counts update \2 as seen/,
    );
  });

  it('of a saga has its steps, and their compensations, in their order', async () => {
    const { table } = await reportOf('saga', 'first-step-first', 2);
    expect(table).toMatch(/to do step 0.*notes step 1 as done.*as refused.*to undo step 0.*✗ in-order/);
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
