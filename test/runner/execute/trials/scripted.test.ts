/** Runs of trials with the calls of a workload, on a scripted cluster. */

import { passedInRun } from '../../../../checkers/checks.ts';
import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../src/cluster/cluster.ts';
import { callAt } from '../../../../src/runner/execute/clients/requests.ts';
import { loadInRounds } from '../../../../src/runner/execute/trials/load.ts';
import { lastingError, recovers } from '../../../../src/runner/execute/trials/recovery.ts';
import { trialMaker } from '../../../../src/runner/execute/trials/trial.ts';
import type { Trials } from '../../../../src/store/plan.ts';
import { lift } from '../../../../src/workloads/generator/index.ts';
import { runScript, type Script } from '../../scripted-cluster.ts';
import { callWatch, recordCall, rulesOfCampaigns, withFaultControl } from '../../scripts.ts';
import { callsIn, inTrial, type TrialScript } from '../scripted-trial.ts';

const nodes = ['n1', 'n2', 'n3'];
const progress = { fromMs: 0, settleMs: 2000, quorum: nodes };
const killable = Object.fromEntries(nodes.map((node) => [node, ['kill']]));
/** Each hold stops its call at a file operation of n1. */
const holding = withFaultControl({
  ...callWatch,
  calls: { ...callWatch.calls, heldBy: () => ({ kind: 'file', node: 'n1', before: 'write' }) },
});

describe('a run of trials', () => {
  const runTrials = (trials: Partial<Trials>, script: Script = {}) =>
    runScript({
      cluster: holding,
      rules: { ...rulesOfCampaigns, checks: ['final-state'] },
      plan: { progress },
      course: {
        timeLimitS: undefined,
        rate: 0,
        trials: { count: 20, violations: 3, moves: ['overtake'], faults: killable, ...trials },
      },
      ...script,
    });

  it('of a correct system makes all of them, checks progress, and reads each key', async () => {
    const { trialStartsMs, failures, verdicts, load, calls } = await runTrials({ count: 5 });
    expect([trialStartsMs.length, failures, verdicts['progress']]).toMatchObject([5, [], { valid: true }]);
    const final = calls.filter(({ s }) => 1000 * s >= load.endMs);
    expect(new Set(final.map(({ f, key }) => `${f} ${key}`))).toEqual(new Set(calls.map(({ key }) => `read ${key}`)));
  });

  it('ends at the first check that finds wrong data, since later trials share that data', async () => {
    const { trialStartsMs, failures, load } = await runTrials(
      {},
      { serve: ({ f }) => (f === 'read' ? { value: -1 } : undefined) },
    );
    expect([trialStartsMs.length, failures.map(({ check }) => check), load.endMs]).toEqual([
      2,
      ['linearizable'],
      Infinity,
    ]);
  });

  it('leaves a system that no longer serves to the check of progress', async () => {
    const { trialStartsMs, failures } = await runTrials({}, { serve: () => 'refuse' });
    expect([trialStartsMs.length, failures[0]?.kind]).toEqual([1, 'no-progress']);
  });

  it('ends after 12 restarts', async () => {
    const { injected } = await runTrials({ moves: ['crash'] });
    expect(injected().filter(({ kind }) => kind === 'kill')).toHaveLength(12);
  });

  it('ends when the trials have caused too many events, and does not count those of an idle system', async () => {
    const trialsWith = async (events: (nowMs: number) => number) => {
      const cluster = (plain: Cluster) => ({ ...holding(plain), events: () => events(plain.clock.now()) });
      return (await runTrials({ count: 3 }, { cluster })).trialStartsMs.length;
    };
    expect(await trialsWith((nowMs) => 1000 * nowMs)).toBe(3);
    expect(await trialsWith((nowMs) => (nowMs > 2000 ? 30_000 : 0))).toBe(1);
  });
});

/** A workload that makes these calls, in order. */
const making = (...names: readonly string[]) => ({
  workload: {
    generator: () => lift(names.map((f, i) => ({ f, key: `k${Math.floor(i / 3)}`, value: f === 'read' ? null : i }))),
  },
});
const writes = making(...Array<string>(20).fill('write'));

