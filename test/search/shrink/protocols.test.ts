import { describe, expect, it } from 'vitest';
import { classOf } from '../../../src/store/failures.ts';
import { shrinkListed } from '../../../src/search/fuzz/shrink/shrink-listed.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { renumberedPlan, rounded, withNodes, type ListedPlan } from '../../../src/search/shrink/edits.ts';
import { protocolPasses, shortenPauses } from '../../../src/search/shrink/passes.ts';
import { shrinkPlan } from '../../../src/search/shrink/shrinker.ts';
import type { Invariant } from '../../../src/definitions/protocol.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { planOf, systemUnderTestOf } from '../fuzz/plans.ts';
import { hasFailed, searchSeeds } from '../../seeds.ts';

/** Its time is never up. */
const patient = { budgetMs: 1, now: () => 0 };

async function classesOf(plan: RunPlan): Promise<readonly string[]> {
  return (await simulate(plan, systemUnderTestOf(plan))).failures.map(classOf);
}

/** The run of the first seed that fails by faults alone. */
async function firstFailing(system: string, mutant: string, first = 1) {
  for (let seed = first; ; seed++) {
    const plan = planOf(system, mutant, seed);
    if ((plan.simulator.buggify?.live ?? 0) > 0) continue;
    const run = await simulate(plan, systemUnderTestOf(plan));
    const [failure] = run.failures.map(classOf);
    if (failure !== undefined) return { run, listed: run.listed(), failure };
  }
}

async function shrunk(system: string, mutant: string, first = 1) {
  const { run, listed, failure } = await firstFailing(system, mutant, first);
  const options = { budgetMs: Infinity, onProgress: () => undefined };
  return { failure, ...(await shrinkListed(run, systemUnderTestOf(listed), failure, options)) };
}

describe('shrinking a run that fails', () => {
  const leavesLittle = async (system: string, mutant: string, most: number): Promise<void> => {
    // Shrinking ends in a local minimum, which is larger for some runs.
    const { plan, failure, isMinimal } = await searchSeeds(
      { first: 0, count: 5 },
      (i) => shrunk(system, mutant, 1 + 100 * i),
      ({ plan: { course } }) => course.operations.length + course.faults.length <= most,
    );
    const { operations, faults } = plan.course;
    expect(isMinimal).toBe(true);
    expect(await classesOf(plan)).toContain(failure);
    for (const left of operations) {
      const rest = operations.filter((other) => other !== left);
      expect(await classesOf({ ...plan, course: { ...plan.course, operations: rest } })).not.toContain(failure);
    }
    for (const left of faults) {
      const rest = faults.filter((other) => other !== left);
      expect(await classesOf({ ...plan, course: { ...plan.course, faults: rest } })).not.toContain(failure);
    }
  };
  const littleIsLeft = 'of %s with %s leaves at most %i operations and faults, none of which can be left out';
  it.each([['raft', 'ack-before-sync', 6]] as const)(littleIsLeft, leavesLittle);
  it.each([['causal-store', 'fifo-only', 6]] as const)(littleIsLeft, { tags: ['long'] }, leavesLittle);
  it.each([
    ['raft', 'no-session', 8],
    ['raft', 'stale-read', 12],
  ] as const)(littleIsLeft, { tags: ['long', 'exhaustive'] }, leavesLittle);

  it('removes drawn settings, but none that the user chose', { tags: ['long'] }, async () => {
    const plan = { ...(await simulate(planOf('raft', null, 1), systemUnderTestOf(planOf('raft', null, 1)))).listed() };
    const settings = { fixed: true, order: 'raft', level: 2 };
    const always = { classesOf: () => Promise.resolve(['always']), failure: 'always', ...patient };
    const { plan: small } = await shrinkPlan({ ...plan, settings }, protocolPasses, {
      ...always,
      settings: ['order', 'level'],
    });
    expect(small.settings).toEqual({ fixed: true });
    expect((await shrinkPlan({ ...plan, settings }, protocolPasses, always)).plan.settings).toEqual({});
  });

  it('preserves the failure class, and rejects a plan that does not show it', { tags: ['long'] }, async () => {
    const plan = planOf('raft', null, 1);
    const { listed } = await simulate(plan, systemUnderTestOf(plan));
    const asked = { classesOf, failure: 'linearizable', ...patient };
    await expect(shrinkPlan(listed(), protocolPasses, asked)).rejects.toThrow(
      'the plan does not fail with "linearizable"',
    );
    await expect(shrinkPlan(plan, protocolPasses, asked)).rejects.toThrow('only a listed plan');
  });

  it('removes no node that the quorum needs to make progress', async () => {
    // EPaxos without recovery waits for ever for a command of the node that stays down.
    const stalledAt = async (killMs: number) => {
      const plan: ListedPlan = {
        ...planOf('epaxos', 'no-recovery', 1, { nodes: 3 }),
        workload: 'register',
        concurrency: 2,
        settings: {},
        simulator: {},
        progress: { fromMs: 1000, settleMs: 1000, quorum: ['n2', 'n3'] },
        course: {
          kind: 'listed',
          operations: [
            { atMs: 100, thread: 0, f: 'write', key: 'k1', value: 1 },
            { atMs: 2100, thread: 1, f: 'write', key: 'k1', value: 2 },
          ],
          faults: [{ kind: 'kill', node: 'n1', atMs: killMs, untilMs: null }],
          healMs: [],
        },
      };
      return { plan, run: await simulate(plan, systemUnderTestOf(plan)) };
    };
    const { plan, run } = await searchSeeds(
      { first: 0, count: 60 },
      (i) => stalledAt(100 + i / 2),
      (one) => hasFailed(one.run),
    );
    const options = { budgetMs: Infinity, onProgress: () => undefined };
    const { plan: smallest } = await shrinkListed(run, systemUnderTestOf(plan), 'progress: no-progress', options);
    expect(smallest.nodes).toHaveLength(3);
    expect(await classesOf({ ...smallest, mutant: null })).toEqual([]);
  });

  it('removes no node without which an invariant throws', async () => {
    const plan = planOf('raft', null, 1, { nodes: 3 });
    const underTest = systemUnderTestOf(plan);
    const invariant: Invariant = {
      name: 'never-answers',
      promise: 'no request gets a response',
      watch: (cluster) => ({
        onEvent: () => (plan.nodes.forEach((node) => cluster.node(node)), null),
        onReply: () => 'a request got a response',
      }),
    };
    const strict = { ...underTest, system: { ...underTest.system, invariants: [invariant] } };
    const options = { budgetMs: Infinity, onProgress: () => undefined };
    const shrunk = await shrinkListed(await simulate(plan, strict), strict, 'invariants: never-answers', options);
    const { failures } = await simulate(shrunk.plan, strict);
    expect(failures[0]?.reason).toBe('never-answers: a request got a response');
  });

  it('stops when its time is up, with something that still fails', async () => {
    const { listed, failure } = await firstFailing('raft', 'ack-before-sync');
    let clock = 0;
    const result = await shrinkPlan(listed, protocolPasses, { classesOf, failure, budgetMs: 10, now: () => clock++ });
    expect(result.isMinimal).toBe(false);
    expect(await classesOf(result.plan)).toContain(failure);
  });
});

