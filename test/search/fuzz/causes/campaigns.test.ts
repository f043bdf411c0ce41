/** Campaigns on systems with several bugs that all break linearizability. `CLEW_FIRST_SEED` tries another range of seeds. */

// @module-tag long

import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { silentObserver } from '../../../../src/runner/execute/run-events.ts';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { executeAndStore } from '../../../../src/runner/store/execute-and-store.ts';
import { runCampaign } from '../../../../src/search/fuzz/campaign.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { checkFix } from '../../../../src/search/fuzz/fixes/check-fix.ts';
import { resolveFuzz, type FuzzOptions } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { joinSeedResults } from '../../../../src/store/merge.ts';
import type { RunPlan } from '../../../../src/store/plan.ts';
import { planFrom, readPlan } from '../../../../src/store/read-plan.ts';
import { logFile } from '../../../../src/store/run-logs.ts';
import { canCompile, compile } from '../../../sim/linux/compile.ts';
import { temporaryFolder } from '../../../temporary-folder.ts';

const store = temporaryFolder('causes');
const firstSeed = Number(process.env['CLEW_FIRST_SEED'] ?? 1);
const protocol = join(import.meta.dirname, 'protocol.ts');
const onProtocol = { system: protocol, workload: protocol, concurrency: 3, policy: { off: ['long'] } };
const newFolder = (): string => mkdtempSync(join(store, 'run-'));
const withBugs = (plan: RunPlan, bugs: string): RunPlan => ({ ...plan, settings: { ...plan.settings, bugs } });

async function campaign(options: FuzzOptions, runs: number, { directory = newFolder(), isInterrupted = false } = {}) {
  const resolved = await resolveFuzz({ jobs: 1, seeds: `${firstSeed}..${firstSeed + runs - 1}`, ...options });
  const stop = new AbortController();
  const { record } = await runCampaign(
    { ...resolved, directory, earlier: null, probesCauses: true },
    ({ kind }) => isInterrupted && kind === 'failure' && stop.abort(),
    stop.signal,
  );
  return { ...record, directory };
}

/** `needs` has the need of each bug. The example of that class has to pass once the bug is fixed. */
async function expectExampleOfEach(needs: Record<string, string>, { settings, ...options }: FuzzOptions, runs: number) {
  const bugs = Object.keys(needs);
  const { failures, directory } = await campaign(
    { ...options, shrinkBudgetS: 2, settings: { ...settings, bugs: bugs.join() } },
    runs,
  );
  const names = failures.map(({ failure }) => failure).join('; ');
  expect(failures.length, names).toBeLessThanOrEqual(5);
  for (const [bug, need] of Object.entries(needs)) {
    const { smallest } = failures.find(({ failure }) => failure.endsWith(`needs ${need}`)) ?? {};
    expect(smallest, `${bug} among ${names}`).toBeTruthy();
    const plan = await readPlan(join(directory, smallest?.directory ?? '', 'schedule.json'));
    const underTest = await systemUnderTestOf(plan);
    expect((await simulate(plan, underTest)).failures).toMatchObject([{ check: 'linearizable' }]);
    const fixed = withBugs(plan, bugs.filter((other) => other !== bug).join());
    expect((await simulate(fixed, underTest)).failures, bug).toEqual([]);
  }
}

describe('a campaign has an example of each of three bugs, in at most five classes', { timeout: 600_000 }, () => {
  it('on a protocol', { tags: ['exhaustive'] }, async () => {
    await expectExampleOfEach(
      { 'rare-syncs': 'kill', 'local-reads': 'only timing', 'wall-clock': 'clock' },
      onProtocol,
      80,
    );
  });

  it('on a server', { tags: ['exhaustive'] }, async ({ skip }) => {
    skip(!canCompile, 'needs gcc and the simulated kernel');
    const program = compile(join(import.meta.dirname, 'server.c'), store);
    const options = { system: join(import.meta.dirname, 'server.ts'), settings: { program } };
    await expectExampleOfEach(
      { 'rare-syncs': 'power', 'short-values': 'kill', 'stale-cache': 'cache=on' },
      options,
      30,
    );
  });
});

