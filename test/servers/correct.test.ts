/** Every bundled workload against a correct server, through the `client` of a definition, in the simulator. */

import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../src/core/errors.ts';
import { lift } from '../../src/workloads/generator/index.ts';
import type { Operation } from '../../src/history/operation.ts';
import { executePlan } from '../../src/runner/execute/execute-plan.ts';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import { capabilitiesOn, clusterOf } from '../../src/runner/build/create-cluster.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { planTest } from '../../src/runner/plan/test-plan.ts';
import { workloads } from '../../src/workloads/index.ts';
import type { Workload } from '../../src/workloads/workload.ts';
import { protocols } from './switches/client.ts';

const system = resolve(import.meta.dirname, 'switches/correct.clew.ts');

interface Variation extends Partial<TestOptions> {
  readonly bug?: string;
  /** Changes the workload as a user's module might. */
  readonly changed?: Partial<Workload>;
  readonly history?: Operation[];
}

async function run(workload: string, { bug, changed, history = [], ...more }: Variation = {}) {
  const settings = { workload, ...(bug === undefined ? {} : { bug }) };
  const usual = { faults: ['none'], timeLimitS: 4, rate: 25, concurrency: 5, seed: 1 };
  const options = await resolveOptions({ system, workload, cluster: 'sim', settings, ...usual, ...more });
  const capabilities = await capabilitiesOn({ ...options.plan, cluster: 'sim' }, options, options.faults);
  const { plan } = planTest(options, { kind: 'sim', reason: 'as asked' }, capabilities, options.plan.seed);
  const underTest = { ...options, workload: { ...options.workload, ...changed } };
  const cluster = await clusterOf(plan, underTest, { runId: 'correct', directory: null });
  return executePlan(plan, underTest, cluster, { onOperation: (operation) => history.push(operation) });
}

const valid = { failures: [], unknown: null };
/** `test-commands` calls no client: test/sim/containers. `kafka-txn` has a server of its own: test/verdicts/broker.test.ts. */
const withClients = workloads.filter(({ name }) => name !== 'test-commands' && name !== 'kafka-txn');
const { served = [], refused = [] } = Object.groupBy(withClients, ({ needs }) => (needs ? 'served' : 'refused'));

describe('a correct server', () => {
  it.each(served)('is valid under $name', { tags: ['long'] }, async ({ name }) => {
    expect(await run(name, { nodes: protocols.has(name) ? 3 : 1 })).toMatchObject(valid);
  });

  it.each(['mutex', 'locks', 'semaphore', 'barrier', 'tasks'])(
    'is valid under %s with pauses',
    { tags: ['long'] },
    async (name) => {
      const paused = { faults: ['pause'], faultIntervalS: 3, timeLimitS: 10, rate: 12 };
      expect(await run(name, paused)).toMatchObject(valid);
    },
  );

  it('is refused only under the workloads that depend on the requests of a protocol', () => {
    const names = refused.map(({ name }) => name);
    expect(names.toSorted()).toEqual(['levels', 'local-reads', 'read-levels', 'sagas', 'transfers', 'watch']);
  });

  it.each(refused)('is refused before the run under $name', async ({ name }) => {
    await expect(resolveOptions({ system, workload: name, cluster: 'sim' })).rejects.toThrow(
      `the workload ${name} is for protocols, and correct runs servers: choose one of register, append`,
    );
  });
});

describe('a mistake in the definition is a usage error', () => {
  it.each([
    ['mutex', 'no-renew', 'the workload mutex needs clients with "renew"'],
    ['mutex', 'no-token', '"acquire" returned nothing, and has to return the token, a number'],
    ['mutex', 'false-for-refusal', `"release" returned false, and has to throw new Refused('not held')`],
    ['register', 'always-throws', '"write" always threw an error: token.trim is not a function'],
    ['register', 'no-client', '"client" of correct did not create a client: token.trim is not a function'],
  ])('that ends the run early: %s, %s', async (workload, bug, message) => {
    const history: Operation[] = [];
    const running = run(workload, { bug, history, timeLimitS: 600 });
    await expect(running).rejects.toThrow(message);
    await expect(running).rejects.toBeInstanceOf(UsageError);
    expect(history.at(-1)?.time ?? 0).toBeLessThan(10e9);
  });

  it('where a workload calls a method that it has not declared', async () => {
    const running = run('register', { changed: { finalGenerator: () => lift([{ f: 'scan', key: 'k0' }]) } });
    await expect(running).rejects.toThrow('the workload calls "scan", but the clients have no such method');
  });

  it('where a method begins to throw, so that no client gets the lock in the end', async () => {
    await expect(run('mutex', { bug: 'throws-later' })).rejects.toThrow(
      /the last \d+ calls of "acquire" threw an error/,
    );
  });
});

describe('recoversWithinS', () => {
  const paused = { faults: ['pause'], faultIntervalS: 1 };

  it('adds no time to a run without faults', async () => {
    expect((await run('queue')).lastedMs).toBeLessThan(6000);
  });

  it('ends when a linearizable system serves again', async () => {
    const outcome = await run('register', paused);
    expect(outcome).toMatchObject(valid);
    expect(outcome.lastedMs).toBeLessThan(8000);
  });

  it('is spent after a fault where messages may still come back', async () => {
    expect((await run('at-least-once', { ...paused, rate: 3 })).lastedMs).toBeGreaterThan(60_000);
  });
});

it('a kill has an effect although "time" fails while the server starts', async () => {
  const { verdicts } = await run('echo', { faults: ['kill'], faultIntervalS: 1, timeLimitS: 6, rate: 3 });
  expect(verdicts['faults']).toMatchObject({ valid: true });
});

it.each<readonly [Partial<TestOptions>, string]>([
  [{ cluster: 'docker' }, '--cluster docker needs "image" or "compose" in the definition of correct'],
  [{ cluster: 'sim', faults: ['partition:follower'] }, '(known: n1, n2, …, leader, one,'],
])('the options %j are refused with the real reason', async (options, message) => {
  await expect(resolveOptions({ system, ...options })).rejects.toThrow(message);
});
