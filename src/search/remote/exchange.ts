/**
 * A generic exchange of tasks and results over BullMQ. The coordinator submits tasks and waits for their results. Each
 * worker takes as many as it can run at once, and BullMQ reassigns the tasks of a dead worker.
 */

import { randomBytes } from 'node:crypto';
import type { Job } from 'bullmq';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import type { PackedModules } from './code.ts';
import type { Connection, QueueOf } from './queue.ts';

export interface Task {
  /** The version and hash of the Clew that must run it. */
  readonly code: string;
  /** The name of the queue for its results. */
  readonly answers: string;
  /** The user modules that it needs. */
  readonly modules: PackedModules;
  /** A machine that has already run it, when a second machine should repeat it. */
  readonly notOn?: string;
}

export interface Answer {
  /** The name of the job. */
  readonly task: string;
  readonly machine: string;
  /** How many tasks that machine does at a time. */
  readonly jobs: number;
  /** How often the task was lost with a dead machine before. */
  readonly lost: number;
  /** True for the final result, false for progress reports. */
  readonly isLast: boolean;
  /** Why the task failed; null if it did not. Unless this is the final result, the task is left to other machines. */
  readonly problem: string | null;
  /** JSON as text: some databases would put its fields into another order. */
  readonly message: string;
}

/** How often the coordinator checks that the queue still has its tasks. */
const askMs = 30_000;

interface Waiting<Kind, Message> {
  readonly task: Kind;
  readonly isUrgent: boolean;
  readonly onNews: (message: Message) => void;
  readonly resolve: (done: Done<Message> | null) => void;
  readonly reject: (thrown: Error) => void;
}

export interface Done<Message> {
  readonly message: Message;
  readonly machine: string;
}

export interface GiveOptions<Message> {
  /** Part of the name of its job. */
  readonly mark?: string;
  /** Puts the task at the front of the queue. */
  readonly isUrgent?: boolean;
  readonly onNews?: (message: Message) => void;
}

/**
 * The coordinator's side. It calls `onAnswer` for every result, including late ones; the message is null after a
 * problem.
 */
export function giveTasks<Kind extends Task, Message>(
  connection: Connection,
  { tasks, answers }: { readonly tasks: string; readonly answers: string },
  onAnswer: (answer: Answer, message: Message | null) => void,
) {
  const queue = connection.queue<Kind>(tasks);
  const waiting = new Map<string, Waiting<Kind, Message>>();
  const session = randomBytes(4).toString('hex');
  let given = 0;

  const put = (id: string, { task, isUrgent }: Waiting<Kind, Message>): Promise<unknown> =>
    queue.add('task', task, { jobId: id, lifo: isUrgent, removeOnComplete: true, removeOnFail: { age: 86_400 } });

  const receiver = connection.worker<Answer>(answers, async ({ data }) => {
    const message = JSON.parse(data.message) as Message | null;
    onAnswer(data, message);
    const one = waiting.get(data.task);
    // A duplicate from a machine that was presumed dead, or a result for an earlier coordinator.
    if (one === undefined) return;
    if (data.isLast) waiting.delete(data.task);
    else if (message !== null) one.onNews(message);
    if (data.isLast && message !== null) one.resolve({ message, machine: data.machine });
    else if (data.isLast) one.reject(new RunError(`${data.problem ?? 'no answer'} (on ${data.machine})`));
  });

  /** Resubmits a task that a restarted Redis has lost, and abandons one that has killed several machines. */
  const ask = async (id: string, one: Waiting<Kind, Message>): Promise<void> => {
    const job = await queue.getJob(id);
    if (!waiting.has(id)) return;
    if (job === undefined) await put(id, one);
    else if (await job.isFailed()) {
      waiting.delete(id);
      one.reject(new RunError(`a task was abandoned: ${job.failedReason}`));
    }
  };
  const asking = setInterval(() => {
    // Ignore connection errors; the next check may succeed.
    for (const [id, one] of waiting) ask(id, one).catch(() => undefined);
  }, askMs);

  return {
    /** Resolves to null for a dropped task; rejects with a RunError for a failed one. */
    give(task: Kind, options: GiveOptions<Message> = {}): Promise<Done<Message> | null> {
      const { mark = '', isUrgent = false, onNews = () => undefined } = options;
      const id = `${answers}-${session}-${mark}${given++}`;
      return new Promise((resolve, reject) => {
        const one = { task, isUrgent, onNews, resolve, reject };
        waiting.set(id, one);
        put(id, one).catch((thrown: unknown) => {
          waiting.delete(id);
          reject(new RunError(messageOf(thrown)));
        });
      });
    },
    /** Stops waiting for these tasks, and removes those that no worker has started. */
    drop(which: (task: Kind) => boolean): void {
      for (const [id, { task, resolve }] of waiting) {
        if (!which(task)) continue;
        waiting.delete(id);
        queue.remove(id).catch(() => undefined);
        resolve(null);
      }
    },
    async close(): Promise<void> {
      clearInterval(asking);
      await Promise.all([...waiting.keys()].map((id) => queue.remove(id).catch(() => undefined)));
      await Promise.all([queue.close(), receiver.close()]);
    },
  };
}

