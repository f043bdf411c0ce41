/**
 * Simulated servers that have to converge.
 *
 * @module-tag long
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runTest } from '../../../src/public/index.ts';
import { loadAnySystem } from '../../../src/runner/resolve/extensions.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { readRun } from '../../../src/store/read.ts';
import { campaignWorkloads } from '../../../src/workloads/index.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { runDefinition } from '../../verdicts/run-cell.ts';

const replicas = join(import.meta.dirname, 'replicas.clew.ts');
const folder = temporaryFolder('replicas');
const brief = { faults: ['none'], timeLimitS: 2, rate: 80, concurrency: 4 };
const run = async (workload: string, settings: TestOptions['settings'] = {}, system = replicas) =>
  runDefinition(system, { ...brief, workload, settings });

let variants = 0;
function variant(fields: string, of = replicas): string {
  const path = join(folder, `${variants++}.clew.mjs`);
  writeFileSync(
    path,
    `import { system as base } from ${JSON.stringify(of)};\nexport const system = { ...base, ${fields} };`,
  );
  return path;
}

it('replicas may list a set in different orders, and the final reads do not wait for one order', async () => {
  const { verdict, outcome } = await run('set');
  expect(verdict).toBe('valid');
  expect(outcome.history.at(-1)?.time).toBeLessThan(5.5e9);
});

it('keys end with concurrent writes, which show that ties are not broken', async () => {
  const { verdict, outcome } = await run('register');
  expect(verdict).toBe('valid');
  expect(outcome.verdicts['final-conflicts']?.summary).toMatch(/^[5-9] of \d+ keys ended with concurrent updates/);
  expect((await run('register', { bug: 'ties' })).outcome.verdicts['consistency']?.reason).toMatch(/did not converge/);
});

describe('a definition with data types', () => {
  it('gets only those, and its replicas go offline and return', async () => {
    const { verdict, outcome } = await run('crdt');
    expect(verdict).toBe('valid');
    expect(new Set(outcome.history.flatMap(({ key }) => key?.split(':')[0] ?? []))).toEqual(
      new Set(['g-set', 'lww-register']),
    );
    expect(outcome.verdicts['final-conflicts']?.summary).toContain('with a node offline');
    expect((await run('crdt', { bug: 'forgets' })).outcome.verdicts['consistency']?.valid).toBe(false);
  });

  it('has to keep the rule that it states, and no other', async () => {
    expect((await run('crdt', { bug: 'first-wins' })).outcome.verdicts['crdt']?.reason).toContain(
      'under the rule last-write-wins',
    );
    const converging = variant(`dataTypes: { register: 'converges' }`);
    expect((await run('crdt', { bug: 'first-wins' }, converging)).verdict).toBe('valid');
  });

  it.each([
    [`{ tree: 'converges' }`, `the type "tree", which Clew can't check: choose from counter`],
    [`{ map: 'add-wins' }`, `the rule "add-wins" for a map, which Clew can't check: choose from put-wins`],
    [`['map']`, 'needs a rule for each type'],
  ])('is refused with %s', async (types, message) => {
    await expect(loadAnySystem(variant(`dataTypes: ${types}`))).rejects.toThrow(message);
  });
});

it('a campaign has every workload that the user lists, but not all that a bundled system can serve', async () => {
  const workloadsOf = async (argument: string) =>
    campaignWorkloads((await loadAnySystem(argument)).system).map(({ name }) => name);
  expect(await workloadsOf(replicas)).toEqual(['set', 'register', 'crdt']);
  expect(await workloadsOf(variant('', join(import.meta.dirname, '../../../systems/servers/etcd-locks.ts')))).toEqual([
    'mutex',
  ]);
});

it('"status" runs a command on its node, whose output stays out of the log', async () => {
  const { runs } = await runTest({
    ...brief,
    system: replicas,
    cluster: 'sim',
    seed: 1,
    rate: 10,
    settings: { hasStatus: true },
    storeDirectory: folder,
  });
  const { trace } = await readRun(runs[0]?.directory ?? '');
  expect(trace.filter((event) => JSON.stringify(event).includes('replica at n2'))).toMatchObject([
    { node: 'n2', kind: 'probe', name: 'role' },
  ]);
});
