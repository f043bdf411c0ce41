/** The parts from which the checks of service are made, on scripted events. */

import { describe, expect, it } from 'vitest';
import { begin } from '../../../../nemesis/target/records.ts';
import type { Operation } from '../../../../src/history/operation.ts';
import { isOutage } from '../../../../src/runner/watch/service/outage-start.ts';
import { UndeclaredRefusals } from '../../../../src/runner/watch/service/refusals.ts';
import { Row } from '../../../../src/runner/watch/service/table.ts';
import { trackStatuses } from '../../../../src/runner/watch/service/statuses.ts';
import { addOperationsServed, isInOutage } from '../../../../src/runner/check/service.ts';
import { phaseChecks } from '../../../../src/runner/check/version-phases.ts';
import { Results } from '../../../../src/runner/check/results.ts';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { versionProbe } from '../../../../src/core/roles.ts';
import { markAsUsers } from '../../../../src/workloads/declared.ts';
import type { Script as ClusterScript } from '../../scripted-cluster.ts';
import { inRun, recordCall, recordFaults } from '../../scripts.ts';
import { nodes, scripted, type Script } from './scripted.ts';
import { compactOf } from '../../../../src/history/compact-history.ts';

describe('a fault from 5 s to 6 s', () => {
  it.each([
    ['1 ok, 3 fail, 5.5 fail, 7 ok', true],
    ['2.5 ok, 3 fail', false],
    ['3 fail, 5.5 ok', false],
    ['1 ok, 7 ok', false],
    ['3 fail, 4 ok heartbeat', true],
    ['3 fail heartbeat', false],
  ])('has met only an outage if clients tried in vain since 3 s before: %s', (calls, expected) => {
    const history = calls.split(', ').flatMap((call, i) => {
      const [s, type, f = 'write'] = call.split(' ');
      const common = { time: Number(s) * 1e9, f, process: 0, value: null };
      return ['invoke', type].map((type, k) => ({ ...common, type, index: 2 * i + k }) as Operation);
    });
    expect(isOutage(compactOf(history), ['heartbeat'], 5e9, 6e9)).toBe(expected);
  });

  it('has met none in a run of trials, whose calls are rare', async () => {
    const metOutage = (script: ClusterScript) =>
      inRun(script, async (run) => {
        await run.cluster.clock.sleep(4000);
        recordCall(run, { type: 'fail' });
        return isInOutage(run, 5e9, 6e9);
      });
    expect([await metOutage({}), await metOutage({ course: { trials: { faults: {} } } })]).toEqual([true, false]);
  });
});

it('a phase of an upgrade is tested once it has served, met another fault, and read older data', () =>
  inRun({ fields: { upgrade: { run: () => ({}) } }, course: { asked: ['upgrade', 'pause'] } }, async (run) => {
    const mixedPhase = (): string => {
      const check = phaseChecks(run).find(({ name }) => name === 'upgrade (mixed versions)');
      return check !== undefined && 'reason' in check ? check.reason : 'passed';
    };
    const steps: ((run: Run) => void)[] = [
      () => recordCall(run, { key: 'old' }),
      () =>
        run.feed.onNodeEvent({
          node: 'n1',
          kind: 'probe',
          name: versionProbe,
          detail: 'new',
          at: run.cluster.clock.now(),
        }),
      () => recordCall(run, { key: 'new' }),
      () => recordFaults(run, 'start-pause'),
      () => recordCall(run, { f: 'read', key: 'new' }),
      () => recordCall(run, { f: 'read', key: 'old' }),
    ];
    const results: string[] = [];
    for (const step of steps) {
      await run.cluster.clock.sleep(10);
      step(run);
      results.push(mixedPhase());
    }
    expect(results).toEqual([
      'the run did not reach this phase',
      'no operation succeeded in this phase',
      'this phase ended before any other fault came',
      'no data of an earlier phase was read in this phase',
      'no data of an earlier phase was read in this phase',
      'passed',
    ]);
    expect(phaseChecks(run)[0]).toMatchObject({ name: 'upgrade (all old)', status: 'not-checked' });
  }));

