/** A run reports each of its bugs, also those after a crash. */

// @module-tag long

import { describe, expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { shrinkListed } from '../../../src/search/fuzz/shrink/shrink-listed.ts';
import type { ShrinkProgress } from '../../../src/search/shrink/shrinker.ts';
import { classesOf, planOf, runOf } from '../several/plans.ts';
import { withRules } from '../../../src/runner/plan/rules.ts';
import { reactions } from '../../../src/store/rules.ts';

const crash = expect.stringMatching(/^crashes: .*a bug in ping/) as unknown;
const lostLike = 'promise: wrong answer (like)';
const afterCrash = planOf('crash+likes', 'ping@10 like@1000 like@1001 likes@1200');

describe('after a crash', () => {
  it('the program is restarted, and the rest of the history is checked', async () => {
    expect(await classesOf(afterCrash)).toEqual([crash, lostLike]);
  });

  it('a run that is to stop at a crash ends', async () => {
    expect(await classesOf(withRules(afterCrash, reactions.stop))).toEqual([crash]);
  });

  it('a node stays down while a fault holds it', async () => {
    const kill = { kind: 'kill', node: 'n1', atMs: 50, untilMs: 2000 } as const;
    const { history } = await runOf(planOf('crash', 'ping@10 likes@1000 likes@3000', [kill]));
    expect(history.filter(({ f, type }) => f === 'likes' && type !== 'invoke').map(({ type }) => type)).toEqual([
      'fail',
      'ok',
    ]);
  });

  it('a crash loop ends the run', async () => {
    const pings = Array.from({ length: 9 }, (_, i) => `ping@${2000 * i}`).join(' ');
    const { verdicts } = await runOf(planOf('crash', pings));
    expect(verdicts['crashes']).toMatchObject({ crashes: { length: 5 } });
  });

  it('the later failure shrinks to a schedule without the crash', async () => {
    const enough = new AbortController();
    const onProgress = ({ operations }: ShrinkProgress): void => (operations < 4 ? enough.abort() : undefined);
    const underTest = await systemUnderTestOf(afterCrash);
    const options = { budgetMs: 1e9, onProgress, signal: enough.signal };
    const { plan } = await shrinkListed(await runOf(afterCrash), underTest, lostLike, options);
    expect(plan.course.operations.map(({ f }) => f)).toEqual(['like', 'like', 'likes']);
    expect(await classesOf(plan)).toEqual([lostLike]);
  });

  it('the failure that a schedule was stored for comes first', async () => {
    const { verdicts, failures } = await runOf({ ...afterCrash, found: { failure: lostLike, reason: '' } });
    expect(Object.keys(verdicts)[0]).toBe('promise');
    expect(failures.map(({ check }) => check)).toEqual(['promise', 'crashes']);
  });
});

it('lost updates of two operations on two keys are two classes, named after the updates', async () => {
  const plan = planOf('likes+views', 'like@10 like@11 likes@200 view@1000 view@1001 views@1200');
  if (plan.course.kind !== 'listed') throw new Error('not listed');
  const operations = plan.course.operations.map((one, i) => ({ ...one, key: i < 3 ? 'a' : 'b' }));
  const both = { ...plan, course: { ...plan.course, operations } };
  const lostView = 'promise: wrong answer (view)';
  expect(await classesOf(both)).toEqual([lostLike, lostView]);
  const { verdicts } = await runOf({ ...both, found: { failure: lostView, reason: '' } });
  expect(verdicts['promise']).toMatchObject({
    reason: expect.stringMatching(/^views\(\) returned 1/) as unknown,
    findings: [{ about: 'view' }, { about: 'like' }],
  });
});

describe('without any fault', () => {
  it.each([
    ['500', 'errors: server error (ping)', 'ping() got the response 500 no ping today, without any fault'],
    ['hang', 'errors: no response (ping)', 'ping() got no response within 5000 ms, without any fault'],
  ])('a service with the bug "%s" fails', async (bug, failure, reason) => {
    const plan = planOf(bug, 'likes@5 ping@10');
    expect(await classesOf(plan)).toEqual([failure]);
    expect((await runOf(plan)).failures[0]?.reason).toBe(reason);
  });

  it('an operation with mayFail does not', async () => {
    expect(await classesOf(planOf('500', 'poll@10'))).toEqual([]);
  });
});

it('an error after a fault is no failure', async () => {
  const pause = { kind: 'pause', node: 'n1', atMs: 5, untilMs: 50 } as const;
  expect(await classesOf(planOf('500', 'ping@100', [pause]))).toEqual([]);
});
