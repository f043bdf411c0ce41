import { describe, expect, test } from 'vitest';
import { faults } from '../../checkers/fault-evidence.ts';
import type { Json } from '../../src/history/operation.ts';
import { history, type Line } from './build.ts';

const start = (id: number, kind: string, error?: string): Line[] => [
  ['nemesis', 'invoke', `start-${kind}`, { id }],
  [
    'nemesis',
    'info',
    `start-${kind}`,
    { id, kind, shape: 'one', done: error === undefined ? ['n1'] : null },
    error === undefined ? {} : { error },
  ],
];
const stop = (id: number, kind: string, effect: Json, detail = 'measured', error?: string): Line[] => [
  ['nemesis', 'invoke', `stop-${kind}`, { id }],
  [
    'nemesis',
    'info',
    `stop-${kind}`,
    { id, kind, shape: 'one', evidence: { effect, detail } },
    error === undefined ? {} : { error },
  ],
];
const heal = (ended: Json, error?: string): Line[] => [
  ['nemesis', 'invoke', 'heal'],
  ['nemesis', 'info', 'heal', { ended, started: [], silent: [], errors: [] }, error === undefined ? {} : { error }],
];

const verdictOf = (asked: readonly string[], ...lines: readonly Line[][]) =>
  faults(asked).check(history(...lines.flat()));

test('a fault that traffic has gone around names that as the cause, and its remedy', () => {
  const detail = 'traffic may have gone around the fault: n3 talked to 10.0.0.9:7100';
  expect(verdictOf(['partition'], start(1, 'partition'), stop(1, 'partition', 'unknown', detail))).toMatchObject({
    valid: 'unknown',
    reason: `partition was requested but its effect was never observed: ${detail}`,
    advice: expect.stringMatching(/^Let the servers talk to each other at/) as unknown,
  });
});

describe('the fault evidence is valid', () => {
  test('when every kind had a measured effect, and each fault is listed', () => {
    const verdict = verdictOf(
      ['kill', 'clock'],
      start(1, 'kill'),
      start(2, 'clock'),
      stop(1, 'kill', 'observed'),
      stop(2, 'clock', 'observed', 'skew 500 ms'),
    );
    expect(verdict).toEqual({
      valid: true,
      passEvidence: { count: 2, unit: 'fault' },
      asked: ['kill', 'clock'],
      healing: [],
      faults: [
        { id: 1, kind: 'kill', shape: 'one', start: 0, stop: 5, effect: 'observed', detail: 'measured', error: null },
        {
          id: 2,
          kind: 'clock',
          shape: 'one',
          start: 2,
          stop: 7,
          effect: 'observed',
          detail: 'skew 500 ms',
          error: null,
        },
      ],
    });
  });

  test('when one of a kind was not observed and another had an effect', () => {
    expect(
      verdictOf(['kill'], start(1, 'kill'), stop(1, 'kill', 'unknown'), start(2, 'kill'), stop(2, 'kill', 'observed'))
        .valid,
    ).toBe(true);
  });

  test('when only the healing ended the fault, and it had an effect', () => {
    const ended = [{ id: 1, kind: 'kill', shape: 'one', evidence: { effect: 'observed', detail: 'pid changed' } }];
    expect(verdictOf(['kill'], start(1, 'kill'), heal(ended))).toMatchObject({
      valid: true,
      faults: [{ id: 1, start: 0, stop: 3, effect: 'observed', detail: 'pid changed' }],
    });
  });

  test('in a history of Clew 0.1.0, whose evidence says `bit`', () => {
    const ended = (id: number, bit: Json) => ({ id, kind: 'kill', shape: 'one', evidence: { bit, detail: '' } });
    const lines = [start(1, 'kill'), start(2, 'kill'), start(3, 'kill')];
    const verdict = verdictOf(['kill'], ...lines, heal([ended(1, true), ended(2, false), ended(3, 'unobserved')]));
    expect(verdict.faults.map(({ effect }) => effect)).toEqual(['observed', 'absent', 'unknown']);
  });

  test('when no fault was requested or injected', () => {
    expect(verdictOf([])).toEqual({
      valid: true,
      passEvidence: { count: 0, unit: 'fault' },
      asked: [],
      faults: [],
      healing: [],
    });
  });
});

