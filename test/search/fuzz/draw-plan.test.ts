// @module-tag long

import { describe, expect, it } from 'vitest';
import { checkOf } from '../../../src/store/failures.ts';
import { survivedFaults } from '../../../nemesis/index.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { defaultWorkloads } from '../../../src/workloads/index.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { drawFor, runSeed } from '../../../src/search/fuzz/execute/work.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { profileOf } from '../../../src/search/fuzz/plan/plan-of-seed.ts';
import { readLevels } from '../../../src/workloads/read-levels/workload.ts';
import { mixedPlanOf, planOf, swarmOptions, systemNamed } from './plans.ts';

const seeds = Array.from({ length: 300 }, (_, index) => index + 1);
const plansOf = (system: string, length = seeds.length, draw = planOf): readonly RunPlan[] =>
  Array.from({ length }, (_, i) => draw(system, null, i + 1));
const kindsOf = ({ course }: RunPlan): ReadonlySet<string> =>
  new Set(course.kind === 'drawn' ? course.schedule.map(({ kind }) => kind) : []);

describe('plans drawn for many seeds', () => {
  it('differ in how many nodes and clients there are, in the workload, its mix and the settings', () => {
    const plans = plansOf('raft');
    const values = (of: (plan: RunPlan) => unknown): number =>
      new Set(plans.map((plan) => JSON.stringify(of(plan)))).size;
    expect([...new Set(plans.map(({ nodes }) => nodes.length))].sort()).toEqual([3, 4, 5, 6, 7]);
    expect(values(({ concurrency }) => concurrency)).toBeGreaterThan(10);
    // The usual ones, and the one that takeovers are made for.
    expect(values(({ workload }) => workload)).toBe(defaultWorkloads(systemNamed('raft')).length + 1);
    expect(values(({ course }) => (course.kind === 'drawn' ? course.mix : null))).toBeGreaterThan(50);
    expect(values(({ settings }) => settings)).toBeGreaterThan(100);
  });

  it('demand progress of Raft under lasting packet loss only if it sends entries in batches', () => {
    const lossy = plansOf('raft').filter(
      ({ course }) => course.kind === 'drawn' && course.lasting.some(({ kind }) => kind === 'packet'),
    );
    expect(new Set(lossy.map(({ settings }) => settings['maxEntriesPerMessage']))).toEqual(new Set([64]));
  });

  it('often omit each kind of fault, and sometimes all of them', () => {
    // A run with scenarios lists all the kinds that they may use.
    const plans = plansOf('raft', 1000, mixedPlanOf);
    for (const { name, isLate = false } of survivedFaults(systemNamed('raft'), { name: 'register' })) {
      const having = plans.filter((plan) => kindsOf(plan).has(name)).length;
      const isRight = isLate ? having > 100 && having < 330 : having > 200 && having < 800;
      expect(isRight, `${having} plans have ${name}`).toBe(true);
    }
    expect(plans.some((plan) => kindsOf(plan).size === 0)).toBe(true);
  });

  it('have unusual clients, long transactions, and kills at the worst moment, each in some', () => {
    const shares = [
      plansOf('config').map(({ course }) => course.kind === 'drawn' && (course.mix.unusual ?? 0) > 0),
      plansOf('deferred-update').map(
        ({ course }) => course.kind === 'drawn' && (course.mix.transactionLength ?? 0) > 10,
      ),
      plansOf('raft').map(({ simulator }) => (simulator.process?.killWaitMs ?? 0) > 0),
    ].map((having) => having.filter(Boolean).length / having.length);
    for (const share of shares) expect(share > 0.05 && share < 0.3).toBe(true);
  });

  // profiles.test.ts checks that the profile gets its share of the seeds.
  it('have only targeted kills in the profile singleFault, if the system survives their effects', () => {
    const aimed = (system: string) =>
      plansOf(system).filter(
        ({ course }) => course.kind === 'drawn' && course.schedule.some(({ plan }) => plan.shape === 'last-words'),
      );
    const ofProfile = seeds.filter(
      (seed) => profileOf(drawSetup(swarmOptions('raft', null), seed)).name === 'singleFault',
    );
    const ofRaft = aimed('raft');
    expect(ofRaft).not.toEqual([]);
    expect(ofRaft.map(({ seed }) => seed)).toEqual(ofProfile);
    for (const { course } of ofRaft) expect(course).toMatchObject({ schedule: [{ kind: 'kill' }] });
    expect(aimed('canary')).toEqual([]);
  });

  it('have a long fault throughout, if the workload can show its effect', () => {
    const workload = { argument: 'read-levels', workload: readLevels };
    const plans = seeds.map((seed) => planOf('raft', null, seed, { workload }));
    const takeovers = plans.map(({ course, progress }) => {
      const faults = course.kind === 'drawn' ? course.schedule.filter(({ kind }) => kind === 'takeover') : [];
      return faults.map(({ atMs, forMs }) => ((progress?.fromMs ?? atMs + forMs) - forMs < 500 ? 'long' : 'short'));
    });
    expect(new Set(takeovers.map(String))).toEqual(new Set(['long', '']));
    expect(takeovers.flat().length).toBeGreaterThan(60);
    expect(plansOf('raft').filter((plan) => kindsOf(plan).has('takeover')).length).toBeGreaterThan(20);
    expect(plansOf('zab').some((plan) => plan.workload === 'read-levels')).toBe(false);
  });

  it('are those of the correct system for every mutant when hints are off', () => {
    for (const { name } of systemNamed('raft').mutants) {
      for (const seed of [1, 3, 4]) {
        expect(planOf('raft', name, seed, { hints: false })).toEqual({ ...planOf('raft', null, seed), mutant: name });
      }
    }
  });

  it('record which checks are disabled', async () => {
    const draw = await drawFor(
      (await resolveFuzz({ system: 'raft', mutant: 'ack-before-sync', without: 'invariants' })).requested,
    );
    const checksOf = async (plan: RunPlan) =>
      (await runSeed(() => plan, plan.seed)).failures.map(({ failure }) => checkOf(failure));
    let seed = 1;
    while (!(await checksOf({ ...draw(seed), without: [] })).includes('invariants')) expect(++seed).toBeLessThan(60);
    expect(await checksOf(draw(seed))).not.toContain('invariants');
  });

  it('have the only kind of fault that was named, except for a few calm runs', () => {
    const faultFree = seeds.filter((seed) => kindsOf(planOf('raft', null, seed, { faults: ['partition'] })).size === 0);
    expect(faultFree.length).toBeGreaterThan(0);
    expect(faultFree.length).toBeLessThan(0.08 * seeds.length);
  });

  it('bind a client to every node if nodes are compared, and otherwise not always', () => {
    const isShort = ({ concurrency, nodes }: RunPlan): boolean => concurrency < nodes.length;
    expect(plansOf('causal-store').filter(isShort)).toEqual([]);
    expect(plansOf('raft').some(isShort)).toBe(true);
  });
});
