/**
 * A check passes only if its situation occurred, and a field of a definition is used or listed.
 *
 * @module-tag long
 */

import { describe, expect, it } from 'vitest';
import { neverChecked } from '../../checkers/checks.ts';
import { listOf } from '../../src/core/json.ts';
import type { Operation } from '../../src/history/operation.ts';
import { examine } from '../../src/runner/doctor/examine.ts';
import type { Step } from '../../src/runner/doctor/steps.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import { plannedFaults } from '../../src/store/plan.ts';
import type { Shape } from '../servers/switches/definition.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { forbiddenBugs } from './cells.ts';
import { runDefinition, writeDefinition } from './run-cell.ts';

const folder = temporaryFolder('situations');
const define = (workload: string, changes = '', shape: Shape = 'standbys') =>
  writeDefinition(folder, { workload, shape }, changes);
const brief = { faults: ['none'], timeLimitS: 3 };

/** The source of a `client` whose method is `source`, which can use the right client and the `age` of the run in ms. */
const withMethod = (name: string, source: string): string => `async client(node) {
  const right = await base.client(node);
  globalThis.began ??= Date.now();
  return { ...right, async ${name}(...given) { const age = Date.now() - began; return ${source}; } };
}`;

describe('contention', () => {
  it('is counted at a primary, and not checked with one client', async () => {
    const { outcome } = await runDefinition(define('append'), brief);
    expect(outcome.verdicts['contention']?.summary).toMatch(/^\d\d of \d+ acknowledged updates overlapped/);
    const alone = await runDefinition(define('append', '', 'equal'), { ...brief, concurrency: 1 });
    expect(alone).toMatchObject({ verdict: 'unknown', notChecked: ['checker contention', 'node n2', 'node n3'] });
  });

  it('includes updates of different keys at a primary', async () => {
    const { history } = (await runDefinition(define('append'), brief)).outcome;
    const calls = history.filter(({ type, f, node }) => type === 'invoke' && f === 'append' && node === 'n2');
    expect(calls.some((a) => calls.some((b) => a.time === b.time && a.key !== b.key))).toBe(true);
  });

  it('includes transactions that each read what the other writes', async () => {
    const { history } = (await runDefinition(define('txn-list-append'), { ...brief, timeLimitS: 6 })).outcome;
    const keys = ({ value }: Operation, f: string) =>
      listOf(value)
        .map(listOf)
        .flatMap(([step, key]) => (step === f ? [key] : []));
    const onlyReads = (a: Operation, b: Operation): boolean =>
      keys(b, 'append').some((key) => keys(a, 'r').includes(key) && !keys(a, 'append').includes(key));
    const calls = history.filter(({ type, node }) => type === 'invoke' && node === 'n2');
    expect(calls.some((a) => calls.some((b) => a.time === b.time && onlyReads(a, b) && onlyReads(b, a)))).toBe(true);
  });
});

describe('a drain', () => {
  const slowPolls = withMethod('poll', "age > 1500 && age < 15_000 ? [['poll', {}]] : right.poll()");
  const slowDequeues = withMethod('dequeue', 'age > 1500 && age < 15_000 ? null : right.dequeue(...given)');
  it.each([
    ['waits for a slow log', 'kafka', slowPolls, 'valid'],
    ['waits for a log only as long as the definition says', 'kafka', `settlesWithinS: 4, ${slowPolls}`, 'invalid'],
    ['waits for a slow queue', 'queue', slowDequeues, 'valid'],
    ['waits for a queue only as long as the definition says', 'queue', `settlesWithinS: 4, ${slowDequeues}`, 'invalid'],
    [
      'that only gets errors is a violation',
      'kafka',
      withMethod('poll', "age > 1500 ? Promise.reject(new Error('busy')) : right.poll()"),
      'invalid',
    ],
  ])('%s', async (_, workload, changes, verdict) => {
    expect((await runDefinition(define(workload, changes), { ...brief, rate: 60 })).verdict).toBe(verdict);
  });
});

it('a fault that only meets an outage is not checked', async () => {
  const changes = withMethod('generate', "age < 39_500 ? Promise.reject(new Error('busy')) : right.generate()");
  const { outcome } = await runDefinition(define('unique-ids', changes), {
    faults: ['pause'],
    timeLimitS: 40,
    rate: 5,
  });
  expect(neverChecked(outcome.checks).find(({ name }) => name === 'pause')?.reason).toMatch(/no call succeeded/);
});

