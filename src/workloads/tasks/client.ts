/** A queue of tasks that survive their workers. */

import type { Json } from '../../definitions/protocol.ts';
import { Face, type ServiceClient } from '../service-client.ts';

/** The options of a `TaskQueue`. */
export interface TaskQueueOptions {
  /** How long a worker has a task to itself. After that, another worker may get it. Default: 30,000. */
  readonly leaseMs?: number;
}

/** A task that this worker has. */
export interface Task {
  readonly id: number;
  readonly lease: number;
  /** How often it was taken: 1 for the first time. */
  readonly attempt: number;
  readonly value: Json;
}

/**
 * A client of the queue `name`.
 *
 * The task of a dead or slow worker goes to another one, so it may be worked on twice. Make the work idempotent, or pass
 * the task's `id` along. A task that crashes its workers keeps coming back: after a few attempts, enqueue it elsewhere and
 * call `done`.
 */
export class TaskQueue extends Face {
  readonly #leaseMs: number;

  constructor(client: ServiceClient, name: string, { leaseMs = 30_000 }: TaskQueueOptions = {}) {
    super(client, name);
    this.#leaseMs = leaseMs;
  }

  async enqueue(task: Json): Promise<void> {
    await this.command('enqueue', task);
  }

  /**
   * Leases the first available task; null if there is none. If the outcome is unknown, the task returns to the queue
   * after its lease.
   */
  async take(): Promise<Task | null> {
    return (await this.command('take', { leaseMs: this.#leaseMs })) as Task | null;
  }

  /** Removes the task permanently. `Refused`: the lease has expired, so another worker may have the task. */
  async done({ id, lease }: Pick<Task, 'id' | 'lease'>): Promise<void> {
    await this.command('done', { id, lease });
  }

  /** How many tasks are not done, including leased ones. */
  async count(): Promise<number> {
    return Number(await this.query('count'));
  }
}
