import { describe, expect, it } from 'vitest';
import { resolveFuzz, type FuzzOptions } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { feedback } from '../../../src/search/fuzz/plan/feedback.ts';
import { milestones } from '../../../src/search/fuzz/execute/milestones.ts';
import { drawFor, swarmOptionsOf } from '../../../src/search/fuzz/plan/strategy.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { completePlan, proposedPart } from '../../../src/store/proposed-plan.ts';
import type { SeedResult } from '../../../src/store/seed-results.ts';
import { searchSeeds } from '../../seeds.ts';

const scheduleOf = ({ course }: RunPlan) => (course.kind === 'drawn' ? course.schedule : []);
const passed = { failures: [], unknown: null, hash: '', events: 1000, operations: 0, virtualMs: 5000, coverage: {} };

async function campaign(options: FuzzOptions) {
  const { requested } = await resolveFuzz({ ...options, feedback: true });
  const draw = await drawFor(requested);
  const strategy = feedback(await swarmOptionsOf(requested), draw, 1);
  const proposed = (count: number): readonly RunPlan[] =>
    Array.from({ length: count }, (_, i) => strategy.next(1000 + i) ?? []).flat();
  return { draw, strategy, proposed };
}

/** As if each of the first runs had reached something new after a second. */
async function variationsOf(options: FuzzOptions, runs = 30) {
  const { draw, strategy, proposed } = await campaign(options);
  for (let seed = 1; seed <= runs; seed++) strategy.observe({ seed, ...passed, milestones: [[seed, 1000, 0]] });
  return { draw, plans: proposed(200) };
}

describe('feedback', () => {
  it('varies a run so that it stays the same up to the moment, and differs after it', async () => {
    const { draw, strategy, proposed } = await campaign({ system: 'viewstamped', nodes: 3, faults: ['partition'] });
    // Only runs with timed faults are varied.
    let seed = 1;
    while ('reactive' in draw(seed).course) seed++;
    const whole = await runSeed(draw, seed, { hasFeedback: true });
    const before = whole.milestones?.filter(([, atMs]) => atMs < 3000) ?? [];
    const moment = before.at(-1);
    expect(before.length).toBeGreaterThan(2);
    strategy.observe({ ...whole, milestones: before.slice(-1) });
    const hashes = new Set([whole.hash]);
    // Two proposals may happen to be the same.
    for (const plan of proposed(20)) {
      const varied = await runSeed(() => plan, 1000, { hasFeedback: true });
      expect(varied).toMatchObject({ failures: [], unknown: null });
      const earlier = ({ milestones: all = [] }: SeedResult) => all.filter(([, atMs]) => atMs < (moment?.[1] ?? 0));
      expect(earlier(varied)).toEqual(earlier(whole));
      expect(varied.hash).not.toBe(whole.hash);
      if (hashes.add(varied.hash).size === 4) break;
    }
    expect(hashes.size).toBe(4);
  });

  it('keeps no run that failed, and no moment that the run cannot have had', async () => {
    const { strategy, proposed } = await campaign({ system: 'raft' });
    const failures = [{ failure: 'crashes', reason: '' }];
    strategy.observe({ seed: 1, ...passed, failures, milestones: [[1, 1000, 0]] });
    strategy.observe({ seed: 2, ...passed, milestones: [[2, 1e9, 0]] });
    strategy.observe({ seed: 3, ...passed, milestones: [[3, 1000, 99]] });
    expect(proposed(20)).toEqual([]);
  });

  it('proposes valid plans, whose faults end before progress is required', async () => {
    const { draw, plans } = await variationsOf({ system: 'raft' });
    expect(plans.length).toBeGreaterThan(50);
    for (const plan of plans) {
      expect(completePlan(JSON.parse(JSON.stringify(proposedPart(plan, draw))), draw, 'it')).toEqual(plan);
      const ends = [plan.simulator.buggify?.untilMs ?? 0, ...scheduleOf(plan).map(({ atMs, forMs }) => atMs + forMs)];
      expect(Math.max(...ends)).toBeLessThanOrEqual((plan.progress?.fromMs ?? 0) + 1e-6);
    }
  });

  it('adds only the faults that the campaign has', async () => {
    const { plans } = await variationsOf({ system: 'raft', faults: ['partition', 'clock'] });
    expect(new Set(plans.flatMap(scheduleOf).map(({ kind }) => kind))).toEqual(new Set(['partition', 'clock']));
    expect((await variationsOf({ system: 'raft', faults: ['none'] })).plans).toEqual([]);
  });

  it('kills no node without durable state if another stays faulty', async () => {
    const lasting = await searchSeeds(
      { count: 10 },
      async (round) => {
        const { plans } = await variationsOf({ system: 'viewstamped' }, 30 * round);
        return plans.filter(({ course }) => course.kind === 'drawn' && course.lasting.length > 0);
      },
      ({ length }) => length > 0,
    );
    expect(lasting.flatMap(scheduleOf).filter(({ kind }) => kind === 'kill')).toEqual([]);
  });

  it('is off by default', async () => {
    expect((await resolveFuzz({ system: 'raft', feedback: true })).requested.feedback).toBe(1);
    expect((await resolveFuzz({ system: 'raft' })).requested).not.toHaveProperty('feedback');
  });
});

it('a milestone depends on the roles and relative terms of nodes, not on their names or absolute terms', async () => {
  const plan = (await campaign({ system: 'raft', nodes: 3 })).draw(1);
  const idsOf = (node: string, role: string, term: number) => {
    const reached = milestones(plan);
    reached.onEvent({ node, at: 0, kind: 'probe', name: 'role', detail: role }, 500);
    reached.onEvent({ node, at: 0, kind: 'probe', name: 'term', detail: term }, 500);
    reached.onEvent({ node, at: 0, kind: 'log', name: 'later' }, 501);
    return reached.all().map(([id]) => id);
  };
  expect(idsOf('n1', 'leader', 5)).toHaveLength(1);
  expect(idsOf('n2', 'leader', 9)).toEqual(idsOf('n1', 'leader', 5));
  expect(idsOf('n1', 'candidate', 5)).not.toEqual(idsOf('n1', 'leader', 5));
});
