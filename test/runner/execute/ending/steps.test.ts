/** Single steps of the ending, on a scripted cluster. */

import { describe, expect, it, vi } from 'vitest';
import { choosesCalls } from '../../../../src/runner/execute/clients/requests.ts';
import { hasFailed } from '../../../../src/runner/execute/ending/final-phase.ts';
import { asksServers } from '../../../../src/runner/execute/ending/first-calls.ts';
import { callsAfterHealing, isRecoveryOver } from '../../../../src/runner/execute/ending/recovery.ts';
import { replicaReads } from '../../../../src/runner/execute/ending/replica-reads.ts';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { loadInRounds } from '../../../../src/runner/execute/trials/load.ts';
import { lift } from '../../../../src/workloads/generator/index.ts';
import { runScript, type Script } from '../../scripted-cluster.ts';
import { inRun, newRun, recordCall, rulesOfCampaigns, recordFaults } from '../../scripts.ts';
import { callsIn, inTrial } from '../scripted-trial.ts';

const kill = { kind: 'kill', nodes: ['n2'], s: 1, forS: 0.5 };
const promises = { operations: {}, always: {} };

it.each<[string, Script, boolean, boolean]>([
  ['a cluster', {}, true, true],
  ['a single node', { nodes: ['n1'] }, true, false],
  ['a cluster that may have standbys', { fields: { everyNodeRecovers: false } }, true, false],
  ['a workload without reads', { workload: { reads: undefined } }, false, false],
  ['a workload whose sessions move', { workload: { reads: undefined, hasMovingSessions: true } }, true, true],
  ['a service', { fields: { promises } }, true, true],
  ['the trials of a service', { fields: { promises }, course: { trials: { faults: {} } } }, false, false],
])('whether Clew chooses calls, and tries each node before the faults, for %s', (_, script, chooses, asks) => {
  expect([choosesCalls(newRun(script)), asksServers(newRun(script))]).toEqual([chooses, asks]);
});

function healAfterFault(run: Run): void {
  recordFaults(run, 'start-pause', 'stop-pause', 'heal');
}

describe('the time to recover', () => {
  const secondsUntilOver = (script: Script, eachSecond: (run: Run, s: number) => void) =>
    inRun(script, async (run) => {
      await run.cluster.clock.sleep(1);
      healAfterFault(run);
      for (let s = 0; s < 100; s++) {
        eachSecond(run, s);
        if (isRecoveryOver(run)) return s;
        await run.cluster.clock.sleep(1000);
      }
      return Infinity;
    });
  const servingFrom = (fromS: number) => (run: Run, s: number) => recordCall(run, { type: s < fromS ? 'fail' : 'ok' });
  const stale = { consistency: 'sequential' };

  it('of a linearizable system ends with its first update', async () => {
    expect(await secondsUntilOver({ fields: { recoversWithinS: 5 } }, servingFrom(2))).toBe(2);
  });

  it('does not end with a read', async () => {
    const onlyReads = (run: Run) => {
      recordCall(run, { f: 'read' });
      recordCall(run, { type: 'fail' });
    };
    expect(await secondsUntilOver({ fields: { recoversWithinS: 5 } }, onlyReads)).toBe(6);
  });

  it('of a system with stale reads lasts as long as its definition says', async () => {
    expect(await secondsUntilOver({ fields: { ...stale, recoversWithinS: 5 } }, servingFrom(2))).toBe(5);
    expect(await secondsUntilOver({ fields: stale }, servingFrom(2))).toBe(2);
  });

  it('ends after a second if the clients have nothing more to do', async () => {
    expect(await secondsUntilOver({}, () => undefined)).toBe(1);
  });
});

it('"everyCallReturns" gets its calls only once those from before the healing have ended', () =>
  inRun({}, async (run) => {
    const hasEnough = callsAfterHealing(run, 1000);
    const old = run.recorder.invoke({ type: 'invoke', process: 1, f: 'read', value: null, time: 0 }, 0, 'n1');
    healAfterFault(run);
    const seen: boolean[] = [];
    for (let s = 0; s < 4; s++) {
      if (s === 2) run.recorder.complete(old, { type: 'info', value: null }, 2e9);
      if (s === 2) recordCall(run, { type: 'invoke' });
      seen.push(hasEnough());
      await run.cluster.clock.sleep(1000);
    }
    expect(seen).toEqual([false, false, false, true]);
  }));

it('replicas are read key by key, the latest first, and a key again only after its next update', () =>
  inTrial(
    { serve: ({ key, node, s }) => (key === 'a' && node === 'n3' && s < 1 ? { value: -1 } : undefined) },
    0,
    async (parts) => {
      const { run, clients } = parts;
      const agree = replicaReads(run, loadInRounds(parts));
      const write = (key: string) => clients.call(0, { f: 'write', key, value: 1 });
      const readsOf = async () => {
        const before = callsIn(run).length;
        return [await agree(), callsIn(run).length - before];
      };
      expect(await readsOf()).toEqual([false, 0]);
      await write('a');
      await write('b');
      expect(await readsOf()).toEqual([false, 6]);
      await clients.sleep(1000);
      expect(await readsOf()).toEqual([true, 3]);
      await write('b');
      expect(await readsOf()).toEqual([true, 3]);
    },
  ));

