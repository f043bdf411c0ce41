/** Ctrl-C: whatever a command was doing, it says that it was interrupted, keeps its data and exits with 255. */

// @module-tag posix

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { runCampaign } from '../../src/search/fuzz/campaign.ts';
import { toExplain } from '../../src/search/fuzz/explain/explain.ts';
import { afterMicrotasks } from '../../src/sim/engine/timeline.ts';
import type { CampaignRecord } from '../../src/store/campaign.ts';
import { formatPlan, type ListedSchedule, type RunPlan } from '../../src/store/plan.ts';
import type { ResultsRecord } from '../../src/store/run.ts';
import { planFrom } from '../../src/store/read-plan.ts';

let store: string;
beforeAll(() => (store = mkdtempSync(join(tmpdir(), 'clew-interrupt-'))));
afterAll(() => rmSync(store, { recursive: true, force: true }));

const latest = (file: string): string => readFileSync(join(store, 'latest', file), 'utf8');

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Starts a command, sends the signal as soon as `isTime` says so of its stderr, and waits for its end. */
async function interrupted(
  words: readonly string[],
  isTime: (stderr: string) => boolean,
  { name = 'SIGINT', input = '' }: { readonly name?: NodeJS.Signals; readonly input?: string } = {},
): Promise<Ended> {
  const main = resolve(import.meta.dirname, '../../src/cli/clew.mjs');
  const child = spawn(process.execPath, [main, ...words], { timeout: 100_000, killSignal: 'SIGKILL' });
  let stdout = '';
  let stderr = '';
  let isRead = input === '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  child.stdin.on('error', () => undefined);
  if (input !== '') child.stdin.write(input, () => (isRead = true));
  const timer = setInterval(() => {
    if (!isRead || !isTime(stderr)) return;
    clearInterval(timer);
    child.kill(name);
  }, 50);
  const [code] = (await once(child, 'close')) as [number | null];
  clearInterval(timer);
  return { code, stdout, stderr };
}

/** One client that reads, `count` times. */
function plan(count: number, more: Partial<RunPlan> = {}): RunPlan {
  const course: ListedSchedule = {
    kind: 'listed',
    operations: Array.from({ length: count }, (_, i) => ({
      atMs: 500 * i,
      thread: 0,
      f: 'read',
      key: 'a',
      value: null,
    })),
    faults: [],
    healMs: [],
  };
  const nodes = ['n1', 'n2', 'n3'];
  const rest = {
    mutant: null,
    workload: 'register',
    concurrency: 1,
    seed: 1,
    settings: {},
    simulator: {},
    progress: null,
  };
  return planFrom(
    { format: 'clew-schedule', version: 1, clew: '0.1.0', system: 'raft', nodes, ...rest, course, ...more },
    'the plan',
  );
}

