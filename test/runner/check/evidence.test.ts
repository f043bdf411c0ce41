/** No check passes without an observation that could have failed it. */

import { optionalChecks } from '../../../src/store/rules.ts';
import { describe, expect, it } from 'vitest';
import type { Check } from '../../../checkers/checks.ts';
import { checkerOf, type DataKind } from '../../../checkers/data/data-checker.ts';
import { runChecker, type Checker } from '../../../checkers/verdict.ts';
import { claimNames } from '../../../src/definitions/protocol.ts';
import { failsOnNames } from '../../../src/definitions/server.ts';
import { checkTableRows } from '../../../src/runner/check/check-table.ts';
import { checkersOfLess } from '../../../src/runner/resolve/requirements.ts';
import { waiverOf, withRequired } from '../../../src/store/required-checks.ts';
import { nothing } from '../../../src/workloads/generator/index.ts';
import { dataKinds, workloads } from '../../../src/workloads/index.ts';
import { runScript, type Script } from '../scripted-cluster.ts';

const declaresAll = {
  claims: claimNames,
  failsOn: failsOnNames,
  everyCallReturns: true,
  availability: () => 0.5,
};

/** For each row of the table, the checks that it lists. One that only measures, warns or revises has none. */
const rows: Readonly<Record<string, readonly string[]>> = {
  history: ['crashes', 'linearizable', 'contention', 'stats', 'successes', 'faults', 'availability', 'refusals'],
  progress: ['progress'],
  errors: ['returns'],
  'without-faults': failsOnNames,
  claims: claimNames,
  'final-reads': ['final-reads'],
  'operations-served': ['operations-served'],
  'undeclared-refusals': [],
  'recovery-time': [],
  'error-rate': [],
  'limit-advice': [],
  'field-advice': [],
  'generator-advice': [],
  interrupted: [],
  machine: [],
  rate: [],
  'system-calls': [],
  limits: [],
  loads: [],
  settings: [],
  'logged-exceptions': [],
  'command-errors': [],
};

const passes = (checks: readonly Check[]): readonly string[] =>
  checks.flatMap(({ kind, name, status }) => (status === 'passed' && ['checker', 'claim'].includes(kind) ? name : []));

describe('the checks of a run', () => {
  it('each have a row here', () => expect(Object.keys(rows)).toEqual(checkTableRows));

  it('have no pass if no call is made', async () => {
    const workload = { generator: () => nothing, finalGenerator: () => nothing, reads: undefined };
    const { checks, calls } = await runScript({
      fields: declaresAll,
      workload,
      rules: { checks: optionalChecks },
      digest: () => 0,
    });
    expect([calls, passes(checks)]).toEqual([[], []]);
  });

  it('pass with evidence if they have something to judge', async () => {
    const { checks } = await runScript({
      fields: declaresAll,
      course: { timeLimitS: 40 },
      faults: [{ kind: 'kill', nodes: ['n3'], s: 20, forS: 5 }],
      status: ({ node }) => ({ role: node === 'n1' ? 'leader' : 'follower', term: 1, commit: 1 }),
      digest: ({ s }) => Math.min(Math.floor(s), 30),
    });
    expect(Object.values(rows).flat()).toEqual(expect.arrayContaining([...passes(checks)]));
    expect(passes(checks)).toEqual(expect.arrayContaining(['linearizable', 'crashes', 'returns', ...claimNames]));
    expect(checks.filter((check) => check.status === 'passed' && !(check.evidence.count > 0))).toEqual([]);
  });
});

const bundled: readonly (readonly [string, Checker])[] = [
  ...workloads.flatMap((workload) => {
    const all = workload.checkers(1000);
    return [...all, ...checkersOfLess(all, { mayLose: false })].map((one) => [workload.name, one] as const);
  }),
  ...Object.entries(dataKinds).map(([name, kind]) => [name, checkerOf(name, kind as unknown as DataKind)] as const),
];