describe('whether a run has failed, so that nothing may be restarted or overwritten,', () => {
  const checking = (verdict: object, name = 'own') => ({
    workload: { checkers: () => [{ name, check: () => verdict }] },
  });

  it.each<[string, Script, boolean]>([
    ['a pass', checking({ valid: true }), false],
    ['a violation', checking({ valid: false }), true],
    ['a checker without a verdict', checking({ valid: 'unknown' }), true],
    ['a checker that had nothing to judge', checking({ valid: 'unknown', isChecked: false }), false],
    ['a broken assertion', { events: [{ s: -0.5, node: 'n1', kind: 'violation', name: 'broken' }] }, true],
  ])('after %s', async (_, script, expected) => {
    expect(await inRun(script, hasFailed)).toBe(expected);
  });
});

describe('the final restart', () => {
  it('is left out if the workload has no final reads', async () => {
    const { checkNamed } = await runScript({
      faults: [kill],
      course: { timeLimitS: 3 },
      workload: { finalGenerator: () => null },
    });
    expect(checkNamed('final-restart')).toMatchObject({ reason: 'the workload has no final reads to repeat' });
  });

  it('takes one node after the other if only one may crash, and waits for each to catch up', async () => {
    const { injected, failures } = await runScript({
      faults: [kill],
      course: { timeLimitS: 3, asked: ['kill:one'] },
      fields: { claims: ['replicas-agree'] },
      status: ({ node, restarts, upS }) => ({ applied: node === 'n1' && restarts > 0 && upS < 2.5 ? 1 : 2 }),
    });
    const [, ...restarts] = injected();
    const pausesS = restarts.slice(1).map(({ atMs }, i) => Math.round((atMs - (restarts[i]?.atMs ?? 0)) / 1000));
    expect([failures, restarts.map((one) => 'node' in one && one.node), pausesS]).toEqual([
      [],
      ['n1', 'n2', 'n3'],
      [3, 1],
    ]);
  });

  it('is followed by an update, and by reads of its key', async () => {
    const { history, calls } = await runScript({ faults: [kill], course: { timeLimitS: 3 } });
    const restart = history.findLastIndex(({ f }) => f === 'stop-kill');
    const later = calls.filter(({ index }) => index > restart);
    const fromUpdate = later.slice(later.findIndex(({ f }) => f === 'write'));
    const keysOf = (name: string) => new Set(fromUpdate.filter(({ f }) => f === name).map(({ key }) => key));
    expect([fromUpdate[0]?.f, fromUpdate.at(-1)?.f, keysOf('read')]).toEqual(['write', 'read', keysOf('write')]);
  });
});

it('a run of a campaign without a liveness phase heals after its last fault, and calls for 1.5 s more', async () => {
  const { history, load } = await runScript({
    faults: [kill, { ...kill, s: 2 }],
    course: { timeLimitS: undefined },
    rules: rulesOfCampaigns,
  });
  const healedMs = (history.find(({ f }) => f === 'heal')?.time ?? 0) / 1e6;
  expect([Math.floor(healedMs / 500), Math.floor((load.endMs - healedMs) / 500)]).toEqual([5, 3]);
});

it.each([
  [{}, true],
  [{ everyCallReturns: true }, false],
])(
  'the load slows down while Clew only waits for a system to recover, unless rare hangs matter: %j',
  async (fields, isSlowed) => {
    const { calls } = await runScript({
      faults: [kill],
      fields,
      course: { timeLimitS: 3, rate: 100 },
      serve: ({ s }) => (s > 1.2 && s < 20 ? 'refuse' : undefined),
    });
    const rateAt = (fromS: number) => calls.filter(({ s }) => s >= fromS && s < fromS + 3).length / 3;
    expect([rateAt(4) > 60, rateAt(16) < 25]).toEqual([true, isSlowed]);
  },
);

it('replicas that have to converge are each asked for their own copy', () =>
  inTrial({ fields: { consistency: 'convergence' } }, 0, async (parts) => {
    const start = vi.spyOn(parts.clients, 'start');
    await parts.clients.call(0, { f: 'write', key: 'k', value: 1 });
    expect(await replicaReads(parts.run, loadInRounds(parts))()).toBe(true);
    expect(start.mock.calls.slice(1).map(([, what]) => what)).toMatchObject([
      { node: 'n1' },
      { node: 'n2' },
      { node: 'n3' },
    ]);
  }));

it('a final phase that is not only reads is repeated only if its workload allows that', async () => {
  const finalGenerator = () =>
    lift([
      { f: 'write', key: 'end', value: -1 },
      { f: 'read', key: 'end', value: null },
    ]);
  const finalWritesOf = async (workload: object) => {
    const { calls } = await runScript({
      faults: [kill],
      course: { timeLimitS: 3 },
      rules: { checks: ['final-restart'] },
      workload: { finalGenerator, ...workload },
    });
    return calls.filter(({ value }) => value === -1).length;
  };
  expect([await finalWritesOf({}), await finalWritesOf({ canRepeatFinalPhase: true })]).toEqual([1, 2]);
});