describe('a declaration', () => {
  const planOf = async (changes: string, options: Partial<TestOptions> = {}) =>
    (await prepareTest({ system: define('append', changes), cluster: 'sim', ...options })).next(0);

  it.each([
    ["survives: ['kill', 'flood']", /^survives: .*no fault "flood"/],
    ["survives: ['kill:some']", /^survives: .*"some"/],
    ["badDisk: { survives: ['errors', 'loss'] }", /^badDisk: loss: .*three nodes/],
    ['replicaDigest: async () => 1', /^replicaDigest: .*replicas-agree/],
    ['join: async () => null', /^join: it needs "leave"/],
    ['outageS: 5', /^outageS: .*needs/],
  ])('that a test does not use is listed: %s', async (changes, line) => {
    const listed = neverChecked((await planOf(changes)).about.omittedFaults ?? []);
    expect(listed.map(({ name, reason }) => `${name}: ${reason}`)).toEqual([expect.stringMatching(line)]);
  });

  it('of shapes in "survives" gives a test those shapes', async () => {
    const { plan } = await planOf("survives: ['pause', 'kill:one', 'power:all']");
    expect(plannedFaults(plan)).toEqual(['pause', 'kill:one', 'power:all']);
  });

  it('of "badDisk" is repeated by the printed command, and left out by a list of faults', async () => {
    const badDisk = "badDisk: { survives: ['errors'] }";
    expect((await planOf(badDisk)).about.command).toContain('--faults all');
    expect((await planOf(badDisk, { faults: ['kill'] })).plan.badDisk).toBeUndefined();
  });

  it.each([
    ['none', 'valid'],
    ['ignores-write-error', 'invalid'],
  ])('of "badDisk" reaches a single node, which with the bug %s is %s', async (bug, verdict) => {
    const system = define('unique-ids', "sizes: [1], survives: [], badDisk: { survives: ['errors'] }", 'equal');
    expect((await runDefinition(system, { rate: 10, timeLimitS: 20, settings: { bug } })).verdict).toBe(verdict);
  });

  it.each([
    ['server.log', { verdict: 'invalid' }],
    ['/nodes/*/*.log', { verdict: 'invalid' }],
    ['other.log', { verdict: 'unknown', notChecked: ['claim logFiles'] }],
  ])('of the log file %s is searched in the simulator', async (file, expected) => {
    const system = define('echo', `forbiddenLogs: [/started/], logFiles: ['${file}']`);
    expect(await runDefinition(system, { ...brief, rate: 10 })).toMatchObject(expected);
  });
});

describe('doctor', () => {
  async function doctor(system: string) {
    const steps: Step[] = [];
    await examine(
      { system, cluster: 'sim', seed: 1 },
      { signal: new AbortController().signal, onStep: (step) => steps.push(step) },
    );
    return { steps, problems: steps.flatMap(({ status, fix }) => (fix === undefined ? [] : `${status} ${fix.field}`)) };
  }

  it.each([
    ['client: ({ nodes }) => base.client(nodes[1])', 'warning client'],
    ["status: async ({ index }) => ({ role: index === 1 ? 'leader' : 'follower' })", 'warning status'],
    ["replicaDigest: (node) => base.status(node).then(() => 'same')", 'failed replicaDigest'],
  ])('notices that this ignores its node or its data: %s', async (changes, problem) => {
    expect((await doctor(define('append', changes))).problems).toEqual([problem]);
  });

  for (const workload of Object.keys(forbiddenBugs).filter((name) => !['echo', 'unique-ids'].includes(name)))
    it(
      `shows that ${workload} notices wiped disks`,
      { tags: ['kafka', 'bank'].includes(workload) ? [] : ['exhaustive'] },
      async () => {
        const { steps, problems } = await doctor(define(workload));
        expect(problems).toEqual([]);
        expect(steps.find(({ name }) => name === 'wiped-disks')?.status).toBe('passed');
      },
    );
});

it('everyCallReturns gets new calls after the faults, although each client still waits for an earlier one', async () => {
  const system = writeDefinition(folder, { workload: 'unique-ids', shape: 'independent', field: 'everyCallReturns' });
  const { outcome } = await runDefinition(system, { seed: 42, settings: { bug: 'drops-request' } });
  expect(outcome.failures.map(({ check }) => check)).toContain('returns');
});
