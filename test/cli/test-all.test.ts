import { expect, it } from 'vitest';
import { renderTestAllPage } from '../../reports/test-all/page.ts';
import { renderTestAllJunit, testAllLines } from '../../reports/test-all/text.ts';
import { planAll } from '../../src/runner/test-all.ts';
import type { CombinationRun, TestAllRecord } from '../../src/store/test-all.ts';

const raft = { system: 'raft', cluster: 'sim', nodes: 3 } as const;

it('plans each combination, all with the same seed', async () => {
  const planned = await planAll({
    ...raft,
    workloads: ['register', 'append'],
    faultSets: [['none'], ['kill', 'pause'], ['none']],
    settings: { a: [1, 2], b: ['same'] },
    faultIntervalS: 4,
  });
  const plans = planned.map(({ test }) => test.next(0).plan);
  const asked = plans.map(({ workload, settings, course }) => [
    workload,
    settings,
    course.kind === 'drawn' && course.asked,
  ]);
  expect(asked).toEqual(
    ['register', 'append'].flatMap((workload) =>
      [1, 2].flatMap((a) => [[], ['kill', 'pause']].map((faults) => [workload, { a, b: 'same' }, faults])),
    ),
  );
  expect(planned.at(-1)?.combination).toEqual({ workload: 'append', faults: 'kill,pause', settings: { a: 2 } });
  expect(new Set(plans.map(({ seed }) => seed)).size).toBe(1);
});

it('"each" is a test for each fault that the cluster can inject', async () => {
  const planned = await planAll({ ...raft, workloads: ['register'], faultSets: [['each']] });
  const faults = planned.map(({ combination }) => combination.faults);
  expect(faults).toEqual(expect.arrayContaining(['partition', 'kill', 'pause']));
  expect(faults).not.toContain('power');
});

it('names a mistake in the last combination before anything runs', async () => {
  await expect(planAll({ ...raft, workloads: ['append'], faultSets: [['kill'], ['partiton']] })).rejects.toThrow(
    /^append: unknown fault "partiton"/,
  );
});

it('tells violations, errors and tests that did not run apart', () => {
  const run = (verdict: CombinationRun['verdict']): CombinationRun => {
    return {
      seed: 1,
      verdict,
      reason: verdict === 'valid' ? null : '<why>',
      seconds: 1,
      report: null,
      command: 'again',
    };
  };
  const test = (faults: string, ...runs: CombinationRun[]) => ({ workload: 'set', faults, settings: { w: 1 }, runs });
  const tests = [
    test('none', run('valid')),
    test('kill', run('valid'), run('invalid')),
    test('pause', run('error')),
    test('clock'),
  ];
  const record: TestAllRecord = { version: 1, clew: '1', system: 'db', startedAt: '2026-01-01T00:00:00Z', tests };
  expect(testAllLines(record).slice(-4)).toEqual([
    '  faults:   none      kill                 pause     clock',
    '  set w=1   ✓ valid   ✗ invalid (1 of 2)   ! error   not run',
    '',
    '4 tests: 1 invalid, 1 with an error, 1 valid, 1 not run',
  ]);
  expect(renderTestAllJunit(record)).toContain('tests="5" failures="1" errors="1" skipped="1"');
  expect(renderTestAllJunit(record) + renderTestAllPage(record)).not.toContain('<why>');
  expect(renderTestAllPage({ ...record, tests: [test('none', run('valid')), test('clock')] })).toContain(
    'banner unfinished',
  );
});
