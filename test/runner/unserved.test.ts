/**
 * Every workload against servers that refuse some calls. The clients are scripted, and the workload's own checkers are
 * off, so only the runner can notice.
 *
 * @module-tag long
 */

import { describe, expect, it } from 'vitest';
import { testsWorkload } from '../../src/core/tests-workload.ts';
import type { Json } from '../../src/history/operation.ts';
import type { Outcome } from '../../src/runner/execute/execute-plan.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import { crdt } from '../../src/workloads/crdt/workload.ts';
import type { Invocation } from '../../src/workloads/generator/generator.ts';
import { workloads } from '../../src/workloads/index.ts';
import { transactionReads } from '../../src/workloads/reads.ts';
import { register } from '../../src/workloads/register.ts';
import { txnListAppend } from '../../src/workloads/txn-list-append.ts';
import type { Workload } from '../../src/workloads/workload.ts';
import { runAgainst } from '../workloads/careless-store.ts';

const course = { kind: 'drawn', rate: 60, mix: {}, schedule: [], lasting: [] } as const;
const plans = {
  test: { course: { ...course, timeLimitS: 2 } },
  campaign: { course, progress: { fromMs: 2000, settleMs: 2000, quorum: ['n1', 'n2', 'n3'] } },
} satisfies Record<string, Partial<RunPlan>>;

class EveryMethod extends Set<string> {
  override has = (): boolean => true;
}

function run(
  workload: Workload,
  plan: Partial<RunPlan>,
  refuses: (call: Invocation, node: string) => boolean,
  error = 'broken',
) {
  let tasks = 0;
  /** Only what the generators depend on. */
  const results: Readonly<Record<string, () => Json>> = {
    enqueue: () => ++tasks,
    take: () => (tasks > 0 ? { id: tasks--, lease: 1 } : null),
    count: () => 0,
    acquire: () => 1,
    read: () => ({ waiting: [] }),
  };
  const scripted: Workload = {
    ...workload,
    checkers: () => [],
    open: ({ clock }, home) => ({
      async invoke(call) {
        await clock.sleep(10);
        if (refuses(call, call.node ?? home)) return { type: 'fail', value: call.value, error };
        const isStock = workload.name === 'sagas' && call.f === 'read';
        return { type: 'ok', value: isStock ? {} : (results[call.f] ?? (() => call.value))() };
      },
      close: () => undefined,
    }),
  };
  const promised = { recoversWithinS: 2, settlesWithinS: 1 };
  return runAgainst(scripted, () => ({ type: 'ok' }), { promised, methods: new EveryMethod(), changes: plan });
}

const notPassed = ({ checks }: Outcome): readonly string[] =>
  checks
    .filter(({ status }) => status !== 'passed')
    .map(({ name }) => name)
    .filter((name) => /final-reads|operations-served|progress|availability/.test(name));

// Test commands call no client.
describe.each(workloads.filter(({ name }) => name !== testsWorkload))('$name', (workload) => {
  it.each(Object.entries(plans))(
    'a %s passes with standbys that refuse, but not if one operation stops',
    async (_, plan) => {
      const healthy = await run(workload, plan, (_call, node) => node !== 'n2');
      expect(notPassed(healthy)).toEqual([]);
      const calls = healthy.history.filter(
        ({ process, type, time }) => process !== 'nemesis' && type === 'invoke' && time < 2e9,
      );
      expect(calls).not.toEqual([]);
      for (const f of new Set(calls.map((call) => call.f))) {
        let served = 0;
        const outcome = await run(workload, plan, (call) => call.f === f && (call.time > 1e9 || served++ > 0));
        const refused = outcome.history.filter((one) => one.type === 'fail' && one.time < 2e9);
        if (refused.some((one) => workload.isExcused?.(one) !== true)) expect(notPassed(outcome), f).not.toEqual([]);
      }
    },
  );
});

it.each(Object.entries(plans))(
  'a %s names the operation that has stopped, and waits for one that recovers',
  async (_, plan) => {
    const casFailsUntil = (s: number) =>
      run(register, plan, ({ f, time }) => f === 'cas' && time > 1e9 && time < s * 1e9);
    expect((await casFailsUntil(Infinity)).unknown).toMatch(/^"cas" is not served: \d+ calls in a row .* broken$/);
    expect(notPassed(await casFailsUntil(3))).toEqual([]);
    const { verdicts } = await run(txnListAppend, plan, (call) => transactionReads.isRead(call));
    expect(verdicts['operations-served']?.reason).toContain('"read-only txn"');
  },
);

it('a CRDT that has nothing to remove still serves that operation', async () => {
  const removeFailsWith = (error: string) => run(crdt, plans.test, ({ f }) => f === 'remove', error);
  expect(notPassed(await removeFailsWith('not there'))).toEqual([]);
  expect(notPassed(await removeFailsWith('broken'))).toEqual(['operations-served']);
});

it('the verdict names a key that no node reads, after retries at each', async () => {
  const { verdicts, history } = await run(register, plans.test, ({ key, time }) => key === 'k0' && time >= 2e9);
  expect(verdicts['final-reads']).toMatchObject({ valid: 'unknown', unreadKeys: ['k0'] });
  expect(new Set(history.filter(({ type }) => type === 'fail').map(({ node }) => node)).size).toBe(3);
});

it.each([
  ['queue', 'dequeue'],
  ['tasks', 'count'],
  ['kafka', 'poll'],
  ['mutex', 'acquire'],
])('the final phase of %s finds the only node that serves', async (name, f) => {
  const workload = workloads.find((one) => one.name === name) as Workload;
  const { history } = await run(workload, plans.test, (_call, node) => node !== 'n2');
  // The drain of all logs has a key of its own.
  const lastByKey = new Map(
    history.filter(({ key }) => key !== undefined && key !== 'logs').map((one) => [one.key, `${one.type} ${one.f}`]),
  );
  expect(new Set(lastByKey.values())).toEqual(new Set([`ok ${f}`]));
});
