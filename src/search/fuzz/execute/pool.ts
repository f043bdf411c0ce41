/** A pool of worker threads, each of which executes one assignment at a time. */

import { Worker } from 'node:worker_threads';
import { messageOf, RunError } from '../../../core/errors.ts';
import { modulePath } from '../../../core/package.ts';
import { isRealMemoryShort, MiB } from '../../../core/real-memory.ts';
import type { RequestedCampaign, RemoteWorkersRecord } from '../../../store/campaign.ts';
import type { SeedResult } from '../../../store/seed-results.ts';
import type { CampaignAssignment, CampaignMessage, CampaignWork } from './campaign-worker.ts';
import type { ShrunkSeed } from './work.ts';

/** How an assignment ends, unless it breaks. */
export type Outcome = Extract<CampaignMessage, { kind: 'ran' | 'probed' | 'shrunk' | 'kept' }>;

/** Workers of one campaign. */
export interface Pool {
  /** Does an assignment on the first worker that is free. Rejects with a RunError where it broke, or its worker died. */
  assign(assignment: CampaignAssignment, onReport?: (report: CampaignMessage) => void): Promise<Outcome>;
  /** How many assignments it can do at a time. */
  places(): number;
  /** Rejects the assignments in progress, so that their workers are free for others. Shrinking needs them. */
  abandon?(): void;
  /** Ends all workers; what they were doing is lost. */
  end(): Promise<void>;
}

/** Runs create many short-lived objects. With the default 16 MB, the collector runs too often and promotes them. */
export const resourceLimits = { maxYoungGenerationSizeMb: 128 };
const workerFile = modulePath(import.meta.url, './campaign-thread');

export function pool(requested: RequestedCampaign, jobs: number): Pool {
  const { assign, abandon, end } = threads(jobs);
  return {
    assign: (assignment, onReport) => assign(requested, assignment, onReport),
    places: () => jobs,
    abandon,
    end,
  };
}

/** The most CPU time that one thread works alone. */
const aloneMaxMs = 8000;

/**
 * For a campaign that ends at its first failure, which often comes in the first runs. Every thread has to load and
 * compile the system anew, so the first one works alone until it has used twice the CPU time of its first assignment.
 */
export function oneThreadFirst(workers: Pool, cpuMs: () => number = processCpuMs): Pool {
  const began = cpuMs();
  let aloneMs: number | undefined;
  return {
    ...workers,
    async assign(assignment, onReport) {
      try {
        return await workers.assign(assignment, onReport);
      } finally {
        aloneMs ??= Math.min(aloneMaxMs, 2 * (cpuMs() - began));
      }
    },
    places: () => (cpuMs() - began < (aloneMs ?? aloneMaxMs) ? 1 : workers.places()),
  };
}

function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Workers on any number of machines, which come and go. */
export interface RemoteWorkers extends Pool {
  /** Results of an earlier session that arrived after it ended. */
  readonly left: readonly SeedResult[];
  /** The best size for the next assignment, given the number of remaining seeds. */
  batch(remaining: number): number;
  /** Stops waiting for unfinished seeds; their assignments resolve without results. */
  release(): void;
  record(): RemoteWorkersRecord;
}

/** A thread that is silent this long is stuck in a run; normal runs take seconds. */
const defaultTimeoutMs = 600_000;

/** The simulator finds a node that holds too much memory, but only between two events. */
const outOfMemory =
  'its thread ran out of memory, in Clew or in a program that allocates without yielding; a replay of the seed shows the line of such a program';

const whyDied = (thrown: unknown): string =>
  (thrown as NodeJS.ErrnoException | null)?.code === 'ERR_WORKER_OUT_OF_MEMORY'
    ? outOfMemory
    : `it ended its thread: ${messageOf(thrown)}`;

