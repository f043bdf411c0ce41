import { expect, it } from 'vitest';
import { dataChecker } from '../../../src/workloads/index.ts';
import { did, history, type Line } from '../../checkers/build.ts';
import { begun, failed, judges } from '../judges.ts';

judges('queue', {
  good: {
    'an enqueue without a response may have happened': [begun(0, 'enqueue', 1), ...did(1, 'dequeue', null, 1)],
    'an element may be put in twice, and come out twice': [
      ...did(0, 'enqueue', 1),
      ...did(0, 'enqueue', 1),
      ...did(1, 'drain', null, [1, 1]),
    ],
    'what stays in is not looked at': [...did(0, 'enqueue', 1), ...did(0, 'enqueue', 2), ...did(1, 'dequeue', null, 2)],
  },
  bad: {
    'it came out twice': {
      lines: [...did(0, 'enqueue', 1), ...did(1, 'dequeue', null, 1), ...did(2, 'dequeue', null, 1)],
      kind: 'duplicate',
      says: 'x: process 2 got 1, which process 1 had taken out of the queue before',
      proof: [4, 0, 2],
    },
    'it came out before it was put in': {
      lines: [...did(1, 'dequeue', null, 1), ...did(0, 'enqueue', 1)],
      kind: 'unexpected',
      says: 'x: process 1 got 1, which no client had enqueued',
      proof: [0],
    },
  },
});

judges('total-queue', {
  good: {
    'it may come out twice': [...did(0, 'enqueue', 1), ...did(1, 'dequeue', null, 1), ...did(2, 'dequeue', null, 1)],
    'an empty queue returns null or fails': [
      ...did(0, 'enqueue', 1),
      ...did(1, 'drain', null, [1]),
      ...did(1, 'dequeue', null, null),
      ...failed(1, 'dequeue', null),
    ],
  },
  bad: {
    'it never came out': {
      lines: [
        ...did(0, 'enqueue', 1),
        ...did(0, 'enqueue', 2),
        ...did(1, 'dequeue', null, 2),
        ...did(1, 'dequeue', null),
      ],
      kind: 'lost',
      says: 'x: process 0 enqueued 1, which never came out',
      proof: [0, 6],
    },
    'it came out twice, and must not': {
      lines: [...did(0, 'enqueue', 1), ...did(1, 'drain', null, [1, 1])],
      options: { once: true },
      kind: 'duplicate',
      says: 'x: process 1 got 1, which process 1 had taken out of the queue before',
      proof: [2, 0, 2],
    },
  },
});

it('the checker names queues that were not drained, and checks the others', () => {
  const of = (key: string, lines: readonly Line[]): Line[] =>
    lines.map((line) => [line[0], line[1], line[2], line[3] ?? null, { key }]);
  const put = (key: string): Line[] => of(key, [...did(0, 'enqueue', 1), ...did(0, 'enqueue', 2)]);
  const emptied = of('a', [...did(1, 'dequeue', null, 1), ...did(1, 'dequeue', null, 2), ...did(1, 'dequeue', null)]);
  // One was found empty, but somebody got an element afterwards; nobody asked the other one after the last enqueue.
  const early = of('b', [...did(1, 'dequeue', null), ...did(1, 'dequeue', null, 2)]);
  const lines = [...of('c', did(1, 'dequeue', null)), ...put('a'), ...put('b'), ...put('c'), ...emptied, ...early];
  const check = (...more: readonly Line[]) => dataChecker('total-queue').check(history(...lines, ...more));
  expect(check()).toMatchObject({
    valid: 'unknown',
    reason:
      'c: 2 elements never came out, which may still be in the queue: no client found it empty in the end; ' +
      'undecided as well: b; nothing is wrong with 1 other key',
  });
  expect(check(...of('c', did(1, 'dequeue', null)))).toMatchObject({ valid: false, violations: { lost: 2 } });
});

it('an element is not lost if an operation without a response may have taken it, or it may still be queued', () => {
  const lines = [...did(0, 'enqueue', 1), ...did(0, 'enqueue', 2), ...did(1, 'dequeue', null, 1)];
  const check = (...more: readonly Line[]) => dataChecker('total-queue').check(history(...lines, ...more));
  const refused = (error: string): Line[] => [begun(1, 'dequeue'), [1, 'fail', 'dequeue', null, { error }]];
  expect(check(begun(2, 'dequeue'), ...refused('empty'))).toMatchObject({ valid: true, counts: { missing: 1 } });
  const more = [begun(2, 'dequeue'), ...did(3, 'enqueue', 3), ...refused('empty')];
  expect(check(...more)).toMatchObject({ valid: false, violations: { lost: 2 } });
  const reason = 'x: 1 element never came out, which';
  expect(check(begun(2, 'drain'))).toMatchObject({
    valid: 'unknown',
    reason: `${reason} a drain without a response may have taken`,
  });
  expect(check(...refused('no leader'))).toMatchObject({
    valid: 'unknown',
    reason: `${reason} may still be in the queue: no client found it empty in the end`,
  });
});

it('a message that was published and never fetched is lost only once a fetch has come back empty', () => {
  const validOf = (...last: readonly Line[]) =>
    dataChecker('total-queue').check(
      history(...did(0, 'publish', 1), ...did(0, 'publish', 2), ...did(1, 'fetch', null, [1]), ...last),
    ).valid;
  expect(validOf()).toBe('unknown');
  expect(validOf(...did(1, 'fetch', null, [2]))).toBe(true);
  expect(validOf(...did(1, 'fetch', null, []))).toBe(false);
  expect(validOf(begun(2, 'fetch', null), ...did(1, 'fetch', null, []))).toBe('unknown');
});
