/** Which calls a run keeps, and in which order its trials hold them. */

import { expect, it } from 'vitest';
import type { CallStep } from '../../../../../src/cluster/faults.ts';
import { makeCorpus, stepsToHold, type Corpus } from '../../../../../src/runner/execute/trials/operations/corpus.ts';
import type { PastCall } from '../../../../../src/runner/execute/trials/operations/trial-calls.ts';
import { constantRandom } from '../../../scripts.ts';

/** `write` and `rename` are file operations. */
const stepsOf = (text: string): CallStep[] =>
  text
    .split(' ')
    .map((name) =>
      ['write', 'rename'].includes(name)
        ? { kind: 'file', operation: name, node: 'n1' }
        : ({ kind: name, node: 'n1' } as CallStep),
    );

/** The call with the number `n`, which refers to the results of `sources`. Only `get` reads. */
const call = (n: number, f: string, ...sources: number[]): PastCall => ({
  f,
  n,
  args: sources.map((source) => ({ $resultOf: 'open', n: source })),
  user: 'user1',
  thread: 0,
  hasResult: true,
  isRead: f === 'get',
});

/** Without randomness, each trial is a planned one until none is left. */
const newCorpus = (): Corpus => makeCorpus(constantRandom(0));

function plannedTrials(corpus: Corpus): readonly string[] {
  const { entry, step, isTogether } = corpus.next();
  if (entry === undefined || step === undefined) return [];
  const rival = entry.rival === undefined ? '' : ` against ${entry.rival.f}`;
  return [`${entry.call.f} ${isTogether ? 'together' : step}${rival}`, ...plannedTrials(corpus)];
}

it.each([
  ['request reply request reply request reply request', false, [5, 3, 7]],
  ['request reply request reply rename write', false, [5, 3, 6]],
  ['write write rename', false, [3, 2]],
  ['request reply', false, [1]],
  ['request reply', true, []],
])('a call is held at its last statements first, and only later as it cleans up: %s', (steps, isRead, expected) => {
  expect(stepsToHold(stepsOf(steps), isRead)).toEqual(expected);
});

it('an operation keeps its first three calls that had steps of their own', () => {
  const corpus = newCorpus();
  for (const [n, steps] of ['write', 'write', 'rename', 'write rename', 'timer'].entries())
    corpus.add([], call(n, 'pay'), stepsOf(steps));
  corpus.add([], call(9, 'get'), stepsOf('write'));
  expect(corpus.entriesOf('pay').map((entry) => entry.call.n)).toEqual([0, 2, 3]);
  expect([corpus.updates(), corpus.isRead('get'), corpus.isRead('unknown')]).toEqual([['pay'], true, false]);
});

it('updates are held before repeated requests and reads, and calls with a timer also begin together', () => {
  const corpus = newCorpus();
  corpus.add([], call(1, 'get'), stepsOf('timer timer'));
  corpus.add([], call(2, 'pay #2'), stepsOf('write'));
  corpus.add([], call(3, 'pay'), stepsOf('write write rename'));
  expect(plannedTrials(corpus)).toEqual(['pay 3', 'pay 2', 'pay #2 1', 'get 2']);
  corpus.add([], call(4, 'hold'), stepsOf('timer'));
  expect(plannedTrials(corpus).toSorted()).toEqual(['hold 1', 'hold together', 'hold together', 'hold together']);
});

it('other trials mostly begin with an update that has succeeded', () => {
  const beginning = (chance: number, f: string) => {
    const corpus = makeCorpus(constantRandom(chance));
    corpus.add([], call(1, f), stepsOf('write write'));
    const { entry, step } = corpus.next();
    return [entry?.call.f, step];
  };
  expect(beginning(0.7, 'pay')).toEqual(['pay', undefined]);
  expect(beginning(0.8, 'pay')).toEqual([undefined, undefined]);
  expect(beginning(0.7, 'get')).toEqual([undefined, undefined]);
});

const deposits = (account: number, ...numbers: number[]) => numbers.map((n) => call(n, 'deposit', account));

it.each<[string, PastCall[], PastCall, number[]]>([
  [
    'all updates and the reads that it refers to',
    [call(1, 'open'), call(2, 'get'), call(3, 'get')],
    call(9, 'pay', 3),
    [1, 3],
  ],
  [
    'the updates of its own data, if there are many',
    [call(1, 'open'), call(2, 'open'), ...deposits(1, 3), ...deposits(2, 4, 5, 6), call(7, 'tick')],
    call(9, 'pay', 1),
    [1, 3],
  ],
  ['the last three of those', [call(1, 'open'), ...deposits(1, 2, 3, 4, 5, 6, 7)], call(9, 'pay', 1), [1, 5, 6, 7]],
  [
    'the last six updates, if it refers to nothing',
    [1, 2, 3, 4, 5, 6, 7].map((n) => call(n, 'tick')),
    call(9, 'pay'),
    [2, 3, 4, 5, 6, 7],
  ],
])('a trial repeats before a call %s', (_, earlier, last, expected) => {
  const corpus = newCorpus();
  corpus.add(earlier, last, []);
  expect(corpus.entriesOf('pay')[0]?.prefix.map(({ n }) => n)).toEqual(expected);
});

it.each([
  ['redeem #2', 'redeem 1 against redeem #2'],
  ['cancel', 'rate 1 against cancel'],
])('the refused request "%s" races the last update of its kind, or else the last of all', (f, expected) => {
  const corpus = newCorpus();
  const earlier = [call(1, 'redeem'), call(2, 'rate'), call(3, 'open'), call(4, 'get')];
  for (const past of earlier) corpus.add([], past, stepsOf('write'));
  plannedTrials(corpus);
  corpus.addRefusal(earlier, call(5, f, 3), 409);
  expect(plannedTrials(corpus)).toEqual([expected]);
});
