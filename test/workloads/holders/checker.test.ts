import { describe, expect, it } from 'vitest';
import type { Json } from '../../../src/history/operation.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { did, history, type Line } from '../../checkers/build.ts';
import { judges } from '../judges.ts';

/** A lease of 100 ms that was asked for and given at these times. */
const took = (process: number, askedMs: number, givenMs: number, token: number, permits = 1, of?: number): Line[] => [
  [process, 'invoke', 'acquire', { leaseMs: 100, permits, ...(of && { of }) }, { time: askedMs * 1e6 }],
  [process, 'ok', 'acquire', token, { time: givenMs * 1e6 }],
];
const at = (ms: number, process: number, f: string, token: number): Line[] =>
  did(process, f, token).map(([, type, , value = null]) => [process, type, f, value, { time: ms * 1e6 }]);
/** It fails after it has waited. */
const during = (process: number, f: string, value: Json, fromMs: number, toMs: number): Line[] => [
  [process, 'invoke', f, value, { time: fromMs * 1e6 }],
  [process, 'fail', f, value, { time: toMs * 1e6 }],
];

/** Acquires of 50 ms each, whose clients may still be in the queue. */
const timeouts = (length: number): Line[] =>
  Array.from({ length }, (_, i): Line[] => [
    [10 + i, 'invoke', 'acquire', { leaseMs: 100 }, { time: (20 + 50 * i) * 1e6 }],
    [10 + i, 'info', 'acquire', { leaseMs: 100 }, { time: (70 + 50 * i) * 1e6 }],
  ]).flat();
const saw = (ms: number, holders: Json): Line[] => [
  [1, 'invoke', 'observe', null, { time: ms * 1e6 }],
  [1, 'ok', 'observe', holders, { time: ms * 1e6 }],
];

judges('holders', {
  good: {
    'one after the other': [...took(0, 0, 10, 1), ...at(20, 0, 'release', 1), ...took(1, 5, 21, 2)],
    'two at once, of which the first could not be sure any more': [...took(0, 0, 10, 1), ...took(1, 5, 51, 2)],
    'a renewal lasts as long as another lease': [...took(0, 0, 10, 1), ...at(40, 0, 'renew', 1), ...took(1, 5, 91, 2)],
    'its holder is refused later': [
      ...took(0, 0, 10, 1),
      [0, 'invoke', 'renew', 1, { time: 40e6 }],
      [0, 'fail', 'renew', 1, { time: 51e6, error: 'not held' }],
    ],
    'as many permits as the first client names': [...took(0, 0, 10, 1, 2, 3), ...took(1, 15, 20, 2, 1, 1)],
    'it asks for the lock again': [...took(0, 0, 10, 1), ...took(0, 15, 20, 2)],
    'it had released the lock before, whatever came of that': [
      ...took(0, 0, 10, 1),
      [0, 'invoke', 'release', 1, { time: 20e6 }],
      ...took(1, 5, 21, 2),
    ],
  },
  bad: {
    'another client gets it before half of the lease is over': {
      lines: [...took(0, 0, 10, 1), ...took(1, 5, 30, 2)],
      kind: 'together',
      says: 'x: process 0 (token 1) and process 1 (token 2) held it from 0.030 s on, and only 1 may at a time',
      proof: [2, 0],
    },
    'two clients hold it until one releases it': {
      lines: [...took(0, 0, 10, 1), ...took(1, 5, 30, 2), ...at(40, 1, 'release', 2)],
      kind: 'together',
      says: 'x: process 0 (token 1) and process 1 (token 2) held it from 0.030 s to 0.040 s, and only 1 may at a time',
      proof: [2, 0],
    },
    'another client gets it though it was renewed': {
      lines: [...took(0, 0, 10, 1), ...at(40, 0, 'renew', 1), ...took(1, 20, 60, 2)],
      kind: 'together',
      says: 'x: process 0 (token 1) and process 1 (token 2) held it from 0.060 s on, and only 1 may at a time',
      proof: [4, 0, 2],
    },
    'more permits are out than the first client named': {
      lines: [...took(0, 0, 10, 1, 1, 1), ...took(1, 15, 30, 2, 1, 3)],
      options: { most: 3 },
      kind: 'together',
      says: 'x: process 0 (token 1) and process 1 (token 2) held it from 0.030 s on, and only 1 may at a time',
      proof: [2, 0],
    },
    'more permits are out than there are': {
      lines: [...took(0, 0, 10, 1, 2), ...took(1, 0, 20, 2), ...at(25, 1, 'release', 2), ...took(2, 0, 30, 3, 2)],
      options: { most: 3 },
      kind: 'together',
      says: 'x: process 0 (token 1, 2 permits) and process 2 (token 3, 2 permits) held it from 0.030 s on, and there are only 3 permits',
      proof: [6, 0],
    },
    'a token is given twice': {
      lines: [...took(0, 0, 10, 1), ...took(1, 55, 60, 1)],
      kind: 'token',
      says: 'x: process 0 got token 1, and the same token was given again: process 1 got token 1',
      proof: [2, 0],
    },
    'a later holder is there, and the lock is renewed with an old token': {
      lines: [...took(0, 0, 10, 1), ...took(1, 5, 60, 2), ...at(70, 0, 'renew', 1)],
      kind: 'order',
      says: 'x: process 1 got token 2, and after that process 0 renewed token 1, though an old token has to be refused',
      proof: [4, 0, 2],
    },
    'its holder is refused before half of the lease is over': {
      lines: [
        ...took(0, 0, 10, 1),
        [0, 'invoke', 'renew', 1, { time: 40e6 }],
        [0, 'fail', 'renew', 1, { time: 49e6, error: 'not held' }],
      ],
      kind: 'lost',
      says: 'x: process 0 got token 1 for 100 ms, but was refused as "not held" 39 ms later',
      proof: [2, 0],
    },
    'no client gets it in the end': {
      lines: [
        ...took(0, 0, 10, 1),
        ...during(1, 'acquire', { leaseMs: 100 }, 110, 1210),
        ...during(1, 'acquire', { leaseMs: 100 }, 1210, 5210),
      ],
      options: { isFreeAtEnd: true },
      kind: 'stuck',
      says: 'x: no client could acquire it in the end: it was requested 2 times, and clients waited 5 s although all leases had expired',
      proof: [4],
    },
    'a holder outlasts its lease, while clients time out': {
      lines: [...took(0, 0, 10, 1), ...timeouts(60), ...saw(6010, [{ token: 1 }])],
      options: { isFreeAtEnd: true, most: 3 },
      kind: 'stuck',
      says: 'x: no client could acquire it in the end: process 1 still saw token 1 after 6 s without a fault or a renewal, and its lease was at most 100 ms',
      proof: [122, 0],
    },
  },
});

