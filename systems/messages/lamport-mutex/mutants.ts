/** The lock by logical time with one known bug each. */

import { overChannels, type Packet } from '../../parts/channels.ts';
import { timeOf, type Timestamp } from '../../parts/clocks.ts';
import type { Mutant } from '../../../src/definitions/protocol.ts';
import { LamportMutex, type MutexMessage } from './lamport-mutex.ts';

class TiesWithoutNode extends LamportMutex {
  protected override isBefore(one: Timestamp, other: Timestamp): boolean {
    return timeOf(one) <= timeOf(other);
  }
}

class SkipsAcknowledgements extends LamportMutex {
  protected override hasLaterMessage(): boolean {
    return true;
  }
}

class ClockStandsStill extends LamportMutex {
  protected override advanceClock(): void {
    // Rule IR2 of logical clocks is left out.
  }
}

const paper = 'Lamport, Time, clocks, and the ordering of events in a distributed system (1978)';

export const mutants: readonly Mutant<Packet<MutexMessage>>[] = [
  {
    name: 'ties-without-node',
    broken: 'Ties in logical time are not broken by node id, so each of two requests counts as the first.',
    source: `${paper}, on the total ordering`,
    faults: [],
    killedBy: 'invariants',
    create: overChannels((env) => new TiesWithoutNode(env)),
  },
  {
    name: 'asks-nobody',
    broken:
      'A request is granted as soon as it is the first in the node’s own queue, before all others have acknowledged it.',
    source: `${paper}, rule 5 (ii)`,
    faults: ['partition'],
    killedBy: 'invariants',
    create: overChannels((env) => new SkipsAcknowledgements(env)),
  },
  {
    name: 'clock-stands-still',
    broken: 'A node does not advance its clock when it receives a message, so others wait for it to catch up.',
    source: `${paper}, rule IR2`,
    faults: [],
    killedBy: 'holders',
    create: overChannels((env) => new ClockStandsStill(env)),
  },
  {
    name: 'overtaking',
    broken: 'Channels are not FIFO: a node’s acknowledgement can overtake its own earlier request.',
    source: `${paper}, on messages that are received in the order in which they were sent`,
    faults: ['packet'],
    killedBy: 'invariants',
    create: overChannels((env) => new LamportMutex(env), { inOrder: false }),
  },
];
