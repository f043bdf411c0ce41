/** How probes decide what a failure needs. */

import { describe, expect, it } from 'vitest';
import { failuresToAccept } from '../../../src/runner/causes/accepted-causes.ts';
import type { Factor } from '../../../src/runner/causes/factors.ts';
import { causesAmong, withCauses } from '../../../src/runner/causes/probe.ts';
import { classOf } from '../../../src/store/failures.ts';
import { clusterOf } from '../../../src/runner/build/create-cluster.ts';
import { executePlan } from '../../../src/runner/execute/execute-plan.ts';
import type { RunEvent } from '../../../src/runner/execute/run-events.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { scriptedPlan } from '../scripted-cluster.ts';

describe('probes', () => {
  const factors = [{ name: 'clock' }, { name: 'kill' }, { name: 'power', refines: 'kill' }].map((one): Factor => ({
    ...one,
    fromMs: 0,
    remove: (plan) => plan,
  }));
  const causesIf = (
    fails: (names: readonly string[], salt?: number) => boolean,
    otherwise: 'passes' | 'unknown' = 'passes',
  ) =>
    causesAmong(factors, (kept, redraw) =>
      Promise.resolve(
        fails(
          kept.map(({ name }) => name),
          redraw?.salt,
        )
          ? 'fails'
          : otherwise,
      ),
    );

  it.each(['clock', 'kill', 'power'])('find a need for %s', async (need) => {
    expect(await causesIf((names) => names.includes(need))).toEqual([[need]]);
  });

  it('find both causes of a run that has two', async () => {
    expect(await causesIf((names) => names.includes('power') || names.includes('clock'))).toEqual([
      ['power'],
      ['clock'],
    ]);
  });

  it('need three confirmations once the failure has vanished by chance, and otherwise two', async () => {
    const lastSalt = async (missedSalt: number) => {
      const salts = [0];
      await causesIf((names, salt = 0) => salts.push(salt) > 0 && names.includes('clock') && salt !== missedSalt);
      return Math.max(...salts);
    };
    expect([await lastSalt(-1), await lastSalt(1)]).toEqual([2, 4]);
  });

  it('blame no fault if the failure shows without any, under other random choices', async () => {
    expect(await causesIf(() => true)).toEqual([[]]);
    expect(
      await causesIf((names, salt) => (salt === undefined ? names.includes('clock') : names.length === 0)),
    ).toEqual([[]]);
  });

  it('blame no fault for a failure that any change removes, or if runs without it have no verdict', async () => {
    expect(await causesIf((names, salt) => names.includes('power') && salt === undefined)).toEqual([null]);
    expect(await causesIf((names) => names.includes('power'), 'unknown')).toEqual([null]);
  });
});

describe('a simulated register that keeps its value only in memory', () => {
  const write = { atMs: 100, thread: 0, f: 'write', key: 'k', value: 1 };
  const read = (atMs: number) => ({ atMs, thread: 0, f: 'read', key: 'k', value: null });
  const crash = (atMs: number) => ({ kind: 'kill', node: 'n1', atMs, untilMs: atMs + 50 });
  const skew = { kind: 'clock', node: 'n1', skew: { offsetMs: 5, rate: 1 }, atMs: 50, untilMs: 60 };

  async function failingRun(operations: readonly object[], faults: readonly object[], settings = {}) {
    const course = { kind: 'listed', operations, faults, healMs: [] };
    const plan = scriptedPlan({
      nodes: ['n1'],
      rules: { checks: [], checksIncrementally: false, measuresFaults: false, requiresCoverage: false },
      plan: { system: `${import.meta.dirname}/forgetful.ts`, settings, course },
    });
    const underTest = await systemUnderTestOf(plan);
    const outcome = await executePlan(
      plan,
      underTest,
      await clusterOf(plan, underTest, { runId: 'test', directory: null }),
    );
    return { outcome, underTest };
  }
  const classesOf = async ({ outcome, underTest }: Awaited<ReturnType<typeof failingRun>>, options = {}) =>
    (await withCauses(outcome, underTest, options)).map(classOf);
  const lostInCrash = () => failingRun([write, read(1000)], [skew, crash(500)]);

  it('needs its crash, and not the clock fault before it', async () => {
    expect(await classesOf(await lostInCrash())).toEqual(['linearizable › stale read, needs kill']);
  });

  it('has two causes if a later bug needs no fault, so that this one does not hide the first', async () => {
    const run = await failingRun(
      [write, read(1000), { ...write, atMs: 3000, value: 2 }, read(3100)],
      [crash(500), crash(4000)],
      { losesValue: 2 },
    );
    expect(await classesOf(run)).toEqual([
      'linearizable › stale read, needs kill',
      'linearizable › stale read, needs only timing',
    ]);
  });

  it('gets no cause after an interrupt, or on a real cluster', async () => {
    const run = await lostInCrash();
    expect(await classesOf(run, { signal: AbortSignal.abort() })).toEqual(['linearizable']);
    const real = { ...run.outcome, listed: () => ({ ...run.outcome.listed(), cluster: 'netns' as const }) };
    expect(await classesOf({ ...run, outcome: real })).toEqual(['linearizable']);
  });

  it('is repeated in a test only if "accept" names a cause, and the user hears the result', async () => {
    const { outcome, underTest } = await lostInCrash();
    const messagesWith = async (failure: string, signal = new AbortController().signal) => {
      const texts: string[] = [];
      const onEvent = (event: RunEvent): void => {
        if (event.kind === 'message') texts.push(event.text);
      };
      await failuresToAccept(outcome, underTest, { onEvent }, { accept: [{ failure, reason: 'known' }], signal });
      return texts;
    };
    expect(await messagesWith('linearizable')).toEqual([]);
    expect(await messagesWith('linearizable › needs power')).toEqual([
      'repeated with fewer faults: the class is "linearizable › stale read, needs kill"',
    ]);
    expect(await messagesWith('linearizable › needs power', AbortSignal.abort())).toEqual([
      'the entries of "accept" that name a cause do not apply: runs with fewer faults did not show the cause of this failure',
    ]);
  });
});
