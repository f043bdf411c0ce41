import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRun } from '../../src/store/read.ts';
import { clew, main } from '../cli/clew.ts';
import { hasRedis, startRedis } from '../search/remote/redis.ts';

it.skipIf(!hasRedis)(
  'a remote worker runs on the clusters of its machine, and sends back all files of a failed run',
  { tags: ['exhaustive'] },
  async () => {
    const redis = await startRedis();
    const store = await mkdtemp(join(tmpdir(), 'clew-runs-'));
    const worker = spawn(process.execPath, [main, 'work', redis.url, '--jobs', '1'], {
      cwd: tmpdir(),
      stdio: 'ignore',
    });
    try {
      const how = ['--cluster', 'netns', '--nodes', '3', '--time-limit', '5', '--queue', redis.url, '--store', store];
      const right = await clew(['test', './examples/one-copy.ts', '--faults', 'none', ...how]);
      expect(right.stdout).toBe('1 run: 1 valid');
      expect(right.code).toBe(0);
      const [run = ''] = readdirSync(join(store, 'one-copy'));
      expect(readdirSync(join(store, 'one-copy', run)).sort()).toEqual(['results.json', 'schedule.json', 'test.json']);

      const mutant = [
        '--mutant',
        'answers-early',
        '--fault-interval',
        '1',
        '--seed',
        '5',
        '--runs',
        '5',
        '--fail-fast',
      ];
      const wrong = await clew(['test', './examples/one-copy.ts', ...mutant, ...how]);
      expect(wrong.stdout).toContain('INVALID');
      expect(wrong.code).toBe(1);
      const { test, history } = await readRun(join(store, 'latest'));
      expect(history.length).toBeGreaterThan(0);
      expect(test).toMatchObject({ cluster: 'netns', system: './examples/one-copy.ts' });
      expect(test.modules?.['./examples/one-copy.ts']?.path).toBe('examples/one-copy.ts');
      expect(existsSync(join(store, 'latest', 'report.html'))).toBe(true);
    } finally {
      worker.kill('SIGINT');
      await once(worker, 'exit');
      await redis.stop();
      await rm(store, { recursive: true });
    }
  },
);
