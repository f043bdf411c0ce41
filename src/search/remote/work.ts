/** `clew work`: executes the tasks that campaigns and tests on other machines put into a queue. */

import { hostname } from 'node:os';
import type { UsageError } from '../../core/errors.ts';
import type { CampaignMessage } from '../fuzz/execute/campaign-worker.ts';
import { threads } from '../fuzz/execute/pool.ts';
import type { RequestedCampaign } from '../../store/campaign.ts';
import { clewCode } from '../../core/code.ts';
import { moduleStore } from './code.ts';
import { takeTasks } from './exchange.ts';
import { campaignTasks, type CampaignTask } from './remote-workers.ts';
import type { Connection } from './queue.ts';
import { runMaker, runTasks, type MadeRun, type RunTask } from './runs.ts';

export interface WorkOptions {
  /** Simulated runs at a time. */
  readonly jobs: number;
  /** If this machine is unreachable for this long, others take over its tasks. */
  readonly leaseMs: number;
}

/** The interval between progress reports while shrinking. */
const progressIntervalMs = 1000;

/**
 * Works until `signal` aborts; unfinished tasks then go back into the queue. `onRuns` receives the number of completed
 * runs. Throws a UsageError if the queue has tasks for another version of Clew.
 */
export async function work(
  connection: Connection,
  { jobs, leaseMs }: WorkOptions,
  onRuns: (more: number) => void,
  signal: AbortSignal,
): Promise<void> {
  const refused = new AbortController();
  const ending = AbortSignal.any([signal, refused.signal]);
  const base = { machine: `${hostname()}-${process.pid}`, code: await clewCode(), leaseMs, signal: ending };
  const refuse = (why: UsageError): void => refused.abort(why);
  const modules = moduleStore(connection);
  const workers = threads(jobs);
  const maker = runMaker(modules);

  const campaigns = takeTasks<CampaignTask, CampaignMessage>(
    connection,
    campaignTasks,
    { ...base, jobs },
    async ({ asked: requested, assignment, modules: packed }, report) => {
      let reportedAtMs = 0;
      const here = withPaths(requested, await modules.pathsOf(packed));
      const message = await workers.assign(here, assignment, (news) => {
        if (news.kind !== 'shrinking' || performance.now() - reportedAtMs < progressIntervalMs) return;
        reportedAtMs = performance.now();
        report(news);
      });
      if (message.kind === 'ran') onRuns(message.results.length);
      return message;
    },
    refuse,
  );
  const runs = takeTasks<RunTask, MadeRun>(
    connection,
    runTasks,
    { ...base, jobs: 1 },
    async (task) => {
      // Real clusters are sensitive to timing, so pause the simulated runs.
      await campaigns.pause();
      try {
        const made = await maker.make(task);
        onRuns(1);
        return made;
      } finally {
        campaigns.resume();
      }
    },
    refuse,
  );

  if (!ending.aborted) await new Promise((resolve) => ending.addEventListener('abort', resolve, { once: true }));
  await Promise.all([campaigns.close(), runs.close()]);
  await Promise.all([workers.end(), maker.end(), modules.close()]);
  if (refused.signal.aborted) throw refused.signal.reason;
}

/** Replaces the paths of user modules with the local ones. */
function withPaths(requested: RequestedCampaign, paths: ReadonlyMap<string, string>): RequestedCampaign {
  if (paths.size === 0) return requested;
  const here = (name: string): string => paths.get(name) ?? name;
  const { modules: _recorded, system, workload, faults, ...rest } = requested;
  return {
    ...rest,
    system: here(system),
    workload: workload === null ? null : here(workload),
    faults: faults?.map(here) ?? null,
  };
}
