import { describe, expect, it } from 'vitest';
import { Coordinator } from '../../../systems/machines/coordinator.ts';
import type { CommandId, Machine } from '../../../systems/machines/machine.ts';
import { Participant } from '../../../systems/machines/participant.ts';
import type { Json, Response } from '../../../src/definitions/protocol.ts';

/** A machine alone. `later` are answers to commands that had to wait, by session. */
function alone<M extends Machine>(machine: M) {
  const later: (readonly [session: number, answer: Json | undefined])[] = [];
  let session = 0;
  const answer = ({ session: of }: CommandId, response: Response): void => {
    later.push([of, response.type === 'ok' ? response.value : response.type]);
  };
  const ask = (f: string, value: Json): Json | undefined => {
    const response = machine.apply({ f, value, session: ++session, sequence: 0 }, answer);
    return response?.type === 'ok' ? response.value : null;
  };
  const restarted = (): void => machine.restore(JSON.parse(JSON.stringify(machine.save())) as Json);
  return { machine, later, ask, restarted };
}

/** All transactions are open, as far as nothing else is said. */
const all = [1, 2, 3, 4, 5, 6, 7, 8];

function participant() {
  const { ask, later, restarted, machine } = alone(new Participant());
  const prepare = (transaction: number, ...steps: readonly (readonly [string, string, Json])[]) =>
    ask('prepare', { transaction, open: all.filter((other) => other <= transaction), steps });
  const finish = (transaction: number, commits: boolean) => ask('finish', { transaction, commits });
  return { ask, prepare, finish, later, restarted, machine };
}

const yes = (...done: readonly Json[]): Json => ({ done });

describe('a participant', () => {
  it('applies a commit exactly once, and discards aborted writes', () => {
    const { prepare, finish } = participant();
    expect(prepare(1, ['append', 'x', 1])).toEqual(yes(['append', 'x', 1]));
    finish(1, true);
    prepare(2, ['append', 'x', 2]);
    finish(2, false);
    finish(1, true);
    expect(prepare(3, ['r', 'x', null])).toEqual(yes(['r', 'x', [1]]));
  });

  it('keeps locks across a restart; younger transactions wait for them, older ones are refused', () => {
    const { prepare, finish, later, restarted } = participant();
    prepare(5, ['w', 'x', 5]);
    restarted();
    expect(prepare(4, ['r', 'x', null])).toEqual({ no: 'conflict' });
    expect(prepare(7, ['r', 'x', null])).toBeNull();
    expect(prepare(6, ['w', 'x', 6])).toBeNull();
    expect(prepare(8, ['w', 'y', 8])).toEqual(yes(['w', 'y', 8]));
    restarted();
    finish(5, true);
    expect(later).toEqual([[4, yes(['w', 'x', 6])]]);
    finish(6, false);
    expect(later[1]).toEqual([3, yes(['r', 'x', 5])]);
  });

  it('votes no if a repeated prepare has different steps', () => {
    const { prepare } = participant();
    prepare(1, ['w', 'x', 1]);
    expect(prepare(1, ['w', 'x', 1], ['r', 'y', null])).toEqual({ no: 'conflict' });
    expect(prepare(1, ['w', 'x', 1])).toEqual(yes(['w', 'x', 1]));
  });

  it('lets readers share a key, and responds to every prepare that had to wait', () => {
    const { prepare, finish, later } = participant();
    prepare(1, ['r', 'x', null]);
    expect(prepare(2, ['r', 'x', null])).toEqual(yes(['r', 'x', null]));
    expect([prepare(3, ['w', 'x', 3]), prepare(3, ['w', 'x', 3])]).toEqual([null, null]);
    finish(1, true);
    expect(later).toEqual([]);
    finish(3, false);
    expect(later).toEqual([3, 4].map((session) => [session, { no: 'over' }]));
  });

  it('does not restart a finished transaction, even after it has dropped its record', () => {
    const { ask, prepare, finish, machine } = participant();
    prepare(1, ['w', 'x', 1]);
    finish(1, true);
    expect(prepare(1, ['w', 'x', 1])).toEqual({ no: 'over' });
    finish(2, false);
    expect(prepare(2, ['w', 'x', 1])).toEqual({ no: 'over' });
    ask('prepare', { transaction: 4, open: [4], steps: [] });
    expect(machine.finished.size).toBe(0);
    expect(prepare(2, ['w', 'x', 1])).toEqual({ no: 'over' });
  });

  it('presumes that a prepared transaction that is no longer open was aborted', () => {
    const { ask, prepare, later, machine } = participant();
    prepare(1, ['w', 'x', 1]);
    prepare(2, ['w', 'y', 2]);
    expect([prepare(3, ['w', 'x', 3]), prepare(4, ['r', 'x', null])]).toEqual([null, null]);
    ask('prepare', { transaction: 5, open: [2, 4, 5], steps: [] });
    expect([...machine.prepared.keys()]).toEqual([2, 4, 5]);
    expect(later).toEqual([
      [3, { no: 'over' }],
      [4, yes(['r', 'x', null])],
    ]);
  });
});

describe('a coordinator', () => {
  it('keeps its first decision, returns it to the client, and presumes that unknown transactions aborted', () => {
    const { ask, later, restarted, machine } = alone(new Coordinator());
    const decide = (transaction: number, commits: boolean) =>
      ask('decide', { transaction, commits, response: { type: 'ok', value: commits } });
    expect([ask('txn', []), ask('txn', [])]).toEqual([null, null]);
    expect([ask('outcome', 1), ask('outcome', 3)]).toEqual(['open', 'abort']);
    expect([decide(1, true), decide(1, false), decide(2, false), decide(2, true)]).toEqual([
      ...['commit', 'commit'],
      ...['abort', 'abort'],
    ]);
    expect(later).toEqual([
      [1, true],
      [2, false],
    ]);
    restarted();
    expect([ask('outcome', 1), [...machine.open.keys()]]).toEqual(['commit', [1]]);
    ask('forget', 1);
    expect(ask('outcome', 1)).toBe('abort');
    ask('txn', []);
    expect([...machine.open.keys()]).toEqual([3]);
  });
});
