/** How a history is split into trials, how one is repeated by itself, and how its failure is described. */

import { describe, expect, it } from 'vitest';
import type { Json } from '../../../../src/core/json.ts';
import { trialsIn, type Response, type Trial, type TrialCall } from '../../../../src/runner/check/races/calls.ts';
import { Comparison, learn } from '../../../../src/runner/check/races/compare.ts';
import { withReportedErrors } from '../../../../src/runner/check/races/error-responses.ts';
import { missingEvidence, warningsAbout } from '../../../../src/runner/check/races/evidence.ts';
import { findingOf, whereTheyDiffer } from '../../../../src/runner/check/races/findings.ts';
import { isolatedPlans, withoutFaults } from '../../../../src/runner/check/races/isolate.ts';
import type { Violation } from '../../../../src/runner/check/races/check-trial.ts';
import { search } from '../../../../src/runner/check/races/orders.ts';
import type { ListedSchedule, RunPlan } from '../../../../src/store/plan.ts';
import { historyOf, type Span } from './spans.ts';

const trialsOf = (...spans: readonly Span[]) => trialsIn(historyOf(...spans), { hasObjects: false });
const trialOf = (...spans: readonly Span[]) => trialsOf(...spans).at(-1) as Trial;
const flagsOf = (of: object): string =>
  Object.entries(of)
    .flatMap(([name, value]) => (value === true ? name : []))
    .join(' ');

describe('the trials of a history', () => {
  it.each<[Span[], string[]]>([
    [
      [
        ['add a', 0, 10],
        ['add a', 20, 30],
      ],
      ['', ''],
    ],
    [
      [
        ['add a', 0, 10],
        ['add a', 5, 30],
        ['get a', 600, 610],
      ],
      ['isRacing', 'isRacing', 'isAfterRest'],
    ],
    [
      [
        ['add a', 0, 10],
        ['kill', 15, 25],
        ['add a', 20, 30],
        ['get a', 40, 50],
      ],
      ['', 'isRacing isAfterFault', 'isAfterFault'],
    ],
    [
      [
        ['hold', 0, 900],
        ['stall', 0, 2000],
        ['add a', 20, 30],
      ],
      [''],
    ],
    [
      [
        ['hold', 0, 1000],
        ['add a', 20, 30],
      ],
      ['isRacing isAfterFault'],
    ],
  ])('say which calls have raced, followed a fault, or followed a rest: %j', (spans, expected) => {
    expect(trialOf(...spans).calls.map(flagsOf)).toEqual(expected);
  });

  it.each<[Span[], string[]]>([
    [
      [
        ['add a', 0, 10],
        ['reset', 20, 30],
        ['add b', 40, 50],
      ],
      ['isClean', 'isClean'],
    ],
    [
      [
        ['add a', 0, 10],
        ['add b', 40, 50],
      ],
      ['isClean', ''],
    ],
    [
      [
        ['add a', 0, 10],
        ['kill', 5, 15],
        ['reset', 20, 30],
        ['add b', 40, 50],
      ],
      ['isClean hasFault', 'isClean followsFault'],
    ],
    [
      [
        ['add a', 0, 10],
        ['reset', 20, 30],
        ['kill', 32, 35],
        ['add b', 40, 50],
      ],
      ['isClean', 'isClean hasFault'],
    ],
    [
      [
        ['hold', 0, 2000],
        ['add a', 5, 2010],
      ],
      ['isClean'],
    ],
  ])('say whether they began after a reset, and whose fault they have met: %j', (spans, expected) => {
    expect(trialsOf(...spans).map(flagsOf)).toEqual(expected);
  });

  it('have the tables only if those were read in peace', () => {
    const namesOf = (...spans: Span[]) => trialOf(['add a', 0, 10], ...spans).calls.map(({ f }) => f);
    expect(namesOf(['(data) a', 20, 30])).toEqual(['add', '(data)']);
    expect([namesOf(['(data) a', 5, 30]), namesOf(['kill', 12, 14], ['(data) a', 20, 30])]).toEqual([['add'], ['add']]);
  });
});

