/**
 * The verdicts on a system with a proxy, servers that hold a lease of 30 s, and a store.
 * @module-tag long
 */

import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { neverChecked } from '../../checkers/checks.ts';
import { currentPlanVersion } from '../../src/store/plan-version.ts';
import type { ResultsRecord } from '../../src/store/run.ts';
import { clew } from '../cli/clew.ts';
import { searchSeeds } from '../seeds.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('tiers');
const system = './test/verdicts/tiers.clew.mjs';
const testOf = (seed: number): string => `test ${system} --cluster sim --seed ${seed} --rate 3`;
const test = testOf(1);

async function run(line: string) {
  const store = mkdtempSync(join(folder, 'store-'));
  const result = await clew([...line.split(' '), '--store', store]);
  return { ...result, file: (name: string) => readFileSync(join(store, 'latest', name), 'utf8') };
}

it('a default test outlasts the lease, and gives each role each fault', async () => {
  const { code, stdout, file } = await run(test);
  expect(code, stdout).toBe(0);
  expect(stdout.match(/not checked: (?!fault)[^:]*/g)).toEqual(['not checked: workload register']);
  const { roles = [], coverage, checks = [] } = JSON.parse(file('results.json')) as ResultsRecord;
  expect(roles.map(({ role }) => role)).toEqual(['proxy', 'store', 'server']);
  for (const { role, faults } of roles)
    for (const kind of ['partition', 'kill', 'pause', 'power']) expect(faults[kind], role + kind).toBeGreaterThan(0);
  // The role with a leader has two rows for each kind, and this slow system has time for only one.
  const emptyRows = neverChecked(checks.filter(({ kind }) => kind === 'fault')).map(({ name }) => name);
  for (const kind of ['partition', 'kill', 'pause', 'power'])
    expect(emptyRows.filter((name) => name.startsWith(`${kind}:`) && name.endsWith(':server')).length).toBeLessThan(2);
  expect(emptyRows.filter((name) => !/:(?:server|all)$/.test(name))).toEqual([]);
  expect(coverage?.deposedLeaders).toBeGreaterThan(0);
  expect(file('report.html')).toContain('Faults by role');
  expect(JSON.parse(file('schedule.json'))).toMatchObject({ version: currentPlanVersion });
  expect(JSON.parse(file('listed.json'))).toMatchObject({ version: currentPlanVersion, course: { kind: 'listed' } });
});

it('a test keeps a given time limit, and names the roles that it had no time for', async () => {
  const { stdout, file } = await run(`${test} --faults partition --time-limit 6`);
  expect(stdout).toMatch(/not checked: faults .*partition:store/);
  expect(JSON.parse(file('schedule.json'))).toMatchObject({ version: currentPlanVersion, course: { timeLimitS: 6 } });
});

it(
  'a default test cuts a leader from its coordinator while the proxy still reaches it',
  { tags: ['exhaustive'] },
  async () => {
    // At this rate, few reads meet the deposed leader.
    const { code, stdout } = await searchSeeds(
      { first: 3, count: 8 },
      (seed) => run(`${testOf(seed)} --set bug=reads-after-lease --fail-fast`),
      (result) => result.code !== 0,
    );
    expect(stdout).toContain('✗ linearizable');
    expect(code).toBe(1);
  },
);

it('a campaign cuts the power of a role without clients', { tags: ['exhaustive'] }, async () => {
  const options = '--workload append --set bug=no-sync --faults power --seeds 1..5 --jobs 1 --no-shrink --fail-fast';
  const { code, stdout } = await run(`fuzz ${system} ${options}`);
  expect(stdout).toMatch(/not linearizable|lost/);
  expect(code).toBe(1);
});

it('a register is read after a crash of all roles, before any client overwrites it', async () => {
  const load = '--workload register --set registers=true --mix reads=0,activeKeys=1';
  const { code, stdout } = await run(`${test} ${load} --set bug=no-sync --faults power --time-limit 15`);
  expect(stdout).toMatch(/not linearizable: process \d+ read/);
  expect(stdout).not.toContain('too few calls');
  expect(code).toBe(1);
});
