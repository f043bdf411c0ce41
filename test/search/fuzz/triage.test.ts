/** How a campaign groups its failures, gets past the frequent ones, and says what it has not reached. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { causeOfLogLine } from '../../../src/core/cause.ts';
import { checkOf, classOf, isOfClass } from '../../../src/store/failures.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { splitName } from '../../../src/search/fuzz/check/function-packages.ts';
import { steering } from '../../../src/search/fuzz/plan/steering.ts';
import { drawFor } from '../../../src/search/fuzz/plan/strategy.ts';
import { campaignStatistics } from '../../../src/search/fuzz/check/statistics.ts';
import { acceptanceOf } from '../../../src/store/acceptance.ts';
import type { CampaignRecord } from '../../../src/store/campaign.ts';
import { completePlan, proposedPart } from '../../../src/store/proposed-plan.ts';
import { brokenRun, type SeedFailure, type SeedResult } from '../../../src/store/seed-results.ts';
import { sampleParts } from '../../../src/definitions/server.ts';
import { clew } from '../../cli/clew.ts';
import { system as forgetful } from '../../servers/forgetful/forgetful.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { drawnPart, plannedFaults, withScenarioChanges } from '../../../src/store/plan.ts';
import { scenariosOf } from '../../../src/runner/plan/resolve-scenarios.ts';
import { avoiding } from '../../../src/search/fuzz/plan/avoid.ts';
import { learningStrategies } from '../../../src/search/fuzz/plan/learning.ts';
import { unreachedLines } from '../../../reports/campaign/unreached.ts';

const store = temporaryFolder('triage');
const system = resolve(import.meta.dirname, '../../servers/forgetful/forgetful.ts');
const { requested } = await resolveFuzz({ system });
const draw = await drawFor(requested);
const seeds = (length: number): readonly number[] => Array.from({ length }, (_, i) => i + 1);
const resultOf = (seed: number, ...failures: readonly Omit<SeedFailure, 'reason'>[]): SeedResult => ({
  ...brokenRun(seed, ''),
  failures: failures.map((one) => ({ ...one, reason: '' })),
});

describe('a subclass', () => {
  it('is covered by the name of its class, and not by another subclass', () => {
    const failure = { check: 'replicas-agree', kind: '', subclass: 'a node lags' };
    const names = ['replicas-agree', classOf(failure), 'replicas-agree › different data'];
    const accepts = (name: string) => acceptanceOf([{ failure: name, reason: '' }], classOf(failure)) !== undefined;
    expect(names.map(accepts)).toEqual([true, true, false]);
    expect(names.map((name) => isOfClass(failure, name))).toEqual([true, true, false]);
    expect(checkOf(classOf(failure))).toBe('replicas-agree');
  });

  it.each([
    ['17:S 03 Jan 2024 10:00:01.250 # panic at n2, offset 0x1f', 'panic at n, offset #'],
    ['[9] 2024/01/03 10:00:01.25 [ERR] panic in member 8e9e05c52164694d', '[ERR] panic in member #'],
    ['{"level":"panic","ts":"2024-01-03","msg":"no entry 7","id":"ab"}', 'no entry # panic'],
  ])('of the line %s has only what does not vary', (line, expected) => {
    expect(causeOfLogLine(line, /panic/)).toBe(expected);
  });
});

it('a class that only ever follows another is not shrunk, unless that one is accepted', () => {
  const run = resultOf(1, { failure: 'crashes', atMs: 1 }, { failure: 'append', atMs: 2 });
  const [plain, accepting] = [campaignStatistics([]), campaignStatistics([], [], [{ failure: 'crashes', reason: '' }])];
  for (const sum of [plain, accepting]) sum.add(run);
  expect([plain.toShrink(false), accepting.toShrink(false)]).toEqual([['crashes'], ['append']]);
  plain.add(resultOf(2, { failure: 'append', atMs: 2 }));
  expect(plain.toShrink(false)).toEqual(['append', 'crashes']);
});

describe('steering', () => {
  const plan = draw(1);
  const plansAfter = (failed: number, passed: number, isAccepted = false) => {
    const strategy = steering(
      () => plan,
      () => isAccepted,
    );
    for (const seed of seeds(failed))
      strategy.observe(resultOf(seed, { failure: 'a', after: [`step${seed}`, 'kill'] }));
    for (const seed of seeds(passed)) strategy.observe(resultOf(seed));
    return seeds(100).flatMap((seed) => strategy.next(seed) ?? []);
  };

  it('begins when a class is frequent, repeats or is accepted', () => {
    expect(plansAfter(1, 5)).toEqual([]);
    expect(plansAfter(1, 0).length).toBeGreaterThan(60);
    expect(plansAfter(2, 9).length).toBeGreaterThan(50);
    expect(plansAfter(1, 5, true).length).toBeGreaterThan(50);
  });

  it('suspects the last fault before a single failure most', () => {
    const avoided = plansAfter(1, 0).map(({ avoid }) => avoid?.join());
    expect(avoided.filter((name) => name === 'kill').length).toBeGreaterThan(0.75 * avoided.length);
  });

  it('avoids what the failures have in common, in most runs and not in all', () => {
    const plans = plansAfter(5, 0);
    expect(plans.filter(({ avoid }) => avoid?.join() === 'kill').length).toBeGreaterThan(50);
    expect(plans.length).toBeLessThan(90);
    for (const one of plans.slice(0, 1)) expect(completePlan(proposedPart(one, draw), draw, 'it')).toEqual(one);
  });

  it('removes the kind from timed faults and from trials', () => {
    const strategy = steering(draw, () => true);
    strategy.observe(resultOf(1, { failure: 'a', after: ['kill'] }));
    const plans = seeds(60)
      .flatMap((seed) => strategy.next(seed) ?? [])
      .filter((one) => scenariosOf(one) === null);
    expect(new Set(plans.map((one) => drawnPart(one).trials === undefined)).size).toBe(2);
    expect(plans.flatMap(plannedFaults)).not.toContain('kill');
  });

  it('leaves out at most three names, and keeps a scenario and a way to take a node out', { tags: ['long'] }, () => {
    const strategy = steering(draw, () => false);
    for (const seed of seeds(40)) {
      const names = [...plannedFaults(draw(seed)), ...(scenariosOf(draw(seed))?.random ?? [])];
      for (const name of new Set(names))
        strategy.observe(resultOf(seed, { failure: `class ${name.length % 3}`, after: [name] }));
    }
    const plans = seeds(100).flatMap((seed) => strategy.next(seed) ?? []);
    expect(plans.length).toBeGreaterThan(30);
    for (const { avoid = [], ...one } of plans) {
      expect(avoid.length).toBeLessThanOrEqual(3);
      expect(plannedFaults(one).filter((kind) => !avoid.includes(kind))).not.toEqual([]);
    }
    expect(avoiding(plan, ['kill', 'power', 'pause'])).toBeNull();
    const single = withScenarioChanges(plan, { first: [], random: ['majorityCrash'] });
    expect([['majorityCrash'], ['kill', 'power'], ['pause']].map((names) => avoiding(single, names) !== null)).toEqual([
      false,
      false,
      true,
    ]);
  });

  it('steers fewer runs if they fail all the same', () => {
    const strategy = steering(
      () => plan,
      () => false,
    );
    for (const seed of seeds(40))
      strategy.observe({
        ...resultOf(seed, { failure: 'a', after: ['kill'] }),
        ...(seed > 10 && { avoided: ['kill'] }),
      });
    expect(seeds(100).flatMap((seed) => strategy.next(seed) ?? []).length).toBeLessThan(35);
  });

  it('changes a setting that the failures share, and then keeps the faults', { tags: ['long'] }, async () => {
    const strategy = (await learningStrategies(requested, draw)).at(-1);
    const affected = seeds(300).filter((seed) => draw(seed).settings['range'] === 1e7);
    for (const seed of affected.slice(0, 10)) strategy?.observe(resultOf(seed, { failure: 'a', after: ['kill'] }));
    const plans = affected
      .flatMap((seed) => strategy?.next(seed) ?? [])
      .filter(({ settings }) => settings['range'] !== 1e7);
    expect(plans.length).toBeGreaterThan(affected.length / 3);
    for (const one of plans) {
      expect(one.avoid).toBeUndefined();
      expect(completePlan(proposedPart(one, draw), draw, 'it')).toEqual(one);
    }
  });

  it("may choose only the definition's own values, of settings that are not fixed", async () => {
    const complete =
      (variations: unknown, from = draw) =>
      () =>
        completePlan({ ...proposedPart(plan, draw), variations }, from, 'it');
    for (const variations of [{ range: 5 }, { program: 'other' }, { constructor: 1 }, 'range'])
      expect(complete(variations)).toThrow('"variations"');
    expect(complete({ range: 1e7 }, await drawFor({ ...requested, settings: { range: 5 } }))).toThrow('"variations"');
  });

  it('leaves most runs alone if the class is rare', () => {
    expect(plansAfter(2, 200).length).toBeLessThan(10);
  });
});

it("a server's variations have each value in ten seeds, and the first by default", async () => {
  expect(new Set(seeds(10).map((seed) => draw(seed).settings['range']))).toEqual(new Set([1e6, 1e7, 1e8]));
  expect(sampleParts(forgetful)[0]?.server.settings).toEqual({ range: 1e6 });
  expect((await drawFor({ ...requested, settings: { range: 5 } }))(9).settings).toEqual({ range: 5 });
});

it('unused options, and the rest of a topic that has mostly run, get no advice', () => {
  const linesFor = (unreached: readonly string[], snapshots: number) =>
    unreachedLines({
      functions: [
        { program: 'db', reachedByTopic: { snapshots }, packages: [{ name: 'db', reached: 9, total: 12, unreached }] },
      ],
    }).slice(1);
  expect(linesFor(['WithSnapshotCount', 'raft_set_snapshot_threshold', 'Config.snapshotEvery'], 0)).toEqual([]);
  expect(linesFor(['sendSnapshot'], 0).join()).toContain('lower their thresholds');
  expect(linesFor(['sendSnapshot'], 5)).toEqual([
    '  never ran: snapshots (db.sendSnapshot): 5 other functions of this topic ran',
  ]);
});

it.each([
  [{ name: '', fullName: 'example.com/raft/v3.(*log[a/b.T]).cut' }, 'example.com/raft/v3', 'log.cut'],
  [{ name: '<store::wal::Log as core::ops::Drop>::drop' }, 'store::wal', 'Log::drop'],
  [{ name: 'store::Log::cut' }, 'store', 'Log::cut'],
  [{ name: 'rdbLoad.isra.0' }, 'rdb*', 'rdbLoad'],
])('the function %j is in the package %s', (one, ...expected) => {
  expect(splitName(one)).toEqual(expected);
});

it(
  'a campaign leads with the earliest failure, stores its run, and gets past it',
  { tags: ['long', 'exhaustive'] },
  async () => {
    const common = ['--json', '--store', store];
    const { stdout } = await clew(['fuzz', system, '--seeds', '1..30', '--jobs', '1', '--no-shrink', ...common]);
    const { failures, directory } = JSON.parse(stdout) as CampaignRecord & { directory: string };
    const lost = 'invariants: no log line matches /panic/ › panic: the counter # is lost';
    const [first, ...later] = failures;
    expect(first?.failure).toBe(lost);
    // A run ends soon after the second panic, so a client rarely gets a duplicate id.
    expect(later[0]?.failure).toBe(lost.replace('the counter # is lost', 'starting over'));
    expect(later.filter(({ follows }) => follows !== lost)).toEqual([]);
    const results = readFileSync(join(directory, 'results.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as SeedResult);
    expect(results.some((one) => one.avoided?.includes('kill') === true && one.failures.length === 0)).toBe(true);
    const replay = await clew(['replay', join(directory, first?.firstRun ?? ''), '--system', system, ...common]);
    expect(replay.stdout).toContain(results.find(({ seed }) => seed === first?.seeds[0])?.hash);

    const accept = [{ failure: 'invariants: *', reason: 'known' }];
    writeFileSync(join(directory, 'clew.config.mjs'), `export default ${JSON.stringify({ accept })};`);
    const words = ['fuzz', system, '--seeds', '1..4', '--jobs', '1', '--no-shrink', ...common];
    const past = JSON.parse((await clew(words, {}, undefined, directory)).stdout) as CampaignRecord;
    expect(past.failures.map(({ failure }) => failure)).toContainEqual(expect.stringMatching(/^unique-ids/));
  },
);
