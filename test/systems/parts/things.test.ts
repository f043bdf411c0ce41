import { describe, expect, it } from 'vitest';
import { Barriers } from '../../../systems/machines/barriers.ts';
import type { Command, Machine } from '../../../systems/machines/machine.ts';
import { TaskQueues } from '../../../systems/machines/task-queue.ts';
import { lookBefore } from '../../../systems/parts/things.ts';

/** What each command gives and takes, by names; `over`: sessions that have ended. */
function changes(machine: Machine, commands: readonly Omit<Command, 'sequence'>[], over: readonly number[] = []) {
  const isOpen = (session: number): boolean => !over.includes(session);
  return commands.map((command) => {
    const look = lookBefore({ ...command, sequence: 1 }, { machine, isOpen });
    machine.apply({ ...command, sequence: 1 }, () => undefined);
    return look().map(({ key, came, went }) => ({ key, came, went }));
  });
}

describe('the resources that a command grants and releases', () => {
  it('are reported by key, and a requeued task still exists', () => {
    const [enqueued, taken, expired, done] = changes(new TaskQueues(), [
      { session: 1, f: 'enqueue', key: 'x', value: 7 },
      { session: 2, f: 'take', key: 'x', value: { leaseMs: 5 } },
      { session: 0, f: 'expire', key: 'x', value: 1 },
      { session: 2, f: 'done', key: 'x', value: { id: 1, lease: 1 } },
    ]);
    const task = [{ name: 'task 7' }];
    expect(enqueued).toEqual([{ key: 'x', came: task, went: [] }]);
    expect(taken).toEqual([{ key: 'x', came: task, went: task }]);
    expect(expired).toEqual([{ key: 'x', came: task, went: task }]);
    expect(done).toEqual([]);
  });

  it('are marked if their session had already ended', () => {
    const enter = { f: 'enter', key: 'x', value: 2 };
    const [, second] = changes(
      new Barriers(),
      [
        { session: 1, ...enter },
        { session: 2, ...enter },
      ],
      [1],
    );
    expect(second?.[0]?.went).toEqual([{ name: 'the waiting request', session: 1, isOver: true }]);
  });
});
