/** All-reduce with one known bug each, for checkers and faults to find. */

import type { DiskImage, Mutant } from '../../../src/definitions/protocol.ts';
import { AllReduce, creating, type Checkpoint, type Part, type ReduceMessage } from './all-reduce.ts';
import { initial, type Numbers } from './task.ts';

class OldGradients extends AllReduce {
  protected override isNext({ round }: Part): boolean {
    return this.parts !== null && round === this.round;
  }
}

class AddedTwice extends AllReduce {
  protected override onStale({ round, values }: Part): void {
    const part = this.partOf(round);
    const own = this.parts?.[part];
    if (own !== undefined && this.isAdding)
      this.parts?.splice(
        part,
        1,
        own.map((each, i) => each + (values[i] ?? 0)),
      );
  }
}

class NeverAsksAgain extends AllReduce {
  protected override onLate(): void {
    this.env.probe('late');
  }
}

/** After this timeout a worker continues without the missing part. */
const timeoutMs = 300;

class LeavesStragglers extends AllReduce {
  #waitedMs = 0;

  protected override take(values: Numbers): void {
    this.#waitedMs = 0;
    super.take(values);
  }

  protected override onLate(): void {
    this.#waitedMs += this.settings.retryMs;
    if (this.#waitedMs >= timeoutMs) this.take([]);
    else super.onLate();
  }
}

class HalfCheckpoints extends AllReduce {
  protected override save({ step, parameters }: Checkpoint): void {
    this.durable.put('step', step);
    this.durable.put('parameters', parameters);
  }

  protected override recover({ values }: DiskImage): Checkpoint {
    return { step: Number(values.get('step') ?? 0), parameters: (values.get('parameters') ?? initial) as Numbers };
  }
}

class ShownBeforeSync extends AllReduce {
  protected override whenKept(callback: () => void): void {
    super.whenKept(() => undefined);
    callback();
  }
}

export const mutants: readonly Mutant<ReduceMessage>[] = [
  {
    name: 'old-gradients',
    broken: 'A delayed part from an earlier step is added to the current step.',
    source: 'Horovod and others number their operations for it; no report looked up',
    faults: ['packet'],
    killedBy: 'training',
    create: creating(OldGradients),
  },
  {
    name: 'added-twice',
    broken: 'A retransmitted part is added twice.',
    source: 'no report looked up; what a retry does to any sum',
    faults: ['packet'],
    killedBy: 'training',
    create: creating(AddedTwice),
  },
  {
    name: 'never-asks-again',
    broken: 'A worker waits forever for a lost part, and all others wait for that worker.',
    source: 'no report looked up; collective operations that hang',
    faults: ['packet', 'partition'],
    killedBy: 'training',
    create: creating(NeverAsksAgain),
  },
  {
    name: 'leaves-stragglers',
    broken:
      'After a timeout a worker continues without the missing gradients, but still divides by the total number of workers.',
    source: 'no report looked up; timeouts of collective operations that are ignored',
    faults: ['partition', 'pause'],
    killedBy: 'training',
    create: creating(LeavesStragglers),
  },
  {
    name: 'half-checkpoints',
    broken: 'The step number and the parameters are written separately, so a crash can come between them.',
    source: 'no report looked up; checkpoints of several files',
    faults: ['kill'],
    killedBy: 'training',
    create: creating(HalfCheckpoints),
  },
  {
    name: 'shown-before-sync',
    broken: 'A worker returns parameters that are not on disk yet, and loses them in a crash.',
    source: 'no report looked up; checkpoints that are written in the background',
    faults: ['kill'],
    killedBy: 'training',
    create: creating(ShownBeforeSync),
  },
];