describe('the fault evidence is unknown', () => {
  test.each<[why: string, lines: readonly Line[][], reason: string]>([
    ['a fault was requested but never injected', [], 'partition was requested but never began'],
    [
      'never observed',
      [start(1, 'partition'), stop(1, 'partition', 'unknown')],
      'partition was requested but its effect was never observed',
    ],
    ['begun and never ended', [start(1, 'partition')], 'partition was requested but its effect was never observed'],
    [
      'evidence that says nothing',
      [start(1, 'partition'), stop(1, 'partition', 'maybe')],
      'partition was requested but its effect was never observed',
    ],
    [
      'no effect',
      [
        start(1, 'partition'),
        stop(1, 'partition', 'observed'),
        start(3, 'clock'),
        stop(3, 'clock', 'absent', 'skew measured 0 ms'),
      ],
      'clock fault 3 had no effect: skew measured 0 ms',
    ],
    [
      'could not be begun, though another of its kind had an effect',
      [
        start(1, 'partition'),
        stop(1, 'partition', 'observed'),
        start(2, 'partition', 'nft failed'),
        stop(2, 'partition', 'absent'),
      ],
      'partition fault 2 failed: nft failed',
    ],
    [
      'could not be ended',
      [start(1, 'partition'), stop(1, 'partition', 'observed', 'silent', 'nft failed')],
      'partition fault 1 failed: nft failed',
    ],
    [
      'healing failed',
      [start(1, 'partition'), stop(1, 'partition', 'observed'), heal([], 'n3 does not answer')],
      'healing failed: n3 does not answer',
    ],
    [
      'several problems',
      [start(1, 'kill'), stop(1, 'kill', 'absent', 'same pid')],
      'kill fault 1 had no effect: same pid (and 1 more)',
    ],
  ])('%s', (_why, lines, reason) => {
    expect(verdictOf(['partition'], ...lines)).toMatchObject({ valid: 'unknown', reason });
  });
});

describe('a fault on nodes that were already down', () => {
  const missed = (id: number, kind: string): Line[] => [
    ...start(id, kind),
    ['nemesis', 'invoke', `stop-${kind}`, { id }],
    [
      'nemesis',
      'info',
      `stop-${kind}`,
      { id, kind, evidence: { effect: 'unknown', detail: 'n1 was down', isMissed: true } },
    ],
  ];
  const seen = (id: number, kind: string): Line[] => [...start(id, kind), ...stop(id, kind, 'observed')];

  test('does not count, and is distinguished from one that could not be measured', () => {
    const lines = [seen(1, 'kill'), seen(2, 'kill'), missed(3, 'kill'), start(4, 'kill'), stop(4, 'kill', 'unknown')];
    const verdict = verdictOf(['kill'], ...lines);
    expect(verdict.valid).toBe(true);
    expect(faults(['kill']).summary(verdict)).toBe(
      '2 of 4 faults were measured to take effect, at least one of each kind; 1 hit only nodes that were down already, 1 could not be measured.',
    );
  });

  test('does not test its kind, and a run with mostly such faults tests nothing', () => {
    const lines = [seen(1, 'kill'), seen(2, 'kill'), missed(3, 'clock')];
    expect(verdictOf(['kill', 'clock'], ...lines)).toMatchObject({
      valid: 'unknown',
      reason: 'clock was requested but hit only nodes that were down already',
    });
    expect(verdictOf(['kill'], seen(1, 'kill'), missed(2, 'kill'), missed(3, 'kill'))).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining('2 of 3 faults hit only nodes that were down already') as string,
      advice: expect.stringMatching(/--fault-interval.*--nodes/) as string,
    });
  });
});

test('a run that ended early is not blamed for faults that were still to come or still active', () => {
  const checker = faults(['kill', 'clock'], { endsEarly: true });
  const cut: Line[] = [
    ['nemesis', 'invoke', 'stop-kill', { id: 2 }],
    ['nemesis', 'info', 'stop-kill', { id: 2 }, { error: 'interrupted' }],
  ];
  const verdict = checker.check(
    history(...start(1, 'kill'), ...stop(1, 'kill', 'observed'), ...start(2, 'kill'), ...cut),
  );
  expect(verdict.valid).toBe(true);
  expect(checker.summary(verdict)).toBe(
    'The run ended early. 1 of 2 faults were measured to take effect; 1 had not ended when the run did.',
  );
  expect(checker.summary(checker.check(history()))).toBe('The run ended early. No fault had begun.');
});

test.for([
  ['n1', true],
  ['n2', 'unknown'],
] as const)('kills of %s that miss while a kill of n1 is active give %s', ([node, valid]) => {
  const step = (verb: string, id: number, more: Record<string, Json>): Line => [
    'nemesis',
    'info',
    `${verb}-kill`,
    { id, kind: 'kill', ...more },
  ];
  const misses = [1, 2].flatMap((id) => [
    step('start', id, { done: { nodes: [node] } }),
    step('stop', id, { evidence: { effect: 'unknown', detail: '', isMissed: true } }),
  ]);
  const first = [
    step('start', 0, { done: { nodes: ['n1'] } }),
    step('stop', 0, { evidence: { effect: 'observed', detail: '' } }),
  ] as const;
  expect(faults(['kill']).check(history(first[0], ...misses, first[1])).valid).toBe(valid);
});
