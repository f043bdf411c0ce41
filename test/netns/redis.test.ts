import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRun } from '../../src/store/read.ts';
import { decided, untilFound } from '../servers/decided.ts';

const isInstalled = spawnSync('redis-server', ['--version']).status === 0;

async function cutPower(workload: string, fsync: string, survives: boolean, example = 'redis'): Promise<void> {
  const storeDirectory = mkdtempSync(join(tmpdir(), 'clew-redis-'));
  try {
    const times = { faultIntervalS: 3, timeLimitS: 12, seed: 1, ...(survives ? {} : untilFound) };
    const system = join(import.meta.dirname, '../../examples', `${example}.ts`);
    const { runs, valid } = await decided({
      system,
      workload,
      faults: ['power'],
      settings: { fsync },
      ...times,
      storeDirectory,
    });
    const { results } = await readRun(runs.at(-1)?.directory ?? '');
    if (survives) expect(results?.reason).toBeUndefined();
    else expect(results?.reason).toMatch(/never came out|had taken out of the queue before/);
    expect(valid).toBe(survives);
  } finally {
    rmSync(storeDirectory, { recursive: true, force: true });
  }
}

// Together: they mostly wait.
const withRedis = it.skipIf(!isInstalled).concurrent;
const title = 'the %s of a Redis with fsync=%s survives power cuts: %s';
withRedis.each([
  ['queue', 'no', false],
  ['queue', 'always', true],
])(title, cutPower);
withRedis.each([
  ['bank', 'always', true, 'redis'],
  ['at-least-once', 'no', false, 'redis-stream'],
  ['at-least-once', 'always', true, 'redis-stream'],
])(title, { tags: ['exhaustive'] }, cutPower);
