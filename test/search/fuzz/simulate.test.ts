// @module-tag long

import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../src/history/operation.ts';
import { classOf } from '../../../src/store/failures.ts';
import type { ListedSchedule, RunPlan } from '../../../src/store/plan.ts';
import { drawPlan } from '../../../src/search/fuzz/plan/draw-plan.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { mixedPlanOf, planOf, systemUnderTestOf, swarmOptions, systemNamed } from './plans.ts';

/** Everything that happens at nodes, and what clients saw, without the nemesis's own words. */
async function course(plan: RunPlan) {
  const nodes: string[] = [];
  const clients: string[] = [];
  const outcome = await simulate(plan, systemUnderTestOf(plan), {
    trace: 'full',
    onEvent: ({ node, kind, name, detail }, atMs) => nodes.push(JSON.stringify([atMs, node, kind, name, detail])),
    onOperation({ index: _index, ...operation }: Operation) {
      if (operation.process !== 'nemesis') clients.push(JSON.stringify(operation));
    },
  });
  return { nodes, clients, outcome };
}

describe('a plan', () => {
  it('is the same run every time, also after it was written and read', async () => {
    const plan = planOf('raft', null, 3);
    const first = await simulate(plan, systemUnderTestOf(plan));
    const again = await simulate(JSON.parse(JSON.stringify(plan)) as RunPlan, systemUnderTestOf(plan));
    expect(again.hash).toBe(first.hash);
    expect(first.events).toBeGreaterThan(1000);
    expect((await simulate({ ...plan, seed: 4 }, systemUnderTestOf(plan))).hash).not.toBe(first.hash);
  });

  it('records every operation and fault, so that the list replays the run event by event', async () => {
    let faults = 0;
    for (const [system, mutant, seed] of [
      ['raft', null, 1],
      ['raft', null, 2],
      ['raft', 'stale-read', 11],
      ['raft', 'ack-before-sync', 2],
      ['raft', 'no-session', 9],
      ['causal-store', null, 5],
      ['causal-store', 'fifo-only', 6],
    ] as const) {
      const drawn = await course(planOf(system, mutant, seed));
      const listed = await course(JSON.parse(JSON.stringify(drawn.outcome.listed())) as RunPlan);
      // The list goes on until the time for progress is over, and only then are the replicas compared.
      const endMs = (drawn.outcome.history.at(-1)?.time ?? Infinity) / 1e6;
      const isInHistory = (event: string): boolean => Number.parseFloat(event.slice(1)) <= endMs;
      expect(listed.nodes.filter(isInHistory)).toEqual(drawn.nodes.filter(isInHistory));
      // What two clients did in the same instant has no order.
      expect(listed.clients.toSorted()).toEqual(drawn.clients.toSorted());
      expect(listed.outcome.failures.map(classOf)).toEqual(drawn.outcome.failures.map(classOf));
      faults += (drawn.outcome.listed().course as ListedSchedule).faults.length;
    }
    expect(faults).toBeGreaterThan(50);
  });

  it('is otherwise unchanged when a fault without effect is removed', async () => {
    const plan = planOf('raft', null, 1);
    const listed = (await course(plan)).outcome.listed();
    const listedSchedule = listed.course as ListedSchedule;
    const idle = { kind: 'partition', edges: [['n1', 'n1']], atMs: 500, untilMs: 700 } as const;
    const more = { ...listed, course: { ...listedSchedule, faults: [idle, ...listedSchedule.faults] } };
    expect((await course(more)).nodes).toEqual((await course(listed)).nodes);
  });
});

