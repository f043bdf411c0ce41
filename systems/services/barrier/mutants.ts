/** Barrier services with one known bug each. */

import { Barriers, type BarrierState } from '../../machines/barriers.ts';
import type { Command, CommandId } from '../../machines/machine.ts';
import { Sessions } from '../../parts/sessions.ts';
import type { Response } from '../../../src/definitions/protocol.ts';
import type { MachineMutant } from '../on-any-order.ts';

class OneTooFew extends Barriers {
  protected override isComplete({ size, waiting }: BarrierState): boolean {
    return waiting.length >= size - 1;
  }
}

class NeverClosed extends Barriers {
  protected override next(state: BarrierState): BarrierState {
    return state;
  }
}

class LastOneStays extends Barriers {
  protected override next(state: BarrierState): BarrierState {
    return { ...super.next(state), waiting: state.waiting.slice(-1) };
  }
}

class CountsTheDead extends Barriers {
  override endSession(): void {
    // Their places stay taken.
  }
}

class CountsRequests extends Barriers {
  protected override joined(waiting: readonly CommandId[], participant: CommandId): readonly CommandId[] {
    return [...waiting, participant];
  }
}

/** Treats a command that is still blocked as one that was never applied. */
class RecallsAnswersOnly extends Sessions {
  #isApplying = false;

  override apply(command: Command, now: number): void {
    this.#isApplying = true;
    super.apply(command, now);
    this.#isApplying = false;
  }

  override known(id: CommandId): Response | null | undefined {
    const known = super.known(id);
    return this.#isApplying && known === null ? undefined : known;
  }
}

export const mutants: readonly MachineMutant[] = [
  {
    name: 'one-too-few',
    broken: 'The barrier opens when one participant is still missing.',
    source: 'the classic off-by-one error: the last participant is counted before it arrives',
    faults: [],
    killedBy: 'barrier',
    machine: OneTooFew,
  },
  {
    name: 'never-closed',
    broken: 'The barrier stays open after its first generation, so late arrivals leave with that generation.',
    source: 'barriers that are made for one use, and used again',
    faults: [],
    killedBy: 'barrier',
    machine: NeverClosed,
  },
  {
    name: 'last-one-stays',
    broken: 'The last participant to arrive, which never had to wait, is counted in the next generation too.',
    source: 'a sketch that removes the woken waiters from the list, but not the participant that woke them',
    faults: [],
    killedBy: 'barrier',
    machine: LastOneStays,
  },
  {
    name: 'counts-the-dead',
    broken: 'Participants that crashed while waiting still count, so the others leave too early.',
    source: 'ZooKeeper’s recipe for barriers, with nodes that are not ephemeral',
    faults: [],
    killedBy: 'barrier',
    machine: CountsTheDead,
  },
  {
    name: 'counts-requests',
    broken: 'A participant that retries while it waits is counted twice.',
    source: 'a session table that recognises commands by their responses, which a blocked command does not have yet',
    faults: [],
    killedBy: 'barrier',
    machine: CountsRequests,
    sessions: () => RecallsAnswersOnly,
  },
];
