/** The verdict on a run of a counter without a model. Its sequential executions are computed, and its confirming runs scripted. */

import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Json } from '../../../../src/core/json.ts';
import { compactOf } from '../../../../src/history/compact-history.ts';
import type { Response, TrialCall } from '../../../../src/runner/check/races/calls.ts';
import { checkWithoutModel } from '../../../../src/runner/check/races/check-races.ts';
import { Reference } from '../../../../src/runner/check/races/reference.ts';
import type { ListedSchedule, RunPlan } from '../../../../src/store/plan.ts';
import { newRun } from '../../scripts.ts';
import { historyOf, type Span } from './spans.ts';

afterEach(() => void vi.restoreAllMocks());

interface Execution {
  /** How many there were before it. */
  readonly ordinal: number;
  readonly isTwin: boolean;
  readonly isFresh: boolean;
  /** The sequences of the database have skipped this many values. */
  readonly skippedIds: number;
}

/** `sum` counts the calls of `add` so far. Undefined leaves the result as it is. */
type ResultOf = (f: string, sum: number, execution: Execution) => Json | undefined;

interface Case {
  /** The spans of each trial, which begins a second after the one before with a reset. */
  readonly trials: readonly (readonly Span[])[];
  /** Replaces the result of a call in a sequential execution. */
  readonly result?: ResultOf;
  /** The classes that the run of a trial by itself has. Default: a wrong state. */
  readonly again?: (schedule: ListedSchedule) => readonly string[];
  readonly hooks?: object;
  readonly plan?: object;
  readonly fields?: object;
  readonly reset?: 'restore' | 'restart';
}

async function judge({
  trials,
  result,
  again = () => ['races: wrong state (add)'],
  hooks,
  plan,
  fields,
  reset = 'restore',
}: Case) {
  const executions: Execution[] = [];
  const execute = async (order: readonly TrialCall[], how: Omit<Execution, 'ordinal'>) => {
    const execution = { ...how, ordinal: executions.length };
    executions.push(execution);
    let sum = 0;
    const responses = order.map(({ f }): Response => {
      if (f === 'add') sum++;
      return {
        kind: 'result',
        value: result?.(f, sum, execution) ?? (f === 'add' ? 'done' : sum),
        isRead: f !== 'add',
      };
    });
    return { key: 'trial', responses };
  };
  vi.spyOn(Reference.prototype, 'execute').mockImplementation(function (
    this: Reference,
    order,
    isTwin = false,
    isFresh = this.startsFresh,
  ) {
    return execute(order, { isTwin, isFresh, skippedIds: 0 });
  });
  vi.spyOn(Reference.prototype, 'executeWithGap').mockImplementation((order, skippedIds) =>
    execute(order, { isTwin: false, isFresh: false, skippedIds }),
  );

  const spans = trials.flatMap((own, i) =>
    [['reset', -20, -10, { how: reset }] as Span, ...own].map(([what, fromMs, toMs, response]): Span => [
      what.replace(/ a$/, ` t${i}`),
      1000 * (i + 1) + fromMs,
      1000 * (i + 1) + toMs,
      response ?? { answer: 'done' },
    ]),
  );
  const faults = spans.filter(([what]) => what === 'kill').map(([kind, atMs, untilMs]) => ({ kind, atMs, untilMs }));
  const operations = spans.map(([what, atMs]) => ({ key: what.split(' ')[1], atMs }));
  const promises = { operations: { add: {}, get: {} } };
  const base = newRun({
    fields: { promises, needs: { db: { snapshot: () => undefined } }, ...fields },
    ...(plan && { plan }),
    ...(hooks && { hooks }),
  });
  const run = { ...base, history: compactOf(historyOf(...spans)) };
  let confirmingRuns = 0;
  const { verdicts, compared, confirmed } = await checkWithoutModel(
    run,
    () => ({ ...run.plan, course: { kind: 'listed', operations, faults } }) as unknown as RunPlan,
    async ({ course }) => {
      confirmingRuns++;
      return { failures: again(course as ListedSchedule).map((name) => ({ check: name, kind: '', reason: '' })) };
    },
  );
  const freshStarts = executions.filter(({ isFresh }) => isFresh).length;
  const valid = `${verdicts['races']?.valid} ${verdicts['atomicity']?.valid}`;
  return { valid, verdicts, compared, confirmed: [...confirmed.keys()], confirmingRuns, freshStarts };
}