describe('one trial', () => {
  const trialOf = (script: TrialScript, chance: number) =>
    inTrial({ ...writes, ...script }, chance, async (parts) => {
      const overlapping = await trialMaker(parts)();
      const faults = parts.run.faults.listed().faults.map(({ kind }) => kind);
      return { calls: callsIn(parts.run).length, overlapping: overlapping.length, faults: faults.join(' ') };
    });
  const fourHolds = 'hold hold hold hold';
  const trials = (...moves: Trials['moves']) => ({ trials: { moves, faults: killable } });

  it('lets a second call overtake the held one', async () => {
    const script = { ...trials('overtake', 'together'), cluster: holding };
    expect(await trialOf(script, 0.9)).toEqual({ calls: 2, overlapping: 2, faults: 'hold' });
  });

  it('starts its calls together if none of four has reached its step', async () => {
    expect(await trialOf(trials('overtake', 'together'), 0.9)).toEqual({ calls: 8, overlapping: 4, faults: fourHolds });
    expect(await trialOf(trials('overtake'), 0.9)).toEqual({ calls: 4, overlapping: 0, faults: fourHolds });
  });

  it('holds no call on a machine that no fault may hit', async () => {
    const script = { trials: { moves: ['overtake'], faults: {} }, cluster: holding } as const;
    expect(await trialOf(script, 0.9)).toMatchObject({ calls: 4, overlapping: 0 });
  });

  it('sometimes starts its calls together although it could hold one', async () => {
    const script = { ...trials('overtake', 'together'), cluster: holding };
    expect(await trialOf(script, 0.1)).toEqual({ calls: 3, overlapping: 2, faults: '' });
  });

  it('may crash a node after a call that could not be held, and may let the next calls race', async () => {
    expect(await trialOf(trials('crash'), 0.65)).toEqual({ calls: 4, overlapping: 1, faults: `${fourHolds} kill` });
    expect(await trialOf({ ...trials('crash'), cluster: holding }, 0.25)).toEqual({
      calls: 5,
      overlapping: 4,
      faults: 'hold kill hold',
    });
  });
});

describe('the calls of a workload', () => {
  it('leave out reads where an update is wanted, and the rest of a key on request', () =>
    inTrial(making('read', 'read', 'write', 'read', 'write', 'read', 'read'), 0.9, async ({ source }) => {
      expect([source.drawChange(0)?.value, source.draw(0)?.f, source.drawChange(0)?.value]).toEqual([2, 'read', 4]);
      expect(source.drawChange(0)).toBeNull();
    }));

  it('race an update against a read, and mostly against another update', async () => {
    const rivalOf = (f: string, chance: number) =>
      inTrial(
        making('read', 'write'),
        chance,
        async ({ source, clients }) => source.draw(1, await clients.call(0, { f, key: 'k0', value: null }))?.f,
      );
    expect([await rivalOf('read', 0.9), await rivalOf('write', 0.9), await rivalOf('write', 0.5)]).toEqual([
      'write',
      'read',
      'write',
    ]);
  });

  it('read each key of a trial, or else make a call at each node', () =>
    inTrial(writes, 0, async ({ source, clients, run }) => {
      await source.observe([await clients.call(1, { f: 'write', key: 'k', value: 1 })]);
      await source.observe([]);
      expect(callsIn(run).slice(1)).toEqual(['read n1 ok', 'write n1 ok', 'write n2 ok', 'write n3 ok']);
    }));

  it('end after ten updates with unknown outcomes, if one model has all the data', async () => {
    const isFull = (fields: object, f: string, count: number) =>
      inTrial({ fields }, 0, async ({ source, run }) => {
        for (let process = 0; process < count; process++) recordCall(run, { type: 'info', f, process });
        recordCall(run, { process: count });
        return source.isFull();
      });
    const oneModel = { promises: { operations: {}, always: {} } };
    expect(await isFull(oneModel, 'write', 10)).toBe(true);
    expect([
      await isFull(oneModel, 'write', 9),
      await isFull(oneModel, 'read', 10),
      await isFull({}, 'write', 10),
    ]).toEqual([false, false, false]);
  });
});

