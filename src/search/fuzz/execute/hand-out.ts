/** Distributes seeds to workers. Every seed gets a result, even if its run or another one kills a worker. */

import { plansOf } from '../../../store/proposed-plan.ts';
import { brokenRun } from '../../../store/seed-results.ts';
import type { Outcome, Pool } from './pool.ts';
import type { Proposals } from '../plan/proposals.ts';

export interface HandOutOptions {
  readonly workers: Pool;
  /** In the order in which they are started. */
  readonly seeds: Iterable<number>;
  /** Proposes plans, which `workers` must pass on (`withPlans`), and gets each result before `onRan`. */
  readonly proposals?: Proposals;
  /** The size of the next assignment, given the number of seeds handed out so far. Default: 4. */
  readonly batch?: (given: number) => number;
  /**
   * Results are reported within about this time, and at once after a failure. Assignments then have one seed, or more
   * while runs are much quicker than this.
   */
  readonly sliceMs?: number;
  /** Asked before seeds are handed out. */
  readonly mayGoOn: () => boolean;
  /** Once it aborts, assignments in progress are no longer awaited, and their provisional results count. */
  readonly hurry?: AbortSignal;
}

type Ran = Extract<Outcome, { kind: 'ran' }>;

/**
 * Runs seeds on all workers until none are left or `mayGoOn` returns false, then waits for those in progress. An
 * assignment occupies its slot until `onRan` has finished with it. Rejects only if `onRan` does.
 */
export async function handOut(
  { workers, seeds, proposals, batch = () => 4, sliceMs, mayGoOn, hurry }: HandOutOptions,
  onRan: (ran: Ran) => void | Promise<void>,
): Promise<void> {
  const left = seeds[Symbol.iterator]();
  let next = left.next();
  let given = 0;
  /** Seeds that workers have given back; they go first. */
  const returned: number[] = [];
  /** How many runs fit into a slice, by the last assignment. */
  let fitting = sliceMs === undefined ? Infinity : 1;
  const take = (): readonly number[] => {
    // One worker must not take all the seeds whose plans can be proposed by now.
    const share = Math.ceil((proposals?.window() ?? Infinity) / workers.places());
    const most = Math.min(batch(given), fitting, share);
    const some = returned.splice(0, most);
    while (some.length < most && next.done !== true && proposals?.propose(next.value) !== false) {
      some.push(next.value);
      next = left.next();
      given++;
    }
    return some;
  };
  const late = new Promise<void>((resolve) => hurry?.addEventListener('abort', () => resolve(), { once: true }));
  const isLate = (): boolean => hurry?.aborted === true;
  const underWay = new Set<Promise<void>>();
  const provisional = new Map<readonly number[], Ran>();
  const deliver = (ran: Ran): void | Promise<void> =>
    onRan({ ...ran, results: ran.results.map((result) => proposals?.finished(result) ?? result) });
  const begin = (some: readonly number[]): void => {
    const run = async (): Promise<void> => {
      const ran = await resultsOf(workers, some, isLate, sliceMs, (report) => {
        if (report.kind === 'provisional') provisional.set(some, { ...report, kind: 'ran' });
      });
      if (!isLate()) provisional.delete(some);
      if (ran !== null && sliceMs !== undefined) {
        returned.push(...(ran.left ?? []));
        fitting = Math.max(1, Math.floor((sliceMs * ran.results.length) / Math.max(1, ran.tookMs)));
      }
      if (ran !== null && !isLate()) await deliver(ran);
      underWay.delete(running);
    };
    const running = run();
    underWay.add(running);
    // Avoids an unhandled rejection if the assignment is no longer awaited.
    running.catch(() => undefined);
  };
  for (;;) {
    while (underWay.size < workers.places() && mayGoOn()) {
      const some = take();
      if (some.length === 0) break;
      begin(some);
    }
    if (underWay.size === 0 || isLate()) break;
    await Promise.race([late, ...underWay]);
  }
  for (const ran of provisional.values()) await deliver(ran);
}

/** The same workers, whose assignments carry the proposed plans of their seeds. */
export const withPlans = (workers: Pool, { planOf }: Pick<Proposals, 'planOf'>): Pool => ({
  assign(assignment, onReport) {
    const seeds = assignment.kind === 'seeds' ? assignment.seeds : [assignment.seed];
    return workers.assign({ ...assignment, ...plansOf(seeds, planOf) }, onReport);
  },
  places: () => workers.places(),
  abandon: () => workers.abandon?.(),
  end: () => workers.end(),
});

/**
 * If an assignment breaks or its worker dies, each seed is rerun alone, so that only the culprit is recorded as broken.
 */
async function resultsOf(
  workers: Pool,
  seeds: readonly number[],
  isLate: () => boolean,
  sliceMs?: number,
  onReport?: Parameters<Pool['assign']>[1],
): Promise<Ran | null> {
  const began = performance.now();
  try {
    const report = await workers.assign(
      { kind: 'seeds', seeds, ...(sliceMs === undefined ? {} : { sliceMs }) },
      onReport,
    );
    return report.kind === 'ran' ? report : null;
  } catch (thrown) {
    if (isLate()) return null;
    const tookMs = performance.now() - began;
    const [only] = seeds;
    if (seeds.length === 1 && only !== undefined) return { kind: 'ran', results: [brokenRun(only, thrown)], tookMs };
    const each: Ran[] = [];
    for (const seed of seeds) each.push((await resultsOf(workers, [seed], isLate)) ?? nothing);
    return {
      kind: 'ran',
      results: each.flatMap(({ results }) => results),
      logs: Object.fromEntries(each.flatMap(({ logs = {} }) => Object.entries(logs))),
      tookMs: each.reduce((sum, ran) => sum + ran.tookMs, tookMs),
    };
  }
}

const nothing: Ran = { kind: 'ran', results: [], tookMs: 0 };
