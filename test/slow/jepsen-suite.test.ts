/** The example suite for etcd on each cluster. It needs root, Docker and `etcd`. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import { classOf } from '../../src/store/failures.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { shrinkListed } from '../../src/search/fuzz/shrink/shrink-listed.ts';
import { hasFailed, searchSeeds } from '../seeds.ts';
import { decided, untilFound } from '../servers/decided.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const storeDirectory = temporaryFolder('jepsen-suite');
const image = 'clew-test-etcd';
const timeout = 600_000;

const suite = (file: string) => join(import.meta.dirname, `../../examples/jepsen/${file}.clew.ts`);
const tests = [
  { system: suite('etcd'), workload: 'versioned', faults: ['island'] },
  { system: suite('etcd'), workload: 'tables', faults: ['island'] },
  { system: suite('backup'), workload: 'counters' },
].map((test) => ({ ...test, seed: 1, rate: 20, timeLimitS: 22, storeDirectory }) satisfies TestOptions);
const weak = { settings: { weak: true } };

beforeAll(() => {
  const folder = join(storeDirectory, 'image');
  const libraries = execFileSync('ldd', ['/usr/bin/etcd'], { encoding: 'utf8' }).match(/\/\S+/g) ?? [];
  mkdirSync(folder);
  for (const path of ['/usr/bin/etcd', ...libraries])
    cpSync(path, join(folder, 'root', path), { dereference: true, recursive: true });
  writeFileSync(join(folder, 'Dockerfile'), 'FROM scratch\nCOPY root /\n');
  execFileSync('docker', ['build', '--quiet', '--network', 'none', '--tag', image, folder]);
  vi.stubEnv('ETCD_IMAGE', image);
}, timeout);
afterAll(() => void execFileSync('docker', ['rmi', '--force', image]));

describe.for(['netns', 'docker', 'sim'] as const)('on %s', (cluster) => {
  it.for(tests)('$workload is valid, and invalid when weakened', { timeout }, async (test) => {
    const correct = await decided({ ...test, cluster });
    expect([correct.valid, correct.runs[0]?.reason]).toEqual([true, null]);
    expect((await decided({ ...test, cluster, ...weak, ...untilFound })).valid).toBe(false);
  });
});

it.for(tests)('a shrunk failure of $workload passes on the correct server', { timeout }, async (test) => {
  const { failing, underTest } = await searchSeeds(
    { count: 10 },
    async (seed) => {
      const { plan, underTest } = (await prepareTest({ ...test, cluster: 'sim', ...weak, seed })).next(0);
      return { failing: await simulate(plan, underTest), underTest };
    },
    (found) => hasFailed(found.failing),
  );
  const [failure = ''] = failing.failures.map(classOf);
  const shrunk = await shrinkListed(failing, underTest, failure, { budgetMs: 45_000, onProgress: () => undefined });
  const correct = { ...shrunk.plan, settings: {} };
  expect((await simulate(correct, await systemUnderTestOf(correct))).failures).toEqual([]);
  expect(shrunk.plan.course.operations.length).toBeLessThan(0.9 * failing.compactHistory.callCount);
});
