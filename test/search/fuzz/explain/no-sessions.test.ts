/** A system without sessions answers each client's `open-session` with an error, which is not part of any failure. */

import { expect, it } from 'vitest';
import { system } from '../../../../examples/one-copy.ts';
import { followSessions } from '../../../../reports/space-time/no-sessions.ts';
import { runTranscript } from '../../../../src/search/fuzz/explain/run-transcript.ts';
import type { RunPlan } from '../../../../src/store/plan.ts';
import { planOf, systemUnderTestOf } from '../plans.ts';

it('the transcript omits the error for open-session', async () => {
  const plan: RunPlan = {
    ...planOf('raft', null, 1, { nodes: 1 }),
    system: './examples/one-copy.ts',
    workload: 'register',
    settings: {},
    simulator: {},
    progress: null,
    concurrency: 1,
    course: {
      kind: 'listed',
      operations: [{ atMs: 0, thread: 0, f: 'write', key: 'k1', value: 1 }],
      faults: [],
      healMs: [],
    },
  };
  const { text, questions, records } = await runTranscript(plan, systemUnderTestOf(plan, system));
  expect(JSON.stringify(records)).toContain('unknown operation open-session');
  expect(text()).not.toContain('open-session');
  expect(questions.map((line) => line.text)).toEqual(['answers p0: ok']);
});

it.each([
  ['open-session', 'unknown operation open-session', true],
  ['open-session', 'too many sessions', false],
  ['push', 'unknown operation "push" (known: read, open-session)', false],
])('%s, answered by %s: %s', (f, error, isLeftOut) => {
  const line = { node: 'n1', name: 'process 0' };
  const events = [
    { ...line, kind: 'request', detail: { body: { f } } },
    { ...line, kind: 'reply', detail: { body: { type: 'fail', error } } },
  ] as const;
  expect(events.map(followSessions())).toEqual([false, isLeftOut]);
});
