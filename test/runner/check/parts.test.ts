/** The smaller checks of a run, and what they share. */

import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../../checkers/verdict.ts';
import {
  exitedNodes,
  harmsOneNode,
  mayBeUnavailable,
  possibleClasses,
  withLastHarm,
} from '../../../src/runner/check/bad-disk.ts';
import { CommandWatch } from '../../../src/runner/watch/commands.ts';
import { cutoffVerdict } from '../../../src/runner/check/cutoff.ts';
import { isFatalCheck } from '../../../src/runner/watch/early-end.ts';
import { isOfClass, isOfClassAnywhere, leadingWith, timeOfFailure } from '../../../src/store/failures.ts';
import { finalStateExcuse } from '../../../src/runner/check/final-state.ts';
import { historyCheckers } from '../../../src/runner/check/history-checkers.ts';
import { restartSteps } from '../../../src/runner/check/restart-scope.ts';
import { checksOf, checksOfVerdicts } from '../../../src/runner/check/run-checks.ts';
import { serverInvariants } from '../../../src/runner/check/server-invariants.ts';
import { withStatements } from '../../../src/runner/check/statements.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { runScript, scriptedPlan, type Script } from '../scripted-cluster.ts';
import { inRun, newRun, rulesOfCampaigns, withFaultControl } from '../scripts.ts';

const finding = (kind: string, fields = {}) => ({ kind, reason: `it is ${kind}`, operation: 0, others: [], ...fields });
const invalid = (...findings: ReturnType<typeof finding>[]) =>
  ({ valid: false, reason: findings[0]?.reason, findings }) as Verdict;

describe('a bad disk', () => {
  const tolerant = { claims: ['majority-progress'] };
  const harmed: Script = {
    plan: { badDisk: ['errors'] },
    cluster: withFaultControl({ mayStop: (node: string) => node !== 'n1', isUp: (node: string) => node === 'n3' }),
  };

  it('may lose data only where a majority goes on without its node', () => {
    const { system } = newRun({ fields: tolerant }).underTest;
    expect([3, 2].map((nodes) => possibleClasses(['errors', 'loss'], system, nodes))).toEqual([
      ['errors', 'loss'],
      ['errors'],
    ]);
  });

  it('excuses the exit of its own node, and an outage of a system that needs all nodes', () => {
    expect([exitedNodes(newRun(harmed)), exitedNodes(newRun({ ...harmed, plan: {} }))]).toEqual([['n2'], []]);
    const scripts = [harmed, { ...harmed, fields: tolerant }, { ...harmed, plan: {} }];
    expect(scripts.map((script) => mayBeUnavailable(newRun(script)))).toEqual([true, false, false]);
  });

  it('is named in a failure, by its last damage rather than by an error that lasts', () => {
    const error = { kind: 'disk', node: 'n2', trouble: { kind: 'io-error' } };
    const damage = { kind: 'damage', node: 'n2', how: { kind: 'wipe', files: 'all', bits: 1, seed: 1 } };
    const reasonAfter = (...records: object[]) =>
      withLastHarm({ plan: scriptedPlan(harmed), faults: { target: { records: () => records } } } as never, 'lost');
    expect([reasonAfter(damage, error), reasonAfter(error, { kind: 'kill', node: 'n1' }), reasonAfter()]).toEqual([
      'lost; the last fault of n2’s disk: wipe',
      'lost; the last fault of n2’s disk: io-error',
      'lost',
    ]);
  });

  it('stays the disk of one node among as many while a plan shrinks', () => {
    const planOf = (nodes: string[], ...harmedNodes: string[]) =>
      ({
        badDisk: ['errors'],
        nodes,
        course: { kind: 'listed', faults: harmedNodes.map((node) => ({ kind: 'disk', node })) },
      }) as unknown as RunPlan;
    const three = ['n1', 'n2', 'n3'];
    const candidates = [planOf(three, 'n1', 'n1'), planOf(three, 'n1', 'n2'), planOf(['n1'], 'n1')];
    expect(candidates.map((plan) => harmsOneNode(plan, planOf(three)))).toEqual([true, false, false]);
  });
});