/** Two calls overlap, and a read then returns `sum`. */
const race = (sum: Json): Span[] => [
  ['add a', 0, 20],
  ['add a', 10, 30],
  ['get a', 40, 50, { answer: sum, isRead: true }],
];
const [correct, lostUpdate] = [race(2), race(1)];
const underFault = (spans: Span[]): Span[] => [...spans, ['kill', 12, 14]];
const listed = { course: { kind: 'listed', operations: [], faults: [], healMs: [] } };

it('a run passes if a sequential order explains each trial that had a race, and needs no fresh start for that', async () => {
  const sequential: Span[] = [
    ['add a', 0, 5],
    ['get a', 40, 50, { answer: 7, isRead: true }],
  ];
  const { verdicts, compared, freshStarts } = await judge({ trials: [correct, sequential, correct] });
  expect([compared, freshStarts]).toEqual([{ trials: 2, undecided: {}, ignored: {}, observed: { add: true } }, 0]);
  expect(verdicts['races']).toEqual({
    ...compared,
    valid: true,
    passEvidence: { count: 2, unit: 'trial' },
    summary: 'A sequential order explained 2 trials.',
    findings: [],
  });
});

describe('a trial that no order explains', () => {
  const trials = [correct, lostUpdate, lostUpdate, correct];

  it('is a violation once one of its class has failed again by itself', async () => {
    expect(await judge({ trials })).toMatchObject({
      valid: 'false true',
      confirmed: ['races: wrong state (add)'],
      confirmingRuns: 1,
      compared: { trials: 4 },
    });
  });

  it('leaves the run without a verdict if it does not, unless the caller counts such suspects', async () => {
    const { valid, compared, confirmingRuns } = await judge({ trials, again: () => ['crashes'] });
    expect([valid, confirmingRuns, Object.keys(compared.suspects ?? {}), Object.values(compared.undecided)]).toEqual([
      'unknown true',
      6,
      ['races: wrong state (add)'],
      [2],
    ]);
    const many = [lostUpdate, correct, correct, correct];
    expect((await judge({ trials: many, again: () => [], hooks: { countsSuspects: true } })).valid).toBe('true true');
  });

  it('ends the comparisons if the caller wants the first race, or if each trial costs a start', async () => {
    const opening = {
      plan: { course: { ...newRun().plan.course, nemesis: 'trials', trials: { violations: 1, faults: {} } } },
      hooks: { stopsAtFirstRace: 'if-costly' },
    };
    const cases = [
      { hooks: { stopsAtFirstRace: 'always' } },
      { ...opening, reset: 'restart' },
      opening,
      { reset: 'restart' },
    ] as const;
    const skipped = [];
    for (const one of cases) skipped.push((await judge({ trials, ...one })).compared.skipped);
    expect(skipped).toEqual([2, 2, undefined, undefined]);
  });

  it('ends them after three suspects if each order needs a fresh start', async () => {
    const five = Array.from({ length: 5 }, () => lostUpdate);
    expect([
      (await judge({ trials: five, reset: 'restart' })).compared.trials,
      (await judge({ trials: five })).compared.trials,
    ]).toEqual([3, 5]);
  });

  it('is a failure of atomicity if it had a fault, and a race if it fails without that too', async () => {
    const needingFault = ({ faults }: ListedSchedule) => (faults.length > 0 ? ['atomicity: wrong state (add)'] : []);
    const suspect = [underFault(lostUpdate), correct];
    expect((await judge({ trials: suspect, again: needingFault })).valid).toBe('true false');
    const always = ({ faults }: ListedSchedule) => [`${faults.length > 0 ? 'atomicity' : 'races'}: wrong state (add)`];
    expect((await judge({ trials: suspect, again: always })).valid).toBe('false true');
  });

  it('is no suspect if it only got an error after the fault of an earlier trial', async () => {
    const suspectsOf = async (first: Span[]) => {
      const failing: Span[] = [
        ['add a', 0, 20],
        ['add a', 10, 30, 500],
        ['get a', 40, 50, { answer: 1, isRead: true }],
      ];
      return Object.keys((await judge({ trials: [first, failing], again: () => [] })).compared.suspects ?? {});
    };
    expect([await suspectsOf(underFault(correct)), await suspectsOf(correct)]).toEqual([
      [],
      ['races: server error (add)'],
    ]);
  });
});

