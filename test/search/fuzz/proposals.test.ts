/** Runs whose plans come from a strategy that sees results: they must be as reproducible as those that seeds draw. */

import { describe, expect, it } from 'vitest';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { handOut, withPlans } from '../../../src/search/fuzz/execute/hand-out.ts';
import type { Pool } from '../../../src/search/fuzz/execute/pool.ts';
import { proposals } from '../../../src/search/fuzz/plan/proposals.ts';
import { drawFor, withProposed, type LearningStrategy } from '../../../src/search/fuzz/plan/strategy.ts';
import { seedsOf } from '../../../src/store/campaign.ts';
import { completePlan, proposedPart } from '../../../src/store/proposed-plan.ts';
import type { SeedResult } from '../../../src/store/seed-results.ts';

const { requested } = await resolveFuzz({ system: 'raft', seeds: '1..200', nodes: 3, faults: ['kill'] });
const draw = await drawFor(requested);

/** Its plans depend on every result that it has seen, and on their order. */
function summing(): LearningStrategy {
  let sum = 0;
  return {
    next: (seed) => (seed % 2 === 0 ? draw(sum) : null),
    observe: ({ events, milestones = [] }) => void (sum = (sum * 31 + events + milestones.length) % 1009),
  };
}

const passed = { failures: [], unknown: null, hash: '', operations: 0, virtualMs: 0, coverage: {} };

/** Workers that simulate nothing, and finish in another order than they start. */
const workersOf = (jobs: number): Pool => ({
  async assign(assignment) {
    const seeds = assignment.kind === 'seeds' ? assignment.seeds : [];
    for (let turns = ((seeds[0] ?? 0) * 7) % 23; turns > 0; turns--) await new Promise(setImmediate);
    const results = seeds.map((seed): SeedResult => {
      const events = assignment.plans?.[seed]?.seed ?? seed;
      return { seed, ...passed, events, milestones: [[events % 50, 1, 0]] };
    });
    return { kind: 'ran', results, tookMs: 1 };
  },
  places: () => jobs,
  end: () => Promise.resolve(),
});

async function resultsWith(jobs: number, earlier: readonly SeedResult[] = []): Promise<readonly SeedResult[]> {
  const proposed = proposals(requested, draw, [summing()]);
  const results = earlier.map((result) => proposed.restored(result, 'a file'));
  const seeds = seedsOf(requested, new Set(earlier.map(({ seed }) => seed)));
  await handOut(
    { workers: withPlans(workersOf(jobs), proposed), seeds, proposals: proposed, mayGoOn: () => true },
    (ran) => void results.push(...ran.results),
  );
  return results.sort((a, b) => a.seed - b.seed);
}

describe('a campaign with a learning strategy', () => {
  it('has the same results with any number of workers, and when it is resumed with gaps', async () => {
    const alone = await resultsWith(1);
    expect(alone).toHaveLength(200);
    expect(new Set(alone.filter(({ isProposed }) => isProposed).map(({ events }) => events)).size).toBeGreaterThan(50);
    expect(await resultsWith(5)).toEqual(alone);
    expect(await resultsWith(64)).toEqual(alone);
    const kept = alone.filter(({ seed }) => seed < 90 || seed === 93 || seed === 96);
    expect(await resultsWith(3, JSON.parse(JSON.stringify(kept)) as SeedResult[])).toEqual(alone);
  });

  it('stores neither milestones that were known nor the plans of runs that passed without new ones', async () => {
    const results = await resultsWith(2);
    const known = new Set(results.slice(0, 100).flatMap(({ milestones = [] }) => milestones.map(([id]) => id)));
    const late = results.slice(150).filter(({ events }) => known.has(events % 50));
    expect(late.length).toBeGreaterThan(30);
    expect(late.filter(({ milestones, plan }) => milestones !== undefined || plan !== undefined)).toEqual([]);
  });
});

describe('a plan from a file or a queue', () => {
  const own = proposedPart(draw(3), draw);

  it('cannot name code, settings or a cluster', () => {
    const course = { ...own.course, faultModules: ['./other.ts'] };
    const sent = { ...own, course, system: './other.ts', settings: { path: 'x' }, cluster: 'docker' };
    expect(completePlan(sent, draw, 'it')).toEqual(draw(3));
  });

  it.each([
    [null, '"seed" must be a whole number'],
    [{ ...own, seed: '3' }, '"seed" must be a whole number'],
    [{ ...own, course: { ...own.course, rate: -1 } }, '"rate"'],
    [{ ...own, progress: { fromMs: 1, settleMs: 1, quorum: ['n9'] } }, '"quorum"'],
  ])('is refused if it is malformed: %#', (sent, why) => {
    const planFor = withProposed(draw, { 8: sent as typeof own });
    expect(() => planFor(8)).toThrow('the plan of seed 8');
    expect(() => planFor(8)).toThrow(why);
  });

  it('must be there if its run failed', () => {
    const failed = { seed: 8, ...passed, events: 0, failures: [{ failure: 'crashes', reason: '' }] };
    expect(() => proposals(requested, draw, []).restored({ ...failed, isProposed: true }, 'results.jsonl')).toThrow(
      'the plan of seed 8 in results.jsonl is missing',
    );
  });
});