it.each<[string, object, number]>([
  ['a partition', { kind: 'partition', edges: [['n1', 'n2']] }, 4200],
  ['a partition in the other direction', { kind: 'partition', edges: [['n2', 'n1']] }, 4200],
  ['a pause', { kind: 'pause', node: 'n1' }, 0],
])('after %s of 4 s, servers get the time for which TCP may have backed off', (_, trouble, expectedMs) =>
  inRun({}, async (run) => {
    recordFaults(run, 'start-fault');
    const release = await begin(trouble as never, run.faults.target);
    await run.cluster.clock.sleep(4000);
    recordFaults(run, 'stop-fault');
    await release();
    expect(run.watchers.service.timeline.backoffMs(4000)).toBe(expectedMs);
  }),
);

describe('a majority has to serve', () => {
  const majorityUnder = (f: string, value: object, options = {}) => {
    const run = scripted(options);
    run.nemesis(f, { id: 0, shape: 'one', done: {}, ...value });
    return run.timeline.majority()?.join() ?? null;
  };
  const bounded = { fields: { maxClockSkewMs: 100 } };

  it('under faults that only take nodes out', () => {
    expect(majorityUnder('start-pause', {})).toBe('n1,n2,n3');
    expect(majorityUnder('start-packet', { done: { clogged: [] } })).toBe('n1,n2,n3');
    expect(majorityUnder('start-packet', {})).toBeNull();
    expect(majorityUnder('start-pause', { shape: 'flaps' })).toBeNull();
    expect(majorityUnder('start-pause', { done: { perEventMs: 1 } })).toBeNull();
  });

  it('under a clock skew that the definition allows, unless timers drift', () => {
    expect([majorityUnder('start-clock', {}), majorityUnder('start-clock', {}, bounded)]).toEqual([null, 'n1,n2,n3']);
    expect(majorityUnder('start-clock', { shape: 'timers' }, bounded)).toBeNull();
    expect(majorityUnder('start-clock', { done: { timerRate: 2 } }, bounded)).toBeNull();
  });

  it('without the node with a bad disk, in a run that harms one', () => {
    const harm = { done: { nodes: ['n2'] } };
    expect([majorityUnder('start-disk', harm), majorityUnder('start-disk', harm, { plan: { badDisk: [] } })]).toEqual([
      null,
      'n1,n3',
    ]);
  });
});

it('service is owed once the whole cluster has served again, or from the start if the definition has a limit', () => {
  const isDue = (fields: object, before: (run: Script) => void) => {
    const run = scripted({ fields });
    run.until(1);
    run.wait(1);
    run.kill('n1');
    run.restart('n1');
    before(run);
    return run.faultFree()?.isDue;
  };
  const nothing = () => undefined;
  expect([isDue({}, nothing), isDue({}, (run) => run.until(3))]).toEqual([false, true]);
  expect([isDue({ recoversWithinS: 1 }, nothing), isDue({ startsWithinS: 9 }, nothing)]).toEqual([true, true]);
  expect(isDue({ startsWithinS: 9 }, (run) => run.status('n1'))).toBe(false);
});

it('the clients go on for an operation whose calls keep failing or hang, and for no other', () => {
  const suspectsAfter = (calls: (run: Script) => void, options = {}) => {
    const run = scripted();
    run.until(1);
    run.blip();
    run.until(2);
    run.wait(0.5);
    calls(run);
    return run.operations
      .watchSuspects(run.nowMs, options)
      .open()
      .map(({ scope }) => `${scope.operation ?? 'any'} at ${scope.node ?? 'any'}`);
  };
  const failing = (times: number) => (run: Script) => {
    for (let i = 0; i < times; i++) run.call('write', 'n2', 'k0', 'refused');
    run.call('write', 'n1', 'k0');
    run.call('write', 'n3', 'k0');
    run.call('read', 'n2', 'k0');
  };
  const hanging = (seconds: number) => (run: Script) => {
    run.onOperation?.({
      index: 999,
      process: 9,
      type: 'invoke',
      f: 'write',
      key: 'k0',
      node: 'n2',
      value: 1,
      time: 1e6 * run.nowMs(),
    });
    run.wait(seconds);
    failing(0)(run);
  };
  expect([suspectsAfter(failing(4)), suspectsAfter(failing(5))]).toEqual([[], ['write at n2']]);
  expect(suspectsAfter(failing(1), { isAsking: true })).toEqual(['write at n2']);
  expect(suspectsAfter(failing(5), { failingMs: 1000 })).toEqual([]);
  expect([suspectsAfter(hanging(1)), suspectsAfter(hanging(3))]).toEqual([[], ['write at n2']]);
});