describe('progress', () => {
  /** Three nodes of which two are dead for good: nobody can be served. */
  const hopeless = (): RunPlan => {
    const plan = mixedPlanOf('raft', null, 1, { nodes: 3, faults: ['kill'] });
    if (plan.course.kind !== 'drawn' || plan.progress === null) throw new Error('expected a drawn plan');
    const lasting = ['n2', 'n3'].map((node) => ({ kind: 'kill', node }) as const);
    return { ...plan, workload: 'register', course: { ...plan.course, lasting } };
  };

  it('fails if no client is served although a quorum is healthy', async () => {
    const plan = hopeless();
    const { failures } = await simulate(plan, systemUnderTestOf(plan));
    expect(failures.map(classOf)).toEqual(['progress: no-progress › a node is down']);
    expect(failures[0]?.reason).toMatch(/^none of \d+ operations succeeded from 10 s to 20 s after .* were healed: /);
    // Who waits for whom.
    expect(failures[0]?.reason).toMatch(
      /n1 is (follower|candidate) without a leader in term \d+, n2 is down, n3 is down; clients got the error "no answer within \d+ ms" \(\d+ times\)/,
    );
  });

  it('fails if local reads succeed, but the claimed majority accepts no write', async () => {
    const base = hopeless();
    if (base.course.kind !== 'drawn' || base.progress === null) throw new Error('expected a drawn plan');
    const plan: RunPlan = {
      ...base,
      workload: 'read-levels',
      concurrency: 6,
      course: { ...base.course, mix: {} },
      progress: { ...base.progress, quorum: ['n1', 'n2'] },
    };
    const { failures } = await simulate(plan, systemUnderTestOf(plan));
    expect(failures[0]?.reason).toMatch(/^none of \d+ write operations succeeded/);
  });

  it('also fails when the run is replayed from its list', async () => {
    const plan = hopeless();
    const { listed } = await simulate(plan, systemUnderTestOf(plan));
    expect((await simulate(listed(), systemUnderTestOf(plan))).failures.map(classOf)).toEqual([
      'progress: no-progress › a node is down',
    ]);
  });

  it('holds with as many permanently faulty nodes as the system claims to survive', async () => {
    for (let seed = 100; seed < 110; seed++) {
      const plan = planOf('raft', null, seed);
      const { failures, unknown } = await simulate(plan, systemUnderTestOf(plan));
      expect([seed, failures, unknown]).toEqual([seed, [], null]);
    }
  });

  it('is required only after the faults end, even if waiting kills delayed them', async () => {
    // Hundreds of faults, each of which kills nodes.
    const setup = drawSetup(swarmOptions('raft', null, { faults: ['kill'] }), 1);
    const drawn = drawPlan(setup, { kinds: setup.kinds, lengthMs: 40_000, intervalMs: 150, rate: 20 });
    const plan = { ...drawn, simulator: { process: { killWaitMs: 300 } } };
    expect(plan.course.schedule.length).toBeGreaterThan(100);
    expect((await simulate(plan, systemUnderTestOf(plan))).failures).toEqual([]);
  });

  it('fails if the leader keeps changing', async () => {
    const raft = systemNamed('raft');
    const plan = planOf('raft', null, 2, { nodes: 3, faults: [] });
    const restless = {
      ...raft,
      // Its random roles would also violate the claim of one leader in a term.
      claims: [],
      create: (env: Parameters<typeof raft.create>[0]) => {
        const inner = raft.create(env);
        return {
          start: (image: Parameters<typeof inner.start>[0]) => inner.start(image),
          onMessage: (from: string, message: Parameters<typeof inner.onMessage>[1]) => inner.onMessage(from, message),
          onTimer(name: string) {
            env.probe('role', env.random() < 0.5 ? 'leader' : 'follower');
            inner.onTimer(name);
          },
          onRequest: (id: number, request: Parameters<typeof inner.onRequest>[1]) => inner.onRequest(id, request),
          onSynced: (ticket: number) => inner.onSynced(ticket),
          inspect: () => inner.inspect?.() ?? {},
        };
      },
    };
    const { failures } = await simulate(plan, systemUnderTestOf(plan, restless));
    expect(failures.map(classOf)).toEqual(['progress: no-stable-leader']);
    expect(failures[0]?.reason).toMatch(/roles changed \d+ times .* led in turn/);
  });
});