describe("a user's command that fails", () => {
  function verdictUnder(...faults: object[]) {
    const watch = new CommandWatch(() => 5000);
    watch.add('compact', 'n1', null);
    watch.add('compact', 'n2', 'no\n  leader\n', 4000);
    return watch.verdict(() => faults as never);
  }

  it('is a warning that quotes its error', () => {
    expect(verdictUnder()?.warning).toBe(
      '"compact" failed in 1 of 2 calls, 1 time without any other fault. At 5 s on n2: no leader.',
    );
  });

  it.each([
    [{ kind: 'kill', atMs: 4500, untilMs: null }, false],
    [{ kind: 'kill', atMs: 0, untilMs: 2500 }, false],
    [{ kind: 'command', name: 'backup', atMs: 4500, untilMs: 4600 }, false],
    [{ kind: 'kill', atMs: 0, untilMs: 1500 }, true],
    [{ kind: 'kill', atMs: 5500, untilMs: null }, true],
    [{ kind: 'command', name: 'compact', atMs: 4000, untilMs: 5000 }, true],
  ])('is no warning during or just after another fault: %j', (fault, warns) => {
    expect(verdictUnder(fault)?.warning !== undefined).toBe(warns);
  });
});

it('a test that was cut short lists the rest of its time as not checked', () => {
  const cutoff = { atMs: 2500, resource: 'disk' } as const;
  expect(cutoffVerdict(cutoff, { name: 'test', timeLimitS: 10, healAtMs: 0 }).checks).toMatchObject([
    { name: 'time-limit', reason: 'it ran for only 25 % of its time, 2.5 of 10 s' },
  ]);
  expect(cutoffVerdict(cutoff, { name: 'trials' }).checks).toBeUndefined();
});

it.each<[string, Script, boolean]>([
  ['a cluster', {}, true],
  ['a single node', { nodes: ['n1'] }, false],
  ['a check that the workload lets go on', { workload: { nonFatalChecks: ['linearizable'] } }, false],
  ['an accepted failure', { rules: { endsEarly: { accepted: ['linearizable'] } } }, false],
])('whether wrong data ends the run of a campaign early, for %s', (_, script, expected) => {
  expect(isFatalCheck(newRun({ rules: rulesOfCampaigns, ...script }), 'linearizable')).toBe(expected);
});

describe('a class of failures', () => {
  const crash = { check: 'crashes', kind: 'boom', subclass: 'in apply', earlier: { kind: 'exit 1' } };

  it('matches with or without its subclass, and by its earlier name', () => {
    const names = ['crashes: boom › in apply', 'crashes: boom', 'crashes: exit 1', 'crashes: bang'];
    expect(names.map((name) => isOfClass(crash, name))).toEqual([true, true, true, false]);
    expect(names.map((name) => isOfClassAnywhere(crash, name))).toEqual([true, true, true, false]);
  });

  it('that a schedule was stored for gives the reason, also within one checker', () => {
    const verdicts = { stats: { valid: true }, set: invalid(finding('lost'), finding('duplicate')) };
    expect(Object.entries(leadingWith('set: duplicate', verdicts))).toMatchObject([
      ['set', { reason: 'it is duplicate', findings: [{ kind: 'duplicate' }, { kind: 'lost' }] }],
      ['stats', {}],
    ]);
    expect(leadingWith('set: lost', verdicts)).toBe(verdicts);
  });

  it('first shows when the earliest of its calls has returned', () => {
    const history = [0, 1, 1, 0].map((process, index) => ({ index, process, time: 1e6 * index })) as never;
    const verdict = invalid(finding('lost'), finding('duplicate', { operation: 1 }));
    const timeOf = (check: string, kind: string) => timeOfFailure({ check, kind, reason: '' }, verdict, history);
    expect([timeOf('set', 'lost'), timeOf('set', 'duplicate'), timeOf('linearizable', '')]).toEqual([3, 2, 2]);
  });
});

