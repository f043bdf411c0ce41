import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { scenario, type Step } from '../../../src/public/scenario.ts';
import { planAt } from '../../../src/runner/replay/replay.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { formatPlan, type RunPlan } from '../../../src/store/plan.ts';
import { system as paxos } from '../../../systems/agreement/paxos/system.ts';
import { planFrom } from '../../../src/store/read-plan.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-steps-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

const ask = (client: string, value: string): Step => {
  return { node: 'n1', what: 'request', client, request: { f: 'propose', key: 'lunch', value } };
};
const promise = { type: 'promise', key: 'lunch', ballot: 3, accepted: -1, value: null };
const accept = (value: string) => ({ type: 'accept', key: 'lunch', ballot: 3, value });
/** n1 proposes soup, forgets its ballot, and proposes salad in the same one: both requests are on their way. */
const steps: readonly Step[] = [
  ask('c1', 'soup'),
  { node: 'n2', what: 'message', from: 'n1', message: { type: 'prepare', key: 'lunch', ballot: 3 } },
  { node: 'n1', what: 'message', from: 'n2', message: promise, disk: 'lost' },
  ask('c2', 'salad'),
  { node: 'n1', what: 'message', from: 'n2', message: promise },
  { node: 'n2', what: 'message', from: 'n1', message: accept('salad') },
  { node: 'n2', what: 'message', from: 'n1', message: accept('soup') },
  { node: 'n1', what: 'message', from: 'n2', message: { type: 'accepted', key: 'lunch', ballot: 3, value: 'salad' } },
];

const plan: RunPlan = planFrom(
  {
    format: 'clew-schedule',
    version: 2,
    clew: '0.2.0',
    system: 'paxos',
    mutant: 'ballots-again',
    workload: 'decision',
    nodes: ['n1', 'n2', 'n3'],
    concurrency: 2,
    seed: 1,
    settings: {},
    simulator: {},
    progress: null,
    course: { kind: 'steps', steps },
  },
  'the plan',
);

async function outcomeOf(written: RunPlan) {
  const path = join(directory, 'schedule.json');
  await writeFile(path, formatPlan(written));
  const read = await planAt(path);
  expect(read).toEqual(written);
  const said: string[] = [];
  const onEvent = (event: { readonly kind: string }): void => void said.push(JSON.stringify(event));
  const { failures, history } = await simulate(read, await systemUnderTestOf(read), { observer: { onEvent } });
  return { failures: failures.map(({ reason }) => reason), history, said: said.join('\n') };
}

it('a plan of steps replays identically, and disabled checks do not count', async () => {
  const { failures, history } = await outcomeOf(plan);
  expect(failures).toEqual(['ballots-once: n1 begins ballot 3 for lunch a second time']);
  expect(history.flatMap(({ f, type, process }) => (type === 'invoke' ? [`${process} ${f}`] : []))).toEqual([
    ...['0 propose', 'nemesis start-kill', 'nemesis stop-kill', '1 propose'],
  ]);
  expect((await outcomeOf({ ...plan, without: ['invariants'] })).failures).toEqual([]);
});

it('a replay skips and reports steps that are impossible in the current code', async () => {
  const { failures, said } = await outcomeOf({ ...plan, mutant: null });
  expect(failures).toEqual([]);
  expect(said).toContain('step 6 can’t happen: n1 has not sent n2');
});

it('a scenario follows the same steps', async () => {
  const play = (mutant: string | null) =>
    scenario({ system: paxos, nodes: 3, mutant, still: true }, (t) => t.follow(steps));
  await expect(play('ballots-again')).rejects.toThrow('n1 learned "salad" for lunch');
  expect((await play(null)).transcript).toContain('can’t happen');
  await expect(scenario({ system: paxos, nodes: 3 }, (t) => t.follow(steps))).rejects.toThrow('still: true');
});
