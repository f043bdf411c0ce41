/**
 * What a run notices before its end, and before a later fault or repair hides it.
 *
 * @module-tag long
 */

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { classOf } from '../../../../src/store/failures.ts';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { runSeed } from '../../../../src/search/fuzz/execute/work.ts';
import { knownStalls } from '../../../../src/search/fuzz/plan/known-stalls.ts';
import { drawFor } from '../../../../src/search/fuzz/plan/strategy.ts';
import { resolveFuzz } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { shrinkListed } from '../../../../src/search/fuzz/shrink/shrink-listed.ts';
import { withOriginal } from '../../../../src/store/original-plan.ts';
import { withScenarioChanges, type RunPlan } from '../../../../src/store/plan.ts';
import { run } from '../../check/races/runs.ts';

const system = join(import.meta.dirname, '../../../servers/scripted/scripted.ts');
type Outcome = Awaited<ReturnType<typeof run>>;
const classesOf = ({ failures }: Outcome) => failures.map(classOf);

/** A run that plays only this scenario, twice. */
async function planOf(scenario: string, settings: RunPlan['settings'], profile = 'plainFailovers'): Promise<RunPlan> {
  const policy = { opening: [profile], off: ['swarm', 'network', 'extraSteps', 'conditions'] };
  const { requested } = await resolveFuzz({ system, settings, faults: ['kill', 'partition', 'membership'] });
  const plan = (await drawFor({ ...requested, policy }))(1);
  const { course } = plan;
  if (course.kind !== 'drawn' || course.scenarios === undefined) throw new Error('the run has no scenarios');
  const scenarios = {
    ...course.scenarios,
    essentials: [],
    first: [scenario, scenario],
    firstAreHardest: true,
    random: [],
  };
  return { ...plan, course: { ...course, scenarios, ...(course.reactive && { rate: 5 }) } };
}

/** n3 is restarted once. */
async function listedRun(settings: RunPlan['settings']): Promise<RunPlan> {
  const faults = [{ kind: 'kill', node: 'n3', atMs: 100, untilMs: 200 }] as const;
  const course = { kind: 'listed', operations: [], faults, healMs: [5000] } as const;
  return { ...(await planOf('majorityCrash', settings)), progress: null, course };
}

describe.each(['plainFailovers', 'disturbedFailovers'])('under the load of %s', (profile) => {
  it('the members are compared while a node is out, also in a replay', async () => {
    const outcome = await run(await planOf('leaderLeaves', { bug: 'stays joint' }, profile));
    expect(classesOf(outcome)).toEqual(['replicas-agree › different members']);
    expect(outcome.failures[0]?.reason).toContain('["n1","n2","n3"]');
    expect(classesOf(await run(outcome.listed()))).toEqual(classesOf(outcome));
  });

  it('a node that has left may keep its old members', async () => {
    const outcome = await run(await planOf('leaderLeaves', {}, profile));
    expect(outcome.failures).toEqual([]);
    expect(outcome.played[0]?.name).toBe('leaderLeaves');
    expect(outcome.verdicts['replicas-agree']?.valid).toBe(true);
  });

  it('a node whose main thread dies in a restart ends the run, also in a replay', async () => {
    const outcome = await run(await planOf('majorityCrash', { bug: 'dead main thread' }, profile));
    expect(classesOf(outcome)).toEqual([
      'crashes: it never became ready after a restart: java.lang.IllegalStateException: gap in the log at Log.open',
    ]);
    expect(outcome.played).toHaveLength(1);
    expect(classesOf(await run(outcome.listed()))).toEqual(classesOf(outcome));
  });
});

it('a leader with an abandoned change of the members misses enough updates for a snapshot', async () => {
  const plan = await planOf('minorityShrinks', {});
  const { history } = await run(withScenarioChanges(plan, { first: ['minorityShrinks'], firstAreHardest: false }));
  const asked = history.findIndex(({ f }) => f === 'start-membership');
  const healed = history.findIndex(({ f }) => f.startsWith('stop-'));
  expect(history.slice(asked, healed).filter(({ type }) => type === 'ok').length).toBeGreaterThan(60);
});

describe('two digests at one index', () => {
  it('end the run if the statuses are atomic, and that failure shrinks', async () => {
    const plan = await planOf('bareMajority', { bug: 'brief digest', atomic: true });
    const outcome = await run(plan);
    expect(outcome.failures[0]?.reason).toMatch(/disagree on the log up to 1: "a" at n\d; "b" at n3/);
    expect(outcome.verdicts['replicas-agree']?.atMs).toBeCloseTo(outcome.lastedMs, -2);
    const options = { budgetMs: 500, onProgress: () => undefined };
    const shrunk = await shrinkListed(outcome, await systemUnderTestOf(plan), 'replicas-agree', options);
    expect(classesOf(await run(shrunk.plan))).toEqual(['replicas-agree › different data']);
  });

  it('are otherwise a warning, unless the status denies that it is atomic', async () => {
    const verdictWith = async (settings: object) =>
      (await run(await listedRun({ bug: 'brief digest', ...settings }))).verdicts['replicas-agree'];
    expect(await verdictWith({})).toMatchObject({
      valid: true,
      warning: expect.stringContaining('"b" at n3') as string,
    });
    expect(await verdictWith({ atomic: false })).not.toHaveProperty('warning');
  });

  it('give their time to a difference that lasts', async () => {
    const { verdicts } = await run(await listedRun({ bug: 'lasting digest' }));
    expect(verdicts['replicas-agree']?.atMs).toBeLessThan(4000);
  });
});

it('an exception that a node survives is a warning of the campaign', async () => {
  const plan = await listedRun({ bug: 'dead helper thread' });
  const { failures, warnings = {} } = await runSeed(() => plan, 1);
  expect(failures).toEqual([]);
  expect(warnings['IllegalStateException Log.open (Log.java:12)']).toContain(
    'n3 logged java.lang.IllegalStateException: gap',
  );
});

it('a node that catches an exception and stays silent fails the run, with its output', async () => {
  const { failures } = await run(await listedRun({ bug: 'failed start' }));
  expect(failures[0]?.reason).toMatch(/never became ready after a restart.*IllegalStateException/s);
});

it('a term may not fall in the log of one process', async () => {
  const { failures } = await run(await listedRun({ bug: 'falling term' }));
  expect(failures.map(({ reason }) => reason).join()).toContain('the term of n3 fell from 3 to 2');
});

it('a campaign waits briefly only for a class that it has confirmed twice', async () => {
  const plan = await planOf('bareMajority', { bug: 'lags' });
  const strategy = knownStalls(() => plan);
  const full = await runSeed(() => plan, 1);
  expect(full.failures[0]?.reason).toMatch(/n3 has not caught up.*; the nodes disagree on the data.* at n3$/);
  strategy.observe(full);
  expect(strategy.next(2)).toBeNull();
  strategy.observe(full);
  const known = strategy.next(3) ?? plan;
  const brief = await run(known);
  expect(classesOf(brief)).toEqual(['replicas-agree › a node lags']);
  expect(brief.events).toBeLessThan(full.events);
  expect(JSON.stringify(withOriginal(brief.listed(), known))).not.toContain('knownStalls');
  const other = await run({ ...known, settings: { bug: 'lasting digest' } });
  expect(other.failures[0]?.reason).toContain('20 s after the last operation');
});
