/** Distributes the runs of a campaign to the machines that run `clew work`. Workers may join and leave at any time. */

import { createHash } from 'node:crypto';
import type { CampaignAssignment, CampaignMessage } from '../fuzz/execute/campaign-worker.ts';
import type { RemoteWorkers, Outcome } from '../fuzz/execute/pool.ts';
import { isModulePath } from '../../runner/resolve/modules.ts';
import type { RequestedCampaign, RemoteWorkersRecord, MachineRecord } from '../../store/campaign.ts';
import { plansOf } from '../../store/proposed-plan.ts';
import type { SeedResult } from '../../store/seed-results.ts';
import { clewCode } from '../../core/code.ts';
import { sendModules, serviceOf } from './code.ts';
import { giveTasks, takeLeftAnswers, type Answer, type Task } from './exchange.ts';
import type { Connection } from './queue.ts';

/** The queue of all campaigns. */
export const campaignTasks = 'clew-campaigns';

export interface CampaignTask extends Task {
  readonly asked: RequestedCampaign;
  readonly assignment: CampaignAssignment;
}

/** The target duration of an assignment: much less than a lease, and much more than the queue's latency. */
const assignmentMs = 5000;
/** One seed in this many is repeated on a second machine. */
const comparedEach = 200;
/** One canary run, which must fail, is sent per this many seeds. */
const canaryEach = 1000;
/** A machine that has been silent this long no longer counts as capacity. */
const silentMs = 120_000;

/** The system `canary`, made to forget writes in every run. The run of this seed shows that. */
export const canary: RequestedCampaign = {
  system: 'canary',
  mutant: null,
  workload: 'register',
  nodes: 3,
  faults: [],
  beyondBudget: false,
  settings: { forgetfulPerMille: 1000 },
  firstSeed: 1,
  lastSeed: 1,
};
/** Marks the job ids of canaries, whose results are not part of the campaign. */
const canaryMark = 'canary-';

/**
 * The name of a campaign's result queue. It stays the same when the campaign is resumed, even from another location.
 */
export function answersOf(campaign: string, requested: RequestedCampaign): string {
  const hash = createHash('sha256')
    .update(JSON.stringify([campaign, requested]))
    .digest('hex');
  return `clew-answers-${hash.slice(0, 16)}`;
}

