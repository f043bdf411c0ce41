// @module-tag long

import { describe, expect, it } from 'vitest';
import { explainFailure, planOfRun, toExplain } from '../../../../src/search/fuzz/explain/explain.ts';
import { runTranscript } from '../../../../src/search/fuzz/explain/run-transcript.ts';
import { classOf } from '../../../../src/store/failures.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import type { History } from '../../../../src/history/operation.ts';
import type { RunObserver } from '../../../../src/runner/execute/run-events.ts';
import type { TestOptions } from '../../../../src/runner/resolve/test-options.ts';
import { runTest } from '../../../../src/runner/run-test.ts';
import { shareOf } from '../../../../src/store/explanation.ts';
import type { RunPlan } from '../../../../src/store/plan.ts';
import { system as oneCopy } from '../../../../examples/one-copy.ts';
import { readRun } from '../../../../src/store/read.ts';
import { writePlan } from '../../../../src/store/write.ts';
import { planOf, systemUnderTestOf as wholeSystemOf, systemNamed } from '../plans.ts';
import { temporaryFolder } from '../../../temporary-folder.ts';

/** One invariant sees at once that the leader counts what is not on disk: without it, a run fails where a client is told so. */
function systemUnderTestOf(plan: RunPlan, system = systemNamed(plan.system)) {
  const invariants = (system.invariants ?? []).filter(({ name }) => name !== 'counted-durable');
  return wholeSystemOf(plan, { ...system, invariants });
}

/** A write is acknowledged by a leader that has not synced it, and all nodes lose their power. */
const lost: RunPlan = {
  ...planOf('raft', 'ack-before-sync', 1, { nodes: 3 }),
  settings: {},
  simulator: {},
  progress: null,
  concurrency: 1,
  course: {
    kind: 'listed',
    operations: [
      { atMs: 3000, thread: 0, f: 'append', key: 'k1', value: 1 },
      { atMs: 8000, thread: 0, f: 'read', key: 'k1', value: null },
    ],
    faults: (['n1', 'n2', 'n3'] as const).map((node) => ({ kind: 'kill', node, atMs: 3100, untilMs: 3200 })),
    healMs: [],
  },
};

async function failing(plan: RunPlan): Promise<string> {
  const { failures } = await simulate(plan, systemUnderTestOf(plan));
  const [failure] = failures.map(classOf);
  if (failure === undefined) throw new Error('the plan does not fail');
  return failure;
}

/** A leader that is cut off answers a read, though another one has taken a write. */
async function stale(): Promise<RunPlan> {
  // All start anew at 400 ms, and only where n1 wins the election then is it the leader that is cut off later.
  const plan = planOf('raft', 'stale-read', 1, { nodes: 3 });
  const cut: RunPlan = {
    ...plan,
    settings: {},
    simulator: {},
    progress: null,
    concurrency: 3,
    course: {
      kind: 'listed',
      operations: [
        { atMs: 2000, thread: 0, f: 'write', key: 'k1', value: 1 },
        { atMs: 5000, thread: 1, f: 'write', key: 'k1', value: 2 },
        { atMs: 8500, thread: 0, f: 'read', key: 'k1', value: null },
      ],
      faults: [
        ...(['n1', 'n2', 'n3'] as const).map((node) => ({ kind: 'kill' as const, node, atMs: 300, untilMs: 400 })),
        {
          kind: 'partition',
          edges: [
            ['n1', 'n2'],
            ['n2', 'n1'],
            ['n1', 'n3'],
            ['n3', 'n1'],
          ],
          atMs: 3000,
          untilMs: 9000,
        },
      ],
      healMs: [],
    },
  };
  let seed = 1;
  while ((await simulate({ ...cut, seed }, systemUnderTestOf(cut))).failures.length === 0) seed++;
  return { ...cut, seed };
}

const like = (pattern: RegExp): unknown => expect.stringMatching(pattern);

