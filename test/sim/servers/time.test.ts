/** Faults that expose timing bugs, in the simulator. */

// @module-tag long

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { capabilities } from '../../../src/sim/capabilities.ts';
import { random } from '../../../src/core/random.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { chooseFaults, loadSimulated, systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import type { DrawnSchedule, RunPlan } from '../../../src/store/plan.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import { searchSeeds } from '../../seeds.ts';

const path = resolve(import.meta.dirname, 'careless.clew.ts');

async function failuresOf(workload: string, fault: Omit<DrawnSchedule['schedule'][number], 'id'>) {
  const plan: RunPlan = planFrom(
    {
      format: 'clew-schedule',
      version: 1,
      clew: '',
      system: path,
      mutant: null,
      workload,
      nodes: ['n1', 'n2', 'n3'],
      needs: ['redis'],
      concurrency: 6,
      seed: 1,
      settings: {},
      simulator: {},
      progress: null,
      course: {
        kind: 'drawn',
        nemesis: 'timed',
        rate: 20,
        mix: { activeKeys: 1 },
        lasting: [],
        schedule: [{ id: 0, ...fault }],
      },
    },
    'the plan',
  );
  const { failures } = await simulate(plan, await systemUnderTestOf(plan));
  return failures.map(({ check }) => check);
}

it('a quiet phase exposes data that expires when idle', async () => {
  const quiet = { kind: 'quiet', plan: { shape: 'all' }, atMs: 1000 };
  expect(await failuresOf('unique-ids', { ...quiet, forMs: 500 })).toEqual([]);
  expect(await failuresOf('unique-ids', { ...quiet, forMs: 3000 })).toEqual(['unique-ids']);
});

it('nodes are paused for longer than a lock of 10 s', { tags: ['exhaustive'], timeout: 600_000 }, async () => {
  // Few runs pause the node that holds the lock.
  const failures = await searchSeeds(
    { count: 40 },
    (seed) => failuresOf('counter', { kind: 'outlast', plan: { shape: 'pause', seed }, atMs: 500, forMs: 60_000 }),
    (found) => found.length > 0,
  );
  expect(failures).toContain('counter');
});

it('a fault may be limited to one host', async () => {
  const { system } = await loadSimulated(path);
  const all = ['n1', 'n2', 'redis'];
  const { kinds } = await chooseFaults(['kill:redis', 'partition:redis'], system);
  const plans = kinds.flatMap((kind) =>
    kind.shapes(all, capabilities).map((shape) => kind.draw(random(1), all, shape)),
  );
  expect(plans).toEqual([
    { shape: 'one', nodes: ['redis'] },
    { shape: 'bounce', nodes: ['redis'] },
    { shape: 'storm', seed: expect.any(Number) as number },
    { shape: 'one', groups: [['redis'], ['n1', 'n2']] },
    { shape: 'one-way-in', node: 'redis' },
    { shape: 'one-way-out', node: 'redis' },
  ]);
  await expect(chooseFaults(['kill:radis'], system)).rejects.toThrow('did you mean "redis"');
  await expect(chooseFaults(['quiet:redis'], system)).rejects.toThrow("the fault quiet can't be limited to redis");
});