describe('without its final reads, a run', () => {
  const lost = finding('lost', { needsFinalState: true });
  const excused = (verdict: Verdict, checker = {}) =>
    finalStateExcuse({ name: 'set', ...checker } as never).apply(verdict, 'set');
  const failed = (name: string) => ({ kind: 'checker', name, isRequired: true, status: 'failed', reason: '' }) as const;

  it('keeps only the violations that need none, and lists the others as not checked', () => {
    const verdict = {
      ...invalid(lost, finding('duplicate')),
      violations: { lost: 1, duplicate: 1 },
      checks: [failed('lost'), failed('duplicate')],
    };
    const rest = excused(verdict, { needsFinalState: true });
    expect(rest).toMatchObject({ valid: false, reason: 'it is duplicate', findings: [{ kind: 'duplicate' }] });
    expect(rest).toHaveProperty('violations', { duplicate: 1 });
    expect(rest.checks?.map(({ name, status }) => `${name} ${status}`)).toEqual([
      'lost not-checked',
      'duplicate failed',
      'set (final state) not-checked',
    ]);
  });

  it('has no result for a checker of nothing but the final state', () => {
    const verdicts = [invalid(lost), { valid: 'unknown' }, { valid: true }] as const;
    expect(verdicts.map((verdict) => excused(verdict, { needsFinalState: true }).isChecked)).toEqual([
      false,
      false,
      undefined,
    ]);
    expect(excused(invalid(lost)).valid).toBe(true);
  });
});

it('a finding gets the SQL of its own operations', () => {
  const recorded = new Map([1, 2, 4].map((index) => [index, [`statement ${index}`] as never]));
  const verdict = invalid(finding('cycle', { operation: 4, others: [1] }), finding('other'));
  expect(withStatements(verdict, recorded).findings?.map(({ sql }) => sql?.map(({ operation }) => operation))).toEqual([
    [1, 4],
    undefined,
  ]);
});

it('a node that never reports its invariant is named', async () => {
  const events = [{ s: -0.5, node: 'n2', kind: 'probe', name: 'invariant', detail: true }] as const;
  const { polled } = await inRun({ events, fields: { invariant: () => null } }, serverInvariants);
  expect(polled).toEqual({ responding: ['n2'], silent: ['n1', 'n3'] });
});

it.each<[Script, string]>([
  [{}, 'crashes linearizable contention stats faults availability exceptions refusals'],
  [{ rules: rulesOfCampaigns }, 'crashes linearizable refusals'],
  [
    { fields: { consistency: 'convergence' } },
    'crashes updates contention final-conflicts stats consistency faults availability exceptions refusals',
  ],
  [{ fields: { consistency: 'convergence' }, rules: rulesOfCampaigns }, 'crashes updates consistency refusals'],
])(
  'a run has the checkers of its consistency model, and a test also those of its coverage (%#)',
  (script, expected) => {
    expect(
      historyCheckers(newRun(script))
        .map(({ name }) => name)
        .join(' '),
    ).toBe(expected);
  },
);

it.each<[string[], Script, string[]]>([
  [['pause'], {}, []],
  [['kill'], {}, ['kill of n1,n2,n3 at once']],
  [['kill'], { plan: { avoid: ['kill'] } }, []],
  [['kill:one'], {}, ['kill of n1,n2,n3 in turn']],
  [['kill:primaries'], {}, []],
  [['kill'], { plan: { needs: ['db'] }, fields: { needs: { db: {} } } }, ['kill of n1,n2,n3 at once']],
])('the final restart stays within the faults %j (%#)', (asked, script, expected) => {
  const steps = restartSteps(newRun({ course: { asked }, ...script }));
  expect(
    steps.map(({ crash, nodes, isRolling }) => `${crash.kind} of ${nodes.join()} ${isRolling ? 'in turn' : 'at once'}`),
  ).toEqual(expected);
});