describe('a suspect trial is repeated by itself', () => {
  const spans: Span[] = [
    ['open b', 5000, 5010],
    ['add b', 5020, 5040],
    ['add b', 5025, 5035],
    ['get b', 5060, 5070],
  ];
  const trial = trialOf(...spans);
  const operations = [
    { key: 'a', atMs: 100 },
    ...spans.map(([, atMs]) => ({ key: 'b', atMs })),
    { key: 'b', atMs: 9000 },
  ];
  const planOf = (...faults: object[]) =>
    ({ found: {}, course: { kind: 'listed', operations, faults } }) as unknown as RunPlan;
  const outline = (plan: RunPlan | null) => {
    const schedule = plan?.course as ListedSchedule | undefined;
    return (
      schedule &&
      `${schedule.operations.map(({ atMs }) => atMs).join()} ${schedule.faults.map((fault) => Object.values(fault).join(':')).join()}`.trim()
    );
  };
  const kill = (atMs: number) => ({ kind: 'kill', atMs, untilMs: atMs + 5 });
  const hold = { kind: 'hold', step: 2, atMs: 5019, untilMs: 5038 };
  const asItWas = '1000,1020,1025,1060';

  it('with its own calls and faults, a second after the start', () => {
    expect(isolatedPlans(planOf(kill(100), kill(5022), kill(6000)), trial).map(outline)).toEqual([
      `${asItWas} kill:1022:1027`,
    ]);
  });

  it('also with its hold at other steps, since a fresh service has to connect first', () => {
    expect(isolatedPlans(planOf(hold), trial).map(outline)).toEqual(
      [2, 4, 6].map((step) => `${asItWas} hold:${step}:1019:1038`),
    );
  });

  it('also with a hold that lets the rival overtake, if it had none', () => {
    const held = [3, 5, 7, 9].map((step) => `1000,1019,1145,1420 hold:${step}:1018:1160`);
    expect(isolatedPlans(planOf(), trial).map(outline)).toEqual([asItWas, ...held]);
  });

  it('also without its faults, if its calls overlap', () => {
    expect(withoutFaults(planOf(hold, { kind: 'stall' }, kill(5022)), trial)?.course).toMatchObject({
      faults: [hold, { kind: 'stall' }],
    });
    expect([
      withoutFaults(planOf(hold), trial),
      withoutFaults(planOf(kill(5022)), trialOf(spans[0] as Span, spans[3] as Span)),
    ]).toEqual([null, null]);
  });
});

const result = (value: Json, isRead = false): Response => ({ kind: 'result', value, isRead });

describe('a finding', () => {
  const refused: Response = { kind: 'refused', status: 409, why: 'taken' };

  function findingFor(
    spans: Span[],
    at: number,
    expected: Response,
    difference: object | null,
    fields: Partial<Violation> = {},
  ) {
    const trial = trialOf(...spans);
    const execution = { key: 'a', responses: trial.calls.map((call, i) => (i === at ? expected : call.response)) };
    const nearest = {
      order: trial.calls,
      execution,
      at,
      differences: difference === null ? [] : [difference],
      differing: new Set([trial.calls[at]]),
    };
    return findingOf(
      { trial, check: 'races', kind: 'wrong state', nearest, ...fields } as Violation,
      { operations: {} } as never,
    );
  }
  const read: Span = ['get a', 40, 50, { answer: 1, isRead: true }];
  const twice: Span[] = [['add a', 0, 20], ['add a', 10, 30], read];
  const lower = { path: 'get.left', one: 1, other: 0 };
  const atomicity = { check: 'atomicity' } as const;

  it.each<[Parameters<typeof findingFor>, string]>([
    [
      [twice, 2, result(0), lower],
      'after two calls of add() overlapped, get() returned 1 as left, but 0 one at a time',
    ],
    [
      [[['add a', 0, 20], ['pay a', 10, 30], read], 2, result(0), { ...lower, path: 'get' }],
      'after add() and pay() overlapped, get() returned 1, but 0 one at a time',
    ],
    [[twice, 1, refused, null], 'overlapping add(), add() succeeded, but one at a time it got 409 taken'],
    [
      [twice, 2, { kind: 'unsent', why: '' }, null],
      'after two calls of add() overlapped, get() used a result that does not exist one at a time',
    ],
    [
      [twice, 1, result(0), { path: 'add.id', one: 4, other: 4 }],
      'overlapping add(), add() returned 4 as id, which does not fit the ids of other responses',
    ],
    [
      [[['kill', 0, 5], read], 0, result(0), lower, atomicity],
      'after a fault, get() returned 1 as left, but 0 one at a time',
    ],
    [
      [[['add a', 0, 20], ['kill', 5, 9], read], 1, result(0), lower, atomicity],
      'after a fault during add(), get() returned 1 as left, but 0 one at a time',
    ],
    [
      [
        [
          ['add a', 0, 20],
          ['kill', 5, 9],
        ],
        0,
        refused,
        null,
        atomicity,
      ],
      'during a fault, add() succeeded, but one at a time it got 409 taken',
    ],
  ])('says what overlapped, and how the response differs (%#)', (parameters, reason) => {
    expect(findingFor(...parameters).reason).toBe(reason);
  });

  it('names the rivals of the wrong call, and shows both executions side by side', () => {
    const { operation, others, sideBySide } = findingFor(twice, 1, { kind: 'unknown', why: '' }, null);
    expect([operation, others]).toEqual([1, [0]]);
    expect(sideBySide?.sequential.map(({ call, response, differs }) => [call, response, differs])).toEqual([
      ['add()', '1', false],
      ['add()', 'no response', true],
      ['get()', '1', false],
    ]);
  });

  it('quotes a text that only lacks its end from there, and short texts whole', () => {
    const start = 'word '.repeat(20);
    expect(whereTheyDiffer(start, `${start}more`)).toEqual(['…', '…more']);
    expect(whereTheyDiffer(`${start}7`, `${start}none`)).toEqual(['…7', '…none']);
    expect(whereTheyDiffer('a b', `a ${start}`)).toEqual(['a b', `a ${start}`]);
  });
});