describe('the transcript of a run', () => {
  it('lists clients, faults and nodes in order, and ends at the violation', async () => {
    const { lines, text } = await runTranscript(lost, systemUnderTestOf(lost));
    const times = lines.map(({ atMs }) => atMs);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    expect(lines.at(-1)?.kind).toBe('⚡');
    const told = text();
    expect(told).toMatch(/ is leader\n/);
    expect(told).toMatch(/3000\.0 {2}p0 +\? +k1: append 1, at n1\n/);
    expect(lines.filter(({ kind }) => kind === '▲')).toHaveLength(3);
  });

  it('shows which node sent each response, and when the client sent its request', async () => {
    const { lines, questions } = await runTranscript(lost, systemUnderTestOf(lost));
    const isAnswer = ({ text }: (typeof lines)[number]): boolean => text === 'answers p0: ok';
    const [answer, question] = [lines.find(isAnswer), questions.find(isAnswer)];
    expect(question?.atMs).toBeGreaterThanOrEqual(3000);
    expect(answer?.atMs).toBeGreaterThan(question?.atMs ?? Infinity);
    expect(answer?.who).toBe(question?.who);
  });

  it('does not change the run', async () => {
    const { outcome } = await runTranscript(lost, systemUnderTestOf(lost));
    expect(outcome.hash).toBe((await simulate(lost, systemUnderTestOf(lost))).hash);
  });

  it('puts a note before what happened at its time', async () => {
    const { text } = await runTranscript(lost, systemUnderTestOf(lost));
    expect(text([{ atMs: 3000, text: 'look here' }])).toMatch(/\n\n +3000\.0 +§ +look here\n +3000\.0 {2}p0 /);
  });
});