describe('the list of checks', () => {
  const listed = (script: Script, before: (run: ReturnType<typeof newRun>) => void = () => undefined) => {
    const run = newRun({ rules: { checks: [] }, ...script });
    before(run);
    return checksOf(run, {})
      .filter(({ name }) => name !== 'kill')
      .map((check) => `${check.name}: ${'reason' in check ? check.reason : 'passed'}`);
  };
  const killing = { course: { asked: ['kill'] } };

  it('requires the checkers of the workload and the claims of the definition, where they apply', () => {
    const passed = { valid: true };
    const verdicts = {
      linearizable: passed,
      stats: passed,
      'replicas-agree': passed,
      'majority-progress': passed,
      consistency: { valid: true, isApplicable: false },
    };
    const checks = checksOfVerdicts(newRun({ fields: { claims: ['replicas-agree'] } }), verdicts as never);
    expect(checks.filter(({ isRequired }) => isRequired).map(({ name }) => name)).toEqual([
      'linearizable',
      'replicas-agree',
    ]);
  });

  it('says if the definition rules out a crash of all nodes', () => {
    expect(listed({ ...killing, fields: { crashesAtOnce: 1 } })).toEqual([
      'crash of all nodes: "crashesAtOnce" rules it out',
    ]);
    expect([listed(killing), listed({ fields: { crashesAtOnce: 1 } })]).toEqual([[], []]);
  });

  it.each([
    [[], 'no crash took the majority away'],
    [['timeout'], 'each call of it failed'],
    [['timeout', null], 'passed'],
  ])('says whether "restartGroup" has ever worked: %j', (errors, expected) => {
    const checks = listed({ ...killing, fields: { restartGroup: () => undefined } }, ({ faults }) => {
      faults.commands.add('compact', 'n1', null);
      for (const error of errors) faults.commands.add('restartGroup', 'n1', error);
    });
    expect(checks).toEqual([`restartGroup: ${expected}`]);
  });

  it('says whether any log file was searched', () => {
    const checks = [0, 1].map((files) => listed({ cluster: () => ({ logFilesRead: () => files }) }));
    expect(checks).toEqual([['logFiles: no node has such a file to search for "forbiddenLogs"'], ['logFiles: passed']]);
  });
});

it('a violation of the final state names "settlesWithinS" only if the final reads have waited that long', async () => {
  const adviceWith = async (settlesWithinS: number) => {
    const check = () => invalid(finding('lost', { needsFinalState: true }));
    const { verdicts } = await runScript({
      course: { timeLimitS: 1 },
      fields: { settlesWithinS },
      workload: { checkers: () => [{ name: 'set', check }] },
    });
    return verdicts['set']?.advice;
  };
  expect(await adviceWith(0.001)).toMatch(/^The time limit comes from "settlesWithinS: 0.001"/);
  expect(await adviceWith(5)).toBeUndefined();
});

it('errors before the first fault are a warning, and a failure if the definition says so', async () => {
  const verdictWith = async (fields: object, thrownErrors = new Set(['refused'])) => {
    const { verdicts } = await runScript({
      fields,
      course: { timeLimitS: 4 },
      serve: ({ s, f }) => (f === 'write' && s > 1 && s < 2.5 ? 'refuse' : undefined),
      cluster: ({ clients }) => ({ clients: { ...clients, thrownErrors } }),
    });
    return verdicts['unexpected-errors'];
  };
  expect(await verdictWith({})).toMatchObject({
    valid: true,
    warning: expect.stringContaining('let the client throw Refused') as unknown,
  });
  expect(await verdictWith({ failsOn: ['unexpected-errors'] })).toMatchObject({ valid: false });
  expect(await verdictWith({}, new Set())).toBeUndefined();
});