describe('after the trials', () => {
  it('a service gets its time to recover, with growing pauses between the calls', async () => {
    const recovery = (refusesS: number) =>
      inTrial(
        { ...writes, plan: { progress }, serve: ({ s }) => (s < refusesS ? 'refuse' : undefined) },
        0,
        async (parts) => [await recovers(parts), callsIn(parts.run).length / nodes.length],
      );
    expect([await recovery(0), await recovery(0.5), await recovery(9)]).toEqual([
      [true, 1],
      [true, 3],
      [false, 5],
    ]);
  });

  it('a call that keeps getting a 5xx is repeated in the check of progress, until it gets another response', () =>
    inTrial(
      {
        ...writes,
        plan: { progress },
        cluster: ({ clock }) => ({
          connect: (node: string) => ({
            node,
            request: async ({ f }: { f: string }) =>
              f === 'read' && clock.now() < 27_000
                ? { type: 'fail', error: '500 broken' }
                : { type: 'ok', value: null },
            close: () => undefined,
          }),
        }),
      },
      0,
      async (plain) => {
        const read = { f: 'read', key: 'k', value: null };
        const parts = { ...plain, source: { ...plain.source, retrier: () => async () => read } };
        const { run, clients } = parts;
        const failing = await lastingError(parts, [await clients.call(0, read)]);
        const before = callsIn(run).length;
        await loadInRounds(parts, failing ?? undefined).until(() => callsIn(run).at(-1) === 'write n3 ok');
        const atFirstNode = callsIn(run)
          .slice(before)
          .filter((call) => call.includes('n1'));
        expect([...new Set(atFirstNode)]).toEqual(['read n1 fail', 'read n1 ok', 'write n1 ok']);
      },
    ));

  it('the ending can ask a node for a kind of call, in a new session', () =>
    inTrial(making('write', 'read'), 0, async (parts) => {
      const load = loadInRounds(parts);
      const completion = await callAt(parts.run, load, {
        node: 'n2',
        call: ({ f }) => f === 'read',
        isNewSession: true,
      });
      expect(completion).toMatchObject({ type: 'ok', f: 'read', node: 'n2', process: 4 });
      expect(await callAt(parts.run, load, { node: 'n2', call: () => true })).toBeNull();
    }));
});

it('a power cut of a trial counts as tested only if it could reach the data of its node', async () => {
  const effectOf = (kind: 'kill' | 'power', why: string | null) => {
    const cluster = withFaultControl({ losePower: async () => true, whyDiskUnused: async () => why }, { power: true });
    return inTrial({ cluster }, 0, async ({ faults, run }) => {
      await faults.inject({ kind, node: 'n1' });
      return run.faults.effects.get('power');
    });
  };
  expect([await effectOf('power', null), await effectOf('kill', null)]).toEqual([passedInRun, undefined]);
  expect(await effectOf('power', 'keeps no files')).toEqual({
    status: 'not-checked',
    reason: 'n1 keeps no files, so it was only a kill',
  });
});

it('a call that may not be held can still meet a crash, at some moment of its duration', () =>
  inTrial(
    { ...writes, trials: { moves: ['crash'], faults: { n3: ['kill'] } }, serve: () => 'hang' },
    0.7,
    async (parts) => {
      await trialMaker({ ...parts, source: { ...parts.source, mayBeHeld: () => false } })();
      expect(parts.run.faults.listed().faults).toMatchObject([{ kind: 'kill', node: 'n3', atMs: 7 }]);
    },
  ));

it('background calls start on clients that are to spare, and are never the call of a trial', () => {
  const { workload } = making('read', 'read', 'write');
  return inTrial(
    { workload: { ...workload, background: ['read'] }, plan: { concurrency: 6 } },
    0.4,
    async ({ source, run }) => {
      expect(source.draw(0)?.f).toBe('write');
      expect(run.history.toArray()).toMatchObject([{ f: 'read', process: 4, node: 'n2' }]);
    },
  );
});
