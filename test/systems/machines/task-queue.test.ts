import { expect, it } from 'vitest';
import { TaskQueues } from '../../../systems/machines/task-queue.ts';
import type { Json, Response } from '../../../src/definitions/protocol.ts';

/** Asks a machine for things under the key `q`, in the order in which they are asked. */
function queue(machine = new TaskQueues()) {
  const ask = (f: string, value: Json = null): Response => {
    if (f !== 'expire') expect([f, machine.problem({ f, key: 'q', value })]).toEqual([f, null]);
    return machine.apply({ f, key: 'q', value, session: 0, sequence: 0 });
  };
  const take = (leaseMs = 100): Json => {
    const answer = ask('take', { leaseMs });
    return answer.type === 'ok' ? (answer.value ?? null) : null;
  };
  return { machine, ask, take };
}

const done = { type: 'ok' };
const notHeld = { type: 'fail', error: 'not held' };

it('the queue gives each task to one worker at a time, in FIFO order', () => {
  const { ask, take } = queue();
  expect(take()).toBeNull();
  ask('enqueue', 'a');
  ask('enqueue', 'b');
  expect([take(), take(), take()]).toEqual([
    { id: 1, lease: 1, attempt: 1, value: 'a' },
    { id: 2, lease: 2, attempt: 1, value: 'b' },
    null,
  ]);
  expect(ask('done', { id: 2, lease: 2 })).toEqual(done);
  expect(ask('done', { id: 2, lease: 2 })).toEqual(notHeld);
  expect(ask('count')).toEqual({ type: 'ok', value: 1 });
});

it('the queue requeues a task whose lease expired, and rejects the first worker’s completion', () => {
  const { machine, ask, take } = queue();
  ask('enqueue', 'a');
  take(300);
  ask('enqueue', 'b');
  expect(machine.leases()).toEqual([{ key: 'q', number: 1, forMs: 300 }]);
  ask('expire', 1);
  // Proposed twice, and late.
  ask('expire', 1);
  expect(ask('done', { id: 1, lease: 1 })).toEqual(notHeld);
  expect([take(), take()]).toMatchObject([{ value: 'b' }, { id: 1, lease: 3, attempt: 2, value: 'a' }]);
  ask('expire', 1);
  expect(ask('done', { id: 1, lease: 3 })).toEqual(done);
});

it('the queue is unchanged by save and restore, and by queries', () => {
  const { machine, ask, take } = queue();
  ask('count');
  take();
  expect(machine.save()).toEqual([]);
  ask('enqueue', 'a');
  take();
  const copy = new TaskQueues();
  copy.restore(machine.save());
  expect(copy.save()).toEqual(machine.save());
  expect(queue(copy).ask('done', { id: 1, lease: 1 })).toEqual(done);
});