/** V8 limits the heap of a thread, but not its buffers. Calls `stop` if those are exhausting the machine. */
function watchBuffers(worker: Worker, stop: (why: string) => void): NodeJS.Timeout {
  const check = async (): Promise<void> => {
    if (isRealMemoryShort() && (await worker.getHeapStatistics()).external_memory > 4096 * MiB) stop(outOfMemory);
  };
  // The thread may have ended meanwhile.
  return setInterval(() => void check().catch(() => undefined), 100);
}

/**
 * Worker threads that run the assignments of any campaign. If a thread dies, its assignment fails and another thread takes its place. Shrinking
 * then ends with the smallest schedule so far.
 */
export function threads(jobs: number, timeoutMs = defaultTimeoutMs) {
  const dead = new Set<Worker>();
  const begin = (): Worker => {
    const worker = new Worker(workerFile, { resourceLimits });
    const bury = (): void => void dead.add(worker);
    // A program's leftover callback may end the thread even while it is idle.
    return worker.setMaxListeners(0).on('error', bury).on('exit', bury);
  };
  /** Started on demand: each costs seconds of CPU time, and a short campaign may not need them all. */
  const workers = new Set<Worker>();
  const free: Worker[] = [];
  const waiting: ((worker: Worker) => void)[] = [];
  let ended = false;

  const living = (worker: Worker): Worker => {
    if (ended || !dead.delete(worker)) return worker;
    workers.delete(worker);
    const next = begin();
    workers.add(next);
    return next;
  };
  const take = async (): Promise<Worker> => {
    if (ended) throw new RunError('the campaign was ended');
    if (free.length === 0 && workers.size < jobs) {
      const started = begin();
      workers.add(started);
      return started;
    }
    const worker = free.pop() ?? (await new Promise<Worker>((resolve) => waiting.push(resolve)));
    return living(worker);
  };
  const give = (worker: Worker): void => {
    const next = waiting.shift();
    if (next === undefined) free.push(worker);
    else next(worker);
  };

  return {
    async assign(
      requested: RequestedCampaign,
      ...[assignment, onReport]: Parameters<Pool['assign']>
    ): Promise<Outcome> {
      const worker = await take();
      const { promise, resolve, reject } = Promise.withResolvers<Outcome>();
      const silentMs = timeoutMs + (assignment.kind === 'shrink' ? assignment.budgetMs : 0);
      let smallest: ShrunkSeed | null = null;
      const fail = (why: RunError): void => {
        if (smallest === null || ended) reject(why);
        else resolve({ kind: 'shrunk', shrunk: smallest });
      };
      const giveUp = (why: string): void => {
        dead.add(worker);
        fail(new RunError(why));
        void worker.terminate();
      };
      const silence = setTimeout(giveUp, silentMs, `it did not end within ${Math.round(silentMs / 1000)} s`);
      const buffers = watchBuffers(worker, giveUp);
      const onMessage = (report: CampaignMessage): void => {
        silence.refresh();
        if (report.kind === 'smaller') smallest = report.shrunk;
        onReport?.(report);
        if (report.kind === 'ran' || report.kind === 'probed' || report.kind === 'shrunk' || report.kind === 'kept')
          resolve(report);
        else if (report.kind === 'broke') fail(new RunError(report.message));
      };
      const onError = (thrown: unknown): void => fail(new RunError(whyDied(thrown), { cause: thrown }));
      const onExit = (code: number): void =>
        fail(new RunError(ended ? 'the campaign was ended' : `it ended its thread (exit code ${code})`));
      worker.on('message', onMessage).on('error', onError).on('exit', onExit);
      worker.postMessage({ requested, assignment } satisfies CampaignWork);
      try {
        return await promise;
      } finally {
        clearTimeout(silence);
        clearInterval(buffers);
        worker.off('message', onMessage).off('error', onError).off('exit', onExit);
        give(worker);
      }
    },
    abandon(): void {
      for (const worker of workers) if (!free.includes(worker)) void worker.terminate();
    },
    async end(): Promise<void> {
      ended = true;
      await Promise.all([...workers].map((worker) => worker.terminate()));
    },
  };
}
