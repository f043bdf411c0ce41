/** Which watchers a run has, and what they let pass. */

import { expect, it } from 'vitest';
import { highRateWatch } from '../../../../src/runner/execute/watchers/high-rate.ts';
import { cutoffWatch } from '../../../../src/runner/execute/watchers/limits.ts';
import { runScript, type Script } from '../../scripted-cluster.ts';
import { newRun, rulesOfCampaigns } from '../../scripts.ts';

const real = { cluster: () => ({ kind: 'netns' }) };
const trials = { timeLimitS: undefined, rate: 0, trials: { count: 1, moves: [], faults: {} } };

it.each<[Script, boolean]>([
  [{ ...real, course: { rate: 0 } }, true],
  [{ ...real, course: { rate: 1000 } }, true],
  [{ ...real, course: { rate: 999 } }, false],
  [{ ...real, course: trials }, false],
  [{ course: { rate: 0 } }, false],
])("Clew's own speed is measured only at a high rate on a real cluster (%#)", (script, isMeasured) => {
  expect(highRateWatch(newRun(script)) !== null).toBe(isMeasured);
});

it('only tests and runs of trials are long enough to be cut short', () => {
  const hooks = { shortage: () => null };
  const courses = [{}, trials, { timeLimitS: undefined }];
  expect(courses.map((course) => cutoffWatch(newRun({ course, hooks })) !== null)).toEqual([true, true, false]);
});

it('a run of a campaign ends soon after its history is invalid, unless that failure is accepted', async () => {
  const isComplete = async (accepted: string[]) => {
    const { end } = await runScript({
      faults: [{ kind: 'pause', nodes: ['n2'], s: 5, forS: 0.1 }],
      course: { timeLimitS: undefined },
      rules: { ...rulesOfCampaigns, endsEarly: { accepted } },
      serve: ({ f }) => (f === 'read' ? { value: -1 } : undefined),
    });
    return end.isComplete;
  };
  expect([await isComplete([]), await isComplete(['linearizable'])]).toEqual([false, true]);
});

it('"--without invariants" turns off the assertions inside servers, and not their crashes', async () => {
  const checksOf = async (plan: object) => {
    const events = [
      { s: 0.2, node: 'n1', kind: 'violation', name: 'an assertion' },
      { s: 0.4, node: 'n2', kind: 'crash', name: 'boom' },
    ] as const;
    return (await runScript({ events, plan, course: { timeLimitS: 1 } })).failures.map(({ check }) => check).sort();
  };
  expect([await checksOf({}), await checksOf({ without: ['invariants'] })]).toEqual([
    ['crashes', 'invariants'],
    ['crashes'],
  ]);
});
