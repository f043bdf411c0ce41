/** Byzantine nodes, in a system that tolerates them and in one that trusts every node. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createColors } from 'picocolors';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderReport } from '../../reports/run/page.ts';
import { renderTerminal } from '../../reports/text/terminal.ts';
import { traitorsIn } from '../../nemesis/faults/byzantine.ts';
import { shrinkListed } from '../../src/search/fuzz/shrink/shrink-listed.ts';
import { drawFor, runSeed } from '../../src/search/fuzz/execute/work.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { replay } from '../../src/runner/replay/replay.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { runTest } from '../../src/runner/run-test.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { currentPlanVersion } from '../../src/store/plan-version.ts';
import { readRun } from '../../src/store/read.ts';
import { searchSeeds } from '../seeds.ts';
import { traitorsOf } from '../../src/runner/plan/planned-faults.ts';

const echo = resolve(import.meta.dirname, 'echo.ts');
const seeds = Array.from({ length: 16 }, (_, seed) => seed);
const drawWith = (mutant: string | null) =>
  drawFor({
    system: echo,
    workload: echo,
    mutant,
    nodes: null,
    faults: null,
    beyondBudget: false,
    settings: {},
    firstSeed: 0,
    lastSeed: 15,
  });

describe('a campaign with Byzantine nodes', () => {
  it('finds no violation in a system that tolerates them', { tags: ['long'] }, async () => {
    const draw = await drawWith(null);
    const kinds = new Set<string>();
    for (let seed = 0; seed < seeds.length || (kinds.size < 3 && seed < 200); seed++) {
      const drawn = Object.values(traitorsOf(draw(seed)));
      // Later seeds only have to supply the missing kinds.
      if (seed >= seeds.length / 2 && drawn.every((kind) => kinds.has(kind))) continue;
      for (const kind of drawn) kinds.add(kind);
      expect((await runSeed(draw, seed)).failures).toEqual([]);
    }
    expect([...kinds].sort()).toEqual(['liar', 'silent', 'twins']);
  });

  it('finds the bug in a system that trusts every node, and shrinks to the Byzantine node and its request', async () => {
    const draw = await drawWith('believes-anyone');
    const plan = await searchSeeds(
      { first: 0, count: 200 },
      draw,
      async (one) =>
        Object.values(traitorsOf(one)).includes('liar') &&
        (await simulate(one, await systemUnderTestOf(one))).failures.some(({ check }) => check === 'echoes'),
    );
    const underTest = await systemUnderTestOf(plan);
    const run = await simulate(plan, underTest);
    expect((await simulate(plan, underTest)).hash).toBe(run.hash);

    // A single request fails only if the liar happens to answer first, which depends on the seed.
    const shrunk = await searchSeeds(
      { first: plan.seed, count: 20 },
      async (seed) => {
        const other = await simulate({ ...plan, seed }, underTest);
        const options = { budgetMs: 20_000, onProgress: () => undefined };
        return other.failures.length === 0 ? null : shrinkListed(other, underTest, 'echoes', options);
      },
      (found) => found?.plan.course.operations.length === 1,
    );
    const { course, nodes } = shrunk?.plan ?? {};
    expect(nodes).toHaveLength(4);
    expect(course).toMatchObject({ faults: [{ kind: 'byzantine', traitor: 'liar' }], operations: [{ f: 'say' }] });
  });
});

describe('a test with Byzantine nodes', () => {
  let storeDirectory: string;
  beforeAll(async () => {
    storeDirectory = await mkdtemp(join(tmpdir(), 'clew-byzantine-'));
  });
  afterAll(() => rm(storeDirectory, { recursive: true, force: true }));
  const { signal } = new AbortController();
  const run = (options: Partial<TestOptions> = {}) =>
    runTest(
      { system: echo, workload: echo, cluster: 'sim', timeLimitS: 10, seed: 4, storeDirectory, ...options },
      silentObserver,
      signal,
    );

  it('names them, observes that they are Byzantine, and replays with them', { tags: ['long'] }, async () => {
    const { valid, runs } = await run();
    expect(valid).toBe(true);
    const { directory = '', hash } = runs[0] ?? {};
    const data = await readRun(directory);
    const { test, trace, results } = data;
    const traitors = Object.keys(traitorsIn(test.schedule));
    expect(Object.values(traitorsIn(test.schedule))).toEqual(['mixed']);
    const unmasked = trace.filter(({ name, detail }) => name === 'role' && detail === 'traitor');
    expect([...new Set(unmasked.map(({ node }) => node))]).toEqual(traitors);
    expect(results?.checkers['faults']).toMatchObject({ valid: true });
    const told = `${traitors[0]} (${traitorsIn(test.schedule)[traitors[0] ?? '']})`;
    expect(renderTerminal(data, { colours: createColors(false) })).toContain(`; Byzantine nodes: ${told}`);
    expect(await renderReport(data)).toContain(told);
    const again = await replay({ run: directory, storeDirectory }, silentObserver, signal);
    expect(again.runs[0]?.hash).toBe(hash);
  });

  for (const seed of [1, 2, 3])
    it(
      `finds a bug that only one kind shows with seed ${seed}, and stores a schedule that only new releases read`,
      { tags: seed === 1 ? ['long'] : ['long', 'exhaustive'] },
      async () => {
        const { valid, runs } = await run({ mutant: 'believes-anyone', seed, failFast: true });
        expect(valid).toBe(false);
        const plan: unknown = JSON.parse(await readFile(join(runs[0]?.directory ?? '', 'schedule.json'), 'utf8'));
        expect(plan).toMatchObject({ version: currentPlanVersion });
      },
    );

  it('is refused if the system tolerates none', async () => {
    await expect(run({ system: 'raft', workload: 'register', faults: ['byzantine'] })).rejects.toThrow(
      'raft defines no Byzantine behaviours ("traitors"), which the fault byzantine needs',
    );
    await expect(run({ nodes: 3, faults: ['byzantine'] })).rejects.toThrow('it needs more than 3 nodes');
  });
});
