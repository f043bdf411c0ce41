/**
 * Each planted bug that campaigns find has a report whose first screen tells what is wrong: that of a test where a
 * test finds it soon, and else that of the run in which a campaign found it.
 */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { executeAndStore } from '../../../src/runner/store/execute-and-store.ts';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { runTest } from '../../../src/runner/run-test.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { byFamily } from '../../../src/definitions/families.ts';
import { systems } from '../../../systems/index.ts';
import { planOf, systemUnderTestOf, systemNamed } from '../../search/fuzz/plans.ts';
import { expectToTell } from '../../reports/first-screen.ts';
import { testSeeds } from './seeds.ts';
import { sample } from '../../sample.ts';

const storeDirectory = mkdtempSync(join(tmpdir(), 'clew-mutants-'));
afterAll(() => {
  rmSync(storeDirectory, { recursive: true, force: true });
});

interface Killed {
  readonly system: string;
  readonly mutant: string;
}

/** Campaigns of hundreds of runs miss these. */
const tooRare = [
  'deferred-update drops-what-is-read',
  'hotstuff view-unsigned',
  'hotstuff fixed-timeout',
  'chain asks-from-its-own',
];

/** The run of a seed changes between releases. So this many are tried from the known one, and then a campaign. */
const seedsMax = 5;

async function testOf({ system, mutant }: Killed, seed: number): Promise<string | null> {
  const options = { system, mutant, seed, cluster: 'sim', runs: seedsMax, failFast: true, timeLimitS: 30 } as const;
  const { runs, valid } = await runTest({ ...options, storeDirectory }, silentObserver, new AbortController().signal);
  return valid === false ? (runs.at(-1)?.directory ?? null) : null;
}

/** With the mutant's hints. */
async function campaignOf({ system, mutant }: Killed): Promise<string | null> {
  for (let next = 1; next <= 1000; next++) {
    const plan = planOf(system, mutant, next);
    if ((await simulate(plan, systemUnderTestOf(plan, systemNamed(system)))).failures.length === 0) continue;
    const directory = join(storeDirectory, `${system}-${mutant}-${String(next)}`);
    const { valid } = await executeAndStore(
      plan,
      systemUnderTestOf(plan, systemNamed(system)),
      { directory },
      silentObserver,
    );
    if (valid === false) return directory;
  }
  return null;
}

const all = byFamily(systems)
  .flatMap(({ name: system, mutants }) => mutants.map(({ name }): Killed => ({ system, mutant: name })))
  .filter(({ system, mutant }) => !tooRare.includes(`${system} ${mutant}`));

describe('the report of a planted bug', () => {
  it('is sampled from the mutants of all protocols', () => {
    expect(all.length).toBeGreaterThan(120);
  });

  it.each(sample(all, 15))(
    'in $system ($mutant) has the reason, what is wrong in red, and what led to it',
    async (killed) => {
      const seed = testSeeds[killed.system]?.[killed.mutant];
      const ofTest = seed === undefined ? null : await testOf(killed, seed);
      const directory = ofTest ?? (await campaignOf(killed));
      expect(directory).not.toBeNull();
      expectToTell(readFileSync(join(directory ?? '', 'report.html'), 'utf8'));
      rmSync(directory ?? '', { recursive: true, force: true });
    },
  );
});
