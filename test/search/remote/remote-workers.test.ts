import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Answer } from '../../../src/search/remote/exchange.ts';
import { answersOf, openRemoteWorkers } from '../../../src/search/remote/remote-workers.ts';
import { connect } from '../../../src/search/remote/queue.ts';
import { parseQueue } from '../../../src/search/remote/address.ts';
import { runCampaign } from '../../../src/search/fuzz/campaign.ts';
import type { CampaignProgress } from '../../../src/search/fuzz/campaign-api.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { main } from '../../cli/clew.ts';
import { hasRedis, startRedis } from './redis.ts';

const quiet = new AbortController().signal;

describe.skipIf(!hasRedis)('a campaign on several machines', { tags: ['long'] }, () => {
  let redis: Awaited<ReturnType<typeof startRedis>>;
  const directories: string[] = [];
  const workers: ChildProcess[] = [];
  beforeAll(async () => {
    redis = await startRedis();
  });
  afterAll(async () => {
    for (const worker of workers) worker.kill('SIGKILL');
    await redis.stop();
    await Promise.all(directories.map((directory) => rm(directory, { recursive: true })));
  });
  const newDirectory = async (): Promise<string> => {
    const directory = await mkdtemp(join(tmpdir(), 'clew-farm-'));
    directories.push(directory);
    return directory;
  };

  const startWorkers = (count: number): void => {
    const words = [main, 'work', redis.url, '--jobs', '1', '--lease', '2'];
    for (let i = 0; i < count; i++) {
      // Nothing of this project is where they stand.
      workers.push(spawn(process.execPath, words, { cwd: tmpdir(), stdio: 'ignore' }));
    }
  };
  const results = (directory: string): Promise<string> => readFile(join(directory, 'results.jsonl'), 'utf8');

  it('resumes with the results that workers sent while it was down', async () => {
    const { requested } = await resolveFuzz({ system: 'raft', seeds: '1..10' });
    const connection = await connect(parseQueue(redis.url), () => undefined);
    const answers = connection.queue<Answer>(answersOf('campaign-1', requested));
    const result = {
      seed: 7,
      failures: [],
      unknown: null,
      hash: 'a',
      events: 1,
      operations: 1,
      virtualMs: 1,
      coverage: {},
    };
    const message = JSON.stringify({ kind: 'ran', results: [result], tookMs: 1 });
    const answer = { machine: 'one-1', jobs: 1, lost: 0, isLast: true, problem: null, message };
    await answers.add('answer', { ...answer, task: 'an-earlier-sitting-3' });
    await answers.add('answer', { ...answer, task: 'an-earlier-sitting-canary-4' });
    await answers.close();
    const remoteWorkers = await openRemoteWorkers(connection, 'campaign-1', requested);
    expect(remoteWorkers.left).toEqual([result]);
    await remoteWorkers.end();
  });

  it(
    'writes the same bytes as on one machine, even if a worker is killed midway',
    { tags: ['exhaustive'], timeout: 240_000 },
    async () => {
      // A module of the user's: workers get it from the queue.
      const system = './examples/one-copy.ts';
      const resolved = await resolveFuzz({
        system,
        mutant: 'answers-early',
        seeds: '171..230',
        nodes: 1,
        jobs: 1,
        shrink: false,
      });
      const alone = { ...resolved, directory: await newDirectory(), earlier: null };
      const expected = await runCampaign(alone, () => undefined, quiet);
      expect(expected.record.failed).toBeGreaterThan(0);

      startWorkers(3);
      const shared = { ...alone, directory: await newDirectory() };
      const connection = await connect(parseQueue(redis.url), () => undefined);
      const remoteWorkers = await openRemoteWorkers(connection, shared.directory, resolved.requested);
      let killed: ChildProcess | undefined;
      const killOne = (progress: CampaignProgress): void => {
        if (progress.kind !== 'runs' || killed !== undefined) return;
        // One that has sent something has got its next task.
        const [name = ''] = progress.remoteWorkers?.machines.map((machine) => machine.name) ?? [];
        killed = workers.find(({ pid = 0 }) => name.endsWith(`-${pid}`));
        killed?.kill('SIGKILL');
      };
      const { timing, isComplete } = await runCampaign({ ...shared, remoteWorkers }, killOne, quiet);
      expect(isComplete).toBe(true);
      expect(killed?.signalCode ?? (await once(killed as ChildProcess, 'exit'))).toBe('SIGKILL');
      expect(await results(shared.directory)).toBe(await results(alone.directory));
      expect(timing.farm?.machines.reduce((sum, { takenOver }) => sum + takenOver, 0)).toBeGreaterThan(0);
      expect(timing.farm).toMatchObject({ differing: [], canaries: { runs: 1, failed: 1 } });
      expect(timing.farm?.compared).toBeGreaterThan(0);
    },
  );

  it(
    'sends the scripts and packages of services, which run as they do locally',
    { timeout: 240_000, tags: ['exhaustive'] },
    async () => {
      const system = './examples/services/sessions.clew.ts';
      const settings = { fixed: true };
      const resolved = await resolveFuzz({ system, settings, seeds: '1..2', jobs: 1, shrink: false });
      const alone = { ...resolved, directory: await newDirectory(), earlier: null };
      await runCampaign(alone, () => undefined, quiet);

      startWorkers(2);
      const shared = { ...alone, directory: await newDirectory() };
      // The example's package is this repository, whose tests have made-up secrets.
      const connection = await connect(parseQueue(redis.url), () => undefined, true);
      const remoteWorkers = await openRemoteWorkers(connection, shared.directory, resolved.requested);
      await runCampaign({ ...shared, remoteWorkers }, () => undefined, quiet);
      expect(await results(shared.directory)).toBe(await results(alone.directory));
    },
  );
});
