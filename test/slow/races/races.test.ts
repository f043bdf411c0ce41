/** The example services without their classes, and the restoring of each kind of needed server. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { classOf } from '../../../src/store/failures.ts';
import { shrinkListed } from '../../../src/search/fuzz/shrink/shrink-listed.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import type { OperationRecord } from '../../../src/store/plan.ts';
import { run, trialPlan } from '../../runner/check/races/runs.ts';
import { searchSeeds, hasFailed } from '../../seeds.ts';
import { planOfProfile } from '../../search/fuzz/plans.ts';

const folder = mkdtempSync(join(tmpdir(), 'clew-races-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function withoutClass(name: string): string {
  const [path, example] = [
    join(folder, `${name}.clew.ts`),
    resolve(import.meta.dirname, `../../../examples/services/${name}.clew.ts`),
  ];
  const lines = [
    `import { defineSystem } from 'clew/system';`,
    `import { system as example } from ${JSON.stringify(example)};`,
    'const { promises: { operations, each }, client, workloads, ...rest } = example;',
    'export const system = defineSystem({ ...rest, operations, each });',
  ];
  writeFileSync(path, lines.join('\n'));
  return path;
}

const planOf: typeof planOfProfile = async (...args) => ({ ...(await planOfProfile(...args)), progress: null });

it.each(['seats', 'tours', 'payments', 'sessions'])(
  '%s fails without its class, and its fixed version passes',
  async (name) => {
    const system = withoutClass(name);
    const runOf = async (seed: number, fixed = false) => ({
      seed,
      ...(await run(await planOf('allMoves', { system, settings: { fixed } }, seed))),
    });
    const { seed, failures } = await searchSeeds({ first: 2, count: 5 }, runOf, hasFailed);
    expect(failures[0]?.check).toMatch(/^(?:races|atomicity)$/);
    expect(await runOf(seed, true)).toMatchObject({
      failures: [],
      unknown: null,
    });
  },
);

it('a restore and a restart both give PostgreSQL, Redis and MongoDB the data that they had after the start', async () => {
  const plan = await trialPlan({ system: resolve(import.meta.dirname, 'stores.clew.ts') });
  const operations = ['add', 'add', 'restore', 'add', 'restart', 'add'].map((what, i): OperationRecord => {
    const call =
      what === 'add'
        ? { f: what, key: 'trial1', value: { n: i + 1, args: [], user: 'user1' } }
        : { f: '(reset)', value: { how: what } };
    return { atMs: 1000 * (i + 1), thread: 0, ...call };
  });
  const course = { kind: 'listed', operations, faults: [], healMs: [] } as const;
  const { history } = await simulate({ ...plan, course }, await systemUnderTestOf(plan), { races: 'skip' });
  const [first, second, ...later] = history
    .filter(({ f, type }) => f === 'add' && type === 'ok')
    .map(({ value }) => value);
  const rows = [
    { id: 1, name: `it's "a\\b"`, size: 10 },
    { id: 2, name: 'next', size: 4 },
  ];
  expect(first).toMatchObject({
    answer: { held: { rows, ranks: ['next', '1', 'first', '2'], notes: 2, matches: [true, false] } },
  });
  expect(second).not.toEqual(first);
  expect(later).toEqual([first, first]);
});

it('the changed rows of PostgreSQL and MongoDB are read, without their counters', async () => {
  const plan = await trialPlan({ system: resolve(import.meta.dirname, 'stores.clew.ts') });
  const operations = ['add', '(data)'].map((f, i): OperationRecord => {
    return { atMs: 1000 * (i + 1), thread: 0, f, key: 'trial1', value: { n: i + 1, args: [], user: 'user1' } };
  });
  const course = { kind: 'listed', operations, faults: [], healMs: [] } as const;
  const { history } = await simulate({ ...plan, course }, await systemUnderTestOf(plan), { races: 'skip' });
  const data = JSON.stringify(history.at(-1)?.value);
  expect(data).toContain('"db.shop.items":[{"name":"next","size":4}]');
  expect(data).toMatch(/"mongo\.\w+\.notes":\[\{[^{}]*"_id":"[\da-f]{24}"[^{}]*\}\]/);
});

it('a restart succeeds although a power cut has left a session with locks in the database', async () => {
  const plan = await trialPlan({ system: resolve(import.meta.dirname, 'stores.clew.ts') });
  const operations = [
    { atMs: 1000, thread: 0, f: 'lock', key: 'trial1', value: { n: 1, args: [], user: 'user1' } },
    { atMs: 5000, thread: 0, f: '(reset)', value: { how: 'restart' } },
    { atMs: 6000, thread: 0, f: 'add', key: 'trial2', value: { n: 2, args: [], user: 'user1' } },
  ];
  const faults = [{ kind: 'power', node: 'n1', atMs: 2000, untilMs: 3000 }] as const;
  const course = { kind: 'listed', operations, faults, healMs: [] } as const;
  const { history } = await simulate({ ...plan, course }, await systemUnderTestOf(plan), { races: 'skip' });
  expect(history.filter(({ type }) => type === 'ok').map(({ f }) => f)).toEqual(['lock', '(reset)', 'add']);
});

it('a race is shrunk to the calls that it needs', async () => {
  const system = withoutClass('seats');
  const outcome = await searchSeeds(
    { count: 10 },
    async (seed) => run(await planOf('races', { system }, seed)),
    hasFailed,
  );
  // The run ends at its first violation, whichever that is.
  const [failure = ''] = outcome.failures.map(classOf);
  expect(failure).toMatch(/^races: wrong /);
  const options = { budgetMs: Infinity, onProgress: () => undefined };
  const shrunk = await shrinkListed(outcome, await systemUnderTestOf(outcome.listed()), failure, options);
  expect(shrunk.plan.course.operations.length).toBeLessThanOrEqual(4);
  expect((await run(shrunk.plan)).failures.map(classOf)).toContain(failure);
});
