/**
 * `accept` in users' configurations matches the names of failure classes, so rewording one breaks their CI. These are the
 * names that release 0.4.0 gives. Add to them, and change none.
 */

// @module-tag long

import { expect, it } from 'vitest';
import type { History } from '../../src/history/operation.ts';
import { classOf, failuresOf } from '../../src/store/failures.ts';
import { ranking } from '../../src/runner/check/races/findings.ts';
import { dataChecker, workloads } from '../../src/workloads/index.ts';
import { run, trialPlan } from '../runner/check/races/runs.ts';
import { crashKind } from '../../src/store/crashes.ts';

it.each([
  [
    'throws',
    ['crashes: failing.mjs ended by itself with code #: RangeError: order # of n has the id # at Object.count'],
  ],
  ['exits', ['crashes: failing.mjs ended by itself with code #: it has printed nothing']],
  ['errs', ['errors: server error (count)']],
  ['hangs', ['errors: no response (count)']],
  ['lies', ['promise: wrong answer (count)', 'statements: at most # is counted']],
])('a service that %s fails as %j', async (how, expected) => {
  const options = { system: `${import.meta.dirname}/failing.clew.ts`, settings: { how } };
  const { failures } = await run(await trialPlan(options, { count: 1, moves: ['together'] }));
  expect(failures.map(classOf)).toEqual(expected);
});

it.each([
  [
    'unique-ids',
    [
      ['generate', null, 1],
      ['generate', null, 1],
    ],
    ['unique-ids: duplicate'],
  ],
  [
    'set',
    [
      ['add', 1, 1],
      ['read', null, [2]],
    ],
    ['set: lost', 'set: unexpected'],
  ],
  [
    'counter',
    [
      ['add', 1, 1],
      ['read', null, 5],
    ],
    ['counter: too-high'],
  ],
  [
    'total-queue',
    [
      ['enqueue', 1, 1],
      ['drain', null, [2]],
    ],
    ['total-queue: lost', 'total-queue: unexpected'],
  ],
] as const)('the checker %s names its failures as before', (name, calls, expected) => {
  const history: History = calls
    .flatMap(([f, input, output]) => [
      { type: 'invoke', f, value: input } as const,
      { type: 'ok', f, value: output } as const,
    ])
    .map((event, index) => ({ ...event, index, time: index, process: 0 }));
  expect(failuresOf(name, dataChecker(name).check(history)).map(classOf)).toEqual(expected);
});

it.each([
  ['n3 voted twice in term 14 (mine.ts:22:31)', 'n voted twice in term #'],
  ['SyntaxError: Unexpected end of JSON input', 'SyntaxError: invalid JSON'],
  ['no slots 1, 2, 3 in {"a": 1.5}', 'no slots # in {…}'],
])('the crash "%s" has the class "%s"', (message, expected) => {
  expect(crashKind({ message })).toBe(expected);
});

it('the failures of a service without a model keep their names', () => {
  expect(ranking).toEqual(
    expect.arrayContaining([
      'races: wrong state',
      'races: wrong response',
      'races: server error',
      'races: inconsistent read',
      'atomicity: wrong state',
      'atomicity: wrong response',
      'atomicity: refused but done',
      'atomicity: inconsistent read',
    ]),
  );
});

it('the checkers of workloads keep their names, with which classes begin', () => {
  const released = `all-or-compensated append bank barrier causal convergence counter crdt decision deliveries echo
    finality holders isolation kafka levels linearizable long-fork pn-counter read-levels set-full siblings
    snapshots strong-eventual suspicions synced-reads tasks total-queue training transfers unique-ids updates watch`;
  const names = workloads.flatMap((workload) => workload.checkers(1000).map(({ name }) => name));
  expect(names).toEqual(expect.arrayContaining(released.split(/\s+/)));
});