describe('the replay of one trial', () => {
  it('confirms its failure with fresh starts, unless that failure is the stored one', async () => {
    const first = await judge({ trials: [lostUpdate], plan: listed });
    expect([first.valid, first.confirmingRuns, first.freshStarts > 0]).toEqual(['false true', 0, true]);
    const found = { failure: 'races: wrong state (add)', reason: first.verdicts['races']?.reason };
    const freshStartsOf = async (plan: object, hooks = {}) =>
      (await judge({ trials: [lostUpdate], plan: { ...listed, ...plan }, hooks, reset: 'restart' })).freshStarts;
    expect([await freshStartsOf({ found }), await freshStartsOf({}, { races: 'unconfirmed' })]).toEqual([0, 0]);
    expect([
      await freshStartsOf({ found }, { confirms: true }),
      await freshStartsOf({ found: { ...found, reason: 'another' } }),
    ]).toEqual([first.freshStarts, first.freshStarts]);
  });

  it('passes if only the restored instance was wrong', async () => {
    const result: ResultOf = (f, _sum, { isFresh }) => (f === 'get' && !isFresh ? 9 : undefined);
    expect((await judge({ trials: [correct], plan: listed, result })).valid).toBe('true true');
  });
});

describe('what varies even one call at a time', () => {
  const reading =
    (value: (sum: number, execution: Execution) => Json): ResultOf =>
    (f, sum, execution) =>
      f === 'get' ? value(sum, execution) : undefined;

  it('is ignored and listed, and a random text needs no fresh start to learn that', async () => {
    const ofText = await judge({
      trials: [race({ sum: 2, code: 'x' })],
      result: reading((sum, { ordinal }) => ({ sum, code: 'abcdefghij'[ordinal] ?? '' })),
    });
    expect([ofText.valid, ofText.compared.ignored, ofText.freshStarts]).toEqual(['true true', { 'get.code': 'id' }, 0]);
    const ofNumber = await judge({
      trials: [race({ sum: 2, ttl: '99' })],
      result: reading((sum, { ordinal }) => ({ sum, ttl: `${ordinal}` })),
    });
    expect([ofNumber.valid, Object.keys(ofNumber.compared.ignored), ofNumber.freshStarts]).toEqual([
      'true true',
      ['get.ttl'],
      2,
    ]);
  });

  it('is not ignored if only a restore has left it behind', async () => {
    const leaking = reading((sum, { ordinal, isFresh }) => (isFresh ? sum : sum + 10 + ordinal));
    const { valid, compared } = await judge({ trials: [correct, lostUpdate], result: leaking });
    expect([valid, compared.ignored]).toEqual(['false true', {}]);
  });

  it('leaves a trial undecided if it is wrong before its race', async () => {
    const early: Span[] = [['get a', -5, -4, { answer: 7, isRead: true }], ...correct];
    expect((await judge({ trials: [early] })).compared.undecided).toEqual({
      'the responses of get vary even one call at a time': 1,
    });
    expect((await judge({ trials: [underFault(correct), early] })).compared.undecided).toEqual({
      'the fault of an earlier trial may still have had effects': 1,
    });
  });
});

describe('the tables', () => {
  const withRows = (rows: Json, first = race(0)): Span[] => [
    ...first,
    ['(data) a', 60, 70, { answer: { orders: rows }, isRead: true }],
  ];
  const blind =
    (rows: (sum: number, execution: Execution) => Json): ResultOf =>
    (f, sum, execution) =>
      f === '(data)' ? { orders: rows(sum, execution) } : f === 'get' ? 0 : undefined;
  const again = () => ['races: wrong state (add)'];

  it('decide a trial whose update no response shows', async () => {
    const result = blind((sum) => [{ sum }]);
    expect(await judge({ trials: [withRows([{ sum: 2 }])], result })).toMatchObject({
      valid: 'true true',
      compared: { byData: 1, observed: { add: false } },
    });
    expect((await judge({ trials: [withRows([{ sum: 1 }])], result, again })).valid).toBe('false true');
  });

  it('are left alone if a read shows the update, or its own responses do', async () => {
    const counting: Span[] = [
      ['add a', 0, 20, { answer: 1 }],
      ['add a', 10, 30, { answer: 2 }],
      ['get a', 40, 50, { answer: 0, isRead: true }],
    ];
    const byRead = await judge({ trials: [withRows([], correct)] });
    const byItself = await judge({ trials: [withRows([], counting)], result: (f, sum) => (f === 'add' ? sum : 0) });
    for (const { valid, compared } of [byRead, byItself])
      expect([valid, compared.byData, compared.observed]).toEqual(['true true', undefined, { add: true }]);
  });

  it('may have other numbers in a column that moves with a sequence', async () => {
    const { valid, compared } = await judge({
      trials: [withRows([{ sum: 2, serial: 5 }])],
      result: blind((sum, { skippedIds }) => [{ sum, serial: 1 + skippedIds }]),
    });
    expect([valid, compared.ignored]).toEqual(['true true', { '(data).orders[].serial': 'id' }]);
  });
});
