/** The whole verdicts of the checks of service, on scripted events. */

import { describe, expect, it } from 'vitest';
import { nodes, scripted, type Call, type Script } from '../watch/service/scripted.ts';

const promised = { recoversWithinS: 2 };
const writes = ({ f }: Call): boolean => f === 'write';
const lead = (script: Script, node: string, role = 'leader') => script.event(node, 'probe', 'role', role);

describe('an outage without a fault', () => {
  function violationOf(refuses: (call: Call) => boolean, fields = {}) {
    const script = scripted({ fields: { ...promised, ...fields } });
    script.standbys.learn(nodes);
    script.until(2);
    script.wait(0.1);
    script.blip();
    script.until(9, refuses);
    const { findings: [finding] = [], ...verdict } = script.operations.violation ?? {};
    return {
      ...verdict,
      about: finding?.about,
      steps: finding?.steps,
      calls: [finding?.operation, ...(finding?.others ?? [])],
    };
  }

  it('of one operation names when it began, the errors, and the last call that was served', () => {
    expect(violationOf(writes)).toEqual({
      valid: false,
      reason: '"write" is not served: 49 calls in a row failed in 4 s without a fault, the last with: refused',
      atMs: 6350,
      outageStart: { fromMs: 2000, toMs: 2350 },
      about: 'write',
      steps: ['clients got the error "refused" (49 times)'],
      calls: [292, 84],
    });
  });

  it('of one node names that node, and why it is no standby', () => {
    expect(violationOf(({ node }) => node === 'n2')).toEqual({
      valid: false,
      reason: 'no call is served at n2: 33 calls in a row failed in 4 s without a fault, the last with: refused',
      atMs: 6350,
      stuckNodes: ['n2'],
      about: 'any call at one node',
      steps: [
        'clients got the error "refused" (33 times)',
        'several nodes accepted updates side by side, so this one is no standby; if it is, write "everyNodeRecovers: false"',
      ],
      calls: [296, 88],
    });
    expect(violationOf(({ node }) => node === 'n2', { everyNodeRecovers: true }).steps).toHaveLength(1);
  });

  it('of one key names that key', () => {
    expect(violationOf(({ f, key }) => f === 'read' && key === 'k1')).toEqual({
      valid: false,
      reason: "the key k1 can't be read: 19 calls in a row failed in 4.5 s without a fault, the last with: refused",
      atMs: 7350,
      about: 'a key',
      steps: ['clients got the error "refused" (19 times)'],
      calls: [342],
    });
  });
});

it('an operation that the workload no longer makes is not waited for, unless it has failed', () => {
  const script = scripted({ fields: promised });
  script.standbys.learn(nodes);
  script.until(2);
  script.wait(1);
  script.blip();
  for (const node of ['n1', 'n2']) script.call('read', node, 'k0');
  script.call('write', 'n2', 'k0', 'busy');
  const { open, skip } = script.operations.watchSuspects(script.nowMs, { isAsking: true });
  skip('write');
  expect(
    open()
      .map(({ scope }) => `${scope.operation} at ${scope.node ?? 'any'}`)
      .toSorted(),
  ).toEqual(['read at n3', 'write at any', 'write at n2']);
});

describe('the verdict on a majority', () => {
  const fields = { claims: ['majority-progress'], ...promised };
  function verdictAfter(steps: (script: Script) => void, options = {}) {
    const script = scripted({ fields, ...options });
    lead(script, 'n3');
    script.until(2);
    steps(script);
    return script.majority?.verdict();
  }
  const without = (node: string, untilS: number, refuses?: (call: Call) => boolean) => (script: Script) => {
    script.kill(node);
    script.until(untilS, refuses);
  };

  it('counts each time that it has served without the other nodes', () => {
    const twice = (script: Script): void => {
      without('n1', 3)(script);
      script.restart('n1');
      script.until(4);
      without('n2', 5)(script);
    };
    expect(verdictAfter(twice)).toEqual({
      valid: true,
      passEvidence: { count: 2, unit: 'outage' },
      summary: 'Updates were served while a minority of the nodes was out, 2 times.',
    });
    expect(verdictAfter(() => undefined)?.reason).toBe(
      'no fault took only a minority of the nodes out for long enough',
    );
  });

  it('has the whole length of its first outage, and the state of its leaders when that became too long', () => {
    const electingLate = (script: Script): void => {
      without('n3', 6, writes)(script);
      lead(script, 'n1');
      script.until(7, writes);
      script.until(8);
      script.until(12, writes);
    };
    expect(verdictAfter(electingLate)).toEqual({
      valid: false,
      reason: 'none of 41 updates succeeded in 5 s, while n1, n2 were up and connected',
      subclass: 'no leader',
      atMs: 4250,
      lateAttempts: 32,
    });
    expect(verdictAfter(without('n1', 6, writes))?.subclass).toBe('a leader that does not serve');
  });

  it('judges an outage with all nodes up only in a run without a liveness phase', () => {
    const stalling = (script: Script) => script.until(6, writes);
    expect([
      verdictAfter(stalling)?.valid,
      verdictAfter(stalling, { without: ['whole-cluster-progress'] })?.isChecked,
    ]).toEqual([false, false]);
  });

  it('forgets an outage that ended too early once the same nodes have served', () => {
    const briefly = (script: Script): void => {
      without('n3', 3.5, writes)(script);
      script.restart('n3');
      script.until(4);
    };
    expect(verdictAfter(briefly)?.reason).toMatch(
      /^none of 12 updates succeeded in 1\.\d+ s, while n1, n2 were up and connected, but the fault ended/,
    );
    const thenServing = (script: Script): void => {
      briefly(script);
      without('n3', 5)(script);
    };
    expect(verdictAfter(thenServing)?.valid).toBe(true);
  });
});

