/**
 * After the final checks, the nodes are restarted and checked again.
 *
 * @module-tag long
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { finalRestartShape, nemesisRecord, nodesHit } from '../../src/history/nemesis-record.ts';
import { classOf } from '../../src/store/failures.ts';
import type { Outcome } from '../../src/runner/execute/outcome.ts';
import { withoutCheck } from '../../src/runner/plan/rules.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { shrinkListed } from '../../src/search/fuzz/shrink/shrink-listed.ts';
import { formatPlan, type RunPlan } from '../../src/store/plan.ts';
import { planFrom } from '../../src/store/read-plan.ts';
import type { Shape } from '../servers/switches/definition.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeDefinition } from './run-cell.ts';

const folder = temporaryFolder('final-restart');
const define = (changes = '', shape: Shape = 'equal', workload = 'append') =>
  writeDefinition(folder, { workload, shape }, changes);

/** A test that allows its faults, but has none before the final restart. */
async function faultFreeRun(system: string, options: Partial<TestOptions> = {}) {
  const brief = { faults: ['kill'], timeLimitS: 5, faultIntervalS: 2, rate: 10 };
  const { plan: drawn, underTest } = (
    await prepareTest({ system, cluster: 'sim', seed: 1, ...brief, ...options })
  ).next(0);
  const plan = { ...drawn, course: { ...drawn.course, schedule: [] } } as RunPlan;
  return { plan, underTest, outcome: await simulate(plan, underTest) };
}

const restarts = ({ history }: Outcome) =>
  nemesisRecord(history)
    .faults.filter(({ shape }) => shape === finalRestartShape)
    .map((fault) => [fault.kind, ...nodesHit(fault)].map(String).join(' '));
const checkOf = ({ checks }: Outcome, name = 'final-restart') => checks.find((check) => check.name === name);

it('a wrong log shows only with the final restart, and that failure replays and shrinks', async () => {
  const { plan, underTest, outcome } = await faultFreeRun(define(), { settings: { bug: 'logs-too-little' } });
  expect((await simulate(withoutCheck(plan, 'final-restart'), underTest)).failures).toEqual([]);
  const classes = outcome.failures.map(classOf);
  expect(classes).not.toEqual([]);
  const listed = planFrom(JSON.parse(formatPlan(outcome.listed())), 'the list');
  expect((await simulate(listed, underTest)).failures.map(classOf)).toEqual(classes);
  const shrunk = await shrinkListed(outcome, underTest, classes[0] ?? '', {
    budgetMs: 60_000,
    onProgress: () => undefined,
  });
  expect(shrunk.plan.course.faults).toMatchObject([{ kind: 'kill', node: 'n1' }]);
  const { operations } = shrunk.plan.course;
  // The client that has appended needs one more call, to find that its connection is gone.
  const reads = operations[0]?.thread === operations.at(-1)?.thread ? ['read', 'read'] : ['read'];
  expect(operations.map(({ f }) => f)).toEqual(['append', ...reads]);
});

it('the connections that the restart has closed are no outage, however many clients are idle', async () => {
  const { outcome } = await faultFreeRun(define('sizes: [1], recoversWithinS: 2'), { concurrency: 20, rate: 60 });
  const { history, failures } = outcome;
  const calls = history.slice(history.findLastIndex(({ process }) => process === 'nemesis') + 1);
  expect(calls.slice(0, 4).map(({ type }) => type)).toEqual(['invoke', 'fail', 'invoke', 'ok']);
  expect(failures).toEqual([]);
});

it.each<readonly [string, string, Shape, readonly string[]]>([
  ['kill', '', 'standbys', ['kill n1 n2 n3']],
  ['power', '', 'equal', ['power n1 n2 n3']],
  ['kill', 'crashesAtOnce: 2', 'equal', ['kill n1 n2', 'kill n3']],
  ['kill:one', '', 'equal', ['kill n1', 'kill n2', 'kill n3']],
  ['kill:gateway', '', 'gateways', ['kill gateway1 gateway2']],
])('the restart keeps to the fault %s and the definition {%s}', async (fault, changes, shape, expected) => {
  const { outcome } = await faultFreeRun(define(changes, shape), { faults: [fault] });
  expect(restarts(outcome)).toEqual(expected);
  expect(outcome.failures).toEqual([]);
  expect(checkOf(outcome)?.status).toBe('passed');
  expect(checkOf(outcome, fault)).toMatchObject({ status: 'not-checked', reason: 'it never began' });
});

it.each([
  [() => 'viewstamped', 'the nodes keep no files'],
  [() => define("survives: ['pause']"), 'the system does not claim to survive a crash'],
  [() => define('', 'equal', 'echo'), 'the workload has no final reads to repeat'],
])('a restart that is impossible is listed as not checked (%#)', async (system, reason) => {
  const { outcome } = await faultFreeRun(system());
  expect(restarts(outcome)).toEqual([]);
  expect(checkOf(outcome)).toMatchObject({ status: 'not-checked', reason });
});

it.each([
  ['before', '!isRestart', []],
  ['after', 'isRestart', ['kill n1 n2 n3']],
])('replicas that differ only %s the restart fail the run and its list', async (_, condition, expected) => {
  const changes = `settlesWithinS: 2,
    run: (node, isRestart) => base.run({ ...node, settings: { bug: ${condition} ? 'diverges' : 'none' } }, isRestart),
    client: ({ nodes }) => base.client(nodes[0]),
    replicaDigest: async (node) => String(await base.replicaDigest(node)).replace(/^\\d+$/, '')`;
  const variant = { workload: 'append', shape: 'independent', field: 'replicaDigest' } as const;
  const { underTest, outcome } = await faultFreeRun(writeDefinition(folder, variant, changes));
  expect(restarts(outcome)).toEqual(expected);
  for (const { failures } of [outcome, await simulate(outcome.listed(), underTest)])
    expect(failures.map(({ check }) => check)).toEqual(['replicas-agree']);
});

it('a node that exits at the final restart fails the run and its list', async () => {
  const program = join(folder, 'exits.mjs');
  writeFileSync(program, 'setTimeout(() => process.exit(3), 500);');
  const changes = `run: (node, isRestart) => isRestart ? { command: ['node', ${JSON.stringify(program)}] } : base.run(node)`;
  const { underTest, outcome } = await faultFreeRun(define(changes), { failFast: true });
  for (const { failures } of [outcome, await simulate(outcome.listed(), underTest)])
    expect(failures.map(({ check }) => check)).toContain('crashes');
});
