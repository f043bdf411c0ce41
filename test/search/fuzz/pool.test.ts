import { expect, it } from 'vitest';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { oneThreadFirst, threads, type Pool } from '../../../src/search/fuzz/execute/pool.ts';

it('if shrinking kills its thread, the smallest schedule so far is kept', { timeout: 240_000 }, async () => {
  const { requested } = await resolveFuzz({ system: './test/search/fuzz/short-lived.ts' });
  const workers = threads(1);
  try {
    const shrink = { kind: 'shrink', seed: 1, failure: 'invariants: never', budgetMs: 30_000 } as const;
    const done = await workers.assign(requested, shrink);
    expect(done).toMatchObject({
      kind: 'shrunk',
      shrunk: {
        seed: 1,
        isMinimal: false,
        plan: { nodes: ['n1', 'n2', 'n3'], found: { failure: 'invariants: never' }, course: { faults: [] } },
      },
    });
    expect(done.kind === 'shrunk' ? done.shrunk?.plan.course.operations : []).toHaveLength(1);
    // Another thread goes on.
    expect(await workers.assign(requested, { kind: 'seeds', seeds: [2] })).toMatchObject({ results: [{ seed: 2 }] });
  } finally {
    await workers.end();
  }
});

it('a thread whose assignment is abandoned makes room for the next one', async () => {
  const { requested } = await resolveFuzz({ system: './test/search/fuzz/endless.ts', nodes: 5 });
  const workers = threads(1);
  try {
    const endless = workers.assign(requested, { kind: 'seeds', seeds: [1] });
    await new Promise((resolve) => setImmediate(resolve));
    workers.abandon();
    await expect(endless).rejects.toThrow('it ended its thread');
    const next = await workers.assign({ ...requested, nodes: 3 }, { kind: 'seeds', seeds: [2] });
    expect(next).toMatchObject({ results: [{ seed: 2 }] });
  } finally {
    await workers.end();
  }
});

it('one thread works alone until it has used twice the CPU time of its first assignment', async () => {
  let cpuMs = 500;
  const all: Pool = {
    async assign() {
      cpuMs += 1000;
      return { kind: 'ran', results: [], tookMs: 0 };
    },
    places: () => 8,
    end: () => Promise.resolve(),
  };
  const workers = oneThreadFirst(all, () => cpuMs);
  const places = [workers.places()];
  for (const seed of [1, 2]) {
    await workers.assign({ kind: 'seeds', seeds: [seed] });
    places.push(workers.places());
  }
  expect(places).toEqual([1, 1, 8]);
});