it('no checker of a bundled workload or kind of data passes an empty history', () => {
  expect(
    bundled.filter(([, one]) => runChecker(one, []).valid === true).map(([name, one]) => [name, one.name]),
  ).toEqual([]);
});

describe('replicas agree', () => {
  const agreement = async (digest: NonNullable<Script['digest']>) =>
    (await runScript({ fields: { claims: undefined }, rules: { checks: optionalChecks }, digest })).checkNamed(
      'replicas-agree',
    );

  it('only if their digest has changed', async () => {
    expect(await agreement(() => ({}))).toMatchObject({ status: 'not-checked', isRequired: true });
  });

  it('also if the last digest equals the first, as that of a drained queue does', async () => {
    const evidence = { count: 3, unit: 'replica' };
    expect(await agreement(({ s }) => s > 0.3 && s < 6)).toMatchObject({ status: 'passed', evidence });
  });
});

describe('a client that fails the read of a missing key', () => {
  const missingKey = async (refuses: (isWritten: boolean, reads: number) => boolean) => {
    const written = new Set<string>();
    let reads = 0;
    const serve: Script['serve'] = ({ f, key }) => {
      if (f === 'write') written.add(key);
      return f === 'read' && refuses(written.has(key), ++reads) ? 'refuse' : undefined;
    };
    return (await runScript({ serve, course: { mix: { operationsPerKey: 8 } } })).checkNamed('read (of a missing key)');
  };

  it('has no evidence if a written key gets the same error', async () => {
    const check = await missingKey((isWritten, reads) => !isWritten || reads % 10 === 0);
    expect(check).toMatchObject({ status: 'not-checked', isRequired: true });
  });

  it('hides nothing if no written key does', async () => {
    expect(await missingKey((isWritten) => !isWritten)).toBeUndefined();
  });

  it('is not mistaken for a server that refuses any read now and then', async () => {
    expect(await missingKey((_isWritten, reads) => reads % 3 === 0)).toMatchObject({ status: 'passed' });
  });
});

it('a node that no client calls is required', async () => {
  const { checks } = await runScript({ plan: { concurrency: 2 } });
  expect(checks.filter(({ kind }) => kind === 'node')).toMatchObject([
    { name: 'n3', status: 'not-checked', isRequired: true },
  ]);
});

describe('the logs', () => {
  it.each([
    [0, 'not-checked'],
    [1, 'passed'],
  ])(
    'count for "forbiddenLogs" even if they are empty, and with %i of the "logFiles", those have %s',
    async (files, status) => {
      const fields = { forbiddenLogs: [/panic/], logFiles: ['*.log'] };
      const { checkNamed } = await runScript({ fields, cluster: () => ({ logFilesRead: () => files }) });
      expect(checkNamed('forbiddenLogs')).toMatchObject({ evidence: { count: 3 + files, unit: 'log' } });
      expect(checkNamed('logFiles')).toMatchObject({ status, isRequired: true });
    },
  );

  it.each([
    ['in term 1', 'passed'],
    ['in epoch 1', 'not-checked'],
  ])('with the line "%s" leave "logStatus" and its claim %s', async (name, status) => {
    const fields = { claims: undefined, logStatus: [/term (?<term>\d+)/] };
    const { checkNamed } = await runScript({ fields, events: [{ s: 1, node: 'n1', kind: 'log', name }] });
    const expected = { status, isRequired: true };
    expect(['logStatus', 'monotonic-terms'].map(checkNamed)).toMatchObject([expected, expected]);
  });
});

it('a required check is waived by its name, and not by its kind', () => {
  const check = { kind: 'checker', name: 'fast (altered results)', isRequired: true } as const;
  expect(waiverOf([check])).toBe('--require-checks -checker:fast');
  expect(withRequired([check], ['-checker:fast'])).toMatchObject([{ isRequired: false }]);
  expect(withRequired([check], ['all', '-checker'])).toMatchObject([{ isRequired: true }]);
});
