/** Untrusted plans: everything that they name is looked up before anything starts. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { replayPlan } from '../../../src/runner/replay/replay.ts';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { formatPlan, type RunPlan } from '../../../src/store/plan.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { planFrom } from '../../../src/store/read-plan.ts';

const folder = temporaryFolder('check-plan');

const plan: RunPlan = planFrom(
  {
    format: 'clew-schedule',
    version: 1,
    clew: '0.1.0',
    system: 'raft',
    mutant: null,
    workload: 'register',
    nodes: ['n1', 'n2', 'n3'],
    concurrency: 3,
    seed: 1,
    settings: {},
    simulator: {},
    progress: null,
    course: { kind: 'drawn', nemesis: 'timed', rate: 20, mix: {}, schedule: [], lasting: [], timeLimitS: 2 },
  },
  'the plan',
);

async function replayed(more: object): Promise<unknown> {
  const run = join(folder, 'schedule.json');
  writeFileSync(run, formatPlan({ ...plan, ...more }));
  return replayPlan({ run, storeDirectory: join(folder, 'store') }, silentObserver, new AbortController().signal);
}
const course = (more: object): object => ({ course: { ...plan.course, ...more } });

it.each([
  ['a model of consistency', { consistency: { atLeast: 'linearisable' } }, 'did you mean "linearizable"?'],
  ['a fault that was asked for', course({ asked: ['kil'] }), 'did you mean "kill"?'],
  [
    'a fault of the schedule',
    course({ schedule: [{ id: 0, kind: 'fire', plan: { shape: 'one' }, atMs: 1, forMs: 1 }] }),
    'unknown fault "fire"',
  ],
  [
    'a setting of the simulator',
    { simulator: { network: { speed: 3 } } },
    'simulator: network: "speed" should be one of latencyUs',
  ],
  ['a value of such a setting', { simulator: { disk: { syncUs: 'slow' } } }, 'disk: "syncUs" should be a list'],
  ['a workload of the system', { workload: 'regster' }, 'did you mean "register"?'],
])('%s that does not exist gives a one-line error, and nothing starts', async (_what, more, why) => {
  await expect(replayed(more)).rejects.toThrow(why);
  expect(readdirSync(folder)).toEqual(['schedule.json']);
});

it('a plan whose names all exist is executed', async () => {
  expect(await replayed({})).toMatchObject({ valid: true, asked: 1, original: null });
});
