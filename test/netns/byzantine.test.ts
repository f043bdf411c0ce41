import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readRun } from '../../src/store/read.ts';
import { decided, untilFound } from '../servers/decided.ts';

const echo = resolve(import.meta.dirname, '../extensions/echo.ts');

let storeDirectory: string;
beforeAll(async () => {
  storeDirectory = await mkdtemp(join(tmpdir(), 'clew-traitors-'));
});
afterAll(() => rm(storeDirectory, { recursive: true, force: true }));

// Together: they mostly wait.
test.concurrent.each([
  [null, true],
  ['believes-anyone', false],
])('with real signatures and Byzantine nodes, the mutant %s is valid: %s', async (mutant, isValid) => {
  const { runs, valid } = await decided({
    system: echo,
    workload: echo,
    cluster: 'netns',
    faults: ['byzantine'],
    // Each of the three kinds needs its turn.
    timeLimitS: 8,
    seed: 4,
    storeDirectory,
    ...(mutant === null ? {} : { mutant, ...untilFound }),
  });
  const { test, results } = await readRun(runs[0]?.directory ?? '');
  expect(test.schedule).toMatchObject([{ kind: 'byzantine', plan: { shape: 'mixed' } }]);
  expect(results?.checkers['faults']).toMatchObject({ valid: true });
  expect(valid).toBe(isValid);
});
