/** @module-tag long */

import { cpSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { silentObserver, type LiveViolation } from '../../../../src/runner/execute/run-events.ts';
import { recheckRun } from '../../../../src/runner/recheck/recheck-run.ts';
import { campaignRules } from '../../../../src/runner/plan/rules.ts';
import { prepareTest, runTest } from '../../../../src/runner/run-test.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { readCompactRun } from '../../../../src/store/read.ts';
import { temporaryFolder } from '../../../temporary-folder.ts';
import { clew } from '../../../cli/clew.ts';

const storeDirectory = temporaryFolder('lasting');
const system = join(import.meta.dirname, 'server.clew.mjs');
const options = { system, cluster: 'sim', faults: ['none'], rate: 10, seed: 1, storeDirectory } as const;

it('an outage stays a violation after an accepted crash', async () => {
  const accept = [{ failure: 'crashes*', reason: 'known' }];
  const { exitCode, runs } = await runTest({
    ...options,
    timeLimitS: 15,
    settings: { refusesAt: 30, crashesAt: 130 },
    accept,
  });
  expect(runs[0]?.failures).toMatchObject([
    { accepted: 'known' },
    { failure: 'operations-served: not served (write)' },
  ]);
  expect(exitCode).toBe(1);
});

it(
  'an outage is printed and stored when it is found, and ends a run that fails fast',
  { tags: ['symlinks'] },
  async () => {
    const killed = join(storeDirectory, 'killed');
    const printed: LiveViolation[] = [];
    const { exitCode, runs } = await runTest(
      { ...options, timeLimitS: 200, settings: { refusesAt: 30 }, failFast: true },
      {
        onEvent(event) {
          if (event.kind !== 'message' || event.violation === undefined) return;
          printed.push(event.violation);
          // The files as a kill would leave them now.
          cpSync(realpathSync(join(storeDirectory, 'latest')), killed, { recursive: true });
        },
      },
    );
    expect([exitCode, printed]).toMatchObject([1, [{ check: 'operations-served' }]]);
    expect((await readCompactRun(runs[0]?.directory ?? '')).history.at(-1)?.time).toBeLessThan(30e9);
    for (const time of ['first', 'second'])
      expect(await recheckRun(killed, { system, budgetMs: 10_000 }, silentObserver), time).toMatchObject({
        valid: false,
        reason: printed[0]?.reason,
      });
  },
);

it('a failed liveness phase stays a failure after a crash', async () => {
  const run = async (crashesAt: number) => {
    const { plan, underTest } = (await prepareTest({ ...options, settings: { refusesAt: 10, crashesAt } })).next(0);
    const course = { kind: 'drawn', nemesis: 'timed', rate: 30, mix: {}, schedule: [], lasting: [] } as const;
    const drawn = { ...plan, course, progress: { fromMs: 500, settleMs: 2000, quorum: plan.nodes } };
    return simulate({ ...drawn, rules: campaignRules(drawn) }, underTest);
  };
  const { failures } = await run((await run(0)).compactHistory.callCount);
  expect(failures.map(({ check }) => check)).toEqual(['crashes', 'progress']);
});

it("an accepted finding does not hide its checker's others in a campaign on a protocol", async () => {
  const config = join(storeDirectory, 'clew.config.mjs');
  writeFileSync(config, "export default { accept: [{ failure: 'mine: known', reason: 'known' }] };");
  const workload = join(import.meta.dirname, 'two-findings.mjs');
  const words = 'fuzz ./examples/tickets.ts --seeds 1..1 --jobs 1 --faults none --no-shrink'.split(' ');
  const { code, stdout } = await clew([
    ...words,
    '--workload',
    workload,
    '--config',
    config,
    '--store',
    storeDirectory,
  ]);
  expect(stdout).toContain('mine: new');
  expect(code).toBe(1);
});
