/** What a second judgement of a stored run keeps, withdraws and withholds. */

import { expect, it } from 'vitest';
import { compose, type Verdict } from '../../../checkers/verdict.ts';
import { checkStored, type StoredRun } from '../../../src/runner/recheck/check-stored.ts';
import type { ResultsRecord } from '../../../src/store/run.ts';
import { runScript, scriptedPlan, scriptedSystemUnderTest, type Script } from '../scripted-cluster.ts';
import { classOf, failuresIn } from '../../../src/store/failures.ts';

const short: Script = { course: { timeLimitS: 2 } };
const live = await runScript(short);
const invalid: Verdict = { valid: false, reason: 'wrong' };
const incomplete = { end: { ...live.end, isComplete: false } };
/** As releases up to 0.8 stored it. */
const withoutEnd = { end: undefined };

interface Changes {
  /** Replace or add to the verdicts of the run. */
  readonly had?: Record<string, Verdict>;
  readonly results?: object;
  readonly stored?: Partial<StoredRun>;
  /** The definition, workload and plan as they are now. */
  readonly script?: Script;
}

function judgeAgain({ had = {}, results = {}, stored = {}, script = {} }: Changes = {}) {
  const original = {
    ...compose({ ...live.verdicts, ...had }),
    checks: live.checks,
    end: live.end,
    ...results,
  } as ResultsRecord;
  const plan = scriptedPlan({ ...short, ...script });
  const judged = checkStored(
    {
      plan,
      underTest: scriptedSystemUnderTest(script),
      history: live.compactHistory,
      trace: [],
      original,
      violations: {},
      ...stored,
    },
    10_000,
  );
  const open = Object.entries(judged.verdicts).filter(([, { valid }]) => valid !== true);
  return { ...judged, open: open.map(([name, { valid }]) => `${name}: ${valid}`).join(', ') };
}

const checking = (verdict: object, more = {}): Script => ({
  workload: { checkers: () => [{ name: 'own', check: () => verdict, ...more }] },
});
const finding = (kind: string, fields = {}) => ({
  ...invalid,
  findings: [{ kind, reason: 'wrong', operation: 0, others: [], ...fields }],
});
const ofFinalState = checking(finding('lost', { needsFinalState: true }));
const watching = (violation: string | null) =>
  checking({ valid: true }, { watch: () => ({ record: () => undefined, violation: () => violation }) });
const foundByWatch = { own: { ...invalid, foundBy: 'watch' } as Verdict };
const broken: Verdict = { valid: 'unknown', reason: 'the run broke' };
const starved = { machine: { valid: true } };
const late = checking(finding('late', { isTimeout: true }));