describe('an entry of accept with a cause', () => {
  const failure = 'linearizable › stale read, needs kill';
  const accept = [{ failure, reason: 'known' }];
  const options = (bugs: string) => ({
    ...onProtocol,
    settings: { bugs },
    faults: ['kill', 'partition'],
    shrink: false,
  });

  it('accepts the runs of its bug and of no other, in campaigns and merges', { tags: ['exhaustive'] }, async () => {
    const first = await campaign(options('rare-syncs'), 30);
    expect(first.failures[0]?.failure).toBe(failure);
    const directory = newFolder();
    await joinSeedResults([first.directory], directory);
    const merged = await campaign({ ...options('rare-syncs'), accept }, 30, { directory });
    const later = await campaign({ ...options('rare-syncs'), accept }, 30);
    // The probes of a few runs are inconclusive, and those still fail.
    expect(later.accepted).toBeGreaterThanOrEqual(0.75 * first.failed);
    expect(merged).toMatchObject({ failed: later.failed, accepted: later.accepted, failures: later.failures });
    expect(readFileSync(join(directory, logFile(first.failures[0]?.seeds[0] ?? 0)), 'utf8')).toContain('FAILURE');

    const other = await campaign({ ...options('local-reads'), accept }, 30);
    expect(other.failures[0]?.failure).toBe('linearizable › stale read, needs only timing');
    expect(other.failed).toBeGreaterThan(0);
  });

  it('is checked in a test, and in the check of a fix', async () => {
    // Both bugs fail this plan: n3 misses a write and is then alone, and the others restart.
    const kill = (node: string, atMs: number, untilMs: number) => ({ kind: 'kill', node, atMs, untilMs }) as const;
    const call = (atMs: number, thread: number, value: number | null) => ({
      atMs,
      thread,
      f: value === null ? 'read' : 'write',
      key: 'k',
      value,
    });
    const plan: RunPlan = planFrom(
      {
        format: 'clew-schedule',
        version: 1,
        clew: '0.6.0',
        system: protocol,
        mutant: null,
        workload: 'register',
        nodes: ['n1', 'n2', 'n3'],
        concurrency: 3,
        seed: 1,
        settings: {},
        simulator: {},
        progress: null,
        course: {
          kind: 'listed',
          operations: [call(1000, 0, 1), call(4000, 2, null), call(12_000, 1, null)],
          faults: [kill('n3', 100, 3000), kill('n1', 2000, 10_000), kill('n2', 2000, 10_000)],
          healMs: [],
        },
      },
      'the plan',
    );
    const underTest = await systemUnderTestOf(plan);
    const test = (bugs: string) =>
      executeAndStore(withBugs(plan, bugs), underTest, { directory: newFolder() }, silentObserver, { accept });
    expect(await test('rare-syncs')).toMatchObject({ valid: true, failures: [{ failure, accepted: 'known' }] });
    expect(await test('local-reads')).toMatchObject({ valid: false });
    expect(await test('rare-syncs,local-reads')).toMatchObject({ valid: false });

    const other = 'linearizable › stale read, needs only timing';
    const check = (bugs: string) => checkFix(withBugs(plan, bugs), underTest, other, { accept, variations: 2 });
    expect(await check('rare-syncs')).toMatchObject({ failing: null });
    expect(await check('local-reads')).toMatchObject({ failing: { found: { failure: other } } });
  });
});

it('every failing run keeps its log, also after an interrupt', async () => {
  const options = { ...onProtocol, settings: { bugs: 'rare-syncs' }, faults: ['kill'] };
  const { failures, directory } = await campaign(options, 1000, { isInterrupted: true });
  const logs = failures.flatMap(({ seeds }) => seeds).map((seed) => readFileSync(join(directory, logFile(seed))));
  expect(logs).not.toHaveLength(0);
  for (const log of logs) {
    expect(String(log)).toMatch(/start-kill[^]* ok read [^]*FAILURE linearizable/);
    expect(log.length).toBeLessThanOrEqual(256 * 1024);
  }
  // There is no time to execute the run again, but its schedule replays the failure.
  const plan = await readPlan(join(directory, `failures/seed-${failures[0]?.seeds[0]}`, 'schedule.json'));
  expect((await simulate(plan, await systemUnderTestOf(plan))).failures).toMatchObject([{ check: 'linearizable' }]);
});
