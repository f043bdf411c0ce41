/**
 * Every workload against servers that refuse some calls. The clients are scripted, and the workload's own checkers are
 * off, so only the runner can notice.
 *
 * @module-tag long
 */

import { describe, expect, it } from 'vitest';
import { testsWorkload } from '../../../../src/core/tests-workload.ts';
import type { Json } from '../../../../src/history/operation.ts';
import { classOf } from '../../../../src/store/failures.ts';
import type { Outcome } from '../../../../src/runner/execute/outcome.ts';
import type { RunPlan } from '../../../../src/store/plan.ts';
import { crdt } from '../../../../src/workloads/crdt/workload.ts';
import type { Invocation } from '../../../../src/workloads/generator/generator.ts';
import { workloads } from '../../../../src/workloads/index.ts';
import { kafka } from '../../../../src/workloads/kafka/workload.ts';
import { transactionReads } from '../../../../src/workloads/reads.ts';
import { register } from '../../../../src/workloads/register.ts';
import { txnListAppend } from '../../../../src/workloads/txn-list-append.ts';
import type { Workload } from '../../../../src/workloads/workload.ts';
import { runAgainst } from '../../../workloads/careless-store.ts';

const course = { kind: 'drawn', nemesis: 'timed', rate: 60, mix: {}, schedule: [], lasting: [] } as const;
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
  fields: object = {},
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
  const promised = { recoversWithinS: 2, settlesWithinS: 1, ...fields };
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
      const isNotPrimary = (_call: Invocation, node: string): boolean => node !== 'n2';
      const { failures } = await run(workload, plan, isNotPrimary);
      // The scripted results are not consistent.
      expect(failures.filter(({ check }) => check !== 'consistency')).toEqual([]);
      // A rare operation or log passes only once the load has brought it to the primary, and that can take long.
      const healthy = await run(workload, plan, isNotPrimary, 'broken', { recoversWithinS: 60 });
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
    expect((await casFailsUntil(Infinity)).failures[0]?.reason).toMatch(
      /^"cas" is not served: \d+ calls in a row .* broken$/,
    );
    expect(notPassed(await casFailsUntil(3))).toEqual([]);
    const { verdicts } = await run(txnListAppend, plan, (call) => transactionReads.isRead(call));
    expect(verdicts['operations-served']?.reason).toContain('"read-only txn"');
  },
);

type Refuses = Parameters<typeof run>[2];
const stops =
  (f?: string): Refuses =>
  (call, node) =>
    node === 'n3' && call.time > 1e9 && call.f === (f ?? call.f);
const isStandby: Refuses = ({ f }, node) => node !== 'n1' && f !== 'read';
const replicaStops: Refuses = (call, node) => isStandby(call, node) || stops()(call, node);

describe.each(Object.entries(plans))('in a %s', (kind, plan) => {
  // Without calls of its own, a campaign learns from the updates before its healing that there are no standbys.
  const learntNs = kind === 'campaign' ? 2e9 : 1.5e9;
  it.each<[string, string, Refuses, object?]>([
    ['one of three active nodes stops', 'not served (any call at one node)', stops()],
    ['it stops only its reads', 'not served (read at one node)', stops('read')],
    ['the definition allows that', 'valid', stops(), { everyNodeRecovers: false }],
    ['two of them stop their updates', 'at one node', (call, node) => call.time > learntNs && isStandby(call, node)],
    ['it recovers in time', 'valid', (call, node) => stops()(call, node) && call.time < 4e9],
    ['replicas only read', 'valid', isStandby],
    ['one of them stops', 'everyNodeRecovers', replicaStops],
    ['the definition forbids that', ': no', replicaStops, { everyNodeRecovers: true }],
    ['the primary moves', 'valid', ({ time }, node) => node !== (time < 1e9 ? 'n1' : 'n2')],
    ['a witness never serves', 'everyNodeRecovers', (_call, node) => node === 'n3'],
    ['an operation never works', 'unknown', ({ f }) => f === 'cas'],
    ['all calls stop', ': no', ({ time }) => time > 1e9],
  ])('if %s, the result has "%s"', async (_name, expected, refuses, fields = {}) => {
    const outcome = await run(register, plan, refuses, 'broken', fields);
    const classes = outcome.failures.map(classOf);
    const passed = outcome.unknown === null ? (outcome.verdicts['operations-served']?.warning ?? 'valid') : 'unknown';
    expect(classes[0] ?? passed).toContain(expected);
    const replayed = await run(register, outcome.listed(), refuses, 'broken', fields);
    expect(replayed.failures.map(classOf)).toEqual(classes);
  });
});

it('a log that takes no more messages is a violation, although the others do', async () => {
  const { failures } = await run(
    kafka,
    plans.test,
    ({ f, value, time }) => f === 'send' && time > 1e9 && JSON.stringify(value).includes('log3'),
  );
  expect(failures[0]?.reason).toMatch(/^"send" is not served in log3/);
});

it('a CRDT that has nothing to remove still serves that operation', async () => {
  const removeFailsWith = (error: string) => run(crdt, plans.test, ({ f }) => f === 'remove', error);
  expect(notPassed(await removeFailsWith('not there'))).toEqual([]);
  expect(notPassed(await removeFailsWith('broken'))).toEqual(['operations-served']);
});

it('the verdict names a key that no node reads, after retries at each', async () => {
  const { verdicts, history } = await run(register, plans.test, ({ key, time }) => key === 'k0' && time >= 2e9);
  expect(verdicts['final-reads']).toMatchObject({ valid: 'unknown', unreadKeys: ['k0'] });
  expect(verdicts['operations-served']?.reason).toMatch(/^the key k0 can't be read/);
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

it('an outage of a majority stands only for the same outage of an operation', async () => {
  const plan = { course: { ...course, timeLimitS: 16 } };
  const failed = async (refuses: (call: Invocation) => boolean) =>
    (await run(register, plan, refuses, 'broken', { claims: ['majority-progress'] })).failures.map(
      ({ check }) => check,
    );
  const stalls = ({ f, time }: Invocation): boolean => f !== 'read' && time > 9e9;
  expect(await failed(stalls)).toEqual(['majority-progress']);
  expect(await failed((call) => stalls(call) || (call.f === 'cas' && call.time > 1e9 && call.time < 8e9))).toEqual([
    'majority-progress',
    'operations-served',
  ]);
});

it('a standby is not waited for to the end if the primary has moved just after the healing', async () => {
  // The healing is at 6 s, so two nodes have served since then, but never at the same time.
  const primaryAt = (ns: number): string => (ns < 1e9 ? 'n3' : ns < 6.5e9 ? 'n1' : 'n2');
  const plan = { course: { ...course, timeLimitS: 8 } };
  const outcome = await run(register, plan, ({ time }, node) => node !== primaryAt(time), 'broken', {
    recoversWithinS: 30,
  });
  expect(outcome.history.at(-1)?.time).toBeLessThan(45e9);
  expect([outcome.failures, notPassed(outcome)]).toEqual([[], []]);
});
