/** A replay that stops at one moment, and the plans of runs that were stored without one. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { compareReplay } from '../../../src/runner/replay/replay-outcome.ts';
import { checkPlan, storedPlan, toItsEnd } from '../../../src/runner/replay/replay.ts';
import { replayWithStop, type Moment } from '../../../src/runner/replay/stopped-replay.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { nodeLogFile, runFile } from '../../../src/store/layout.ts';
import { readRun } from '../../../src/store/read.ts';
import { unpackRun } from '../../reports/stored-runs.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { scriptedPlan } from '../scripted-cluster.ts';

const folder = temporaryFolder('stopped-replay');
const operations = [1000, 2000].map((atMs) => ({ atMs, thread: 0, f: 'write', key: 'k', value: atMs }));
const plan = scriptedPlan({
  rules: { checks: [], requiresCoverage: false },
  plan: { system: 'raft', course: { kind: 'listed', operations, faults: [], healMs: [3000] } },
});

async function stateAt(moment: Moment) {
  const visits: number[][] = [];
  const visit = ({ nowMs, history }: { nowMs: () => number; history: readonly unknown[] }) =>
    void visits.push([Math.floor(nowMs()), history.length]);
  await replayWithStop(plan, await systemUnderTestOf(plan), { moment, visit }, new AbortController().signal);
  return visits;
}

it('a replay stops once: at a time, at an operation, or at its end', async () => {
  expect(await stateAt({ kind: 'time', ms: 1900 })).toEqual([[1900, 2]]);
  expect(await stateAt({ kind: 'operation', index: 2 })).toEqual([[2000, 3]]);
  expect(await stateAt({ kind: 'end' })).toEqual([[expect.any(Number), 6]]);
});

it('a moment that the run does not have is refused', async () => {
  await expect(stateAt({ kind: 'time', ms: 99_000 })).rejects.toThrow('name an earlier moment, or --at end');
  await expect(stateAt({ kind: 'operation', index: 6 })).rejects.toThrow(
    'the run has no operation 6: its history has 6',
  );
});

it('a run without a plan gets one from its record, with its failure, and is replayed to its end', async () => {
  const run = unpackRun('raft-stale-read', folder);
  rmSync(runFile(run, 'schedule'), { force: true });
  const [test, results] = (['test', 'results'] as const).map(
    (name) => JSON.parse(readFileSync(runFile(run, name), 'utf8')) as Record<string, object>,
  );
  writeFileSync(runFile(run, 'test'), JSON.stringify({ ...test, rate: 10, timeLimitS: 5, faults: [], schedule: [] }));
  writeFileSync(
    runFile(run, 'results'),
    JSON.stringify({ ...results, checkers: { ...results?.['checkers'], interrupted: { valid: 'unknown' } } }),
  );
  const older = await storedPlan(run);
  expect(older).toMatchObject({
    system: 'raft',
    found: { failure: 'linearizable' },
    simulator: { client: { anonymous: true } },
  });
  expect([older.cluster, 'lastCallMs' in older.course, 'lastCallMs' in toItsEnd(older).course]).toEqual([
    undefined,
    true,
    false,
  ]);
});

it('a plan is refused if its system now needs other servers', async () => {
  await expect(checkPlan({ ...plan, needs: ['redis'] }, 'run')).rejects.toThrow(
    'it now needs nothing, but the run was recorded with redis',
  );
});

it('an exact replay says which logs differ', async () => {
  const directory = unpackRun('server-crash', folder);
  const original = await readRun(directory);
  const runs = [{ hash: original.results?.hash, valid: false, directory }];
  const sentence = async () => (await compareReplay(original, plan, runs as never, null))?.sentence;
  expect(await sentence()).toMatch(/^the same run, event by event: hash \w+$/);
  writeFileSync(nodeLogFile(directory, 'n1'), 'another line\n');
  expect(await sentence()).toMatch(/^the same run.*logs, which differ on n1$/);
});

it('several replays report the closest outcome, and how often it came', async () => {
  const found = { failure: 'set: lost', reason: '' };
  const runs = [{ valid: true }, { valid: false, failures: [found] }].map((run) => ({ hash: null, ...run }));
  expect(await compareReplay(null, { ...plan, found }, runs as never, null)).toEqual({
    kind: 'same-failure',
    same: null,
    sentence: 'in 1 of 2 runs, the same failure ("set: lost")',
  });
});