describe('an explanation', () => {
  const options = { futures: 20, budgetMs: 60_000, now: () => 0 };

  it(
    'names the event at which the failure became likely, and is the same every time',
    { tags: ['long', 'exhaustive'] },
    async () => {
      const failed = await stale();
      const failure = await failing(failed);
      expect(failure).toBe('linearizable');
      const record = await explainFailure(failed, systemUnderTestOf(failed), failure, options);
      expect(shareOf(record.likelihoods[0] ?? { atMs: 0, futures: 1, failed: 1 })).toBeLessThan(0.7);
      expect(record.jump).not.toBeNull();
      expect(record.jump?.atMs).toBeLessThan(2000);
      expect(record.jump?.after).toBeGreaterThan(0.8);
      expect(record.transcript).toContain('deciding event:');
      expect(record.transcript).toMatch(/§ +This response is wrong: n1 answers p0: k1: read → 1/);
      expect(await explainFailure(failed, systemUnderTestOf(failed), failure, options)).toEqual(record);
    },
  );

  describe('of the wrong step', () => {
    const stepOf = async (plan: RunPlan, underTest = systemUnderTestOf(plan), failure?: string) =>
      (await explainFailure(plan, underTest, failure ?? (await failing(plan)), { ...options, budgetMs: 0 })).step;
    const seenByClients = (plan: RunPlan) => wholeSystemOf(plan, { ...systemNamed(plan.system), invariants: [] });

    it('names a stale response, and the response that it contradicts', async () => {
      const step = await stepOf(await stale());
      expect(step).toMatchObject({ kind: 'wrong', node: 'n1', text: 'n1 answers p0: k1: read → 1' });
      expect(step?.atMs).toBeGreaterThan(8500);
      expect(step?.why).toMatch(
        /^after all faults have healed, the nodes return the correct result; .* answers p1: k1: write 2$/,
      );
    });

    it('names the lost write, not the read that reveals it', async () => {
      const step = await stepOf(lost, seenByClients(lost), 'linearizable');
      expect(step).toMatchObject({ kind: 'lost', text: like(/^n\d answers p0: k1: append 1$/) });
      expect(step?.atMs).toBeLessThan(3100);
      expect(step?.why).toMatch(/^at 8\d\d\d\.\d ms, n\d answers p0: k1: read → absent, and /);
      expect(step?.ledTo.some((line) => /n\d receives a request from p0$/.test(line))).toBe(true);
    });

    it('names no response if no single one explains the failure, and says that the bug may be earlier', async () => {
      const { course } = lost;
      const operations = course.kind === 'listed' ? course.operations : [];
      const twice: RunPlan = {
        ...lost,
        course: {
          kind: 'listed',
          healMs: [],
          faults: course.kind === 'listed' ? course.faults : [],
          operations: [...operations, { atMs: 3050, thread: 0, f: 'read', key: 'k1', value: null }],
        },
      };
      const step = await stepOf(twice, seenByClients(twice), 'linearizable');
      expect(step).toMatchObject({ kind: 'seen', text: like(/read → absent$/) });
      expect(step?.why).toBe('the bug struck here or earlier: no single response explains it');
    });

    it('uses the final reads of the workload if the wrong response is to an update', async () => {
      const plan: RunPlan = {
        ...lost,
        system: './examples/one-copy.ts',
        mutant: 'answers-early',
        workload: 'register',
        simulator: { disk: { syncUs: [9000] } },
        course: {
          kind: 'listed',
          operations: [
            { atMs: 100, thread: 0, f: 'write', key: 'k1', value: 1 },
            { atMs: 500, thread: 0, f: 'cas', key: 'k1', value: [1, 2] },
          ],
          faults: [{ kind: 'kill', node: 'n1', atMs: 105, untilMs: 200 }],
          healMs: [],
        },
      };
      const step = await stepOf(plan, systemUnderTestOf(plan, oneCopy), 'linearizable');
      expect(step).toMatchObject({ kind: 'lost', text: 'n1 answers p0: k1: write 1' });
    });

    it('says what a node was doing when an invariant failed, and what led to it', async () => {
      const step = await stepOf(lost, wholeSystemOf(lost), 'invariants: counted-durable');
      expect(step).toMatchObject({ kind: 'seen', text: like(/^n\d receives from n\d: has \d/) });
      // The node that acknowledges what it has not stored.
      expect(step?.ledTo.at(-1)).toMatch(/ ms {2}n\d receives from n\d: append /);
    });

    it('of Paxos names the proposer that forgets what others have accepted', async () => {
      const plan: RunPlan = {
        ...planOf('paxos', 'own-value', 1, { nodes: 3 }),
        // What a node promises itself is there before what others do.
        settings: {},
        simulator: { disk: { syncUs: [10] } },
        progress: null,
        concurrency: 2,
        course: {
          kind: 'listed',
          operations: [
            { atMs: 100, thread: 0, f: 'propose', key: 'k1', value: 1 },
            { atMs: 101, thread: 1, f: 'propose', key: 'k1', value: 2 },
          ],
          faults: [],
          healMs: [],
        },
      };
      let seed = 1;
      while ((await simulate({ ...plan, seed }, wholeSystemOf(plan))).failures.length === 0) seed++;
      const step = await stepOf({ ...plan, seed }, wholeSystemOf(plan), 'invariants: proposals-agree');
      expect(step).toMatchObject({ kind: 'seen', text: like(/^n\d receives from n\d: promise b\d+$/) });
    });
  });

  it('says so if the schedule alone causes the failure', { tags: ['long'] }, async () => {
    const record = await explainFailure(lost, systemUnderTestOf(lost), await failing(lost), options);
    expect(record.jump).toBeNull();
    expect(record.why).toContain('in 10 of 10 futures, regardless of random choices');
    expect(record.runs).toBe(10);
  });

  it('names exactly the faults that the failure needs', async () => {
    const plan: RunPlan = {
      ...lost,
      system: './examples/one-copy.ts',
      mutant: 'answers-early',
      workload: 'register',
      simulator: { disk: { syncUs: [9000] } },
      course: {
        kind: 'listed',
        operations: [
          { atMs: 100, thread: 0, f: 'write', key: 'k1', value: 1 },
          { atMs: 500, thread: 0, f: 'read', key: 'k1', value: null },
        ],
        faults: [
          { kind: 'kill', node: 'n2', atMs: 10, untilMs: 20 },
          { kind: 'kill', node: 'n1', atMs: 105, untilMs: 200 },
        ],
        healMs: [],
      },
    };
    const underTest = systemUnderTestOf(plan, oneCopy);
    const { faults } = await explainFailure(plan, underTest, 'linearizable', options);
    expect(faults).toEqual([{ atMs: 105, fault: 'n1 killed', futures: 20, failed: 0 }]);
  });

  it('rejects a plan that does not show the failure', async () => {
    await expect(explainFailure(lost, systemUnderTestOf(lost), 'progress: no-progress', options)).rejects.toThrow(
      'does not fail with',
    );
    const right = { ...lost, mutant: null };
    await expect(toExplain(right, systemUnderTestOf(right), 1000, () => undefined)).rejects.toThrow(
      'nothing to explain',
    );
  });

  it('shrinks a long run first and keeps a short one', async () => {
    const short = await toExplain(lost, systemUnderTestOf(lost), 1000, () => undefined);
    expect(short).toMatchObject({ plan: lost, isShrunk: false });
    const drawn = planOf('raft', 'ack-before-sync', 5);
    const long = await toExplain(drawn, systemUnderTestOf(drawn), 20_000, () => undefined);
    expect(long.isShrunk).toBe(true);
    expect(await toExplain(drawn, systemUnderTestOf(drawn), null, () => undefined)).toMatchObject({ isShrunk: false });
    expect(long.plan.course.kind === 'listed' && long.plan.course.operations.length).toBeLessThan(10);
    expect(long.plan.found?.failure).toBe(long.failure);
    await expect(toExplain(drawn, systemUnderTestOf(drawn), 0, () => undefined)).rejects.toThrow(
      'raise --shrink-budget',
    );
  });
});

