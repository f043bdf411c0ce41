/** Task queues with one known bug each. */

import { TaskQueues, type Task, type TaskQueue } from '../../machines/task-queue.ts';
import type { Json } from '../../../src/definitions/protocol.ts';
import type { MachineMutant } from '../on-any-order.ts';

class LateDoneCounts extends TaskQueues {
  protected override isHeld(task: Task): boolean {
    return task.attempt > 0;
  }
}

class LostWithWorker extends TaskQueues {
  protected override free(queue: TaskQueue, task: Task): void {
    this.finish(queue, task);
  }
}

class DoneForgotten extends TaskQueues {
  /** The task stays in the queue and is redelivered when its lease expires. */
  protected override finish(): void {
    // Nothing is written down.
  }
}

class LeasesForgotten extends TaskQueues {
  override restore(saved: Json): void {
    super.restore(saved);
    for (const queue of this.queues.values()) {
      for (const task of [...queue.tasks.values()]) queue.tasks.set(task.id, { ...task, lease: 0, leaseMs: 0 });
    }
  }
}

class AnyLeaseEnds extends TaskQueues {
  protected override isOver(task: Task, lease: number): boolean {
    return task.lease !== 0 && task.lease >= lease;
  }
}

class AttemptsForgotten extends TaskQueues {
  protected override free(queue: TaskQueue, task: Task): void {
    super.free(queue, { ...task, attempt: 0 });
  }
}

export const mutants: readonly MachineMutant[] = [
  {
    name: 'late-done-counts',
    broken: 'A worker whose lease has expired can still complete the task, though another worker holds it.',
    source: 'Azure/azure-storage-net 285, where such a receipt is still good',
    faults: [],
    killedBy: 'tasks',
    machine: LateDoneCounts,
  },
  {
    name: 'attempts-forgotten',
    broken: 'A redelivered task restarts its attempt count, so workers never give up on a task that crashes them.',
    source: 'Amazon SQS, whose redrive policy counts how often a message is received',
    faults: [],
    killedBy: 'tasks',
    machine: AttemptsForgotten,
  },
  {
    name: 'lost-with-worker',
    broken: 'A task whose lease has expired is removed from the queue.',
    source: 'resque/resque 93 and sidekiq/sidekiq 1831, where tasks die with their worker',
    faults: [],
    killedBy: 'tasks',
    machine: LostWithWorker,
  },
  {
    name: 'done-forgotten',
    broken: 'Completing a task is acknowledged but not recorded, so the task is redelivered.',
    source: 'nats-io/nats-server 5419 and 5482',
    faults: [],
    killedBy: 'tasks',
    machine: DoneForgotten,
  },
  {
    name: 'leases-forgotten',
    broken: 'A replica that restarts treats leased tasks as free.',
    source: 'nats-io/nats-server 6698, where a new leader forgot deliveries',
    faults: ['kill'],
    killedBy: 'invariants',
    machine: LeasesForgotten,
  },
  {
    name: 'any-lease-ends',
    broken: 'When a lease expires, all leases granted after it expire too.',
    source: 'made up after the redis-lock recipes that delete a lock without looking whose it is',
    faults: [],
    killedBy: 'tasks',
    machine: AnyLeaseEnds,
  },
];