const small: ListedPlan = {
  ...planOf('raft', null, 1, { nodes: 3 }),
  concurrency: 9,
  progress: null,
  course: {
    kind: 'listed',
    operations: [
      { atMs: 1003.7, thread: 4, f: 'write', key: 'k29', value: 871 },
      { atMs: 2504.2, thread: 8, f: 'cas', key: 'k29', value: [871, 902] },
      { atMs: 2504.3, thread: 4, f: 'read', key: 'k7', value: null },
    ],
    faults: [
      {
        kind: 'partition',
        edges: [
          ['n1', 'n2'],
          ['n2', 'n3'],
        ],
        atMs: 1500.5,
        untilMs: 2600.25,
      },
      { kind: 'kill', node: 'n3', atMs: 1700, untilMs: null },
    ],
    healMs: [2700],
  },
};

describe('simpler plans', () => {
  it('number threads, keys and values in order of appearance', () => {
    const { concurrency, course } = renumberedPlan(small, { threads: true });
    expect(concurrency).toBe(2);
    expect(course.operations.map(({ thread, key, value }) => [thread, key, value])).toEqual([
      [0, 'k1', 1],
      [1, 'k1', [1, 2]],
      [0, 'k2', null],
    ]);
    expect(renumberedPlan(small, { threads: false }).course.operations.map(({ thread }) => thread)).toEqual([4, 8, 4]);
  });

  it('without a node have no fault that touches it', () => {
    const { nodes, course } = withNodes(small, ['n1', 'n2']);
    expect(nodes).toEqual(['n1', 'n2']);
    expect(course.faults).toEqual([{ kind: 'partition', edges: [['n1', 'n2']], atMs: 1500.5, untilMs: 2600.25 }]);
  });

  it('have round times', () => {
    expect(rounded(small, 1000).course.faults.map(({ atMs, untilMs }) => [atMs, untilMs])).toEqual([
      [2000, 3000],
      [2000, null],
    ]);
  });

  it('have the shortest pauses that still fail, and keep their order', async () => {
    // The failure takes 200 ms between the kill and the second operation.
    const classesOf = async (plan: RunPlan) => {
      const { operations, faults } = (plan as ListedPlan).course;
      return (operations[1]?.atMs ?? 0) - (faults[1]?.atMs ?? 0) >= 200 ? ['late'] : [];
    };
    const { course } = (await shrinkPlan(small, [shortenPauses], { classesOf, failure: 'late', ...patient })).plan;
    const at = [course.operations[0]?.atMs, course.faults[0]?.atMs, course.faults[1]?.atMs, course.operations[1]?.atMs];
    expect(at.map(Number)).toEqual(at.map(Number).toSorted((a, b) => a - b));
    expect(Number(at[3]) - Number(at[2])).toBeCloseTo(200, -1);
    expect(at[0]).toBeLessThan(5);
    expect(Number(at[2]) - Number(at[0])).toBeLessThan(6);
  });
});