describe('a run of clew test', () => {
  const storeDirectory = temporaryFolder('explain');
  const run = async (options: Partial<TestOptions>, untilS = Infinity): Promise<string> => {
    const asked = { system: 'raft', cluster: 'sim', storeDirectory, timeLimitS: 12, runs: 2, failFast: true } as const;
    const interrupted = new AbortController();
    const observer: RunObserver = {
      onEvent(event) {
        if (event.kind === 'tick' && event.timeS >= untilS) interrupted.abort();
      },
    };
    const { runs } = await runTest({ ...asked, ...options }, observer, interrupted.signal);
    return runs[0]?.directory ?? '';
  };

  it.each(['plain', 'drawn'] as const)(
    'in a %s world is the same run as a plan',
    { timeout: 300_000 },
    async (world) => {
      const directory = await run({ world, seed: 5 });
      const plan = await planOfRun(directory);
      const { history, hash } = await simulate(plan, systemUnderTestOf(plan));
      const stored = await readRun(directory);
      expect(history).toEqual(stored.history);
      expect(hash).toBe(stored.results?.hash);
    },
  );

  it('ends as a plan where it was interrupted, and has its mix', { timeout: 300_000 }, async () => {
    const directory = await run({ seed: 5, faults: ['none'], mix: { reads: 1 } }, 2);
    const plan = await planOfRun(directory);
    const { history } = await simulate(plan, systemUnderTestOf(plan));
    const calls = (all: History) => all.filter(({ type }) => type === 'invoke');
    expect(calls(history)).toEqual(calls((await readRun(directory)).history));
  });

  it('that failed is shrunk to the same failure', { timeout: 600_000 }, async () => {
    const plan = await planOfRun(await run({ mutant: 'ack-before-sync', seed: 3 }));
    expect(plan.found?.failure).toMatch(/^(invariants|linearizable)/);
    const { failure, plan: shrunk } = await toExplain(plan, wholeSystemOf(plan), 300_000, () => undefined);
    expect(failure).toBe(plan.found?.failure);
    expect(shrunk.course.kind === 'listed' && shrunk.course.operations.length).toBeLessThan(20);
  });

  it('on a real cluster cannot be explained, and the error says so', async () => {
    const directory = await run({ timeLimitS: 1, faults: ['none'] });
    await writePlan(directory, { ...(await planOfRun(directory)), cluster: 'netns' });
    await expect(planOfRun(directory)).rejects.toThrow('a run on netns: only a simulated run can be replayed');
  });
});
