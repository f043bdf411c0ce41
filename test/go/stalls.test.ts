/** The fault `stall`, on a service whose bug needs a switch between two locks. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { formatPrimitiveFault, type FaultRecord } from '../../nemesis/target/primitive-faults.ts';
import { chooseFaults, systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { stalledLines, stallingOnly } from '../../src/search/shrink/stalls.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../src/search/fuzz/execute/work.ts';
import type { ListedSchedule, RunPlan } from '../../src/store/plan.ts';
import { planFrom } from '../../src/store/read-plan.ts';
import { inRepository, withGo } from './go.ts';
import { system } from './programs/counter.clew.ts';

const module = inRepository('test/go/programs/counter.clew.ts');
const source = readFileSync(inRepository('test/go/programs/counter/main.go'), 'utf8').split('\n');
const lineOf = (code: string): string => `counter/main.go:${source.findIndex((line) => line.includes(code)) + 1}`;

async function drawn(fixed: boolean): Promise<RunPlan> {
  const options = { system: module, faults: ['stall'], settings: { fixed }, concurrency: 4 };
  const plan = (await drawFor((await resolveFuzz(options)).requested))(1);
  const stall = { id: 0, kind: 'stall', plan: { shape: 'all', nodes: ['n1'], seed: 1 }, atMs: 0, forMs: 3000 };
  const progress = { fromMs: 3000, settleMs: 1000, quorum: ['n1'] };
  return {
    ...plan,
    progress,
    course: { kind: 'drawn', nemesis: 'timed', rate: 80, mix: {}, schedule: [stall], lasting: [] },
  };
}
const run = async (plan: RunPlan, trace: 'state' | 'full' = 'state') =>
  simulate(plan, await systemUnderTestOf(plan), { trace });
const courseOf = ({ course }: RunPlan): ListedSchedule => course as ListedSchedule;

/** Two calls at once, while goroutines stall at one line. */
async function twoCalls(line: string, more: { readonly idleMs?: number } = {}): Promise<RunPlan> {
  const operations = [0, 1].map((thread) => ({ atMs: 10, thread, f: 'generate', key: 'k1', value: null }));
  const stall = { kind: 'stall', node: 'n1', seed: 1, ms: 80, share: 1, chance: 1, lines: [line], ...more };
  const course = { kind: 'listed', operations, faults: [{ ...stall, atMs: 0, untilMs: 500 }], healMs: [] };
  return planFrom({ ...(await drawn(false)), progress: null, simulator: {}, course }, 'the plan');
}

it('is a default only for programs in Go, and is refused for others', async () => {
  const names = async (one: typeof system) => (await chooseFaults(['all'], one)).kinds.map(({ name }) => name);
  const inNode = { ...system, run: () => ({ command: ['node', 'server.ts'] }) };
  expect(await names(system)).toContain('stall');
  expect(await names({ ...system, survives: ['kill'] })).not.toContain('stall');
  expect(await names(inNode)).not.toContain('stall');
  await expect(chooseFaults(['stall'], inNode)).rejects.toThrow('is for programs that start with "go run"');
});

withGo('stalls of goroutines', () => {
  it('expose a race between two locks, and are recorded with their lines', async () => {
    const plan = await drawn(false);
    const first = await run(plan);
    expect(first.failures[0]?.reason).toContain('both got the id');
    const schedule = courseOf(first.listed());
    const { faults } = schedule;
    expect(stalledLines(faults)).toContain(lineOf('defer mutex.Unlock()'));
    expect((await run(plan, 'full')).hash).toBe(first.hash);
    const listed = (kept: readonly FaultRecord[]) =>
      run({ ...plan, progress: null, course: { ...schedule, faults: kept } });
    expect((await listed(faults)).failures).toEqual(first.failures);
    expect((await listed(stallingOnly(faults, []))).failures).toEqual([]);
  });

  it('happen only at the lines that a fault names', async () => {
    const between = await twoCalls(lineOf('defer mutex.Unlock()'));
    expect((await run(between)).failures).toHaveLength(1);
    expect((await run(await twoCalls(lineOf('requests.Add(1)')))).failures).toEqual([]);
    const [fault] = courseOf(between).faults;
    expect(formatPrimitiveFault(fault as FaultRecord, ['n1'])).toMatch(
      /stall for up to 80 ms at counter\/main\.go:\d+$/,
    );
  });

  it('that are for rare lines spare a line until it has been idle for long enough', async () => {
    const line = lineOf('defer mutex.Unlock()');
    expect((await run(await twoCalls(line, { idleMs: 5 }))).failures).toHaveLength(1);
    expect((await run(await twoCalls(line, { idleMs: 150 }))).failures).toEqual([]);
  });

  it('let a correct program with spin locks make progress', async () => {
    const { failures, unknown, listed } = await run(await drawn(true));
    expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
    expect(stalledLines(courseOf(listed()).faults)).toContain(lineOf('spin.CompareAndSwap'));
  });
});
