import { expect, it } from 'vitest';
import { isOfClass } from '../../../src/store/failures.ts';
import { migrateCampaign, migrateSeedResult } from '../../../src/store/migrations/campaign.ts';
import { isStoredAs } from '../../../src/store/migrations/classes.ts';

it('a broken promise that was stored without its operation matches that of any operation', () => {
  const failure = { check: 'promise', kind: 'wrong answer (left)' };
  expect(isOfClass(failure, 'promise: wrong answer')).toBe(true);
  expect(isStoredAs({ failure: 'promise: wrong answer (left)' }, 'promise: wrong answer')).toBe(true);
  expect(isOfClass(failure, 'promise: wrong answer (book)')).toBe(false);
  expect(isOfClass({ check: 'errors', kind: 'server error (left)' }, 'errors: server error')).toBe(false);
});

it('a campaign gets the short classes of its crashes, and the errors of its broken runs', () => {
  const failures = [{ failure: 'crashes: db ended by itself with code 1: its last words: starting | Error: no disk' }];
  const short = [{ failure: 'crashes: db ended by itself with code #: Error: no disk' }];
  const reason = 'the run broke: no port';
  expect(migrateCampaign({ failures, undecided: [{ reason }, { reason: 'too slow' }] })).toEqual({
    failures: short,
    undecided: [{ reason, error: 'no port' }, { reason: 'too slow' }],
  });
  expect(migrateSeedResult({ failures, unknown: reason })).toEqual({
    failures: short,
    unknown: reason,
    error: 'no port',
  });
});

it.each([
  ['before-start', 'repeated', 'missed'],
  ['out-of-order', 'repeated', 'missed'],
  ['marker-over-gap', 'missed', 'repeated'],
])('a failure of the workload watch of the kind %s matches one that was stored as %s', (kind, stored, other) => {
  expect(isOfClass({ check: 'watch', kind }, `watch: ${stored}`)).toBe(true);
  expect(isOfClass({ check: 'watch', kind }, `watch: ${other}`)).toBe(false);
  const cause = ' › needs only timing';
  expect(isStoredAs({ failure: `watch: ${kind}${cause}` }, `watch: ${stored}${cause}`)).toBe(true);
});
