import { expect, it } from 'vitest';
import { runKindOf } from '../../../src/runner/plan/run-kind.ts';

it.each([
  [
    { kind: 'drawn', timeLimitS: 50 },
    { name: 'test', timeLimitS: 50, healAtMs: 45_000 },
  ],
  [
    { kind: 'drawn', timeLimitS: 8 },
    { name: 'test', timeLimitS: 8, healAtMs: 6000 },
  ],
  [{ kind: 'drawn' }, { name: 'campaign' }],
  [{ kind: 'drawn', nemesis: 'trials' }, { name: 'trials' }],
  [{ kind: 'listed' }, { name: 'listed' }],
  [{ kind: 'steps' }, { name: 'listed' }],
])('the course %j is of the kind %j', (course, kind) => {
  expect(runKindOf({ course } as never)).toEqual(kind);
});
