/** Sessions that move between the replicas of a small server, in the simulator. */

import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { guarantees, patterns } from '../../../checkers/sessions/sessions.ts';
import { consistency } from '../../../checkers/spectrum/spectrum.ts';
import { clientMethod, mistakeIn } from '../../../src/cluster/servers/methods.ts';
import { capabilitiesOn, clusterOf } from '../../../src/runner/build/create-cluster.ts';
import { executePlan } from '../../../src/runner/execute/execute-plan.ts';
import { planTest } from '../../../src/runner/plan/test-plan.ts';
import { checkModels } from '../../../src/runner/resolve/checkable-models.ts';
import { resolveOptions } from '../../../src/runner/resolve/resolve-test.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { workloadOf } from '../../../src/workloads/index.ts';
import { systems } from '../../../systems/index.ts';
import * as servers from '../../../systems/servers/index.ts';
import { searchSeeds } from '../../seeds.ts';

const system = resolve(import.meta.dirname, 'sessions.clew.ts');

async function run(more: Partial<TestOptions>, replacingWorkload = '') {
  const usual = { faults: ['none'], timeLimitS: 5, rate: 50, concurrency: 6, seed: 1 };
  const options = await resolveOptions({ system, cluster: 'sim', ...usual, ...more });
  const capabilities = await capabilitiesOn({ ...options.plan, cluster: 'sim' }, options, options.faults);
  const { plan } = planTest(options, { kind: 'sim', reason: 'as asked' }, capabilities, options.plan.seed);
  const underTest = { ...options, workload: workloadOf(options.system, replacingWorkload) ?? options.workload };
  return executePlan(plan, underTest, await clusterOf(plan, underTest, { runId: 'sessions', directory: null }), {});
}

function testClaims(workload: string): void {
  it.each(guarantees)('fails the claim %s of a server that breaks it, and passes the other claims', async (bug) => {
    const claims = [...guarantees.filter((one) => one !== bug), 'eventual'];
    // A register shows only its last write, so a violation takes a rare sequence of reads, or the read of a new key.
    const size =
      workload === 'register-sessions'
        ? { timeLimitS: 30, mix: { operationsPerKey: 30, ...(bug === 'MR' && { reads: 0.85, activeKeys: 1 }) } }
        : { timeLimitS: 10 };
    const { valid, promised, findings } = await searchSeeds(
      { count: 8 },
      async (seed) => {
        const { failures, unknown, history } = await run({ workload, ...size, seed, settings: { bug, claims } });
        expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
        return consistency('convergence', { alsoPromised: guarantees }).check(history);
      },
      (verdict) => verdict.valid !== true,
    );
    expect([valid, promised, findings[0]?.kind]).toEqual([false, bug, patterns[bug]]);
  });

  it('passes a correct server whose replicas lag', async () => {
    const { failures, unknown, played, verdicts } = await run({
      workload,
      faults: ['partition'],
      timeLimitS: 20,
      rate: 20,
    });
    expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
    expect(played.map(({ name }) => name)).toContain('laggingReplicas');
    expect(verdicts['consistency']?.summary).toMatch(
      /^Causal consistency \(CC\) and eventual \(convergence\), as promised/,
    );
  });
}

describe('append-sessions', { tags: ['long'] }, () => testClaims('append-sessions'));
describe.each(['register-sessions', 'set-sessions'])('%s', { tags: ['long', 'exhaustive'] }, testClaims);

it('a client without tokens fails the second claim of a list', async () => {
  const { failures } = await run({ settings: { tokens: false, claims: ['eventual', 'read-your-writes'] } });
  expect(failures).toMatchObject([{ check: 'consistency' }]);
});

it('a token may be null, but a missing one is a mistake of the client', () => {
  expect([null, undefined].map((token) => mistakeIn(clientMethod('sessionToken'), token))).toEqual([
    null,
    expect.stringContaining('"return"'),
  ]);
});

it('the claim of linearizability is checked too', async () => {
  const { failures } = await run({ settings: { claims: 'linearizable' } });
  expect(failures).toMatchObject([{ check: 'consistency' }]);
});

it.each([
  ['a server under kv-sessions', { workload: 'kv-sessions' }, ''],
  ['a protocol under register-sessions', { system: 'causal-store' }, 'register-sessions'],
])('%s gets its own tokens back', async (_title, options, workload) => {
  const { failures, unknown } = await run(options, workload);
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
});

describe('a claim that no history of the workload decides', () => {
  it.each<readonly [TestOptions, string]>([
    [
      { system, workload: 'set-sessions', settings: { claims: ['causal', 'PRAM'] } },
      'PRAM for the workload set-sessions',
    ],
    [{ system, settings: { claims: 'snapshot-isolation' } }, 'snapshot-isolation for the workload register-sessions'],
    [{ system: 'raft', workload: 'counter', atLeast: 'causal' }, 'CC for the workload counter'],
    [{ system: 'raft', workload: 'txn-list-append', atLeast: 'MR' }, 'MR for the workload txn-list-append'],
  ])('is refused before a test: case %#', async (options, message) => {
    await expect(resolveOptions({ ...options, cluster: 'sim' })).rejects.toThrow(`can't check ${message}`);
  });

  it('is refused before a campaign, for any of its workloads', async () => {
    await expect(resolveFuzz({ system, consistency: 'PRAM' })).rejects.toThrow('PRAM for the workload set-sessions');
  });

  it('is made by no bundled system', () => {
    for (const one of [...systems, ...Object.values(servers)])
      for (const workload of one.workloads.flatMap((name) => workloadOf(one, name) ?? []))
        expect(() => checkModels({ settings: {} }, one, workload), one.name).not.toThrow();
  });
});