it.each<[Json, boolean]>([
  [{ error: 'no database' }, true],
  [{ ok: false }, true],
  [{ status: 'error' }, true],
  [{ errors: [], ok: true, job: { error: 'it is data' } }, false],
  [7, false],
])('after a fault, the unexplained result %j counts as an error: %s', (value, isError) => {
  const trial = trialOf(['kill', 0, 5], ['add a', 10, 20, { answer: value }]);
  const attempt = {
    order: trial.calls,
    execution: { key: 'a', responses: [result(1)] },
    at: 0,
    differences: [],
    differing: new Set(trial.calls),
  };
  expect(withReportedErrors(trial, [attempt], {} as never) !== null).toBe(isError);
});

describe('a run without a violation', () => {
  const drawn = { course: { kind: 'drawn' } } as RunPlan;
  const problemOf = (operations: object, spans: Span[], compared = {}) =>
    missingEvidence(
      drawn,
      { operations } as never,
      trialsOf(...spans),
      { trials: 4, undecided: {}, ignored: {}, ...compared },
      [],
    );
  const add: Span = ['add a', 0, 10];
  const refusedWith = (status: number): Span => ['add a', 0, 10, { refused: status }];

  it('passes only if each operation has succeeded, and most trials were decided', () => {
    expect(problemOf({ add: {} }, [add], { undecided: { slow: 1 } })).toBeNull();
    expect(problemOf({ add: {} }, [add], { undecided: { slow: 1, erratic: 2 } })?.reason).toBe(
      '3 of 4 trials are undecided, mostly because erratic',
    );
    expect(problemOf({ add: {} }, [add], { trials: 0 })?.reason).toBe('no calls overlapped or met a fault');
    expect(problemOf({ add: {}, get: {} }, [refusedWith(400)])?.reason).toBe(
      'add never succeeded (and 1 more): it got 400',
    );
  });

  it('gets advice that fits the status of its refusals', () => {
    const advice = [404, 400].map((status) =>
      problemOf({ add: {} }, [refusedWith(status)])?.advice.startsWith('All calls got 404'),
    );
    expect(advice).toEqual([true, false]);
    const recorded = { add: { recorded: { status: 200 } } };
    expect(
      [401, 403, 404].map((status) => problemOf(recorded, [refusedWith(status)])?.advice.includes('the login')),
    ).toEqual([true, true, false]);
  });

  it('gets a warning if none of its operations reads', () => {
    const warns = (add: object, isRead: boolean) =>
      warningsAbout(drawn, { operations: { add } } as never, trialsOf(['add a', 0, 10, { answer: 1, isRead }])).length >
      0;
    expect([warns({}, false), warns({}, true), warns({ atTheEnd: true }, false)]).toEqual([true, false, false]);
  });
});

it('a service that holds only in the end may give stale reads until it has had a rest', async () => {
  const isExplained = async (readAtMs: number, holds?: string) => {
    const trial = trialOf(['add a', 0, 10], ['get a', readAtMs, readAtMs + 5, { answer: 0, isRead: true }]);
    const execute = async (order: readonly TrialCall[]) => ({
      key: 'a',
      responses: order.map(({ f }) => result(1, f === 'get')),
    });
    const oracle = {
      promises: { operations: {}, holds },
      reference: { execute },
      noise: { rules: new Map(), used: new Map() },
    };
    return (await search(trial, oracle as never, 'none')).kind === 'found';
  };
  expect([await isExplained(20), await isExplained(20, 'in the end'), await isExplained(600, 'in the end')]).toEqual([
    false,
    true,
    false,
  ]);
});

it.each<[Json, Json, boolean]>([
  [{ id: 1e17 }, { id: '100000000000000001' }, true],
  [{ id: 7, all: [7] }, { id: 8, all: [8] }, true],
  [{ id: 7, all: ['7'], left: '7' }, { id: 8, all: ['8'], left: '8' }, false],
  [{ left: 1 }, { left: '1' }, false],
  [{ a: 1 }, { b: 1 }, false],
  [{ a: [1] }, { a: 1 }, false],
  ['a eyJa.b.c and more', 'a eyJa.b.d and less', false],
])('%j and %j are the same response: %s', (one, other, areEqual) => {
  const comparison = new Comparison({
    noise: { rules: new Map(), used: new Map() },
    keys: ['k', 'k'],
    literals: new Set(),
  });
  expect(comparison.differences('f', one, other).length === 0).toBe(areEqual);
});

it.each<[string, Json, Json, string]>([
  ['f.code', 'a', 'b', 'id'],
  ['f', 1, 2, 'id'],
  ['f.left', 1, 2, 'value'],
  ['f.code', 'a', null, 'value'],
  ['f.nextCursor', 'a', 'b', 'token'],
  ['f.rows', [1], [1, 2], 'everything'],
  ['f.rows', [1], null, 'value'],
])(
  'what varies at %s even one call at a time, such as %j and %j, is from then on allowed as: %s',
  (path, one, other, allowance) => {
    const noise = { rules: new Map(), used: new Map() };
    learn(noise, { path, one, other });
    expect(noise.rules.get(path)).toBe(allowance);
  },
);
