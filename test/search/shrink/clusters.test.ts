/** Shrinking by episodes, on a stand-in for a cluster: the next node takes over from a leader that is paused. */

import { describe, expect, it } from 'vitest';
import { isSiteHold, type FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import { calledNodes, withSchedule, type ListedPlan } from '../../../src/search/shrink/edits.ts';
import { episodeStarts, untilViolation, withoutPeriod } from '../../../src/search/shrink/episodes.ts';
import { removeEachItem } from '../../../src/search/shrink/each-item.ts';
import { clusterPasses } from '../../../src/search/shrink/passes.ts';
import { shortWaitsMs } from '../../../src/search/shrink/short-check.ts';
import { shrinkPlan, type ShrunkPlan } from '../../../src/search/shrink/shrinker.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { planOf } from '../fuzz/plans.ts';

/** A fault hits the leader every second. The 12th is a kill. */
const plan: ListedPlan = {
  ...planOf('raft', null, 1, { nodes: 3 }),
  concurrency: 3,
  progress: null,
  settings: {},
  simulator: {},
  course: {
    kind: 'listed',
    operations: Array.from({ length: 400 }, (_, i) => ({ atMs: 50 * i + 10, thread: i % 3, f: 'read', value: i })),
    faults: Array.from({ length: 18 }, (_, i) => ({
      ...(i === 11 ? { kind: 'kill' as const } : { kind: 'pause' as const }),
      node: `n${1 + (i % 3)}`,
      atMs: 1000 * (i + 1),
      untilMs: 1000 * (i + 1) + 500,
    })),
    healMs: [19_000],
  },
};

/** The violation is a call to a leader that has been killed. */
function run(candidate: ListedPlan) {
  const { nodes, course } = candidate;
  const called = calledNodes(candidate);
  const elections = [{ atMs: 0, node: 'n1' }];
  for (const fault of nodes.length === 3 ? course.faults : []) {
    if (!('node' in fault) || fault.node !== elections.at(-1)?.node) continue;
    const call = course.operations.find(({ atMs }, i) => atMs > fault.atMs && called[i] === fault.node);
    if (fault.kind === 'kill' && call !== undefined) return { calls: [], elections, endMs: call.atMs };
    elections.push({ atMs: fault.atMs + 300, node: `n${1 + (elections.length % 3)}` });
  }
  return { calls: [], elections, endMs: Infinity };
}

it('one run removes what follows the violation, and the episodes that only chose its leader', async () => {
  let evidence = run(plan);
  const faultsLeft = new Map<number, number>();
  const shrunk = await shrinkPlan(plan, clusterPasses, {
    async classesOf(candidate: RunPlan) {
      const result = run(candidate as ListedPlan);
      if (result.endMs === Infinity) return [];
      evidence = result;
      return ['lost'];
    },
    evidence: () => evidence,
    failure: 'lost',
    budgetMs: 1,
    now: () => 0,
    onProgress: ({ runs, faults }) => faultsLeft.set(runs, faults),
  });
  expect(faultsLeft.get(1)).toBe(1);
  expect(shrunk.plan.course).toMatchObject({
    faults: [{ kind: 'kill', node: 'n1' }],
    operations: [{ thread: 0 }],
  });
});

it('a crash after the last call of a trial is still reached by the listed run', async () => {
  const kill = { kind: 'kill', node: 'n1', atMs: 100, untilMs: 200 } as const;
  const shrunk = await shrinkPlan(withSchedule(plan, { operations: [], faults: [kill], healMs: [] }), clusterPasses, {
    async classesOf(candidate: RunPlan) {
      const { faults, healMs } = (candidate as ListedPlan).course;
      return faults.some(({ atMs }) => healMs.some((ms) => ms > atMs + 800)) ? ['crashes'] : [];
    },
    evidence: () => ({ calls: [], endMs: 900 }),
    failure: 'crashes',
    budgetMs: 1,
    now: () => 0,
  });
  expect(shrunk.plan.course).toMatchObject({ faults: [{ kind: 'kill' }], healMs: [expect.any(Number)] });
});

it('a run that lasts until its crash gets no further healing', async () => {
  const kill = { kind: 'kill', node: 'n1', atMs: 100, untilMs: 200 } as const;
  const heals: number[][] = [];
  await shrinkPlan(withSchedule(plan, { operations: [], faults: [kill], healMs: [900] }), clusterPasses.slice(0, 6), {
    async classesOf({ course }) {
      heals.push([...course.healMs]);
      return ['crashes'];
    },
    evidence: () => ({ calls: [], endMs: 900 }),
    failure: 'crashes',
    budgetMs: 1,
    now: () => 0,
  });
  expect(heals).toEqual([[900]]);
});

it('calls on other keys go before any single fault is tried', async () => {
  const operations = plan.course.operations.map((call, i) => ({ ...call, key: `k${i % 10}` }));
  const named = { record: operations.at(-1), key: 'k9', fromMs: 19_960, toMs: 19_970, isOk: true, isNamed: true };
  const sizes: number[][] = [];
  await shrinkPlan(withSchedule(plan, { operations }), clusterPasses, {
    classesOf: async ({ course }) => (course.faults.length === 18 ? ['lost'] : []),
    evidence: () => ({ calls: [named], endMs: 19_970 }),
    failure: 'lost',
    budgetMs: 1,
    now: () => sizes.length,
    onProgress: ({ operations, faults }) => sizes.push([operations, faults]),
  });
  expect(sizes).toEqual([[40, 18]]);
});

it('reads that the finding does not name go in one run, although they lie between updates that are needed', async () => {
  const operations = plan.course.operations.slice(0, 60).map((call, i) => ({ ...call, f: i % 2 ? 'read' : 'write' }));
  const start = withSchedule(plan, { operations, faults: [], healMs: [] });
  const sizes: number[] = [];
  const updatesOf = ({ course }: ListedPlan): number => course.operations.filter(({ f }) => f === 'write').length;
  await shrinkPlan(start, clusterPasses, {
    classesOf: async (candidate) => (updatesOf(candidate) === 30 ? ['lost'] : []),
    evidence: ({ course }) => ({
      endMs: Infinity,
      calls: course.operations.map((record) => ({
        record,
        key: undefined,
        fromMs: record.atMs,
        toMs: record.atMs,
        isOk: true,
        isNamed: false,
        hasNoEffect: record.f === 'read',
      })),
    }),
    failure: 'lost',
    budgetMs: 1,
    now: () => 0,
    onProgress: ({ operations: left }) => void sizes.push(left),
  });
  expect(sizes[0]).toBe(30);
});

it('a site that only many updates lead to is reached again after the earlier episodes are removed', async () => {
  const hold = { kind: 'hold', node: 'n1', site: 'rename', stops: 'node', reachedMs: 60, atMs: 4900, untilMs: 5011 };
  const kill = { kind: 'kill', node: 'n1', atMs: 5010, untilMs: 5100 };
  const withSite = withSchedule(plan, {
    operations: plan.course.operations.map((call) => ({ ...call, f: 'write' })),
    faults: [...plan.course.faults.slice(0, 3), hold, kill] as FaultRecord[],
  });
  /** The 100th write gets to the site. */
  const injected = (candidate: RunPlan) => {
    const { operations, faults } = (candidate as ListedPlan).course;
    const siteMs = operations[99]?.atMs ?? Infinity;
    return faults.map((fault) => {
      const isReached = isSiteHold(fault) && fault.atMs <= siteMs && siteMs <= (fault.untilMs ?? 0);
      const { reachedMs: _, ...unreached }: FaultRecord & { readonly reachedMs?: number } = fault;
      return { ...unreached, ...(isReached && { reachedMs: siteMs - fault.atMs }) };
    });
  };
  const shrunk = await shrinkPlan(withSite, clusterPasses.slice(0, 3), {
    classesOf: async (candidate) => (injected(candidate).some(({ reachedMs }) => reachedMs) ? ['lost'] : []),
    injectedBy: async (candidate) => injected(candidate),
    evidence: () => ({ calls: [], endMs: 5200 }),
    failure: 'lost',
    budgetMs: 1,
    now: () => 0,
  });
  const { faults, operations } = shrunk.plan.course;
  expect(faults).toMatchObject([{ kind: 'hold' }, { kind: 'kill', atMs: (operations[99]?.atMs ?? 0) + 50 }]);
  expect(new Set(operations.map(({ value }) => value)).size).toBe(operations.length);
});

it('passes that make no progress give up before the budget ends, and the result is not called minimal', async () => {
  let runs = 0;
  const shrunk = await shrinkPlan(plan, clusterPasses, {
    async classesOf(candidate) {
      runs++;
      return candidate === plan ? ['lost'] : [];
    },
    failure: 'lost',
    budgetMs: 100,
    now: () => runs,
  });
  expect(shrunk.runs).toBeLessThan(85);
  expect(shrunk.isMinimal).toBe(false);
});

describe('a short check', () => {
  const killsIn = ({ course }: ListedPlan): number => course.faults.filter(({ kind }) => kind === 'kill').length;
  const twoKills = withSchedule(plan, {
    operations: plan.course.operations.slice(0, 20),
    faults: [1000, 2000].map((atMs) => ({ kind: 'kill', node: 'n1', atMs, untilMs: atMs + 100 })),
  });
  async function shrink(fails: (candidate: ListedPlan, waitMs: number) => boolean, budgetMs = 1e6) {
    const waits: number[] = [];
    const reported: ShrunkPlan[] = [];
    const shrunk = await shrinkPlan(twoKills, clusterPasses, {
      async classesOf(candidate, waitMs = Infinity) {
        waits.push(waitMs);
        return fails(candidate, waitMs) ? ['stuck'] : [];
      },
      shortWaitsMs: [1000, 2000, 4000],
      failure: 'stuck',
      budgetMs,
      now: () => waits.length,
      onProgress: (_, smaller) => reported.push(smaller),
    });
    return { ...shrunk, waits, reported };
  }
  /** After one kill, recovery takes 1.5 s. */
  const recoversSlowly = (candidate: ListedPlan, waitMs: number): boolean =>
    killsIn(candidate) > (waitMs < 1500 ? 0 : 1);

  it('is used for all candidates, and the full one for the result', async () => {
    const { waits, reported, isMinimal } = await shrink((candidate) => killsIn(candidate) === 2);
    expect(waits.filter((ms) => ms !== 1000)).toEqual([Infinity]);
    expect(isMinimal).toBe(true);
    expect(reported.at(-2)?.fallback).toBe(twoKills);
    expect(reported.at(-1)?.fallback).toBeUndefined();
  });

  it('gets longer if it takes a slow recovery for the failure', async () => {
    const { plan, waits, reported, isMinimal } = await shrink(recoversSlowly);
    expect(reported.map((one) => killsIn(one.plan))).toContain(1);
    expect([killsIn(plan), plan.course.operations, isMinimal]).toEqual([2, [], true]);
    expect(waits).not.toContain(4000);
  });

  it('gets longer if it misses the failure', async () => {
    const { plan, isMinimal } = await shrink((candidate, waitMs) => killsIn(candidate) > 0 && waitMs > 3000);
    expect([killsIn(plan), isMinimal]).toEqual([1, true]);
  });

  it('never decides the result, whenever the budget ends', async () => {
    for (let budgetMs = 0; budgetMs < 30; budgetMs++)
      expect(killsIn((await shrink(recoversSlowly, budgetMs)).plan)).toBe(2);
  });

  it('waits twice as long as the slowest election took, and is left out if that saves little', () => {
    const elections = [-100, 1400, 2200, 15_000].map((atMs) => ({ atMs, node: 'n1' }));
    expect(shortWaitsMs(twoKills, { elections, startMs: 300 }, 5000)).toEqual([600, 1200, 2400]);
    expect(shortWaitsMs(twoKills, { elections, startMs: 3000 }, 5000)).toEqual([]);
    expect(shortWaitsMs(twoKills, { elections: [], startMs: 300 }, 5000)).toEqual([]);
  });
});

it('a small plan is shown to be minimal although none of those runs makes progress', async () => {
  let runs = 0;
  const small = withSchedule(plan, { operations: plan.course.operations.slice(0, 6), faults: [], healMs: [] });
  const shrunk = await shrinkPlan(small, clusterPasses, {
    async classesOf({ course, nodes }) {
      runs++;
      return course.operations.length === 6 && nodes.length === 3 ? ['lost'] : [];
    },
    failure: 'lost',
    budgetMs: 50,
    now: () => runs,
  });
  expect(shrunk.isMinimal).toBe(true);
});

it('a plan that needs many of its operations is shown to be minimal in about two runs for each', async () => {
  let runs = 0;
  const whole = withSchedule(plan, { operations: plan.course.operations.slice(0, 100), faults: [], healMs: [] });
  const needed = whole.course.operations.slice(30, 60);
  const shrunk = await shrinkPlan(whole, [removeEachItem], {
    async classesOf({ course }) {
      runs++;
      return needed.every((one) => course.operations.includes(one)) ? ['lost'] : [];
    },
    failure: 'lost',
    budgetMs: 85,
    now: () => runs,
  });
  expect(shrunk).toMatchObject({ isMinimal: true, plan: { course: { operations: needed } } });
});

it('a violation at an unknown time loses the calls long after the last fault in the first run', async () => {
  const faults = [{ kind: 'kill', node: 'n1', atMs: 100, untilMs: 200 }] as const;
  const long = withSchedule({ ...plan, progress: null }, { faults, healMs: [] });
  const lastCallsMs: number[] = [];
  await shrinkPlan(long, clusterPasses, {
    async classesOf({ course }) {
      lastCallsMs.push(Math.max(...course.operations.map(({ atMs }) => atMs)));
      return ['lost'];
    },
    failure: 'lost',
    budgetMs: 1,
    now: () => lastCallsMs.length,
  });
  expect(long.course.operations.at(-1)?.atMs).toBeGreaterThan(2000);
  expect(lastCallsMs[0]).toBeLessThanOrEqual(1200);
});

it('a run is cut after a violation that no call shows, and is not prolonged again', () => {
  const cut = untilViolation(plan, { calls: [], endMs: 2500 });
  expect(cut.course).toMatchObject({ faults: { length: 2 }, operations: { length: 50 }, healMs: [3500] });
  expect(untilViolation(cut, { calls: [], endMs: 2500 })).toEqual(cut);
});

it('faults that overlap or closely follow each other are one episode', () => {
  const faults = [1000, 1200, 1800, 3000].map((atMs) => ({
    kind: 'kill' as const,
    node: 'n1',
    atMs,
    untilMs: atMs + 500,
  }));
  expect(episodeStarts(withSchedule(plan, { faults }))).toEqual([1000, 3000]);
});

it('the liveness phase moves with the rest of the plan, and its leaders swap too', () => {
  const progress = { fromMs: 19_000, settleMs: 1000, quorum: ['n2', 'n3'] };
  expect(withoutPeriod({ ...plan, progress }, 1000, 2000, run(plan).elections)).toMatchObject({
    progress: { fromMs: 18_000, quorum: ['n1', 'n3'] },
    course: { healMs: [18_000] },
  });
});