it.each<[string, Line[]]>([
  ['the holder has renewed its lease', [...at(5000, 0, 'renew', 1), ...saw(6010, [{ token: 1 }])]],
  ['another client holds it by now', saw(6010, [{ token: 7 }])],
  ['the holders were only counted', saw(6010, 1)],
])('the final state is not checked behind clients that timed out, if %s', (_what, lines) => {
  const checker = dataChecker('holders', { isFreeAtEnd: true, most: 3 });
  expect(checker.check(history(...took(0, 0, 10, 1), ...timeouts(60), ...lines))).toMatchObject({
    valid: true,
    checks: [{ name: 'holders (final state)', status: 'not-checked' }],
  });
});

it('the checker blames the first of several successes with an old token', () => {
  const { findings } = dataChecker('holders').check(
    history(
      ...took(0, 0, 10, 1),
      ...took(1, 5, 160, 2),
      ...at(170, 0, 'renew', 1),
      ...at(180, 1, 'renew', 2),
      ...at(190, 0, 'release', 1),
    ),
  );
  expect([...new Set(findings.map(({ operation }) => operation))]).toEqual([4, 8]);
});

it('the checker blames an old token that frees a lock, not the next holder', () => {
  const { reason, findings } = dataChecker('holders').check(
    history(
      ...took(0, 0, 10, 1),
      ...took(1, 55, 60, 2),
      [2, 'invoke', 'acquire', { leaseMs: 100 }, { time: 61e6 }],
      [0, 'invoke', 'release', 1, { time: 62e6 }],
      [2, 'ok', 'acquire', 3, { time: 64e6 }],
      [0, 'ok', 'release', 1, { time: 65e6 }],
    ),
  );
  expect(reason).toContain('only 1 may at a time: process 0 released token 1, which was an old one');
  expect(findings[0]).toMatchObject({ kind: 'together', operation: 5, others: [2, 4] });
});

describe('a lock that no client can acquire', () => {
  const fault = (ms: number, f: string): Line[] => [
    ['nemesis', 'invoke', f, { id: 1 }, { time: ms * 1e6 }],
    ['nemesis', 'info', f, { id: 1 }, { time: ms * 1e6 }],
  ];
  const requested = { leaseMs: 100 };
  const asked = (fromMs: number, toMs: number): Line[] => during(1, 'acquire', requested, fromMs, toMs);
  const isStuck = (...lines: readonly Line[]): boolean =>
    dataChecker('holders', { isFreeAtEnd: true }).check(history(...took(0, 0, 10, 1), ...lines)).valid === false;

  it.each<readonly [string, readonly Line[], boolean]>([
    ['for 5 s after the last lease is over for sure', asked(200, 5210), true],
    ['for a shorter time', asked(200, 5209), false],
    ['until the history ends', [[1, 'invoke', 'acquire', requested, { time: 300e6 }]], false],
    ['while it is renewed', [...at(4000, 0, 'renew', 1), ...asked(4000, 9199)], false],
    ['while a fault is in force', [...fault(0, 'start-kill'), ...asked(200, 9000)], false],
    ['after the fault', [...fault(0, 'start-kill'), ...fault(900, 'stop-kill'), ...asked(901, 5901)], true],
    ['though a client has died', [...fault(0, 'start-client'), ...asked(200, 5210)], true],
    [
      'while another one asks for it',
      [
        [2, 'invoke', 'acquire', requested, { time: 300e6 }],
        [1, 'invoke', 'acquire', requested, { time: 400e6 }],
        [2, 'fail', 'acquire', requested, { time: 9000e6 }],
        [1, 'fail', 'acquire', requested, { time: 9001e6 }],
      ],
      false,
    ],
  ])('%s', (_when, lines, expected) => {
    expect(isStuck(...lines)).toBe(expected);
  });
});
