import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { availableInControlGroups } from '../../../src/core/available-memory.ts';
import { MiB } from '../../../src/core/real-memory.ts';
import { clusterOf } from '../../../src/runner/build/create-cluster.ts';
import { executePlan } from '../../../src/runner/execute/execute-plan.ts';
import type { RunEvent, RunHooks } from '../../../src/runner/execute/run-events.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../../src/runner/run-test.ts';
import { limitWatch, type Gauges } from '../../../src/runner/store/limits.ts';
import { drawFor } from '../../../src/search/fuzz/execute/work.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { planFrom } from '../../../src/store/read-plan.ts';

async function execute(plan: RunPlan, hooks: RunHooks = {}) {
  const underTest = await systemUnderTestOf(plan);
  return executePlan(plan, underTest, await clusterOf(plan, underTest, { runId: 'limits', directory: null }), hooks);
}

async function longTest(options: Partial<TestOptions>): Promise<RunPlan> {
  const common = { system: 'raft', cluster: 'sim', seed: 1, timeLimitS: 600, rate: 20, faults: ['partition'] } as const;
  return (await prepareTest({ ...common, ...options })).next(0).plan;
}

const trials = async (): Promise<RunPlan> =>
  (
    await drawFor(
      (await resolveFuzz({ system: resolve(import.meta.dirname, '../execute/trials/parcels.clew.ts') })).requested,
    )
  )(1);

const fullAfter = (ms: number): RunHooks => ({ shortage: ({ nowMs }) => (nowMs >= ms ? 'disk' : null) });

describe('a long test', { tags: ['long'] }, () => {
  it.for([
    ['scenarios', () => longTest({}), 4000],
    ['timed faults', () => longTest({ faultIntervalS: 1 }), 4000],
    ['no faults', () => longTest({ faults: ['none'] }), 1000],
    ['trials', trials, 0],
  ] as const)('with %s reaches its end soon after a shortage, and replays', async ([, planOf, atMs]) => {
    const plan = await planOf();
    const { cutoff, hash, end, failures, lastedMs, verdicts, trialStartsMs } = await execute(plan, fullAfter(atMs));
    expect([end.isComplete, failures]).toEqual([true, []]);
    expect(lastedMs).toBeLessThan(atMs + 30_000);
    expect(Math.max(...trialStartsMs)).toBeLessThanOrEqual(atMs + 500);
    expect(verdicts['limits']?.warning).toMatch(/cut short after .* the disk/);
    const stored = planFrom(JSON.parse(JSON.stringify({ ...plan, course: { ...plan.course, cutoff } })), 'plan');
    expect((await execute(stored, fullAfter(0))).hash).toBe(hash);
  });

  it('makes its final restart after a shortage, and lists how little of its time it ran', async () => {
    const { checks } = await execute(await longTest({ faults: ['kill'] }), fullAfter(4000));
    expect(checks.find(({ name }) => name === 'final-restart')?.status).toBe('passed');
    expect(checks.find(({ name }) => name === 'time-limit')).toMatchObject({ status: 'not-checked' });
    expect(JSON.stringify(checks)).toMatch(/it ran for only [\d.]+ % of its time, 4\.\d of \d+ s/);
  });

  it('reports a violation once, shows it in later ticks, and goes on as if unobserved', async () => {
    const plan = await longTest({ mutant: 'stale-read', rate: 100 });
    const events: RunEvent[] = [];
    const { hash } = await execute(plan, { ...fullAfter(8000), observer: { onEvent: (one) => events.push(one) } });
    const found = events.flatMap((one) => (one.kind === 'message' ? (one.violation ?? []) : []));
    expect(found).toMatchObject([{ check: 'linearizable' }]);
    expect(events.findLast(({ kind }) => kind === 'tick')).toMatchObject({ violation: found[0] });
    expect((await execute(plan, fullAfter(8000))).hash).toBe(hash);
  });
});

describe('the watch of limits', () => {
  const ample: Gauges = {
    nowMs: () => 0,
    heap: () => ({ used: 100 * MiB, limit: 1024 * MiB }),
    collectGarbage: () => expect.unreachable('a collection stalls the clients'),
    freeMemory: () => 8000 * MiB,
    disk: () => ({ free: 8000 * MiB, history: 230e6 }),
  };
  const size = { nowMs: 1000, calls: 1e6, needsObjects: false };
  const shortage = (gauges: Partial<Gauges>, other = {}) => limitWatch({ ...ample, ...gauges })({ ...size, ...other });

  it('leaves room for the check and the report', () => {
    expect(shortage({})).toBeNull();
    expect(shortage({ collectGarbage: () => undefined }, { needsObjects: true })).toBe('heap');
    expect(shortage({ freeMemory: () => 300 * MiB })).toBe('memory');
    expect(shortage({ disk: () => ({ free: 100 * MiB, history: 230e6 }) })).toBe('disk');
  });

  it('ends no run for garbage, and no short run', () => {
    let used = 1000 * MiB;
    expect(shortage({ heap: () => ({ used, limit: 1024 * MiB }), collectGarbage: () => (used /= 10) })).toBeNull();
    expect(shortage({ freeMemory: () => 0 }, { calls: 100 })).toBeNull();
  });

  it.for([
    ['0::/a/b', '/sys/fs/cgroup/a', 'max', 'current', ''],
    ['4:memory:/docker/1\n0::/', '/sys/fs/cgroup/memory', 'limit_in_bytes', 'usage_in_bytes', 'total_'],
  ] as const)('finds the limit above the control group %j, and counts cached files as free', (row) => {
    const [groups, folder, limit, usage, prefix] = row;
    const files: Record<string, string> = {
      '/proc/self/cgroup': groups,
      '/sys/fs/cgroup/a/b/memory.max': 'max\n',
      [`${folder}/memory.${limit}`]: '1000\n',
      [`${folder}/memory.${usage}`]: '990\n',
      [`${folder}/memory.stat`]: `anon 690\n${prefix}inactive_file 200\n${prefix}active_file 100\n`,
    };
    expect(availableInControlGroups((path) => files[path] ?? '')).toBe(310);
  });
});
