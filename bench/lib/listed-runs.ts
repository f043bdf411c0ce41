/**
 * One listed run of a cluster of Linux programs, measured in two checkouts. Each gets a process, which makes the run three times.
 * The first includes loading and compiling Clew. The second skips no start either. The third follows another seed with
 * the same `startSeed`, as most runs of a campaign do.
 */

import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import type * as extensions from '../../src/runner/resolve/extensions.ts';
import type * as simulation from '../../src/search/fuzz/execute/simulate.ts';
import type * as threads from '../../src/sim/thread.ts';
import type { OperationRecord, RunPlan } from '../../src/store/plan.ts';
import { importFrom } from './checkout.ts';
import { cpuS } from './stubs-time.ts';
import { planFrom } from '../../src/store/read-plan.ts';

interface Measurement {
  readonly cpuS: number;
  readonly wallS: number;
  readonly succeeded: number;
  readonly hash: string;
  readonly verdict: string;
}

const clients = 6;

function operation(index: number): OperationRecord {
  const call = { atMs: 50 * index, thread: index % clients, key: `k${Math.floor(index / 50)}` };
  return index % 5 < 2 ? { ...call, f: 'read', value: null } : { ...call, f: 'write', value: index };
}

/** 30 s with 600 operations, a pause and four restarts, about as many as a run of a default campaign has. */
const planFor = (system: string): RunPlan =>
  planFrom(
    {
      format: 'clew-schedule',
      version: 3,
      clew: '0.4.0',
      system,
      mutant: null,
      workload: 'register',
      nodes: ['n1', 'n2', 'n3'],
      concurrency: clients,
      seed: 1,
      settings: system === 'etcd' ? { etcd: 'installed' } : {},
      simulator: {},
      progress: null,
      course: {
        kind: 'listed',
        operations: Array.from({ length: 600 }, (_, index) => operation(index)),
        faults: [
          { kind: 'kill', node: 'n1', atMs: 3000, untilMs: 4000 },
          { kind: 'kill', node: 'n2', atMs: 8000, untilMs: 9000 },
          { kind: 'pause', node: 'n1', atMs: 13_000, untilMs: 15_000 },
          { kind: 'kill', node: 'n3', atMs: 18_000, untilMs: 19_000 },
          { kind: 'power', node: 'n2', atMs: 23_000, untilMs: 24_000 },
        ],
        healMs: [],
      },
    },
    'the plan',
  );

async function measure(checkout: string, system: string, sharesStart = false): Promise<Measurement> {
  const { systemUnderTestOf } = (await importFrom(checkout, 'src/runner/resolve/extensions.ts')) as typeof extensions;
  const { simulate } = (await importFrom(checkout, 'src/search/fuzz/execute/simulate.ts')) as typeof simulation;
  const { thread } = (await importFrom(checkout, 'src/sim/thread.ts')) as typeof threads;
  thread.isForRuns = true;
  const plan = { ...planFor(system), ...(sharesStart && { startSeed: 1 }) };
  const underTest = await systemUnderTestOf(plan);
  const idle = { kind: 'listed', operations: [], faults: [], healMs: [] } as const;
  if (sharesStart) await simulate({ ...plan, seed: 2, course: idle }, underTest);
  const before = { cpuS: await cpuS({ areKept: sharesStart }), wallS: process.uptime() };
  const { history, hash, failures, unknown } = await simulate(plan, underTest);
  thread.forgetStarts();
  return {
    wallS: process.uptime() - before.wallS,
    cpuS: (await cpuS()) - before.cpuS,
    succeeded: history.filter(({ type, process }) => type === 'ok' && process !== 'nemesis').length,
    hash,
    verdict: failures[0]?.reason ?? unknown ?? 'valid',
  };
}

/** Prints the runs, and returns their CPU times. */
function measureIn(checkout: string, system: string): readonly [number, number, number] {
  const args = [...process.execArgv, import.meta.filename, checkout, system];
  const output = execFileSync(process.execPath, args, { cwd: checkout, encoding: 'utf8' });
  const runs = JSON.parse(output) as readonly [Measurement, Measurement, Measurement];
  for (const run of runs) {
    const times = `${run.cpuS.toFixed(2)} CPU s, ${run.wallS.toFixed(2)} s by the clock`;
    console.log(`${system} in ${checkout}: ${times}, ${run.succeeded} operations ok, ${run.hash}, ${run.verdict}`);
    if (run.hash !== runs[0].hash || run.verdict !== 'valid') process.exitCode = 1;
  }
  return [runs[0].cpuS, runs[1].cpuS, runs[2].cpuS];
}

export function compareListedRuns(other: string, systems: readonly string[]): void {
  for (const system of systems.length > 0 ? systems : ['etcd', 'zookeeper']) {
    const theirs = measureIn(resolve(other), system);
    const ours = measureIn(resolve(import.meta.dirname, '../..'), system);
    const share = (run: 0 | 1 | 2): string => (ours[run] / theirs[run]).toFixed(2);
    console.log(
      `${system}: ${share(0)} of the other's CPU time in the first run, ${share(1)} in the second, ${share(2)} with a shared start`,
    );
  }
}

if (process.argv[1] === import.meta.filename) {
  const [checkout = '', system = ''] = process.argv.slice(2);
  console.log(
    JSON.stringify([
      await measure(checkout, system),
      await measure(checkout, system),
      await measure(checkout, system, true),
    ]),
  );
}
