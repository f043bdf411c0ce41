/** Searches for one mutant with any checkout of Clew, in this process. Starting a worker would cost more than most searches do. */

import { hash } from 'node:crypto';
import { appendFileSync, mkdirSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type * as CreateCluster from '../../src/runner/build/create-cluster.ts';
import type * as Policy from '../../src/runner/plan/policy.ts';
import type * as TestPlan from '../../src/runner/plan/test-plan.ts';
import type * as Extensions from '../../src/runner/resolve/extensions.ts';
import type * as RunTest from '../../src/runner/run-test.ts';
import type * as Simulate from '../../src/search/fuzz/execute/simulate.ts';
import type * as Strategy from '../../src/search/fuzz/plan/strategy.ts';
import type * as CampaignOptions from '../../src/search/fuzz/resolve/campaign-options.ts';
import type { PolicyChanges } from '../../src/store/campaign.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import { jsonLines } from '../known-bugs/campaign.ts';
import { importFrom, withCurrentNames } from '../lib/checkout.ts';
import type { Side } from '../lib/sides.ts';

export interface Target {
  readonly system: string;
  readonly mutant: string;
}

export interface RunResult {
  readonly hasFailed: boolean;
  readonly cpuSeconds: number;
}

export type RunOnce = (plan: RunPlan) => Promise<RunResult>;

/** Stores each result by its plan. Two policies mostly draw the same plans, which then run once and cost both the same. */
export async function cachedRunner({ checkout, code }: Side, folder: string): Promise<RunOnce> {
  const { simulate } = (await importFrom(checkout, 'src/search/fuzz/execute/simulate.ts')) as typeof Simulate;
  const { systemUnderTestOf } = (await importFrom(checkout, 'src/runner/resolve/extensions.ts')) as typeof Extensions;
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `${hash('sha256', `${code} ${cpus()[0]?.model}`).slice(0, 12)}.jsonl`);
  const stored = new Map(jsonLines<[string, RunResult]>(file));
  return async (plan) => {
    const id = hash('sha256', JSON.stringify(plan));
    const known = stored.get(id);
    if (known !== undefined) return known;
    const underTest = await systemUnderTestOf(plan);
    const before = process.threadCpuUsage();
    const { failures } = await simulate(plan, underTest);
    const { user, system } = process.threadCpuUsage(before);
    const result = { hasFailed: failures.length > 0, cpuSeconds: (user + system) / 1e6 };
    stored.set(id, result);
    appendFileSync(file, `${JSON.stringify([id, result])}\n`);
    return result;
  };
}

/** Throws if the side has any other argument than `--policy`, or if that names something unknown. */
async function resolveSide({ checkout, flags }: Side, target: Target, firstSeed: number) {
  const { policy } = parseArgs({ args: [...flags], options: { policy: { type: 'string' } } }).values;
  const path = 'src/search/fuzz/resolve/campaign-options.ts';
  const { resolveFuzz } = (await importFrom(checkout, path)) as typeof CampaignOptions;
  const options = { ...target, hints: false, seeds: `${firstSeed}..${firstSeed + 100_000}` };
  const resolved = await resolveFuzz({
    ...options,
    ...(policy && { policy: JSON.parse(policy) as PolicyChanges }),
  });
  const { requested } = withCurrentNames(resolved);
  if (policy !== undefined && requested.policy === undefined)
    throw new Error(`the Clew in ${checkout} has no --policy`);
  return requested;
}

export async function* campaignPlans(side: Side, target: Target, firstSeed: number): AsyncGenerator<RunPlan> {
  const { drawFor } = (await importFrom(side.checkout, 'src/search/fuzz/plan/strategy.ts')) as typeof Strategy;
  const draw = await drawFor(await resolveSide(side, target, firstSeed));
  for (let seed = firstSeed; ; seed++) yield draw(seed);
}

/** The plan of `clew test --cluster sim --fail-fast`. A test has no shares and no opening, so only `off` applies. */
export async function testPlan(side: Side, target: Target, seed: number): Promise<RunPlan> {
  const load = (path: string) => importFrom(side.checkout, `src/runner/${path}`);
  const { prepareTest } = (await load('run-test.ts')) as typeof RunTest;
  const { options, next } = await prepareTest({ ...target, hints: false, cluster: 'sim', failFast: true, seed });
  const off = (await resolveSide(side, target, seed)).policy?.off;
  if (off === undefined) return next(0).plan;
  const { capabilitiesOn } = (await load('build/create-cluster.ts')) as typeof CreateCluster;
  const { testPolicy } = (await load('plan/policy.ts')) as typeof Policy;
  const { planTest } = (await load('plan/test-plan.ts')) as typeof TestPlan;
  const capabilities = await capabilitiesOn({ ...options.plan, cluster: 'sim' }, options, options.faults);
  return planTest(options, { kind: 'sim', reason: '' }, capabilities, seed, { ...testPolicy, off }).plan;
}

export interface Search {
  readonly isFound: boolean;
  readonly runs: number;
  readonly cpuSeconds: number;
}

/** Runs plans until one fails. A run that ends after the budget's time does not count. */
export async function searchWithin(
  plans: AsyncIterable<RunPlan> | Iterable<RunPlan>,
  run: RunOnce,
  budget: { readonly seconds: number } | { readonly runs: number },
): Promise<Search> {
  const spent = { runs: 0, cpuSeconds: 0 };
  for await (const plan of plans) {
    const { hasFailed, cpuSeconds } = await run(plan);
    spent.runs++;
    spent.cpuSeconds += cpuSeconds;
    if ('seconds' in budget && spent.cpuSeconds > budget.seconds) break;
    if (hasFailed) return { ...spent, isFound: true };
    if ('runs' in budget && spent.runs === budget.runs) break;
  }
  return { ...spent, isFound: false };
}
