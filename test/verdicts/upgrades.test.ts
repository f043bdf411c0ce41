/**
 * The versions of an upgrade are phases of a test.
 *
 * @module-tag long
 */

import { describe, expect, it } from 'vitest';
import type { Check } from '../../checkers/checks.ts';
import { loadAnySystem, systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { planOfSeed } from '../../src/search/fuzz/plan/plan-of-seed.ts';
import { quorumRuns } from './quorum.ts';

const { run, doctor, moduleOf } = quorumRuns();
const exhaustive = { tags: ['exhaustive'], timeout: 900_000 };
const short = { timeLimitS: 20, faults: ['upgrade', 'power'] };
const phases = ['all old', 'mixed versions', 'all new', 'rolled back'].map((name) => `upgrade (${name})`);

const passedPhases = ({ checks }: { readonly checks: readonly Check[] }) =>
  checks.flatMap(({ name, status }) => (status === 'passed' && phases.includes(name) ? name : []));

it('a correct server passes each phase', async () => {
  const { reason, outcome } = await run('with-status', 'none', { ...short, timeLimitS: 40, rate: 20 });
  expect([reason, passedPhases(outcome)]).toEqual(['', phases]);
});

it('a node that never becomes ready fails the run, and the later phases are not checked', async () => {
  // A time limit could end the run before its upgrade.
  const { verdict, reason, notChecked } = await run('rollback', 'new-hangs', { faults: ['upgrade'], rate: 2 });
  expect([verdict, reason]).toEqual(['invalid', expect.stringContaining('never became ready after its upgrade')]);
  expect(notChecked).toEqual(expect.arrayContaining(phases.slice(2).map((name) => `fault ${name}`)));
});

it('the data of the old version is read before a rollback brings it back', async () => {
  const { reason } = await run('rollback', 'new-skips-old', { ...short, faults: ['upgrade'] });
  expect(reason).toMatch(/^not linearizable/);
});

describe('further runs', exhaustive, () => {
  it('a timed rollback does not hide a node that hangs, and neither does the listed plan', async () => {
    // With `failFast` the run would stop at the node's outage, just before Clew finds its cause.
    const options = { ...short, rate: 2, faultIntervalS: 3, failFast: false };
    const { reason, outcome } = await run('rollback', 'new-hangs', options);
    expect(reason).toContain('never became ready after its upgrade');
    const plan = outcome.listed();
    expect((await simulate(plan, await systemUnderTestOf(plan))).failures[0]?.reason).toBe(reason);
  });

  it('a single node has phases too', async () => {
    const { reason, outcome } = await run('rollback', 'none', { nodes: 1 });
    expect([reason, passedPhases(outcome)]).toEqual(['', phases.toSpliced(1, 1)]);
    expect((await run('rollback', 'new-no-sync', { nodes: 1 })).verdict).toBe('invalid');
  });

  it('the second run of a campaign has all phases, and its listed plan gives the same responses', async () => {
    const systemArgument = moduleOf('with-status');
    const { system } = await loadAnySystem(systemArgument);
    const plan = planOfSeed({ systemArgument, system, mutant: null, nodes: 3 }, 2);
    const first = await simulate(plan, await systemUnderTestOf(plan));
    expect([first.failures, passedPhases(first)]).toEqual([[], phases]);
    const again = await simulate(first.listed(), await systemUnderTestOf(plan));
    const responses = ({ history }: typeof first) =>
      history.filter(({ type }) => type === 'ok').map(({ value }) => value);
    expect(responses(again)).toEqual(responses(first));
  });
});

describe('of four default tests', exhaustive, () => {
  async function verdictsWith(bug: Parameters<typeof run>[1]) {
    const verdicts: string[] = [];
    for (const seed of [1, 2, 3, 4]) verdicts.push((await run('rollback', bug, { seed })).verdict);
    return verdicts;
  }

  it('the correct server passes all', async () => {
    expect(await verdictsWith('none')).toEqual(['valid', 'valid', 'valid', 'valid']);
  });

  it.each(['new-hangs', 'new-no-sync', 'new-skips-old', 'old-skips-new'] as const)(
    '%s fails at least three',
    async (bug) => {
      expect((await verdictsWith(bug)).filter((verdict) => verdict === 'invalid').length).toBeGreaterThanOrEqual(3);
    },
  );
});

describe('doctor', () => {
  it('upgrades, and finds a rollback that does not work', async () => {
    const { upgrade, rollback } = await doctor('with-status', 'old-rejects-new');
    expect(upgrade).toMatchObject({ status: 'passed' });
    expect(rollback).toMatchObject({ status: 'failed', fix: { field: 'upgrade' } });
    expect(rollback?.detail).toContain('unknown format of the log');
  });

  it('passes a rollback that works', exhaustive, async () => {
    expect((await doctor('rollback', 'none')).rollback?.status).toBe('passed');
  });

  it.for([
    ['rollback', 'new-hangs', 'was not ready within'],
    ['rollback', 'new-skips-old', 'the history is invalid after the upgrade'],
    ['same-version', 'none', 'still reports the version 1'],
  ] as const)('fails the upgrade of %s with the bug %s', exhaustive, async ([variant, bug, detail]) => {
    const { upgrade } = await doctor(variant, bug);
    expect([upgrade?.status, upgrade?.detail]).toEqual(['failed', expect.stringContaining(detail)]);
  });
});
