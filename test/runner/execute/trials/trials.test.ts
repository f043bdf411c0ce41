/** Runs of trials: which seeds have them, what they find, and how their failures are listed. */

// @module-tag long

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { classOf } from '../../../../src/store/failures.ts';
import { resolveFuzz, type FuzzOptions } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { describeEach, withNamedHolds } from '../../../../src/search/fuzz/shrink/name-holds.ts';
import type { ListedPlan } from '../../../../src/search/shrink/edits.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../../../src/search/fuzz/execute/work.ts';
import { drawnPart, type RunPlan, type Trials } from '../../../../src/store/plan.ts';
import { planFrom } from '../../../../src/store/read-plan.ts';
import { planOfProfile } from '../../../search/fuzz/plans.ts';

const system = resolve(import.meta.dirname, 'parcels.clew.ts');
const drawOf = async (options: Partial<FuzzOptions> = {}) =>
  drawFor((await resolveFuzz({ system, ...options })).requested);
const run = async (plan: RunPlan) => simulate(plan, await systemUnderTestOf(plan));
const stored = (plan: RunPlan): RunPlan => planFrom(JSON.parse(JSON.stringify(plan)), 'schedule.json');
const seeds = [1, 2, 3, 4, 5];

function changed(plan: RunPlan, trials: Partial<Trials>): RunPlan {
  const { course } = plan;
  if (course.kind !== 'drawn' || course.trials === undefined) throw new Error('it has no trials');
  return { ...plan, course: { ...course, trials: { ...course.trials, ...trials } } };
}

it('a campaign on a service begins with trials, and has long runs too', async () => {
  // The later runs of a campaign draw their kind.
  const opening = [1, 2, 3, 4];
  const withTrials = async (options: Partial<FuzzOptions>, among = seeds) => {
    const draw = await drawOf(options);
    return among.filter((seed) => drawnPart(stored(draw(seed))).trials !== undefined);
  };
  expect(await withTrials({}, opening)).toEqual([1, 2, 3]);
  expect(await withTrials({ trials: 'only' })).toEqual(seeds);
  expect(await withTrials({ trials: 'none' })).toEqual([]);
  expect(await withTrials({ faults: ['clock'] })).toEqual([]);
  expect(await withTrials({ system: 'raft' })).toEqual([]);
  await expect(drawOf({ system: 'raft', trials: 'only' })).rejects.toThrow('trials are for servers and services');
});

it('every run that aims at crashes has power cuts that tear writes', async () => {
  for (const seed of seeds) {
    const plan = await planOfProfile('crashes', { system }, seed);
    expect(plan.simulator.disk?.tornPerMille).toBeGreaterThan(0);
  }
});

it('a plan with an unknown move is refused', async () => {
  const text = JSON.stringify((await drawOf())(1)).replace('"overtake"', '"undertake"');
  expect(() => planFrom(JSON.parse(text), 'schedule.json')).toThrow(/"moves".*together, stall, overtake/);
});

it(
  'trials find a race that lies five calls deep; the later trials fail by themselves, and name the held step',
  { timeout: 600_000 },
  async () => {
    const { failures, listed, trialStartsMs } = await run((await drawOf())(1));
    expect(failures).toMatchObject([{ reason: expect.stringMatching(/^claim\(/) as string }]);
    const plan = stored(listed()) as ListedPlan;
    const isLate = ({ atMs }: { readonly atMs: number }): boolean =>
      atMs >= (trialStartsMs[Math.floor(trialStartsMs.length / 2)] ?? 0);
    const { operations, faults } = plan.course;
    const late = {
      ...plan,
      course: { ...plan.course, operations: operations.filter(isLate), faults: faults.filter(isLate) },
    };
    const named = await withNamedHolds(late, await systemUnderTestOf(late));
    expect(describeEach('hold', named.course.faults)).toContainEqual(
      expect.stringMatching(/^a call is held before \w+ on the disk of n1, parcels\.mjs:\d+$/),
    );
    expect((await run(stored(named))).failures.map(classOf)).toEqual(failures.map(classOf));
  },
);

it('the fixed service passes trials with holds and crashes, and so does the listed run', async () => {
  const plan = changed((await drawOf({ settings: { fixed: true } }))(2), {
    count: 20,
    moves: ['cross', 'late', 'crash'],
  });
  const outcome = await run(plan);
  expect(outcome).toMatchObject({ failures: [], unknown: null, verdicts: { progress: { valid: true } } });
  expect(outcome.trialStartsMs).toHaveLength(20);
  expect(new Set(outcome.injected().map(({ kind }) => kind))).toContain('kill');
  // Only `nap` has a timer, and it must not be held.
  expect((describeEach('hold', outcome.injected()) ?? []).join()).not.toContain('timer');
  const answers = ({ history }: typeof outcome) =>
    history
      .filter(({ type, process }) => type !== 'invoke' && process !== 'nemesis')
      .map(({ type, f, value }) => [type, f, value]);
  expect(answers(await run(stored(outcome.listed())))).toEqual(answers(outcome));
});

it.each([
  [['none'], []],
  [['pause'], ['hold', 'pause']],
])('with the faults %j, trials inject only %j', async (faults, kinds) => {
  const outcome = await run(changed((await drawOf({ faults, settings: { fixed: true } }))(2), { count: 12 }));
  const injected = outcome.injected().map(({ kind }): string => kind);
  expect(injected.filter((kind) => !kinds.includes(kind))).toEqual([]);
  expect(injected.includes('hold')).toBe(kinds.includes('hold'));
});

it('the move overtake-crash makes a second call between the hold and the kill', async () => {
  const plan = changed(await planOfProfile('crashesInRaces', { system, settings: { fixed: true } }, 18), {
    count: 4,
    moves: ['overtake-crash'],
  });
  const { history, failures } = await run(plan);
  expect(failures).toEqual([]);
  const events = history.flatMap(({ process, type, f }) => (process !== 'nemesis' ? type : type === 'invoke' ? f : []));
  expect(events.join(' ')).toMatch(/start-hold invoke invoke (?:ok |fail )?start-kill/);
});
