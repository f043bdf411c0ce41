import { expect, test } from 'vitest';
import { latencies, messageCount } from '../../checkers/costs.ts';
import { successes } from '../../checkers/successes.ts';
import { runChecker } from '../../checkers/verdict.ts';
import { did, history } from './build.ts';

// A millisecond passes from each line to the next.
const broadcasts = history(
  ...did(0, 'broadcast', 1),
  ...did(0, 'broadcast', 2),
  ...did(0, 'broadcast', 3),
  ...did(1, 'read', null, [1, 2]),
  ...did(2, 'read', null, [2]),
  ...did(1, 'read', null, [1, 2]),
);

test('an element is stable after the last read that lacks it, and one that is lost never is', () => {
  // 1 is acknowledged at 1 ms, and lacks in the read that begins at 8 ms. No read lacks 2.
  expect(latencies().check(broadcasts)).toMatchObject({ answers: { median: 1, max: 1 }, stable: { max: 7 } });
  expect(latencies().check(broadcasts.slice(0, 8)).stable).toEqual({ median: 0, p95: 0, p99: 0, max: 0 });
});

test('an element whose add has no response is known from the first read that contains it', () => {
  const lines = history(
    [0, 'invoke', 'add', 1],
    ...did(1, 'read', null, [1]),
    ...did(2, 'read', null, []),
    ...did(2, 'read', null, [1]),
  );
  expect(latencies().check(lines).stable?.max).toBe(1);
});

test('reads after the time limit do not lower the messages per operation', () => {
  expect(runChecker(messageCount({ messages: 10, timeLimitS: 0.007 }), broadcasts).summary).toBe(
    '2.50 messages per operation: 10 between nodes for 4 operations.',
  );
});

test('operations that fail or get no response do not count as successes', () => {
  const lines = history(
    ...did(0, 'write', 1),
    ...did(0, 'write', 2),
    [1, 'invoke', 'cas', [1, 3]],
    [1, 'fail', 'cas'],
    [2, 'invoke', 'read'],
  );
  expect(successes(0.5).check(lines).valid).toBe(true);
  expect(successes(0.51).check(lines)).toMatchObject({
    valid: false,
    reason: '2 of 4 operations succeeded, and 51 % have to; the first that did not is the cas of process 1: mismatch',
    findings: [{ operation: 4 }],
  });
  expect(successes(1).check(broadcasts).valid).toBe(true);
});