it('an outage is reported once: a crash before it, or a check that has the same one, explains it', () => {
  const outage = { valid: false, reason: 'not served', atMs: 5000, stuckNodes: ['n1'], outageStart: { fromMs: 1000 } };
  const reasonWith = (crashesMs: number[], progress: object | null, requiresCoverage = false) => {
    const service = { operations: { verdict: () => outage }, progress: null, majority: null };
    const results = new Results();
    addOperationsServed(
      results,
      {
        watchers: { service, failures: { crashes: crashesMs.map((atMs) => ({ atMs })) } },
        rules: { requiresCoverage },
        supports: { restartAfterCrash: true },
      } as never,
      progress as never,
    );
    return results.listed()['operations-served']?.reason;
  };
  const same = '"progress" reports the same outage';
  expect([reasonWith([4000], null), reasonWith([6000], null)]).toEqual([
    'an earlier crash explains its outage',
    'not served',
  ]);
  // In a test, the cluster has outlived a crash if updates succeeded afterwards.
  expect([reasonWith([-500], null, true), reasonWith([500], null, true), reasonWith([-500], null)]).toEqual([
    'not served',
    'an earlier crash explains its outage',
    'an earlier crash explains its outage',
  ]);
  const others = [
    { stuckNodes: ['n1'] },
    { outageStart: { fromMs: 1000 } },
    { stuckNodes: ['n2'], outageStart: { fromMs: 2000 } },
  ];
  expect(others.map((other) => reasonWith([], { valid: false, ...other }))).toEqual([same, same, 'not served']);
});

it('a stall is described by the last status of each node', () => {
  const statuses = trackStatuses(nodes, true);
  const probe = (node: string, name: string, detail: unknown) =>
    statuses.onNodeEvent({ node, kind: 'probe', name, detail } as never, 0);
  for (const node of nodes) statuses.onNodeEvent({ node, kind: 'start' } as never, 0);
  probe('n1', 'role', 'follower');
  probe('n1', 'term', 4);
  probe('n1', 'applied', 9);
  probe('n1', 'leader', 'n3');
  probe('n1', 'digest', 'x');
  probe('n2', 'role', 'candidate');
  probe('n2', 'leader', null);
  expect(statuses.describe()).toEqual(['n1 waits for n3 in term 4', 'n2 is candidate without a leader', 'n3 is up']);
  expect(statuses.state()).toBeUndefined();
});

it('a workload that declares no refusals is not checked if an operation ends the run with ten of them', () => {
  const checkAfter = (...types: string[]) => {
    const refusals = new UndeclaredRefusals(markAsUsers({ name: 'own' } as never));
    for (const type of types) refusals.onCompletion({ type, f: 'take', error: 'busy' } as Operation, true);
    return refusals.verdict()?.checks?.[0];
  };
  const ten = Array<string>(10).fill('fail');
  expect(checkAfter('ok', ...ten)).toMatchObject({
    status: 'not-checked',
    reason: expect.stringMatching(
      /^the last 10 calls of "take" were refused \(busy\), so list .*"refusals"/,
    ) as unknown,
  });
  expect([checkAfter(...ten.slice(1)), checkAfter(...ten, 'ok')]).toEqual([undefined, undefined]);
});

it('a row that is refused all night keeps a sample of its calls, with the first one', () => {
  const row = new Row();
  for (let atMs = 0; atMs <= 20_000; atMs++) row.onAttempt({ atMs } as never);
  expect([row.attempts.length, row.attempts[0]?.atMs]).toEqual([10_001, 0]);
});