/** Collects the results that arrived after their campaign ended, and removes its unstarted tasks. */
export async function takeLeftAnswers(
  connection: Connection,
  { tasks, answers }: { readonly tasks: string; readonly answers: string },
): Promise<readonly Answer[]> {
  const [given, answered] = [connection.queue<Task>(tasks), connection.queue<Answer>(answers)];
  try {
    const waiting = await given.getJobs(['wait', 'delayed']);
    const own = waiting.filter(({ data }) => data.answers === answers);
    await Promise.all(own.map((job) => job.remove().catch(() => undefined)));
    const left = await answered.getJobs(['wait', 'active']);
    await answered.obliterate({ force: true });
    return left.map(({ data }) => data);
  } finally {
    await Promise.all([given.close(), answered.close()]);
  }
}

/** A task that kills this many machines in a row is abandoned. */
const lossesMax = 5;
/** How often a task is deferred to other machines before this one runs it anyway. The delay grows from 50 ms to 6 s. */
const leftMax = 20;
const leaveMs = (times: number): number => 50 * 1.3 ** (times - 1);

export interface TakeOptions {
  readonly machine: string;
  /** The Clew that runs here. */
  readonly code: string;
  /** Tasks at a time. */
  readonly jobs: number;
  /** If this machine is unreachable for this long, others take over its tasks. */
  readonly leaseMs: number;
  /** Tasks that are not done when it aborts go back into the queue. */
  readonly signal: AbortSignal;
}

/** The worker's side. It calls `refuse` with the reason if the queue has a task for another version of Clew. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- callers say which tasks are in the queue
export function takeTasks<Kind extends Task, Message>(
  connection: Connection,
  tasks: string,
  { machine, code, jobs, leaseMs, signal }: TakeOptions,
  work: (task: Kind, report: (news: Message) => void) => Promise<Message>,
  refuse: (why: UsageError) => void,
) {
  const queues = new Map<string, QueueOf<Answer>>();
  const stopped = new Promise<null>((resolve) => signal.addEventListener('abort', () => resolve(null), { once: true }));

  const answer = async (job: Job<Kind>, isLast: boolean, message: Message | null, problem: string | null = null) => {
    const { id = '', data, stalledCounter: lost } = job;
    const to = queues.getOrInsertComputed(data.answers, () => connection.queue<Answer>(data.answers));
    const one = { task: id, machine, jobs, lost, isLast, problem, message: JSON.stringify(message) };
    await to.add('answer', one, { removeOnComplete: true, removeOnFail: true });
  };

  /** Defers the task by throwing, unless it has been deferred too often. */
  const leave = async (job: Job<Kind>, token: string): Promise<void> => {
    if (job.attemptsStarted >= leftMax) return;
    await job.moveToDelayed(Date.now() + leaveMs(job.attemptsStarted), token);
    throw connection.putBack();
  };

  const taker = connection.worker<Kind>(
    tasks,
    async (job, token) => {
      const { data } = job;
      if (data.code !== code)
        refuse(
          new UsageError(`the queue has tasks for Clew ${data.code}, and this is ${code}: install the same version`),
        );
      if (data.code !== code || signal.aborted) {
        await job.moveToWait(token);
        throw connection.putBack();
      }
      if (data.notOn === machine) await leave(job, token);
      const done = work(data, (news) => void answer(job, false, news).catch(() => undefined)).then(
        (message) => ({ message, problem: null, isUnable: false }),
        (thrown: unknown) => ({ message: null, problem: messageOf(thrown), isUnable: thrown instanceof UsageError }),
      );
      const outcome = await Promise.race([stopped, done]);
      if (outcome === null) {
        await job.moveToWait(token);
        throw connection.putBack();
      }
      // Another machine may have what this one lacks, such as Docker.
      if (outcome.isUnable) {
        await answer(job, false, null, outcome.problem);
        await leave(job, token);
      }
      await answer(job, true, outcome.message, outcome.problem);
    },
    { concurrency: jobs, lockDuration: leaseMs, stalledInterval: leaseMs, maxStalledCount: lossesMax, name: machine },
  );
  return {
    /** Stops taking tasks, and waits for the running ones. */
    pause: () => taker.pause(),
    resume: () => void taker.resume(),
    /** Waits until all tasks are done or have gone back. */
    async close(): Promise<void> {
      await taker.close();
      await Promise.all([...queues.values()].map((one) => one.close()));
    },
  };
}
