import { describe, expect, it } from 'vitest';
import { random } from '../../../../src/core/random.ts';
import { lowerBound, ratesOf, runsNeeded, withRates } from '../../../../src/search/fuzz/fixes/failure-rate.ts';
import { perturbations } from '../../../../src/search/fuzz/fixes/variations.ts';
import { isListed } from '../../../../src/search/shrink/edits.ts';
import { originalPlan, withOriginal } from '../../../../src/store/original-plan.ts';
import { formatPlan, type RunPlan } from '../../../../src/store/plan.ts';
import { planFrom } from '../../../../src/store/read-plan.ts';

const stall = { kind: 'stall', node: 'n1', share: 0.5, seed: 1, ms: 5, chance: 1, lines: ['main.go:7'] };
const listed = planFrom(
  {
    format: 'clew-schedule',
    version: 4,
    system: 'raft',
    mutant: null,
    workload: 'register',
    nodes: ['n1'],
    concurrency: 1,
    seed: 1,
    startSeed: 1,
    settings: { chosen: 1 },
    simulator: {},
    progress: { fromMs: 9000, settleMs: 1000, quorum: ['n1'] },
    course: {
      kind: 'listed',
      operations: [100, 9100, 9300].map((atMs) => ({ atMs, thread: 0, f: 'read', value: null })),
      faults: [{ ...stall, atMs: 50, untilMs: 200 }],
      healMs: [9000],
    },
  },
  'the plan',
);
const { startSeed: _, ...unshared } = listed;
const drawn: RunPlan = {
  ...unshared,
  nodes: ['n1', 'n2', 'n3'],
  settings: { chosen: 1, drawn: 2 },
  course: { kind: 'drawn', nemesis: 'timed', rate: 10, mix: {}, schedule: [], lasting: [] },
};
const reread = (plan: unknown): RunPlan => planFrom(JSON.parse(formatPlan(plan as RunPlan)), 'the plan');

describe('a measured rate', () => {
  it('has the lower bound of Clopper and Pearson', () => {
    expect(lowerBound({ failures: 10, runs: 10 })).toBeCloseTo(0.05 ** (1 / 10), 6);
    expect(lowerBound({ failures: 1, runs: 2000 })).toBeCloseTo(1 - 0.95 ** (1 / 2000), 9);
    expect(lowerBound({ failures: 5, runs: 20 })).toBeCloseTo(0.1041, 4);
    expect(runsNeeded({ failures: 5, runs: 20 })).toBe(42);
  });

  it.each([0.01, 0.2, 0.9])('of %d lets few bugs pass, even if an edit halves it', (rate) => {
    const prng = random(1, 'measurements');
    const needed = Array.from({ length: 500 }, () => {
      const measured = { failures: 0, runs: 0 };
      for (; measured.failures < 10; measured.runs++) if (prng.next() < rate) measured.failures++;
      return runsNeeded(measured);
    });
    const missed = (now: number): number => needed.reduce((sum, runs) => sum + (1 - now) ** runs, 0) / needed.length;
    expect(missed(rate)).toBeLessThan(0.01);
    expect(missed(rate / 2)).toBeLessThan(0.07);
  });

  it('outlasts a file and a change of settings, but no change of the course', () => {
    const rates = [{ of: 'schedule', failures: 3, runs: 9 }] as const;
    const plan = reread(withRates(withOriginal(listed, drawn), rates));
    expect(ratesOf({ ...plan, settings: { chosen: 2 } })).toEqual(rates);
    expect([...perturbations(plan, 'check', 1)].flatMap(ratesOf)).toEqual([]);
    expect(() => reread(withRates(listed, [{ of: 'schedule', failures: 10, runs: 9 }]))).toThrow('"failures"');
  });
});

describe('a scenario', () => {
  const plan = reread(withOriginal(listed, drawn));

  it('is the drawn plan, with the current settings and mutant', () => {
    expect(originalPlan({ ...plan, mutant: 'bug', settings: { chosen: 3 } })).toEqual({
      ...drawn,
      mutant: 'bug',
      settings: { chosen: 3, drawn: 2 },
    });
  });

  it('is validated, and names no code', () => {
    const changed = (fields: object) => reread({ ...plan, scenario: { ...plan.scenario, ...fields } });
    expect(() => changed({ nodes: ['../n1'] })).toThrow('the original run of the plan is not a schedule');
    expect(() => changed({ course: { ...drawn.course, faultModules: ['./mine.ts'] } })).toThrow(
      'without fault modules',
    );
    expect(originalPlan(changed({ system: './mine.ts' }))?.system).toBe('raft');
  });
});

it('perturbations keep no seed, time or source line, except the pauses of the liveness phase', () => {
  const all = [...perturbations(listed, 'measure', 5), ...perturbations(listed, 'check', 5)].filter(isListed);
  for (const values of [
    all.map(({ seed }) => seed),
    all.map(({ startSeed }) => startSeed),
    all.map(({ course }) => course.operations[0]?.atMs),
  ])
    expect(new Set(values).size).toBe(10);
  for (const { course, progress } of all.map(reread).filter(isListed)) {
    expect(course.faults[0]).not.toHaveProperty('lines');
    expect(course.healMs).toEqual([progress?.fromMs]);
    expect(course.operations.slice(1).map(({ atMs }) => Math.round(atMs - (progress?.fromMs ?? 0)))).toEqual([
      100, 300,
    ]);
  }
});
