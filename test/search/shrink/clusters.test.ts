/** Shrinking by episodes, on a stand-in for a cluster: the next node takes over from a leader that is paused. */

import { expect, it } from 'vitest';
import { isSiteHold, type FaultRecord } from '../../../nemesis/target/troubles.ts';
import { calledNodes, withCourse, type ListedPlan } from '../../../src/search/shrink/edits.ts';
import { episodeStarts, withoutPeriod } from '../../../src/search/shrink/episodes.ts';
import { clusterPasses } from '../../../src/search/shrink/passes.ts';
import { shrinkPlan } from '../../../src/search/shrink/shrinker.ts';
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
  const shrunk = await shrinkPlan(withCourse(plan, { operations: [], faults: [kill], healMs: [] }), clusterPasses, {
    async classesOf(candidate: RunPlan) {
      const { faults, healMs } = (candidate as ListedPlan).course;
      return faults.some(({ atMs }) => healMs.some((ms) => ms > atMs + 800)) ? ['crashes'] : [];
    },
    evidence: () => ({ calls: [], endMs: 900, trialStartMs: 0 }),
    failure: 'crashes',
    budgetMs: 1,
    now: () => 0,
  });
  expect(shrunk.plan.course).toMatchObject({ faults: [{ kind: 'kill' }], healMs: [expect.any(Number)] });
});

it('a site that only many updates lead to is reached again after the earlier episodes are removed', async () => {
  const hold = { kind: 'hold', node: 'n1', site: 'rename', stops: 'node', reachedMs: 60, atMs: 4900, untilMs: 5011 };
  const kill = { kind: 'kill', node: 'n1', atMs: 5010, untilMs: 5100 };
  const withSite = withCourse(plan, {
    operations: plan.course.operations.map((call) => ({ ...call, f: 'write' })),
    faults: [...plan.course.faults.slice(0, 3), hold, kill] as FaultRecord[],
  });
  /** The 100th write gets to the site. */
  const injected = (candidate: RunPlan) => {
    const { operations, faults } = (candidate as ListedPlan).course;
    const siteMs = operations[99]?.atMs ?? Infinity;
    return faults.map((fault) => {
      const isReached = isSiteHold(fault) && fault.atMs <= siteMs && siteMs <= (fault.untilMs ?? 0);
      return { ...fault, reachedMs: isReached ? siteMs - fault.atMs : undefined };
    });
  };
  const shrunk = await shrinkPlan(withSite, clusterPasses.slice(0, 2), {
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

it('faults that overlap or closely follow each other are one episode', () => {
  const faults = [1000, 1200, 1800, 3000].map((atMs) => ({
    kind: 'kill' as const,
    node: 'n1',
    atMs,
    untilMs: atMs + 500,
  }));
  expect(episodeStarts(withCourse(plan, { faults }))).toEqual([1000, 3000]);
});

it('the liveness phase moves with the rest of the plan, and its leaders swap too', () => {
  const progress = { fromMs: 19_000, settleMs: 1000, quorum: ['n2', 'n3'] };
  expect(withoutPeriod({ ...plan, progress }, 1000, 2000, run(plan).elections)).toMatchObject({
    progress: { fromMs: 18_000, quorum: ['n1', 'n3'] },
    course: { healMs: [18_000] },
  });
});