/** `campaign` is the name of its directory. Results that an earlier session left in the queue are collected. */
export async function openRemoteWorkers(
  connection: Connection,
  campaign: string,
  requested: RequestedCampaign,
): Promise<RemoteWorkers> {
  const code = await clewCode();
  const names = [requested.system, requested.workload ?? '', ...(requested.faults ?? [])];
  const modules = await sendModules(connection, names, await serviceOf(requested.system, requested.settings));
  const queues = { tasks: campaignTasks, answers: answersOf(campaign, requested) };
  const left = resultsIn(await takeLeftAnswers(connection, queues));

  const machines = new Map<string, MachineRecord>();
  const differing: RemoteWorkersRecord['differing'][number][] = [];
  const canaries = { runs: 0, failed: 0 };
  let [compared, seedsSoFar, busyMs] = [0, 0, 0];
  let isReleased = false;
  let ended: Promise<void> | null = null;
  /** Pending canary and comparison runs, which check that the campaign's results can be trusted. */
  const proofs = new Set<Promise<void>>();
  /** They wait for a second machine. */
  const toCompare: (readonly [result: SeedResult, machine: string])[] = [];

  const see = (answer: Answer, message: CampaignMessage | null): void => {
    machines.set(answer.machine, withAnswer(machines.get(answer.machine), answer, message));
  };
  const giver = giveTasks<CampaignTask, CampaignMessage>(connection, queues, see);
  const base = { code, answers: queues.answers, asked: requested, modules };

  /** Runs one seed as a check. If it can't run at all, the campaign's own runs will show that. */
  const prove = (task: CampaignTask, mark: string, onRun: (run: SeedResult, machine: string) => void): void => {
    const proof = giver
      .give(task, { mark })
      .then((done) => {
        const run = done?.message.kind === 'ran' ? done.message.results[0] : undefined;
        if (done !== null && run !== undefined) onRun(run, done.machine);
      })
      .catch(() => undefined)
      .finally(() => proofs.delete(proof));
    proofs.add(proof);
  };
  const sendCanary = (): void => {
    const assignment = { kind: 'seeds', seeds: [canary.firstSeed] } as const;
    prove({ ...base, asked: canary, modules: {}, assignment }, canaryMark, ({ failures }) => {
      canaries.runs++;
      if (failures.length > 0) canaries.failed++;
    });
  };
  /** Repeats a seed on another machine, which must get the same hash. */
  const compare = ({ seed, hash, plan }: SeedResult, first: string): void =>
    prove(
      { ...base, assignment: { kind: 'seeds', seeds: [seed], ...plansOf([seed], () => plan) }, notOn: first },
      '',
      (again, second) => {
        if (second === first || again.broke === true) return;
        compared++;
        if (again.hash !== hash) differing.push({ seed, machines: [first, second] });
      },
    );
  const onRan = ({ results, tookMs }: Extract<Outcome, { kind: 'ran' }>, machine: string): void => {
    busyMs += tookMs;
    for (const result of results) {
      if (seedsSoFar++ % canaryEach === 0) sendCanary();
      if (result.seed % comparedEach === 0 && result.broke !== true) toCompare.push([result, machine]);
    }
    if (machines.size > 1) for (const [result, first] of toCompare.splice(0)) compare(result, first);
  };

  const slots = (): number => {
    const since = new Date(Date.now() - silentMs).toISOString();
    return [...machines.values()].reduce((sum, { jobs, lastSeen }) => sum + (lastSeen > since ? jobs : 0), 0);
  };
  return {
    left,
    async assign(assignment, onReport = () => undefined) {
      // Shrinking and probing go before the runs that wait already.
      const isUrgent = assignment.kind !== 'seeds';
      const done = await giver.give({ ...base, assignment }, { isUrgent, onNews: onReport });
      const message = done?.message;
      if (message?.kind === 'probed') return message;
      if (message?.kind === 'shrunk') return namedHere(message, requested);
      if (done === null || message?.kind !== 'ran') return { kind: 'ran', results: [], tookMs: 0 };
      onRan(message, done.machine);
      return message;
    },
    // Keep one task queued per running task, so that no worker idles, and a few more for workers that join.
    places: () => 2 * slots() + 4,
    batch(remaining) {
      const fitting = seedsSoFar === 0 ? 4 : Math.round((assignmentMs * seedsSoFar) / Math.max(1, busyMs));
      // Towards the end they get smaller, so that all are done at about the same time.
      return Math.max(1, Math.min(fitting, Math.ceil(remaining / (2 * Math.max(1, slots())))));
    },
    release() {
      isReleased = true;
      giver.drop(({ assignment }) => assignment.kind === 'seeds');
    },
    record: () => ({ machines: [...machines.values()], compared, differing, canaries }),
    end: () => (ended ??= end()),
  };

  async function end(): Promise<void> {
    await Promise.all(proofs);
    await giver.close();
    // After an early end, `--resume` reads the results of tasks that still run.
    if (!isReleased) await takeLeftAnswers(connection, queues);
  }
}

/** The record of a machine after one more answer from it. */
function withAnswer(known: MachineRecord | undefined, answer: Answer, message: CampaignMessage | null): MachineRecord {
  const { machine: name, jobs, lost, isLast } = answer;
  const now = Date.now();
  const { results, tookMs } = message?.kind === 'ran' ? message : { results: [], tookMs: 0 };
  return {
    name,
    jobs,
    runs: (known?.runs ?? 0) + results.length,
    firstSeen: known?.firstSeen ?? new Date(now - tookMs).toISOString(),
    lastSeen: new Date(now).toISOString(),
    takenOver: (known?.takenOver ?? 0) + (isLast && lost > 0 ? 1 : 0),
  };
}

const resultsIn = (answers: readonly Answer[]): readonly SeedResult[] =>
  answers.flatMap(({ task, message }) => {
    const ran = JSON.parse(message) as CampaignMessage | null;
    return ran?.kind === 'ran' && !task.includes(canaryMark) ? ran.results : [];
  });

/** A shrunk plan has the worker's module paths. This restores the local ones. */
function namedHere(outcome: Extract<Outcome, { kind: 'shrunk' }>, { system, workload }: RequestedCampaign): Outcome {
  if (outcome.shrunk === null) return outcome;
  const { plan } = outcome.shrunk;
  const named = { system, workload: isModulePath(plan.workload) ? (workload ?? plan.workload) : plan.workload };
  return { ...outcome, shrunk: { ...outcome.shrunk, plan: { ...plan, ...named } } };
}
