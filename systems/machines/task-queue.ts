/**
 * Task queues with leases (visibility timeouts, as in Amazon SQS), one for each key. A worker that takes a task has it
 * exclusively until its lease expires. If the task is not done by then, it is redelivered.
 *
 * | operation | value | what it does |
 * |---|---|---|
 * | `enqueue` | the task, any value | appends it to the queue |
 * | `take` | `{ leaseMs }` | returns the first unleased task, as `{ id, lease, attempt, value }`, or null |
 * | `done` | `{ id, lease }` | removes the task; fails with `not held` if the lease has expired |
 * | `count` | | returns the number of unfinished tasks |
 *
 * `attempt` counts the deliveries of a task, so that workers can give up on one that crashes them. A task whose lease
 * expires moves to the end of the queue, so it blocks no other.
 */

import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import { thingsUnder, unknownOperation, type Command, type Lease, type Machine, type Thing } from './machine.ts';

const NOT_HELD: Response = { type: 'fail', error: 'not held' };

const operations: readonly string[] = ['enqueue', 'take', 'done', 'count'];

export interface Task {
  readonly id: number;
  readonly value: Json;
  /** How often it was taken. */
  readonly attempt: number;
  /** The number of its lease; 0 while it is not leased. */
  readonly lease: number;
  readonly leaseMs: number;
}

export interface TaskQueue {
  /** Tasks by id, in queue order. */
  readonly tasks: Map<number, Task>;
  /** The last task id and lease number issued. */
  id: number;
  lease: number;
}

/** How a worker identifies a task that it holds. */
type Held = Pick<Task, 'id' | 'lease'>;

export class TaskQueues implements Machine {
  protected queues = new Map<string, TaskQueue>();

  problem({ f, key, value = null }: Request): string | null {
    if (!operations.includes(f)) return unknownOperation(f, operations);
    if (key === undefined) return `${f} needs a key`;
    const { leaseMs, id, lease } = (value ?? {}) as Partial<Task>;
    if (f === 'take') return isCount(leaseMs) ? null : 'take needs a value { leaseMs }';
    return f !== 'done' || (isCount(id) && isCount(lease)) ? null : 'done needs a value { id, lease }';
  }

  isQuery({ f }: Pick<Request, 'f'>): boolean {
    return f === 'count';
  }

  /** Queues are independent of each other. */
  touches({ key = '' }: Command): readonly string[] {
    return [key];
  }

  apply({ f, key = '', value = null }: Command): Response {
    const queue = this.queues.get(key) ?? { tasks: new Map<number, Task>(), id: 0, lease: 0 };
    switch (f) {
      case 'enqueue': {
        this.queues.set(key, queue);
        const id = ++queue.id;
        queue.tasks.set(id, { id, value, attempt: 0, lease: 0, leaseMs: 0 });
        return { type: 'ok' };
      }
      case 'take':
        return { type: 'ok', value: this.#take(queue, (value as { readonly leaseMs: number }).leaseMs) };
      case 'done': {
        const held = value as Held;
        const task = queue.tasks.get(held.id);
        if (task === undefined || !this.isHeld(task, held)) return NOT_HELD;
        this.finish(queue, task);
        return { type: 'ok' };
      }
      case 'expire':
        for (const task of [...queue.tasks.values()]) if (this.isOver(task, Number(value))) this.free(queue, task);
        return { type: 'ok' };
      default:
        return { type: 'ok', value: queue.tasks.size };
    }
  }

  #take(queue: TaskQueue, leaseMs: number): Json {
    for (const task of queue.tasks.values()) {
      if (task.lease !== 0) continue;
      const taken = { ...task, attempt: task.attempt + 1, lease: ++queue.lease, leaseMs };
      queue.tasks.set(task.id, taken);
      const { id, lease, attempt, value } = taken;
      return { id, lease, attempt, value };
    }
    return null;
  }

  /** Whether the worker still has the task. */
  protected isHeld(task: Task, { lease }: Held): boolean {
    return task.lease === lease;
  }

  protected finish({ tasks }: TaskQueue, { id }: Task): void {
    tasks.delete(id);
  }

  protected isOver(task: Task, lease: number): boolean {
    return task.lease === lease;
  }

  /** Requeues a task whose lease has expired. */
  protected free({ tasks }: TaskQueue, task: Task): void {
    tasks.delete(task.id);
    tasks.set(task.id, { ...task, lease: 0, leaseMs: 0 });
  }

  leases(): readonly Lease[] {
    return Array.from(this.queues, ([key, { tasks }]) => {
      const held = [...tasks.values()].filter(({ lease }) => lease !== 0);
      return held.map(({ lease, leaseMs }): Lease => ({ key, number: lease, forMs: leaseMs }));
    }).flat();
  }

  things(key?: string): ReadonlyMap<string, readonly Thing[]> {
    return thingsUnder(this.queues, key, ({ tasks }) =>
      Array.from(tasks.values(), ({ value, lease }) => ({ name: `task ${JSON.stringify(value)}`, lease })),
    );
  }

  describe(key: string): string {
    const tasks = [...(this.queues.get(key)?.tasks.values() ?? [])];
    const taken = tasks
      .filter(({ lease }) => lease !== 0)
      .map(({ value, id, lease }) => `task ${JSON.stringify(value)} (id ${id}, lease ${lease})`);
    return `${tasks.length - taken.length} queued; taken: ${taken.join(', ') || 'none'}`;
  }

  save(): Json {
    return Array.from(this.queues, ([key, { tasks, id, lease }]): Json => {
      return [key, { tasks: [...tasks.values()] as unknown as Json, id, lease }];
    });
  }

  restore(saved: Json): void {
    const queues = saved as unknown as readonly (readonly [
      key: string,
      queue: Omit<TaskQueue, 'tasks'> & { readonly tasks: readonly Task[] },
    ])[];
    this.queues = new Map(
      queues.map(([key, { tasks, ...last }]) => [
        key,
        { ...last, tasks: new Map(tasks.map((task) => [task.id, task])) },
      ]),
    );
  }
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) > 0;