describe('a liveness phase without progress', () => {
  function failureOf(refuses: (call: Call) => boolean, servesAtFirst = true, fields = {}) {
    const script = scripted({ fields, plan: { progress: { fromMs: 0, settleMs: 3000, quorum: nodes } } });
    for (const node of nodes) script.event(node, 'start');
    lead(script, 'n1');
    script.until(2, () => !servesAtFirst);
    lead(script, 'n1', 'follower');
    script.wait(0.1);
    script.nemesis('heal', {});
    script.until(9, refuses);
    const { findings: [finding] = [], ...verdict } = script.progress?.failure(script.nowMs()) ?? {};
    return { ...verdict, steps: finding?.steps, others: finding?.others };
  }

  it('says when progress ended, who led last, and what each node is', () => {
    expect(failureOf(() => true)).toEqual({
      valid: false,
      kind: 'no-progress',
      reason:
        'none of 54 operations succeeded from 3 s to 6 s after n1, n2, n3 were healed: n1 is follower, n2 is up, n3 is up; clients got the error "refused" (54 times)',
      subclass: 'no leader',
      outageStart: { fromMs: 2000, toMs: 2350 },
      steps: [
        'progress ended at 2.000 s: process 0 was the last to be served, with write k1 → nothing',
        'n1 was the last to lead, and stepped down at 2.000 s',
        'n1 is follower',
        'n2 is up',
        'n3 is up',
        'clients got the error "refused" (54 times)',
      ],
      others: [84],
    });
  });

  it('points to the logs if nothing has ever succeeded', () => {
    expect(failureOf(() => true, false)).toMatchObject({
      reason: expect.stringMatching(/; none succeeded before, either/) as unknown,
      others: [],
    });
  });

  it('names the kind of update that fails, or the node that is stuck', () => {
    expect(failureOf(writes)).toEqual({
      valid: false,
      kind: 'no-progress',
      reason:
        'none of 27 write operations succeeded from 3 s to 6 s after n1, n2, n3 were healed: n1 is follower, n2 is up, n3 is up; clients got the error "refused" (27 times)',
      subclass: 'no leader',
      outageStart: { fromMs: 2000, toMs: 2350 },
      steps: ['n1 is follower', 'n2 is up', 'n3 is up', 'clients got the error "refused" (27 times)'],
      others: [],
    });
    expect(failureOf(({ node }) => node === 'n2', true, { everyNodeRecovers: true })).toEqual({
      valid: false,
      kind: 'no-progress',
      reason:
        'at n2, none of 18 operations succeeded from 3 s to 6 s after n1, n2, n3 were healed; clients got the error "refused" (18 times)',
      stuckNodes: ['n2'],
      steps: ['clients got the error "refused" (18 times)'],
      others: [],
    });
  });
});

it('nothing is owed while a fault lasts through the liveness phase, and a crash or a node that is down excuses an outage', () => {
  const faultFreePeriodOf = (plan: object, steps: (script: Script) => void) => {
    const script = scripted({ plan });
    script.until(1);
    script.nemesis('heal', {});
    steps(script);
    const faultFree = script.faultFree();
    return faultFree && [faultFree.isStrict, faultFree.tried.join()];
  };
  const nothing = () => undefined;
  const lasting = { course: { kind: 'drawn', lasting: [{}] } };
  expect([faultFreePeriodOf({}, nothing), faultFreePeriodOf(lasting, nothing)]).toEqual([[true, 'n1,n2,n3'], null]);
  expect(faultFreePeriodOf({ progress: { fromMs: 0, settleMs: 1, quorum: ['n1', 'n2'] } }, nothing)).toBeNull();
  expect(faultFreePeriodOf(lasting, (script) => script.nemesis('heal', {}))).toEqual([true, 'n1,n2,n3']);
  expect(faultFreePeriodOf({}, (script) => script.event('n3', 'exit'))).toEqual([false, 'n1,n2']);
});
