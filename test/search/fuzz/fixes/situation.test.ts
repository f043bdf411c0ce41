/** A run is evidence of a fix only if it got to the situation of the failure. */

// @module-tag long

import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { checkFix } from '../../../../src/search/fuzz/fixes/check-fix.ts';
import { ratesOf, withRates } from '../../../../src/search/fuzz/fixes/failure-rate.ts';
import { measureFailure } from '../../../../src/search/fuzz/fixes/measure.ts';
import { formatPlan, type RunPlan } from '../../../../src/store/plan.ts';
import { planFrom } from '../../../../src/store/read-plan.ts';
import { searchSeeds } from '../../../seeds.ts';

const threeNodes = ['n1', 'n2', 'n3'];
const write = { atMs: 1000, thread: 0, f: 'write', key: 'k1', value: 1 };
const read = (atMs: number, thread = 0) => ({ atMs, thread, f: 'read', key: 'k1', value: null });
const kill = (atMs: number) => ({ kind: 'kill', node: 'n1', atMs, untilMs: 2000 });

/** The plan as `clew keep` stores it. */
async function kept(edit: string, operations: readonly object[], fault: object, nodes = ['n1']): Promise<RunPlan> {
  const plan = planFrom(
    {
      format: 'clew-schedule',
      version: 3,
      system: join(import.meta.dirname, 'journal.clew.mjs'),
      workload: 'register',
      mutant: null,
      nodes,
      concurrency: 3,
      seed: 1,
      settings: { edit },
      simulator: {},
      progress: null,
      course: { kind: 'listed', operations, faults: [fault], healMs: [] },
    },
    'the plan',
  );
  const underTest = await systemUnderTestOf(plan);
  const measured = await searchSeeds(
    { count: 10 },
    (seed) => measureFailure({ ...plan, seed }, underTest, 'linearizable', { budgetMs: 20_000 }),
    ({ fails }) => fails,
  );
  return planFrom(JSON.parse(formatPlan(measured.plan)), 'the file');
}

const check = async (plan: RunPlan, edit: string) =>
  checkFix({ ...plan, settings: { edit } }, await systemUnderTestOf(plan), 'linearizable', { variations: 0 });

describe('a write that a kill loses', () => {
  let plan: RunPlan;
  beforeAll(async () => void (plan = await kept('none', [write, read(2120)], kill(1040))));

  it.each(['slow', 'slow-start', 'slow+slow-start'])('is found again after the edit %s', async (edit) => {
    expect((await check(plan, edit)).valid).toBe(false);
  });

  it.each(['fixed', 'fixed+slow+slow-start'])('is gone after the edit %s', async (edit) => {
    expect(await check(plan, edit)).toMatchObject({ valid: true, refused: [] });
  });

  it('gets no verdict if no write succeeds', async () => {
    expect(await check(plan, 'throws')).toMatchObject({
      valid: 'unknown',
      misses: ['call 1 (write) no longer succeeds'],
    });
  });

  it('is distinguished from its fix by a file that has only a rate', async () => {
    const released = withRates(plan, ratesOf(plan));
    expect((await check(released, 'slow')).valid).toBe(false);
    expect((await check(released, 'fixed+slow-start')).valid).toBe(true);
  });

  it('is found again after writes have become faster', { tags: ['exhaustive'] }, async () => {
    expect((await check(await kept('slow', [write, read(2120)], kill(1440)), 'none')).valid).toBe(false);
  });

  it('is found on the original nodes after a fix that suffices for one', async () => {
    const scenario = { ...plan, nodes: threeNodes, settings: {} };
    const shrunk = withRates({ ...plan, scenario }, ratesOf(plan), plan.measured?.calls);
    expect((await check(plan, 'half')).valid).toBe(true);
    expect(await check(shrunk, 'half')).toMatchObject({ valid: false, failing: { nodes: threeNodes } });
    expect(await check(shrunk, 'fixed')).toMatchObject({ valid: true, originalSize: { nodes: 3, passed: 13 } });
  });
});

it('a fix may refuse a stale read during a partition, but a slower write is no fix', async () => {
  const edges = ['n1', 'n2'].flatMap((node) => [
    [node, 'n3'],
    ['n3', node],
  ]);
  const partition = { kind: 'partition', edges, atMs: 500, untilMs: null };
  const plan = await kept('local-reads', [read(100), write, read(1100, 2)], partition, threeNodes);
  expect((await check(plan, 'local-reads+slow')).valid).toBe(false);
  expect(await check(plan, 'none')).toMatchObject({ valid: true, refused: ['read'] });
  // The refusal leaves this history without any read to check.
  const onlyRead = await kept('local-reads', [write, read(1100, 2)], partition, threeNodes);
  expect(await check(onlyRead, 'none')).toMatchObject({ valid: true, refused: ['read'] });
});