it.each<[string, Changes, string]>([
  ['a valid run stays valid', {}, ''],
  ['a false alarm is withdrawn', { had: { linearizable: invalid } }, ''],
  ['a violation that only the live run could see stays', { had: { progress: invalid } }, 'progress: false'],
  [
    'a run that a false alarm has ended gets no verdict',
    { had: { linearizable: invalid }, results: incomplete },
    'final-reads: unknown',
  ],
  [
    'a run that a real violation has ended needs no more',
    { had: { progress: invalid }, results: incomplete },
    'progress: false',
  ],
  ['an old valid run counts as complete', { results: withoutEnd }, ''],
  ['an old invalid test went on to its end', { had: { linearizable: invalid }, results: withoutEnd }, ''],
  [
    'an old run that stops at a violation may have ended there',
    { had: { linearizable: invalid }, results: withoutEnd, script: { rules: { onViolation: 'stop' } } },
    'final-reads: unknown',
  ],
  ['the error of a checker is forgotten', { had: { run: broken } }, ''],
  ['a run that broke stays without a verdict', { had: { run: broken }, results: withoutEnd }, 'run: unknown'],
  [
    'a checker that now passes refutes its watcher only if that passes too',
    { had: foundByWatch, script: watching('still wrong') },
    'own: false',
  ],
  ['a repaired watcher does', { had: foundByWatch, script: watching(null) }, ''],
  ['the final state is judged in a complete run', { script: ofFinalState }, 'own: false'],
  ['it is not judged in a run that ended early', { script: ofFinalState, results: incomplete }, 'final-reads: unknown'],
  [
    'it is judged in an old run that had failed that check',
    { script: { ...ofFinalState, rules: { onViolation: 'stop' } }, had: { own: invalid }, results: withoutEnd },
    'own: false',
  ],
  [
    'a lost update in a killed run may only be late, if reads may be stale',
    { script: { ...checking(finding('lost')), fields: { consistency: 'sequential' } }, stored: { original: null } },
    'interrupted: unknown',
  ],
  [
    'with linearizability it is lost',
    { script: checking(finding('lost')), stored: { original: null } },
    'interrupted: unknown, own: false',
  ],
  ['a new missed time limit is excused if the machine was starved', { script: late, had: starved }, 'own: unknown'],
  ['one that the run did not excuse stays', { script: late, had: { ...starved, own: invalid } }, 'own: false'],
  [
    'a new required check that has nothing to judge withholds the pass',
    { script: checking({ valid: 'unknown', isChecked: false, reason: 'no reads' }) },
    'required-checks: unknown',
  ],
  [
    'a missing check that the run had been forgiven stays forgiven',
    {
      results: { checks: [{ kind: 'claim', name: 'x', isRequired: true, status: 'not-checked', reason: 'no fault' }] },
    },
    '',
  ],
  [
    'one that had withheld its verdict still does',
    {
      had: { 'required-checks': broken },
      results: { checks: [{ kind: 'claim', name: 'x', isRequired: true, status: 'not-checked', reason: 'no fault' }] },
    },
    'required-checks: unknown',
  ],
])('%s', (_, changes, open) => {
  expect(judgeAgain(changes).open).toBe(open);
});

it('a killed run shows the failures of its trace, and those that it had stored', () => {
  const event = { time: 1e9, node: 'n1', name: 'broken' };
  const trace = [
    { ...event, kind: 'violation', detail: 'two leaders' },
    { ...event, kind: 'log' },
  ] as const;
  const { open, verdicts, checks } = judgeAgain({
    stored: { original: null, trace, violations: { 'replicas-agree': invalid } },
  });
  expect(open).toBe('interrupted: unknown, replicas-agree: false, invariants: false');
  expect(verdicts['invariants']?.reason).toContain('two leaders');
  expect(checks.filter(({ status }) => status === 'failed').map(({ name }) => name)).toEqual([
    'invariants',
    'replicas-agree',
  ]);
});

it('a pass that only the live run could give is listed as not checked, unless it is the effect of a fault', () => {
  const passed = (kind: string, name: string) => ({ kind, name, isRequired: true, status: 'passed' });
  const { checks } = judgeAgain({
    results: {
      checks: [passed('claim', 'replicas-agree'), passed('fault', 'kill'), passed('checker', 'linearizable')],
    },
  });
  const statusOf = (wanted: string) => checks.filter(({ name }) => name === wanted).map(({ status }) => status);
  expect(['replicas-agree', 'kill', 'linearizable'].map(statusOf)).toEqual([['not-checked'], ['passed'], ['passed']]);
});

it('the checker of a model that the system no longer promises is withdrawn', () => {
  const { verdicts } = judgeAgain({
    had: { linearizable: invalid },
    script: { fields: { consistency: 'sequential' } },
  });
  expect([verdicts['linearizable'], verdicts['consistency']?.valid]).toEqual([undefined, true]);
});

it('a crash that only the trace of a killed run has gets the class that it has in a finished run', () => {
  const name = 'db ended by itself with code 1: its last words: starting | Error: no disk';
  const trace = [{ time: 1e9, node: 'n1', kind: 'crash', name }];
  const { verdicts } = judgeAgain({ stored: { original: null, trace } });
  expect(failuresIn(verdicts).map(classOf)).toEqual(['crashes: db ended by itself with code #: Error: no disk']);
});