describe('an interrupt', { timeout: 180_000 }, () => {
  it.each(['SIGINT', 'SIGTERM'] as const)(
    'of test by %s keeps the data and writes the report',
    { tags: ['long'] },
    async (name) => {
      const words = ['test', 'raft', '--cluster', 'sim', '--time-limit', '2000', '--store', store];
      const { code, stdout, stderr } = await interrupted(words, (said) => said.includes('running'), { name });
      expect(stdout).toMatch(/^interrupted /);
      expect(stdout).not.toContain('✓');
      expect(stderr).toContain(`interrupted by ${name}`);
      expect(stderr).toMatch(/^clew: interrupted: the data so far is in /m);
      expect(code).toBe(255);
      expect((JSON.parse(latest('results.json')) as ResultsRecord).valid).toBe('unknown');
      expect(latest('report.html')).toContain('</html>');
    },
  );

  it('of replay does the same', { tags: ['long'] }, async () => {
    const schedule = join(store, 'long.json');
    writeFileSync(schedule, formatPlan(plan(30_000)));
    const { code, stdout } = await interrupted(['replay', schedule, '--store', store], (said) =>
      said.includes('running'),
    );
    expect(stdout).toMatch(/^interrupted /);
    expect(stdout).not.toContain('✓');
    expect(code).toBe(255);
    expect((JSON.parse(latest('results.json')) as ResultsRecord).checkers['interrupted']?.valid).toBe('unknown');
  });

  it('of fuzz leaves a campaign that can be resumed', { tags: ['long'] }, async () => {
    const campaigns = join(store, 'causal-store');
    const results = (): string => join(campaigns, readdirSync(campaigns)[0] ?? '', 'results.jsonl');
    const words = ['fuzz', 'causal-store', '--seeds', '1..100000', '--jobs', '1', '--store', store];
    const { code, stdout } = await interrupted(words, () => existsSync(campaigns) && existsSync(results()));
    expect(stdout).toMatch(/^interrupted after \d+ runs?: none failed/);
    expect(stdout).toContain('npx clew fuzz --resume');
    expect(code).toBe(255);
    const record = JSON.parse(readFileSync(join(results(), '../campaign.json'), 'utf8')) as CampaignRecord;
    expect(record.runs).toBeGreaterThan(0);
  });

  it('of check ends it at once', async () => {
    const line = (index: number, type: string): string =>
      `${JSON.stringify({ index, process: index >> 1, type, f: 'write', value: index >> 1, time: index })}\n`;
    const input = Array.from({ length: 20_000 }, (_, i) => line(i, i % 2 === 0 ? 'invoke' : 'ok')).join('');
    const reading = await interrupted(['check', '-', '--model', 'register'], () => true, { input });
    expect(reading).toEqual({ code: 255, stdout: 'interrupted by SIGINT before the end\n', stderr: '' });
  });

  it('of explain prints the partial results', { tags: ['long', 'exhaustive'] }, async () => {
    const schedule = join(store, 'lost.json');
    const operations = [{ atMs: 0, thread: 0, f: 'write', key: 'a', value: 1 }];
    const course: ListedSchedule = { kind: 'listed', operations, faults: [], healMs: [] };
    writeFileSync(schedule, formatPlan(plan(0, { mutant: 'ack-before-sync', nodes: ['n1', 'n2'], course })));
    const words = ['explain', schedule, '--futures', '1000000', '--store', store];
    const { code, stdout } = await interrupted(words, (said) => said.includes('futures from'));
    expect(stdout).toMatch(/^interrupted: the results are partial\n✗ invariants: counted-durable/);
    expect(code).toBe(255);
  });

  describe('while a failure is shrunk', { tags: ['long'] }, () => {
    const options = { system: 'raft', mutant: 'ack-before-sync' };

    it('leaves the smallest run so far in a campaign', async () => {
      const { requested } = await resolveFuzz(options);
      const directory = mkdtempSync(join(store, 'campaign-'));
      const interrupt = new AbortController();
      const { record } = await runCampaign(
        {
          requested,
          directory,
          earlier: null,
          jobs: 1,
          budgetMs: null,
          failFast: true,
          shrinkMs: 60_000,
          probesCauses: true,
        },
        ({ kind }) => kind === 'shrinking' && interrupt.abort(),
        interrupt.signal,
      );
      const smallest = record.failures.find((one) => one.smallest !== null)?.smallest;
      expect(smallest?.isMinimal).toBe(false);
      const results = readFileSync(join(directory, smallest?.directory ?? '', 'results.json'), 'utf8');
      expect((JSON.parse(results) as ResultsRecord).valid).toBe(false);
    });

    it('leaves it to explain', async () => {
      const operations = Array.from({ length: 50 }, (_, i) => ({
        atMs: 20 * i,
        thread: 0,
        f: 'write',
        key: 'a',
        value: i,
      }));
      const course: ListedSchedule = { kind: 'listed', operations, faults: [], healMs: [] };
      const long = plan(0, { mutant: 'ack-before-sync', nodes: ['n1', 'n2'], course });
      const interrupt = new AbortController();
      const found = await toExplain(
        long,
        await systemUnderTestOf(long),
        60_000,
        () => interrupt.abort(),
        interrupt.signal,
      );
      expect((found.plan.course as ListedSchedule).operations.length).toBeLessThan(50);
      expect(found.plan.found?.failure).toBe(found.failure);
    });
  });

  it('is handled between thousands of short runs', async () => {
    let heard = false;
    setImmediate(() => (heard = true));
    for (let i = 0; i < 300; i++) await afterMicrotasks(() => false);
    expect(heard).toBe(true);
  });
});
