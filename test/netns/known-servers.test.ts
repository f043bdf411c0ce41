/** The built-in server definitions, each tested where its server is installed. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { missingProgram } from '../../src/cluster/servers/programs.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { readRun } from '../../src/store/read.ts';
import { decided, untilFound } from '../servers/decided.ts';
import { etcd, mariadb, postgres, redisSentinel } from '../../systems/servers/index.ts';

const storeDirectory = mkdtempSync(join(tmpdir(), 'clew-known-servers-'));
afterAll(() => {
  rmSync(storeDirectory, { recursive: true, force: true });
});

async function run(system: string, more: Partial<TestOptions>) {
  const options = { system, nodes: 3, faultIntervalS: 2, timeLimitS: 8, seed: 7, storeDirectory, ...more };
  const { runs } = await decided(options);
  return readRun(runs.at(-1)?.directory ?? '');
}

// Together: they mostly wait.
describe.skipIf(missingProgram(etcd) !== null).concurrent('etcd', () => {
  it('keeps its guarantee while its leader is killed and partitioned', async () => {
    const { results, trace } = await run('etcd', { faults: ['partition', 'kill'] });
    expect(results?.reason).toBeUndefined();
    expect(trace.filter(({ name, detail }) => name === 'role' && detail === 'leader').length).toBeGreaterThan(0);
  });

  it('adds and removes members, and loses nothing', { tags: ['exhaustive'] }, async () => {
    const { results, history, trace } = await run('etcd', { faults: ['membership'], timeLimitS: 15 });
    expect(results?.reason).toBeUndefined();
    const details = history.flatMap(({ f, value }) => (f === 'stop-membership' ? JSON.stringify(value) : []));
    expect(details.join()).toMatch(/changed the members \d+ time/);
    // One that has joined again has the others' data, and an empty directory before.
    const joined = trace.filter(({ name }) => name.includes('starting member') && name.includes('in cluster'));
    expect(joined.length).toBeGreaterThan(0);
    // Clew reports its own changes as a text, and the status has a list.
    const members = trace.filter(({ name }) => name === 'members').map(({ detail }) => detail);
    expect(members.findLast((one) => typeof one === 'string')).toBe('n1 n2 n3');
    expect(members.findLast(Array.isArray)).toHaveLength(3);
  });

  it('is tested by the definition of docs/start/first-cluster.md', async () => {
    const { results } = await run(resolve(import.meta.dirname, '../../examples/etcd.ts'), { faults: ['kill'] });
    expect(results?.reason).toBeUndefined();
    expect(results?.checkers['linearizable']?.valid).toBe(true);
  });

  it('has serializable reads that are only sequentially consistent', { tags: ['exhaustive'] }, async () => {
    // The clients of a member that is cut off mostly read, so they don't hang in a write while the others elect a leader and go on.
    const stale = { faults: ['partition'], faultIntervalS: 5, timeLimitS: 20, mix: { reads: 0.95 } };
    const { results } = await run('etcd', { ...stale, settings: { reads: 'serializable' } });
    expect(results?.reason).toBeUndefined();
    expect(results?.checkers['consistency']?.summary).toMatch(/^Sequential, as promised; not linearizable: /);
  });
});

it.skipIf(missingProgram(redisSentinel) !== null).concurrent(
  'Redis replicas converge',
  { tags: ['exhaustive'] },
  async () => {
    const { results } = await run('redis-sentinel', { faults: ['kill'] });
    expect(results?.reason).toBeUndefined();
    expect(results?.checkers['consistency']?.summary).toMatch(/^Eventual \(convergence\), as promised/);
  },
);

it.skipIf(missingProgram(postgres) !== null).concurrent(
  'PostgreSQL has write skew at repeatable read',
  { tags: ['exhaustive'] },
  async () => {
    const settings = { isolation: 'repeatable read' };
    const asked = {
      workload: 'txn-rw-register',
      faults: ['none'],
      rate: 300,
      atLeast: 'strict-serializable',
      settings,
    };
    const { results } = await run('postgres', { ...asked, ...untilFound });
    expect(results?.checkers['linearizable']?.valid).toBe(false);
  },
);

it.skipIf(missingProgram(postgres) !== null).concurrent(
  'PostgreSQL has write skew among predicate reads',
  { tags: ['exhaustive'] },
  async () => {
    const settings = { isolation: 'repeatable read' };
    const load = { nodes: 1, rate: 1000, concurrency: 8, timeLimitS: 3 };
    const asked = { workload: 'txn-predicate', faults: ['none'], atLeast: 'serializable', settings };
    const { results } = await run('postgres', { ...asked, ...load, ...untilFound });
    // Which of the run's anomalies the verdict quotes depends on timing. Between these two levels, each is a write skew.
    const { models } = (results?.checkers['consistency'] ?? {}) as { models?: unknown };
    expect(models).toContainEqual(expect.objectContaining({ model: 'serializable', valid: false }));
    expect(models).toContainEqual(expect.objectContaining({ model: 'snapshot-isolation', valid: true }));
  },
);

it.skipIf(missingProgram(mariadb) !== null).concurrent('MariaDB at read committed has no snapshots', async () => {
  const settings = { isolation: 'read committed' };
  const load = { nodes: 1, rate: 1000, concurrency: 8, timeLimitS: 3 };
  const asked = { workload: 'txn-predicate', faults: ['none'], atLeast: 'snapshot-isolation', settings };
  const { results } = await run('mariadb', { ...asked, ...load, ...untilFound });
  expect(results?.checkers['consistency']?.valid).toBe(false);
});
